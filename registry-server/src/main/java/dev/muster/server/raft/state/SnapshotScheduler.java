// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.raft.state;

import dev.muster.server.metrics.RaftMetrics;
import dev.muster.server.raft.config.RaftGroupConfig;
import dev.muster.server.raft.config.RaftOptions;
import dev.muster.server.raft.snapshot.LogRetention;
import dev.muster.server.raft.snapshot.SnapshotStore;
import dev.muster.server.raft.snapshot.SnapshotTrigger;
import dev.muster.server.raft.snapshot.SnapshotWriter;
import dev.muster.server.replica.Failures;
import dev.muster.server.replica.Replica.SnapshotTaken;
import dev.muster.server.task.MessageThrottle;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.apache.ratis.server.raftlog.RaftLog;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes snapshots when they are due or requested, and purges the log entries that they replace. Writing a snapshot is
 * rate-limited, unless a caller waits for it or it is {@linkplain SnapshotTrigger#isUrgent urgent}. Thread-safe.
 */
public final class SnapshotScheduler implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(SnapshotScheduler.class);

    /** How long a shutdown waits for its snapshot. A shutdown has to be quick, whatever the size of the state. */
    private static final long STOP_MILLIS = 600;

    private final RaftOptions options;
    private final RegistryStateMachine stateMachine;
    private final SnapshotStore snapshots;
    private final Path logFolder;
    private final Supplier<RaftLog> log;
    private final SnapshotTrigger trigger;
    private final SnapshotWriter writer;
    private final MessageThrottle failures = new MessageThrottle(System::nanoTime);

    /**
     * Creates a scheduler; {@link #takeIfDue} has to be called regularly.
     *
     * @param logFolder the folder with the segments of the log
     * @param bytesPerSecond the rate of a paced snapshot
     */
    public SnapshotScheduler(
            RaftOptions options,
            Supplier<SnapshotTrigger.Turn> turn,
            RegistryStateMachine stateMachine,
            SnapshotStore snapshots,
            Path logFolder,
            Supplier<RaftLog> log,
            long bytesPerSecond,
            RaftMetrics metrics) {
        this.options = options;
        this.stateMachine = stateMachine;
        this.snapshots = snapshots;
        this.logFolder = logFolder;
        this.log = log;
        this.trigger =
                new SnapshotTrigger(options, turn, System::nanoTime, snapshots::latestIndex, snapshots::latestBytes);
        this.writer = new SnapshotWriter(
                RaftGroupConfig.GROUP, stateMachine::located, snapshots, this::purge, bytesPerSecond, metrics);
    }

    /**
     * Writes a snapshot of the current state at full speed. If a snapshot is already being written, it is finished
     * first, and a second one follows if it lacks entries that were applied before this call.
     */
    public CompletableFuture<SnapshotTaken> take() {
        long index = stateMachine.located().index();
        return writeQuickly()
                .thenCompose(
                        taken -> taken.index() < index ? writeQuickly() : CompletableFuture.completedFuture(taken));
    }

    /**
     * Begins to write a snapshot that covers the applied entry with this index, so that this damaged entry is no longer
     * needed.
     */
    public void takeThrough(long index) {
        take().exceptionally(failure -> {
            String problem = Failures.unwrap(failure).toString();
            if (failures.isDue("damaged entry")) {
                LOG.error("no snapshot replaces the damaged log entry {}: {}", index, problem);
            }
            return null;
        });
    }

    public void takeIfDue() {
        long index = stateMachine.located().index();
        long bytes = stateMachine.appliedBytes();
        if (writer.isWriting()) {
            if (trigger.isUrgent(index, bytes)) {
                writer.hurry();
            }
        } else if (trigger.isDue(index, bytes)) {
            write().exceptionally(failure -> {
                LOG.error(
                        "writing a snapshot failed and will be tried again: {}",
                        Failures.unwrap(failure).toString());
                return null;
            });
        }
    }

    private CompletableFuture<SnapshotTaken> write() {
        trigger.onSnapshotStarted(stateMachine.located().index(), stateMachine.appliedBytes());
        return writer.write();
    }

    private CompletableFuture<SnapshotTaken> writeQuickly() {
        CompletableFuture<SnapshotTaken> snapshot = write();
        writer.hurry();
        return snapshot;
    }

    /** Writes a snapshot if that shortens the next start, and waits for it for a short time. */
    public void takeBeforeStop() {
        if (!writer.isWriting()
                && !trigger.shortensStart(stateMachine.located().index(), stateMachine.appliedBytes())) {
            return;
        }
        try {
            take().get(STOP_MILLIS, TimeUnit.MILLISECONDS);
        } catch (ExecutionException | TimeoutException e) {
            LOG.info(
                    "stopping without a new snapshot; the next start applies the log: {}",
                    Failures.unwrap(e).toString());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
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
