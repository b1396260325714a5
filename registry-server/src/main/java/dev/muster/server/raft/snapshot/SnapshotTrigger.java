// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.raft.snapshot;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.muster.server.raft.config.RaftOptions;
import java.time.Duration;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Decides when a snapshot is due: after a number or a size of log entries, or after some time if the state has changed.
 * Counts from the newest snapshot on the disk, so that the log to apply does not grow with each restart. Thread-safe.
 *
 * <p>If the newest snapshot is larger than {@link RaftOptions#snapshotBytes}, the limits for entries and bytes grow in
 * proportion: the next snapshot is due when the log since the last one is as large as the state. A busy node therefore
 * writes no more snapshot data than log data, however large the state is.
 *
 * <p>A node with few writes, and one that stops, has time to spare. It writes a snapshot as soon as that shortens its
 * next start.
 *
 * <p>The nodes of a cluster apply the same entries, so their snapshots would all be due at the same moment. They
 * therefore take {@linkplain Turn turns}, so that the others form a majority while one node is busy with its disk.
 * After its start, each node takes its first snapshot at a different fraction of the limits. A node with few writes
 * leaves time for the {@linkplain SnapshotThrottle rate-limited} snapshots of the nodes before it.
 */
public final class SnapshotTrigger {
    /**
     * If the log is this many times larger than the snapshot, applying it takes longer than writing and reading a
     * snapshot.
     */
    private static final int LOG_TO_SNAPSHOT = 4;

    private static final long MIN_BYTES = 4 << 20;

    /**
     * The minimum log size for which a snapshot is written to shorten the next startup. A shorter log takes only a
     * small part of the startup time.
     */
    private static final long MIN_BYTES_FOR_START = 256 << 10;

    /** A node has few writes if its log grows by less than this in {@link #CALM_TIME}. */
    private static final long CALM_BYTES = 32 << 10;

    private static final Duration CALM_TIME = Duration.ofSeconds(2);

    /**
     * The position of this node in the list of members. It staggers the snapshots of the nodes.
     *
     * @param position the number of members before this node
     */
    public record Turn(int position, int members) {
        /** Returns the turn of this node. A node that is not a member yet comes last. */
        public static Turn of(String node, List<String> members) {
            int position = members.indexOf(node);
            return position < 0 ? new Turn(members.size(), members.size() + 1) : new Turn(position, members.size());
        }

        private double phase() {
            return (position + 1.0) / members;
        }
    }

    private final RaftOptions options;
    private final Supplier<Turn> turn;
    private final LongSupplier nanoClock;
    private final LongSupplier newestIndex;
    private final LongSupplier newestBytes;

    @GuardedBy("this")
    private long lastIndex;

    @GuardedBy("this")
    private long lastBytes;

    @GuardedBy("this")
    private long lastNanos;

    @GuardedBy("this")
    private long calmSinceNanos;

    @GuardedBy("this")
    private long windowNanos;

    @GuardedBy("this")
    private long windowBytes;

    /**
     * Creates a trigger.
     *
     * @param newestIndex the log index of the newest snapshot, 0 if there is none
     * @param newestBytes the size of the newest snapshot, 0 if there is none
     */
    public SnapshotTrigger(
            RaftOptions options,
            Supplier<Turn> turn,
            LongSupplier nanoClock,
            LongSupplier newestIndex,
            LongSupplier newestBytes) {
        this.options = options;
        this.turn = turn;
        this.nanoClock = nanoClock;
        this.newestIndex = newestIndex;
        this.newestBytes = newestBytes;
        this.lastNanos = nanoClock.getAsLong();
        this.calmSinceNanos = lastNanos;
        this.windowNanos = lastNanos;
    }

    /** Whether a snapshot is due. {@code bytes} is the size of all entries that this process has applied. */
    public synchronized boolean isDue(long index, long bytes) {
        long entries = index - Math.max(lastIndex, newestIndex.getAsLong());
        long stateBytes = newestBytes.getAsLong();
        double scale = Math.max(1, (double) stateBytes / options.snapshotBytes());
        double maxEntries = options.snapshotEntries() * scale;
        double worthwhileBytes = (double) Math.max(MIN_BYTES, LOG_TO_SNAPSHOT * stateBytes);
        double maxBytes = Math.min(worthwhileBytes, options.snapshotBytes() * scale);
        double period = lastBytes == 0 ? turn.get().phase() : 1;
        Duration calm = calmTime(bytes);
        return (shortensStart(index, bytes) && calm.compareTo(waitForTurn(bytes)) >= 0)
                || entries >= maxEntries * period
                || bytes - lastBytes >= maxBytes * period
                || (entries > 0
                        && nanoClock.getAsLong() - lastNanos
                                >= options.snapshotInterval().toNanos());
    }

    /** Returns for how long the node has had few writes. */
    @GuardedBy("this")
    private Duration calmTime(long bytes) {
        long now = nanoClock.getAsLong();
        boolean busy = bytes - windowBytes >= CALM_BYTES;
        if (busy) {
            calmSinceNanos = now;
        }
        if (busy || now - windowNanos >= CALM_TIME.toNanos()) {
            windowBytes = bytes;
            windowNanos = now;
        }
        return Duration.ofNanos(now - calmSinceNanos);
    }

    /**
     * Returns how long the write rate must have been low before this node takes its snapshot. The time includes one
     * snapshot for each member before this node. The size of a snapshot is estimated as at most that of the newest one
     * plus the log since then.
     */
    @GuardedBy("this")
    private Duration waitForTurn(long bytes) {
        Duration each = SnapshotThrottle.duration(newestBytes.getAsLong() + bytes - lastBytes);
        return CALM_TIME.plus(each.multipliedBy(turn.get().position()));
    }

    /**
     * Whether the snapshot that is being written has to finish at full speed: the next one is due, the log has grown by
     * {@link #MIN_BYTES}, or the leader has sent a newer snapshot. A slow snapshot delays the next one, and retains
     * memory: the objects of its state that later writes have replaced, or the whole state after a snapshot from the
     * leader.
     */
    public synchronized boolean isUrgent(long index, long bytes) {
        return isDue(index, bytes) || bytes - lastBytes >= MIN_BYTES || newestIndex.getAsLong() > lastIndex;
    }

    /**
     * Whether a snapshot would shorten the next startup, because the log since the newest one takes considerable time
     * to apply.
     */
    public synchronized boolean shortensStart(long index, long bytes) {
        return index > newestIndex.getAsLong()
                && bytes - lastBytes >= Math.max(MIN_BYTES_FOR_START, newestBytes.getAsLong() / LOG_TO_SNAPSHOT);
    }

    /** Called when a snapshot of this position is started. */
    public synchronized void onSnapshotStarted(long index, long bytes) {
        lastIndex = index;
        lastBytes = bytes;
        lastNanos = nanoClock.getAsLong();
    }
}
