// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal.lock;

import dev.muster.client.Candidate;
import dev.muster.client.Election;
import dev.muster.client.Endpoint;
import dev.muster.client.LockHolder;
import dev.muster.client.LockRequest;
import dev.muster.client.LookupResult;
import dev.muster.client.MusterLock;
import dev.muster.client.ServiceInstance;
import dev.muster.client.internal.connection.HomeCluster;
import dev.muster.client.internal.connection.UnaryCalls;
import dev.muster.client.internal.loop.BlockingCalls;
import dev.muster.client.internal.loop.EventLoop;
import dev.muster.client.internal.loop.Futures;
import dev.muster.client.internal.mapping.ErrorMapper;
import dev.muster.client.internal.view.LiveView;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/** The locks and elections of a client. Thread-safe. */
public final class GrpcLocks {
    private static final Path HOST_NAME = Path.of("/proc/sys/kernel/hostname");

    /** Limits the calls that wait at a silent node. */
    private static final Duration LONGEST_RACE = Duration.ofSeconds(10);

    private final Dependencies client;
    private final String clientName;
    private final Function<String, LiveView> views;

    /** This field and those below are confined to the event loop. */
    private final Set<LockElection> elections = new LinkedHashSet<>();

    private final Set<LockAttempt> attempts = new LinkedHashSet<>();
    private final Set<HeldLock> held = new LinkedHashSet<>();
    private boolean closed;

    /** What locks need of their client. */
    public record Dependencies(
            EventLoop loop,
            UnaryCalls calls,
            HomeCluster home,
            BlockingCalls blocking,
            RandomGenerator random,
            Duration requestTimeout) {
        /** Returns the deadline for the next race of an operation that can be repeated until {@code limit}. */
        long raceEnd(long limit) {
            return Math.min(limit, loop.nanoTime() + LONGEST_RACE.toNanos());
        }
    }

    /** {@code views} opens a view of the service that represents a lock. Its listeners have to run on the event loop. */
    public GrpcLocks(Dependencies client, String clientName, Function<String, LiveView> views) {
        this.client = client;
        this.clientName = clientName;
        this.views = views;
        client.home().addListener(reason -> List.copyOf(held).forEach(lock -> lock.abandon(reason)));
    }

    public MusterLock lock(LockRequest request) {
        return client.blocking().awaitRead(lockAsync(request), LockAttempt.limited(request.maxWait()));
    }

    /** Cancelling the result ends the attempt. */
    public CompletableFuture<MusterLock> lockAsync(LockRequest request) {
        return attempt(Objects.requireNonNull(request, "request")).result();
    }

    private LockAttempt attempt(LockRequest request) {
        LockAttempt attempt = new LockAttempt(request, holder(request), client, views.apply(request.name()), held);
        client.loop().execute(() -> {
            if (closed) {
                attempt.result().completeExceptionally(ErrorMapper.clientClosed());
            }
            attempts.add(attempt);
            Futures.whenDone(attempt.ended(), (nothing, failure) -> attempts.remove(attempt));
            attempt.start();
        });
        return attempt;
    }

    public Election elect(String name, Candidate candidate) {
        LockElection election = new LockElection(name, candidate, client, this::attempt, elections::remove);
        client.loop().execute(() -> {
            if (!closed) {
                elections.add(election);
                election.takePart();
            }
        });
        return election;
    }

    /** Whether this process holds the lock of an election. Called on the event loop. */
    public boolean leads() {
        return held.stream().anyMatch(this::isOfElection);
    }

    private boolean isOfElection(HeldLock lock) {
        return elections.stream().anyMatch(election -> election.uses(lock));
    }

    /**
     * Ends all attempts and releases all locks, except for those that are kept. Completes when the registry has answered. Called on
     * the event loop.
     */
    public CompletableFuture<Void> closeAsync() {
        closed = true;
        List<CompletableFuture<Void>> ends = new ArrayList<>();
        held.stream().filter(lock -> !isOfElection(lock)).toList().forEach(lock -> ends.add(lock.clientClosing()));
        List.copyOf(elections).forEach(election -> ends.add(election.clientClosing()));
        for (LockAttempt attempt : List.copyOf(attempts)) {
            attempt.result().completeExceptionally(ErrorMapper.clientClosed());
            ends.add(attempt.ended());
        }
        return CompletableFuture.allOf(ends.toArray(CompletableFuture[]::new));
    }

    private ServiceInstance holder(LockRequest request) {
        String host = hostName();
        String owner = request.owner().isEmpty()
                ? clientName + " on " + host + ", process "
                        + ProcessHandle.current().pid()
                : request.owner();
        // An instance needs an endpoint. The host shows where the lock is held; nothing listens at the port.
        return ServiceInstance.of(LockAttempt.key(request.name()))
                .endpoints(List.of(new Endpoint("lock", "none", host, 1)))
                .metadata(LockAttempt.OWNER, owner);
    }

    /** The holder of a lock, according to a lookup of the instance that represents it. */
    public static Stream<LockHolder> holder(LookupResult found) {
        return found.instances().stream()
                .map(holder -> new LockHolder(
                        holder.service(),
                        holder.metadata().getOrDefault(LockAttempt.OWNER, ""),
                        HeldLock.token(
                                found.position().epochOrdinal(),
                                holder.listing().incarnation()),
                        holder.listing().registeredAt()));
    }

    /** The name of this host without a question to a name server. */
    private static String hostName() {
        String name;
        try {
            name = Files.readString(HOST_NAME).strip();
        } catch (IOException e) {
            name = Objects.requireNonNullElse(System.getenv("HOSTNAME"), "");
        }
        return name.matches("[A-Za-z0-9]([A-Za-z0-9.-]{0,61}[A-Za-z0-9])?") ? name : "localhost";
    }
}
