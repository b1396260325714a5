// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.replica;

import dev.muster.v1.Reason;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Determines the maximum age of this node's state, and runs read barriers to refresh it. The age is the time since the
 * start of the last successful barrier on the monotonic clock of this node, so clocks of other machines do not matter.
 * Thread-safe; no method blocks.
 *
 * <p>The leader runs the barrier against a majority ({@link Replica#linearize()}). A follower asks the leader to run
 * it, and then waits until it has applied the same revision. Concurrent reads on a follower share one round. A read
 * that arrives while a round is running cannot use that round, which may have started before an earlier write was
 * acknowledged; it joins the next round.
 */
public final class Freshness {
    /** Requests a read barrier from the leader, for a follower. */
    @FunctionalInterface
    public interface LeaderConfirm {
        /**
         * Completes with the position of the leader's state, after a majority has confirmed the leader since this call.
         * Fails with NOT_LEADER or UNAVAILABLE in bounded time.
         */
        CompletableFuture<Point> confirm();
    }

    /** A position in the history of the registry. Every write acknowledged before the barrier is at or below it. */
    public record Point(long epochId, long revision) {}

    /** A successful barrier: at the time {@code started}, no write above {@code revision} had been acknowledged. */
    private record Barrier(long started, long revision) {}

    private final Replica replica;
    private final LeaderConfirm leader;
    private final LongSupplier nanos;
    private final Object lock = new Object();

    private @Nullable CompletableFuture<Point> runningRound;
    private @Nullable CompletableFuture<Point> nextRound;
    private volatile @Nullable Barrier lastBarrier;

    /** Determines the age of the state of this replica; {@code nanos} is a monotonic clock. */
    public Freshness(Replica replica, LeaderConfirm leader, LongSupplier nanos) {
        this.replica = replica;
        this.leader = leader;
        this.nanos = nanos;
    }

    /**
     * Runs a read barrier. Completes when {@link Replica#state()} contains every write that any node acknowledged
     * before this call. Fails with NOT_LEADER or UNAVAILABLE. There is no timeout; the caller limits the wait.
     */
    public CompletableFuture<Void> linearize() {
        if (!replica.leadership().leads()) {
            return linearizeAsFollower();
        }
        long started = nanos.getAsLong();
        return replica.linearize()
                .thenRun(() -> remember(started, replica.state().revision()))
                .exceptionallyCompose(failure -> lostLeadership(failure) ? linearizeAsFollower() : failed(failure));
    }

    /**
     * Completes when the state is at most this old. Runs a read barrier only if the state may be older. Fails with
     * TOO_OLD if the barrier fails or takes too long.
     */
    public CompletableFuture<Void> within(long maxAgeMillis) {
        if (isWithin(maxAgeMillis)) {
            return CompletableFuture.completedFuture(null);
        }
        return linearize().handle((nothing, failure) -> {
            if (!isWithin(maxAgeMillis)) {
                throw tooOld(maxAgeMillis, failure);
            }
            return null;
        });
    }

    /**
     * The maximum age of {@link Replica#state()} in milliseconds; -1 if it is unknown because no barrier has succeeded.
     */
    public long ageMillis() {
        return ageMillisOf(Long.MAX_VALUE);
    }

    /** The maximum age of a state with this revision in milliseconds; -1 if it is unknown. */
    public long ageMillisOf(long revision) {
        Barrier barrier = lastBarrier;
        if (barrier == null || barrier.revision() > revision) {
            return -1;
        }
        return TimeUnit.NANOSECONDS.toMillis(nanos.getAsLong() - barrier.started());
    }

    private boolean isWithin(long maxAgeMillis) {
        long age = ageMillis();
        return age >= 0 && age <= maxAgeMillis;
    }

    private CompletableFuture<Void> linearizeAsFollower() {
        CompletableFuture<Point> round;
        boolean idle;
        synchronized (lock) {
            idle = runningRound == null;
            if (idle) {
                runningRound = new CompletableFuture<>();
                round = runningRound;
            } else {
                nextRound = nextRound == null ? new CompletableFuture<>() : nextRound;
                round = nextRound;
            }
        }
        if (idle) {
            start(round);
        }
        return round.thenCompose(this::awaitApplied);
    }

    private void start(CompletableFuture<Point> round) {
        long started = nanos.getAsLong();
        var _ = confirmAtLeader().whenComplete((point, failure) -> {
            CompletableFuture<Point> next;
            synchronized (lock) {
                next = nextRound;
                runningRound = next;
                nextRound = null;
            }
            if (next != null) {
                start(next);
            }
            if (failure != null) {
                round.completeExceptionally(failure);
            } else {
                var _ = awaitApplied(point).thenRun(() -> remember(started, point.revision()));
                round.complete(point);
            }
        });
    }

    /** Converts an exception of the call into a failed future, because other reads wait for the end of the round. */
    private CompletableFuture<Point> confirmAtLeader() {
        try {
            return leader.confirm();
        } catch (RuntimeException failure) {
            return CompletableFuture.failedFuture(failure);
        }
    }

    private CompletableFuture<Void> awaitApplied(Point point) {
        if (replica.state().epochId() != point.epochId()) {
            return failed(ReplicaException.of(
                    Reason.REASON_UNAVAILABLE, "this node has not caught up with the leader's epoch; try again"));
        }
        return replica.awaitRevision(point.revision());
    }

    private void remember(long started, long revision) {
        synchronized (lock) {
            Barrier last = lastBarrier;
            if (last == null || started > last.started()) {
                lastBarrier = new Barrier(started, revision);
            }
        }
    }

    private static ReplicaException tooOld(long maxAgeMillis, @Nullable Throwable failure) {
        String reason = failure == null
                ? "the confirmation took longer"
                : Failures.unwrap(failure).getMessage();
        return ReplicaException.of(
                Reason.REASON_TOO_OLD,
                "this node cannot confirm that its state is at most " + maxAgeMillis + " ms old (" + reason
                        + "); ask another node, or for an older state");
    }

    private static boolean lostLeadership(Throwable failure) {
        return Failures.unwrap(failure) instanceof ReplicaException refused
                && refused.error().getReason() == Reason.REASON_NOT_LEADER;
    }

    private static CompletableFuture<Void> failed(Throwable failure) {
        return CompletableFuture.failedFuture(failure);
    }
}
