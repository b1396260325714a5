// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.raft.log;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.muster.core.log.EntryCodec;
import dev.muster.server.task.MessageThrottle;
import java.io.IOException;
import java.util.List;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.protocol.TermIndex;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Verifies the entries that a follower receives, and knows which entries were intact when they entered the log.
 *
 * <p>The leader repeats a refused request. If the same damage keeps arriving, the leader has no better copy and does
 * not give up its leadership, because no other node can lead. The follower then stores the
 * entry, because the cluster would halt otherwise. Thread-safe.
 */
public final class EntryVerifier {
    private static final Logger LOG = LoggerFactory.getLogger(EntryVerifier.class);

    /**
     * How often the same damaged entries are refused before they are stored. A leader needs about a second for this
     * many attempts.
     */
    static final int MAX_REFUSALS = 40;

    private final MessageThrottle warnings = new MessageThrottle(System::nanoTime);

    @GuardedBy("this")
    private boolean isLogOpen;

    @GuardedBy("this")
    private TermIndex lastUnverified = TermIndex.INITIAL_VALUE;

    @GuardedBy("this")
    private int refusedHash;

    @GuardedBy("this")
    private int refusals;

    /** Whether the entry contains commands and has a wrong checksum. */
    public static boolean isDamaged(LogEntryProto entry) {
        return entry.hasStateMachineLogEntry()
                && !EntryCodec.isIntact(
                        entry.getStateMachineLogEntry().getLogData().asReadOnlyByteBuffer());
    }

    /** Records the last entry that earlier processes have written; null if the log is empty. */
    public synchronized void onLogOpened(@Nullable TermIndex last) {
        isLogOpen = true;
        if (last != null) {
            markUnverified(last);
        }
    }

    /** Whether this process has created the entry, or has received it intact. */
    synchronized boolean wasIntact(TermIndex entry) {
        return isLogOpen && entry.compareTo(lastUnverified) > 0;
    }

    /** Throws an exception if the follower must not store these entries. */
    public void verify(List<LogEntryProto> entries) throws IOException {
        for (LogEntryProto entry : entries) {
            if (isDamaged(entry)) {
                refuseUnlessPermanent(
                        entries.stream().filter(EntryVerifier::isDamaged).toList());
                return;
            }
        }
    }

    private synchronized void refuseUnlessPermanent(List<LogEntryProto> damaged) throws IOException {
        if (damaged.hashCode() != refusedHash) {
            refusedHash = damaged.hashCode();
            refusals = 0;
        }
        if (refusals < MAX_REFUSALS) {
            refusals++;
            String problem = "log entry " + damaged.get(0).getIndex() + " has arrived with a wrong checksum";
            if (warnings.isDue("refused")) {
                LOG.warn(
                        "{}, and the leader has to repeat it; check the network and the memory of both hosts", problem);
            }
            throw new IOException(problem);
        }
        markUnverified(TermIndex.valueOf(damaged.get(damaged.size() - 1)));
    }

    @GuardedBy("this")
    private void markUnverified(TermIndex entry) {
        if (entry.compareTo(lastUnverified) > 0) {
            lastUnverified = entry;
        }
    }
}
