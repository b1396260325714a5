// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.raft.interleaving;

import dev.muster.server.raft.preflight.VoteRecord;
import dev.muster.server.raft.preflight.VoteStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys.Log.CorruptionPolicy;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.segmented.LogSegment;
import org.apache.ratis.server.raftlog.segmented.LogSegmentPath;
import org.apache.ratis.util.SizeInBytes;

/** Reads what a node would find in its data directory after a kill. Takes no lock of the node. */
record StoredFiles(Path data, RaftServer.Division division) {
    Optional<VoteRecord> vote() throws IOException {
        return VoteRecord.read(groupFolder().resolve(VoteStore.RATIS_FILE));
    }

    Optional<VoteRecord> copyOfVote() throws IOException {
        return VoteStore.readCopy(data.resolve("votes"));
    }

    List<LogEntryProto> log() throws IOException {
        List<LogEntryProto> entries = new ArrayList<>();
        for (LogSegmentPath segment : segments()) {
            LogSegment.readSegmentFile(
                    segment.getPath().toFile(),
                    segment.getStartEnd(),
                    SizeInBytes.ONE_MB,
                    CorruptionPolicy.EXCEPTION,
                    null,
                    entries::add);
        }
        return entries;
    }

    /** Omits a segment that is just being created, because {@code matchLogSegment} would delete the empty file. */
    private List<LogSegmentPath> segments() throws IOException {
        try (Stream<Path> files = Files.list(groupFolder())) {
            return files.filter(file -> file.toFile().length() > 0)
                    .map(LogSegmentPath::matchLogSegment)
                    .filter(Objects::nonNull)
                    .sorted(Comparator.comparing(LogSegmentPath::getStartEnd))
                    .toList();
        }
    }

    private Path groupFolder() {
        return division.getRaftStorage().getStorageDir().getCurrentDir().toPath();
    }

    /** The positions of the snapshots, also of those that an installation has moved aside. */
    List<TermIndex> snapshots() throws IOException {
        try (Stream<Path> files = Files.walk(data, 2)) {
            return files.map(file -> String.valueOf(file.getFileName()))
                    .filter(name -> name.matches("snapshot\\.\\d+_\\d+"))
                    .map(name -> name.split("[._]", -1))
                    .map(words -> TermIndex.valueOf(Long.parseLong(words[1]), Long.parseLong(words[2])))
                    .toList();
        }
    }
}
