// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.raft.rpc;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.apache.ratis.server.protocol.TermIndex;
import org.jspecify.annotations.Nullable;

/**
 * Determines whether a follower is ready to serve: it has contact with the leader and has caught up with it. Each
 * append request, heartbeats included, contains the commit index of the leader. The follower has caught up if it has
 * applied a commit index that it received recently. Under steady writes the newest commit index is always slightly
 * ahead of the applied index, so it does not have to be reached.
 *
 * <p>A leader knows the commit index only after it has committed an entry of its own term (Ongaro and Ousterhout, 2014,
 * section 5.4.2). The applied entry therefore has to be of that term, too. Thread-safe.
 */
public final class FollowerReadiness {
    private record ReceivedCommitIndex(long term, long commitIndex, long nanos) {}

    private final Supplier<Duration> maxAge;
    private final Supplier<TermIndex> applied;
    private final LongSupplier nanos;

    @GuardedBy("this")
    private @Nullable ReceivedCommitIndex newest;
    /** The oldest received commit index that is not applied yet. */
    @GuardedBy("this")
    private @Nullable ReceivedCommitIndex oldestPending;
    /** The newest received commit index that is known to be applied. */
    @GuardedBy("this")
    private @Nullable ReceivedCommitIndex newestApplied;

    @GuardedBy("this")
    private boolean hasBeenReady;

    /**
     * Creates the readiness of a follower without contact with a leader.
     *
     * @param maxAge the maximum age of the applied commit index of a follower that is ready
     * @param applied the position of the newest applied entry
     * @param nanos a monotonic clock
     */
    public FollowerReadiness(Supplier<Duration> maxAge, Supplier<TermIndex> applied, LongSupplier nanos) {
        this.maxAge = maxAge;
        this.applied = applied;
        this.nanos = nanos;
    }

    /** Called for each append request of the leader of the term. */
    synchronized void onAppendRequest(long term, long commitIndex) {
        newest = new ReceivedCommitIndex(term, commitIndex, nanos.getAsLong());
        update();
    }

    /** Whether the follower has been ready at some time since the node started. */
    public synchronized boolean hasBeenReady() {
        return hasBeenReady;
    }

    /** The reason why the follower is not ready; empty if it is ready. */
    public synchronized Optional<String> notReadyReason() {
        update();
        ReceivedCommitIndex last = newest;
        if (last == null) {
            return Optional.of("it has not heard from the leader yet");
        }
        if (!isRecent(last)) {
            return Optional.of("it has not heard from the leader for "
                    + TimeUnit.NANOSECONDS.toSeconds(nanos.getAsLong() - last.nanos()) + " s");
        }
        if (isRecent(newestApplied)) {
            return Optional.empty();
        }
        if (last.commitIndex() < 0) {
            return Optional.of("the leader has not committed an entry yet");
        }
        long index = applied.get().getIndex();
        return Optional.of(
                index >= last.commitIndex()
                        ? "it waits for the first commit of the leader of term " + last.term()
                        : "it is catching up: it has applied log entry " + Math.max(0, index) + " of "
                                + last.commitIndex());
    }

    @GuardedBy("this")
    private void update() {
        if (isApplied(oldestPending)) {
            newestApplied = oldestPending;
            oldestPending = null;
        }
        if (isApplied(newest)) {
            newestApplied = newest;
            oldestPending = null;
        } else if (oldestPending == null) {
            oldestPending = newest;
        }
        hasBeenReady = hasBeenReady || isRecent(newestApplied);
    }

    private boolean isApplied(@Nullable ReceivedCommitIndex received) {
        TermIndex position = applied.get();
        return received != null
                && position.getIndex() >= received.commitIndex()
                && position.getTerm() >= received.term();
    }

    private boolean isRecent(@Nullable ReceivedCommitIndex received) {
        return received != null
                && nanos.getAsLong() - received.nanos() <= maxAge.get().toNanos();
    }
}
