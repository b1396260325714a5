// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.raft;

import dev.muster.server.metrics.RaftMetrics;
import dev.muster.server.replica.Failures;
import dev.muster.server.replica.LocatedState;
import dev.muster.server.replica.Replica.SnapshotTaken;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.apache.ratis.server.raftlog.RaftLog;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Takes snapshots when they are due or requested, and purges the log entries that they replace. Thread-safe. */
final class SnapshotScheduler implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(SnapshotScheduler.class);

    private final RaftOptions options;
    private final RegistryStateMachine stateMachine;
    private final SnapshotStore snapshots;
    private final Path logFolder;
    private final Supplier<RaftLog> log;
    private final SnapshotTrigger trigger;
    private final SnapshotWriter writer;

    /**
     * Creates a scheduler; {@link #takeIfDue} has to be called regularly.
     *
     * @param phase the position of this node in the snapshot cycle, see {@link SnapshotTrigger}
     * @param logFolder the folder with the segments of the log
     */
    SnapshotScheduler(
            RaftOptions options,
            double phase,
            RegistryStateMachine stateMachine,
            SnapshotStore snapshots,
            Path logFolder,
            Supplier<RaftLog> log,
            RaftMetrics metrics) {
        this.options = options;
        this.stateMachine = stateMachine;
        this.snapshots = snapshots;
        this.logFolder = logFolder;
        this.log = log;
        this.trigger =
                new SnapshotTrigger(options, phase, System::nanoTime, snapshots::latestIndex, snapshots::latestBytes);
        this.writer = new SnapshotWriter(RaftReplica.GROUP, stateMachine::located, snapshots, this::purge, metrics);
    }

    /** Writes a snapshot, or joins the one that is being written. */
    CompletableFuture<SnapshotTaken> take() {
        trigger.onSnapshotStarted(stateMachine.located().index(), stateMachine.appliedBytes());
        return writer.write();
    }

    void takeIfDue() {
        LocatedState now = stateMachine.located();
        if (trigger.isDue(now.index(), stateMachine.appliedBytes())) {
            take().exceptionally(failure -> {
                LOG.error(
                        "writing a snapshot failed and will be tried again: {}",
                        Failures.unwrap(failure).toString());
                return null;
            });
        }
    }

    private void purge(long olderSnapshotIndex) throws IOException {
        long bytesToKeep = LogRetention.bytesToKeep(snapshots.latestBytes(), options.logKeepBytes());
        long index = LogRetention.purgeIndex(logFolder, olderSnapshotIndex, bytesToKeep);
        if (index < 0) {
            return;
        }
        log.get().purge(index).exceptionally(failure -> {
            LOG.warn(
                    "purging the log up to index {} failed: {}",
                    index,
                    Failures.unwrap(failure).toString());
            return index;
        });
    }

    @Override
    public void close() {
        writer.close();
    }
}
