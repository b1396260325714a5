// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.raft.snapshot;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.muster.core.snapshot.SnapshotCodec;
import dev.muster.server.metrics.RaftMetrics;
import dev.muster.server.raft.background.BackgroundTasks;
import dev.muster.server.replica.Replica.SnapshotTaken;
import dev.muster.server.replica.ReplicaException;
import dev.muster.server.replica.StateAtLogPosition;
import dev.muster.v1.Reason;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Supplier;
import org.apache.ratis.server.protocol.TermIndex;
import org.jspecify.annotations.Nullable;

/**
 * Writes snapshots without delaying writes: takes the current immutable state, writes and fsyncs a draft, and reads it
 * back. Only then is the draft published and the log before it purged. Thread-safe; one snapshot at a time is written
 * on a thread of its own.
 *
 * <p>Ratis would write on the thread that applies the log. The price of avoiding that is memory for up to two states.
 * The draft is outside Ratis' folder, which an installation replaces, and is synced in steps, so that it does not delay
 * the fsync of the log.
 */
public final class SnapshotWriter implements AutoCloseable {
    private final String groupId;
    private final Supplier<StateAtLogPosition> located;
    private final SnapshotStore store;
    private final Purge purge;
    private final long bytesPerSecond;
    private final RaftMetrics metrics;
    private final ExecutorService executor =
            Executors.newSingleThreadExecutor(BackgroundTasks.daemonThreads("muster-snapshot-writer"));

    @GuardedBy("this")
    private @Nullable CompletableFuture<SnapshotTaken> running;

    @GuardedBy("this")
    private SnapshotThrottle pace;

    /**
     * Purges the log entries that are not needed even if the node has to start from the older of its stored snapshots.
     */
    public interface Purge {
        void purgeBelow(long olderSnapshotIndex) throws IOException;
    }

    public SnapshotWriter(
            String groupId,
            Supplier<StateAtLogPosition> located,
            SnapshotStore store,
            Purge purge,
            long bytesPerSecond,
            RaftMetrics metrics) {
        this.groupId = groupId;
        this.located = located;
        this.store = store;
        this.purge = purge;
        this.bytesPerSecond = bytesPerSecond;
        this.metrics = metrics;
        this.pace = new SnapshotThrottle(System::nanoTime, bytesPerSecond);
    }

    /**
     * Starts to write a snapshot, or returns the future of the one that is being written. Writing is
     * {@linkplain SnapshotThrottle rate-limited} until {@link #hurry} is called.
     */
    public synchronized CompletableFuture<SnapshotTaken> write() {
        CompletableFuture<SnapshotTaken> current = running;
        if (current == null || current.isDone()) {
            SnapshotThrottle next = new SnapshotThrottle(System::nanoTime, bytesPerSecond);
            current = CompletableFuture.supplyAsync(() -> writeNow(next), executor);
            running = current;
            pace = next;
        }
        return current;
    }

    public synchronized boolean isWriting() {
        return running != null && !running.isDone();
    }

    /** Finishes the current snapshot at full speed. */
    public synchronized void hurry() {
        pace.hurry();
    }

    private SnapshotTaken writeNow(SnapshotThrottle limit) {
        StateAtLogPosition captured = located.get();
        TermIndex position = SnapshotStore.lastEntryOf(captured);
        Path draft = store.draft(position);
        try {
            long bytes = writeDraft(captured, draft, limit);
            try (InputStream in = limit.applyTo(Files.newInputStream(draft))) {
                SnapshotCodec.verify(
                        captured.state(),
                        SnapshotStore.read(in, position, captured.state()).state());
            }
            if (store.publish(draft, position)) {
                // The older snapshot is useful only with the log entries after it, so they are kept.
                purge.purgeBelow(store.oldestIndex());
            }
            metrics.onSnapshot();
            return new SnapshotTaken(captured.index(), captured.state().revision(), bytes);
        } catch (IOException e) {
            metrics.onSnapshotFailed();
            throw ReplicaException.of(
                    Reason.REASON_LIMIT,
                    "the snapshot could not be written: " + e
                            + " (expected: free space and free inodes on the disk of the data folder, which the user"
                            + " of the node can write); the log is complete, so nothing is lost");
        }
    }

    private long writeDraft(StateAtLogPosition captured, Path draft, SnapshotThrottle limit) throws IOException {
        Files.deleteIfExists(draft);
        try (FileChannel channel = FileChannel.open(draft, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
            OutputStream out = limit.applyTo(new PeriodicSyncOutputStream(channel));
            SnapshotCodec.write(
                    captured.state(), new SnapshotCodec.Position(groupId, captured.term(), captured.index()), out);
            channel.force(true);
            return channel.size();
        }
    }

    @Override
    public void close() {
        executor.shutdownNow();
    }
}
