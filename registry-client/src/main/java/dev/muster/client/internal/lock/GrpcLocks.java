// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal.lock;

import dev.muster.client.Candidate;
import dev.muster.client.Election;
import dev.muster.client.LockRequest;
import dev.muster.client.MusterLock;
import dev.muster.client.internal.connection.HomeCluster;
import dev.muster.client.internal.mapping.ErrorMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** The locks and elections of a client. Thread-safe, except for the methods that the event loop calls. */
public final class GrpcLocks implements HomeCluster.Listener {
    /**
     * The extra time for the registry's last answer after the wait for a lock has ended. It is long enough for the nodes to elect a new
     * leader.
     */
    private static final Duration LAST_ANSWER = Duration.ofSeconds(3);

    private final LockContext client;
    private final String clientName;
    private final Supplier<UUID> contenders;

    /** This field and those below are confined to the event loop. */
    private final Set<LockElection> elections = new LinkedHashSet<>();

    private final Set<Acquisition> attempts = new LinkedHashSet<>();
    private final Set<HeldLock> held = new LinkedHashSet<>();
    private boolean closed;

    /**
     * Creates the locks of a client.
     *
     * @param contenders gives values that no other call and no other process gets
     */
    public GrpcLocks(LockContext client, String clientName, Supplier<UUID> contenders) {
        this.client = client;
        this.clientName = clientName;
        this.contenders = contenders;
    }

    @Override
    public void clusterLeft(String reason) {
        List.copyOf(held).forEach(lock -> lock.abandon(reason));
    }

    @Override
    public void successorMet() {
        clusterLeft(GrantedHold.RESTORED);
    }

    public MusterLock lock(LockRequest request) {
        return client.blocking().awaitRead(lockAsync(request), AcquireParameters.limited(request.maxWait()));
    }

    /** Acquires a lock asynchronously. Cancelling the result ends the attempt. */
    public CompletableFuture<MusterLock> lockAsync(LockRequest request) {
        return attempt(Objects.requireNonNull(request, "request")).result();
    }

    private Acquisition attempt(LockRequest request) {
        Acquisition attempt = new Acquisition(parameters(request), client, contenders, held);
        client.loop().submit(() -> {
            if (closed) {
                attempt.result().completeExceptionally(ErrorMapper.clientClosed());
            }
            attempts.add(attempt);
            var unused = attempt.ended().thenRun(() -> attempts.remove(attempt));
            attempt.start();
        });
        return attempt;
    }

    public Election elect(String name, Candidate candidate) {
        LockElection election = new LockElection(name, candidate, client, this::attempt, elections::remove);
        client.loop().submit(() -> {
            if (!closed) {
                elections.add(election);
                election.start();
            }
        });
        return election;
    }

    /** Whether this process holds the lock of an election. Called on the event loop. */
    public boolean leads() {
        return held.stream().anyMatch(lock -> lock.isHeld() && isOfElection(lock));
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
        for (Acquisition attempt : List.copyOf(attempts)) {
            attempt.result().completeExceptionally(ErrorMapper.clientClosed());
            ends.add(attempt.ended());
        }
        return CompletableFuture.allOf(ends.toArray(CompletableFuture[]::new));
    }

    private AcquireParameters parameters(LockRequest request) {
        String owner = request.owner().isEmpty()
                ? clientName + " on " + ThisProcess.HOST + ", process " + ThisProcess.ID
                : request.owner();
        long begin = client.loop().nanoTime();
        long timeout = client.requestTimeout().toNanos();
        long waitEnd = begin + AcquireParameters.limited(request.maxWait()).toNanos();
        long end = Math.max(begin + timeout, waitEnd + Math.min(timeout, LAST_ANSWER.toNanos()));
        return new AcquireParameters(request.name(), request.ttl(), owner, ThisProcess.HOST, waitEnd, end);
    }

    /** The host name and the id of this process, initialized lazily when the first lock needs them. */
    private static final class ThisProcess {
        static final String HOST = hostName();
        static final long ID = ProcessHandle.current().pid();

        private ThisProcess() {}

        /** Returns the name of this host without a DNS lookup. */
        private static String hostName() {
            String name;
            try {
                name = Files.readString(Path.of("/proc/sys/kernel/hostname")).strip();
            } catch (IOException e) {
                name = Objects.requireNonNullElse(System.getenv("HOSTNAME"), "");
            }
            return name.matches("[A-Za-z0-9]([A-Za-z0-9.-]{0,61}[A-Za-z0-9])?") ? name : "localhost";
        }
    }
}
