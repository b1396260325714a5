// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.raft.state;

import dev.muster.core.Limits;
import dev.muster.core.RegistryState;
import dev.muster.core.apply.Registry;
import dev.muster.core.log.EntryCodec;
import dev.muster.core.log.MalformedEntryException;
import dev.muster.internal.v1.Command;
import dev.muster.server.raft.config.RaftGroupConfig;
import dev.muster.server.raft.preflight.SegmentPreflight;
import dev.muster.server.raft.preflight.StoragePreflight;
import dev.muster.server.raft.snapshot.SnapshotStore;
import dev.muster.server.replica.DefectLog;
import dev.muster.server.replica.StateAtLogPosition;
import dev.muster.server.storage.DataFolder;
import dev.muster.server.storage.DurableMark;
import dev.muster.server.storage.StorageException;
import dev.muster.server.storage.StorageException.Kind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.RaftServerConfigKeys.Log.CorruptionPolicy;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.segmented.LogSegment;
import org.apache.ratis.server.raftlog.segmented.LogSegmentPath;
import org.apache.ratis.util.SizeInBytes;

/**
 * Reads the newest state from the disk of a stopped node: the newest snapshot and every complete log entry after it.
 * This includes entries of which the node does not know whether a majority has them. A running node must not apply such
 * entries, because a new leader may still truncate them. After the loss of a majority there can be no such leader. Does
 * not change the disk. Not thread-safe.
 */
public final class OfflineStateReader {
    private static final SizeInBytes MAX_ENTRY_SIZE = SizeInBytes.valueOf(2L * Limits.MAX_ENTRY_BYTES);

    /**
     * The state of a stopped node. Immutable.
     *
     * @param state the state after the last readable entry
     * @param term the term of that entry
     * @param index the log index of that entry
     * @param committedIndex the highest index that the node knew to be committed
     * @param highestIndex the highest index that is known to have been on this disk
     * @param damage descriptions of the unreadable parts, for the operator
     */
    public record RecoveredState(
            RegistryState state, long term, long index, long committedIndex, long highestIndex, List<String> damage) {
        public RecoveredState {
            damage = List.copyOf(damage);
        }

        /** Whether entries are missing that have been on this disk. */
        public boolean isIncomplete() {
            return index < highestIndex;
        }
    }

    private final String clusterId;
    private final List<String> damage = new ArrayList<>();
    private final DefectLog defects = new DefectLog(System::nanoTime);
    private RegistryState state = RegistryState.empty();
    private TermIndex position = TermIndex.INITIAL_VALUE;

    private OfflineStateReader(String clusterId) {
        this.clusterId = clusterId;
    }

    /**
     * Reads the state up to the first damage in the log.
     *
     * @throws StorageException if a newer release has written the data, or if nothing is readable
     */
    public static RecoveredState read(DataFolder folder) {
        OfflineStateReader recovery = new OfflineStateReader(folder.identity().clusterId());
        try {
            long durableMark = DurableMark.read(folder.durableMarkFile());
            StateAtLogPosition snapshot = new SnapshotStore(folder)
                    .newest((file, why) ->
                            recovery.damage.add(file + " is damaged and was skipped: " + why.getMessage()));
            if (snapshot != null) {
                recovery.state = snapshot.state();
                recovery.position = SnapshotStore.lastEntryOf(snapshot);
            }
            long committedIndex = Math.max(durableMark, recovery.position.getIndex());
            long highestIndex = committedIndex;
            for (Path file : StoragePreflight.ratisFiles(folder)) {
                highestIndex = Math.max(highestIndex, SegmentPreflight.endOfClosedSegment(file));
            }
            recovery.applyLog(folder);
            if (recovery.position.getIndex() < 0) {
                throw new StorageException(
                        Kind.UNUSABLE, folder.raftFolder() + " contains no readable data " + recovery.damage);
            }
            return new RecoveredState(
                    recovery.state,
                    recovery.position.getTerm(),
                    recovery.position.getIndex(),
                    committedIndex,
                    highestIndex,
                    recovery.damage);
        } catch (IOException e) {
            throw new StorageException(Kind.IO, "cannot read " + folder.raftFolder() + ": " + e.getMessage(), e);
        }
    }

    private void applyLog(DataFolder folder) throws IOException {
        for (LogSegmentPath segment : segments(folder)) {
            try {
                LogSegment.readSegmentFile(
                        segment.getPath().toFile(),
                        segment.getStartEnd(),
                        MAX_ENTRY_SIZE,
                        CorruptionPolicy.EXCEPTION,
                        null,
                        this::apply);
            } catch (IOException | IllegalStateException e) {
                // Ratis and apply() throw IllegalStateException if entries are missing.
                damage.add(segment.getPath() + " after entry " + position.getIndex() + ": " + e.getMessage());
                return;
            }
        }
    }

    private static List<LogSegmentPath> segments(DataFolder folder) throws IOException {
        List<LogSegmentPath> segments = new ArrayList<>();
        for (Path file : StoragePreflight.ratisFiles(folder)) {
            // Skips empty files, because matchLogSegment() deletes them.
            LogSegmentPath segment = Files.size(file) == 0 ? null : LogSegmentPath.matchLogSegment(file);
            if (segment != null) {
                segments.add(segment);
            }
        }
        segments.sort(Comparator.comparing(LogSegmentPath::getStartEnd));
        return segments;
    }

    private void apply(LogEntryProto entry) {
        TermIndex next = TermIndex.valueOf(entry);
        if (next.getIndex() <= position.getIndex()) {
            return;
        }
        if (next.getIndex() != position.getIndex() + 1 || next.getTerm() < position.getTerm()) {
            throw new IllegalStateException("the next entry is " + next);
        }
        if (entry.hasStateMachineLogEntry()) {
            for (Command command : commands(entry)) {
                state = Registry.apply(state, command, defect -> defects.add(next.getIndex(), defect))
                        .state();
            }
        }
        position = next;
    }

    private List<Command> commands(LogEntryProto entry) {
        try {
            List<Command> commands = EntryCodec.decode(
                    clusterId,
                    RaftGroupConfig.GROUP,
                    entry.getStateMachineLogEntry().getLogData().asReadOnlyByteBuffer());
            if (commands.stream()
                    .anyMatch(command -> command.getRaiseFeatureLevel().getLevel() > Limits.FEATURE_LEVEL)) {
                throw new StorageException(
                        Kind.NEWER,
                        "entry " + entry.getIndex()
                                + " was written by a newer release; use the program of that release");
            }
            return commands;
        } catch (MalformedEntryException e) {
            // A node skips the entry, too, when it replays this log.
            damage.add("log entry " + entry.getIndex() + " is skipped, so its writes are missing (" + e.getMessage()
                    + "); the disk of another node may have an intact copy");
            return List.of();
        }
    }
}
