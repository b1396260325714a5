// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.raft.snapshot;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.muster.server.raft.config.RaftOptions;
import java.time.Duration;
import java.util.function.LongSupplier;

/**
 * Decides when a snapshot is due: after a number or a size of log entries, or after some time if the state
 * has changed. Counts from the newest snapshot on the disk, so that the log to apply does not grow with each restart.
 * Thread-safe.
 *
 * <p>If the newest snapshot is larger than {@link RaftOptions#snapshotBytes}, the limits for entries and bytes grow in
 * proportion: the next snapshot is due when the log since the last one is as large as the state. A busy node therefore
 * writes no more snapshot data than log data, however large the state is.
 *
 * <p>A node with few writes, and one that stops, has time to spare. It writes a snapshot as soon as that shortens its next start.
 *
 * <p>The nodes of a cluster apply the same bytes. Each node therefore shortens its first period to a different
 * fraction. The nodes then write their snapshots at different times, and while one of them is busy with its disk, the
 * others have a majority.
 */
public final class SnapshotTrigger {
    /**
     * If the log is this many times larger than the snapshot, applying it takes longer than writing and reading a
     * snapshot.
     */
    private static final int LOG_TO_SNAPSHOT = 4;

    private static final long MIN_BYTES = 4 << 20;

    /** A shorter log is applied in a small part of the time of a start. */
    private static final long MIN_BYTES_FOR_START = 256 << 10;

    /** A node has few writes if its log grows by less than this in {@link #CALM_TIME}. */
    private static final long CALM_BYTES = 32 << 10;

    private static final Duration CALM_TIME = Duration.ofSeconds(2);

    private final RaftOptions options;
    private final double phase;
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
    private long calmSinceBytes;

    /**
     * Creates a trigger.
     *
     * @param phase the fraction of the first period after which the first snapshot of this process is due, above 0 and
     *     at most 1
     * @param newestIndex the log index of the newest snapshot, 0 if there is none
     * @param newestBytes the size of the newest snapshot, 0 if there is none
     */
    public SnapshotTrigger(
            RaftOptions options,
            double phase,
            LongSupplier nanoClock,
            LongSupplier newestIndex,
            LongSupplier newestBytes) {
        this.options = options;
        this.phase = phase;
        this.nanoClock = nanoClock;
        this.newestIndex = newestIndex;
        this.newestBytes = newestBytes;
        this.lastNanos = nanoClock.getAsLong();
    }

    /** Whether a snapshot is due. {@code bytes} is the size of all entries that this process has applied. */
    public synchronized boolean isDue(long index, long bytes) {
        long entries = index - Math.max(lastIndex, newestIndex.getAsLong());
        long stateBytes = newestBytes.getAsLong();
        double scale = Math.max(1, (double) stateBytes / options.snapshotBytes());
        double maxEntries = options.snapshotEntries() * scale;
        double worthwhileBytes = (double) Math.max(MIN_BYTES, LOG_TO_SNAPSHOT * stateBytes);
        double maxBytes = Math.min(worthwhileBytes, options.snapshotBytes() * scale);
        double period = lastBytes == 0 ? phase : 1;
        return (isCalm(bytes) && shortensStart(index, bytes))
                || entries >= maxEntries * period
                || bytes - lastBytes >= maxBytes * period
                || (entries > 0
                        && nanoClock.getAsLong() - lastNanos
                                >= options.snapshotInterval().toNanos());
    }

    /** The nodes become calm at the same moment, so each waits for a different time. */
    @GuardedBy("this")
    private boolean isCalm(long bytes) {
        long now = nanoClock.getAsLong();
        if (bytes - calmSinceBytes >= CALM_BYTES) {
            calmSinceBytes = bytes;
            calmSinceNanos = now;
        }
        return now - calmSinceNanos >= CALM_TIME.toNanos() * (1 + phase);
    }

    /** Whether the log since the newest snapshot takes a considerable part of a start. */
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
