// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.raft.log;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.muster.server.raft.timeout.ElectionTimeouts;
import dev.muster.server.replica.Replica;
import dev.muster.server.task.Fatal;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.protocol.TermIndex;

/**
 * Decides what a node does if its own copy of a log entry is damaged. Thread-safe.
 *
 * <p>A leader that has to send such an entry gives up its leadership, because another node may have an intact copy. It
 * does so only once for all entries that it has at that time, so damage on all nodes causes no endless elections. If
 * the node remains the leader or is elected again, it sends a snapshot in place of a committed entry. It sends an
 * uncommitted entry with its damage, and the nodes skip that entry when they apply the log.
 *
 * <p>An entry that was damaged in memory after it had entered the log is neither skipped nor sent, because the disk
 * probably has an intact copy. The process exits instead. After the restart it never exits for the same entry again.
 * The only member of a cluster never exits for a damaged entry.
 */
public final class DamagedEntryPolicy {
    /** What the leader does for a follower that needs the entry. */
    public enum Remedy {
        WAIT,
        SEND_SNAPSHOT,
        SEND_DAMAGED
    }

    /** The operations of the local replica that the remedies need. No method blocks. */
    public interface Node {
        Replica.Progress progress();

        boolean isOnlyMember();

        /** Steps down because of this problem, and leaves the next election to the others. */
        void stepDown(String problem);

        /**
         * Transfers the leadership to any member except {@code follower}. Completes when the transfer has succeeded or
         * failed.
         */
        CompletableFuture<?> transferLeadershipExceptTo(RaftPeerId follower, String problem);

        /** Begins to write a snapshot that covers this applied entry. */
        void takeSnapshot(long index);
    }

    private final Node node;
    private final EntryVerifier verifier;
    private final ElectionTimeouts timeouts;
    private final LongSupplier nanos;
    private final Consumer<String> reports;
    private final Fatal fatal;

    @GuardedBy("this")
    private long yieldedTerm = -1;

    @GuardedBy("this")
    private long steppedDownTerm = -1;

    @GuardedBy("this")
    private CompletableFuture<?> transfer = CompletableFuture.completedFuture(null);

    @GuardedBy("this")
    private long transfersUntil;

    public DamagedEntryPolicy(
            Node node,
            EntryVerifier verifier,
            ElectionTimeouts timeouts,
            LongSupplier nanos,
            Consumer<String> reports,
            Fatal fatal) {
        this.node = node;
        this.verifier = verifier;
        this.timeouts = timeouts;
        this.nanos = nanos;
        this.reports = reports;
        this.fatal = fatal;
    }

    /**
     * Decides what the leader of this term does when it cannot send the entry to the follower because of this problem.
     */
    public synchronized Remedy onUnsendable(long term, TermIndex entry, RaftPeerId follower, String problem) {
        Replica.Progress progress = node.progress();
        boolean isCommitted = entry.getIndex() <= progress.commitIndex();
        if (entry.getTerm() > yieldedTerm) {
            yieldedTerm = term;
            reports.accept("the leader cannot send log entry " + entry.getIndex() + " to " + follower + " (" + problem
                    + "), and yields if another node can lead; check the memory and the disk of this host");
            transfersUntil = nanos.getAsLong() + timeouts.max().toNanos();
            if (isCommitted) {
                transfer = node.transferLeadershipExceptTo(follower, describe(entry));
            }
        } else if (isCommitted && transfer.isCompletedExceptionally() && isTimeForTransfers()) {
            // Ratis refuses a transfer until a new leader has committed its first entry.
            transfer = node.transferLeadershipExceptTo(follower, describe(entry));
        }
        return isCommitted ? replaceBySnapshot(entry.getIndex(), progress) : stepDownOrSend(term, entry);
    }

    @GuardedBy("this")
    private boolean isTimeForTransfers() {
        return nanos.getAsLong() - transfersUntil < 0;
    }

    @GuardedBy("this")
    private Remedy replaceBySnapshot(long index, Replica.Progress progress) {
        boolean isYielding = !transfer.isDone() || (transfer.isCompletedExceptionally() && isTimeForTransfers());
        if (isYielding || progress.appliedIndex() < index) {
            return Remedy.WAIT;
        }
        if (progress.snapshotIndex() >= index) {
            return Remedy.SEND_SNAPSHOT;
        }
        node.takeSnapshot(index);
        return Remedy.WAIT;
    }

    /**
     * Chooses the remedy for an uncommitted entry: the leader steps down once, and sends the damaged entry if it is elected again. It
     * cannot transfer its leadership, because the successor would need the entry.
     */
    @GuardedBy("this")
    private Remedy stepDownOrSend(long term, TermIndex entry) {
        if (entry.getTerm() > steppedDownTerm || term == steppedDownTerm) {
            steppedDownTerm = term;
            node.stepDown(describe(entry));
            return Remedy.WAIT;
        }
        return endIfChangedInMemory(entry) ? Remedy.WAIT : Remedy.SEND_DAMAGED;
    }

    private static String describe(TermIndex entry) {
        return "the copy of log entry " + entry.getIndex() + " on this node is damaged";
    }

    /** Handles an unreadable committed entry: reports it and runs {@code skip}, or ends the process. */
    public void onUnreadable(LogEntryProto entry, String problem, Runnable skip) {
        TermIndex position = TermIndex.valueOf(entry);
        if (EntryVerifier.isDamaged(entry) && endIfChangedInMemory(position)) {
            return;
        }
        reports.accept("log entry " + entry.getIndex() + " is skipped, so its writes are missing on this node ("
                + problem + "); if the majority has applied them, this node will stop and rejoin");
        skip.run();
        if (verifier.wasIntact(position)) {
            // Takes a snapshot so that a restart does not replay the skipped entry. The disk may have an intact copy of
            // it, whose replay would change the outcomes of later entries.
            node.takeSnapshot(entry.getIndex());
        }
    }

    private boolean endIfChangedInMemory(TermIndex entry) {
        if (!verifier.wasIntact(entry) || node.isOnlyMember()) {
            return false;
        }
        String message = "log entry " + entry.getIndex() + " was damaged after it had entered the log of this node;"
                + " a restart reads it from the disk; check the memory of this host";
        fatal.end(Fatal.Cause.LOG_IO, message, new IllegalStateException(message));
        return true;
    }
}
