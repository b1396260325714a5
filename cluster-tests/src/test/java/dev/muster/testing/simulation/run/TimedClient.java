// SPDX-License-Identifier: Apache-2.0
package dev.muster.testing.simulation.run;

import dev.muster.client.Change;
import dev.muster.client.ClientOptions;
import dev.muster.client.LockRequest;
import dev.muster.client.MusterLock;
import dev.muster.client.ServiceInstance;
import dev.muster.client.ServiceView;
import dev.muster.client.internal.GrpcClient;
import dev.muster.testing.simulation.client.SimulatedLoop;
import dev.muster.testing.simulation.kernel.Host;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;

/** A client with one kind of work, and a ttl of 5 s, which records its longest wait. Not thread-safe. */
final class TimedClient {
    private static final Duration TTL = Duration.ofSeconds(5);

    /** The first three have a session and a view. */
    enum Kind {
        IDLE,
        WRITER,
        BUSY,
        DIRECT,
        LOCK
    }

    final Kind kind;
    final String name;
    private final World world;
    private final Host host;
    private final GrpcClient client;
    private CompletableFuture<MusterLock> lock = new CompletableFuture<>();
    private Optional<ServiceView> view = Optional.empty();
    private long waitingSince = Long.MAX_VALUE;
    private long countedFrom;
    private long longestNanos;
    int failures;

    TimedClient(World world, Kind kind, String name, List<String> endpoints) {
        this.world = world;
        this.kind = kind;
        this.name = name;
        this.host = world.scheduler.newHost(name);
        this.client = new GrpcClient(
                new ClientOptions(endpoints, name, "default", TTL, Duration.ofSeconds(10), Optional.empty(), false),
                new SimulatedLoop(host),
                new SplittableRandom(world.scheduler.random().nextLong()),
                address -> world.network.connect(host, address));
        var _ = host.schedule(world.scheduler.between(Duration.ZERO, Duration.ofSeconds(1)), this::start);
    }

    private void start() {
        if (kind == Kind.LOCK) {
            lock = client.lockAsync(LockRequest.of(name).ttl(TTL));
            return;
        }
        if (kind != Kind.DIRECT) {
            client.announce(instance("self"));
            view = Optional.of(client.view(name));
        }
        if (kind != Kind.IDLE) {
            write();
        }
    }

    private ServiceInstance instance(String id) {
        return ServiceInstance.of(name, id).endpoint("grpc", "10.0.0.1", 8080);
    }

    private void write() {
        waitingSince = world.scheduler.nanoTime();
        Change change = Change.register(instance("written").metadata("at", Long.toString(waitingSince)));
        var unusedResult = (kind == Kind.DIRECT ? client.writeDirectAsync(change) : client.writeAsync(change))
                .whenComplete((result, failure) -> {
                    failures += failure == null ? 0 : 1;
                    longestNanos = longestWait().toNanos();
                    waitingSince = Long.MAX_VALUE;
                    var _ = host.schedule(Duration.ofMillis(kind == Kind.BUSY ? 50 : 250), this::write);
                });
    }

    /** Forgets all waiting up to now. */
    void startCounting() {
        countedFrom = world.scheduler.nanoTime();
        longestNanos = 0;
    }

    Duration longestWait() {
        return Duration.ofNanos(
                Math.max(longestNanos, world.scheduler.nanoTime() - Math.max(countedFrom, waitingSince)));
    }

    long viewRevision() {
        return view.orElseThrow().revision();
    }

    boolean holdsLock() {
        return lock.isDone() && lock.join().isHeld();
    }

    @Override
    public String toString() {
        return name;
    }
}
