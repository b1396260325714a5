// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.raft.snapshot;

import dev.muster.server.raft.preflight.SegmentPreflight;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * Determines how much of the log is kept below the older of the stored snapshots, so that a node that was away for a
 * short time does not need a complete snapshot. The newest segments below that snapshot are kept until they total
 * {@link #bytesToKeep}. The limit is in bytes, not in entries, because a node reads the log at its start, and an entry
 * may contain a single clock command or a thousand registrations. Stateless.
 */
public final class LogRetention {
    private LogRetention() {}

    /**
     * The retained log is limited to the snapshot size divided by this number. A follower that lacks more entries
     * catches up faster by loading the snapshot than by reading and applying them.
     */
    private static final int SNAPSHOT_TO_LOG = 4;

    /** The number of bytes to keep for snapshots of this size; at most the configured limit. */
    public static long bytesToKeep(long snapshotBytes, long maxBytes) {
        return Math.min(maxBytes, snapshotBytes / SNAPSHOT_TO_LOG);
    }

    /** Returns the index up to which the log in this folder can be purged; -1 if no segment can be deleted. */
    public static long purgeIndex(Path logFolder, long olderSnapshotIndex, long keepBytes) throws IOException {
        long kept = 0;
        for (Path segment : newestFirst(logFolder)) {
            long end = SegmentPreflight.endOfClosedSegment(segment);
            if (end > olderSnapshotIndex) {
                continue;
            }
            if (kept >= keepBytes) {
                return end;
            }
            kept += Files.size(segment);
        }
        return -1;
    }

    private static List<Path> newestFirst(Path logFolder) throws IOException {
        List<Path> segments = new ArrayList<>();
        try (var files = Files.list(logFolder)) {
            files.filter(file -> SegmentPreflight.endOfClosedSegment(file) >= 0).forEach(segments::add);
        }
        segments.sort(
                Comparator.comparingLong(SegmentPreflight::endOfClosedSegment).reversed());
        return segments;
    }
}
