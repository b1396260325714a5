// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.raft;

import dev.muster.files.DurableFile;
import dev.muster.server.raft.preflight.MembersCopy;
import dev.muster.server.raft.preflight.MetadataPreflight;
import dev.muster.server.raft.preflight.StoragePreflight;
import dev.muster.server.raft.preflight.VoteRecord;
import dev.muster.server.raft.preflight.VoteStore;
import dev.muster.server.raft.snapshot.RestoreBootstrap;
import dev.muster.server.raft.snapshot.SnapshotStore;
import dev.muster.server.replica.StateAtLogPosition;
import dev.muster.server.storage.DataFolder;
import dev.muster.server.storage.DurableMark;
import dev.muster.server.task.Fatal;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.LongConsumer;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.storage.MusterMetadataFile;
import org.apache.ratis.server.storage.RaftStorage;

/** The files of a replica beside the log of Ratis. They are checked, and repaired, before Ratis starts. Thread-safe. */
final class ReplicaFiles {
    private final DataFolder folder;
    private final Path groupFolder;
    private final DurableMark durableMark;
    private final MembersCopy membersCopy;
    private final VoteStore votes;
    private final SnapshotStore snapshots;
    private final List<String> repairs;
    private final long termAtStart;

    /**
     * The opened files and the newest snapshot. The snapshot is separate so that only the state machine retains its
     * state, which can be large.
     */
    record Opened(ReplicaFiles files, Optional<StateAtLogPosition> stored) {}

    private ReplicaFiles(
            DataFolder folder,
            RaftGroupId group,
            DurableMark durableMark,
            SnapshotStore snapshots,
            List<String> repairs,
            Fatal fatal)
            throws IOException {
        this.folder = folder;
        this.groupFolder =
                folder.raftFolder().resolve(group.getUuid().toString()).resolve("current");
        this.durableMark = durableMark;
        this.membersCopy = new MembersCopy(folder.membersCopyFile());
        this.votes = new VoteStore(groupFolder.resolve(VoteStore.RATIS_FILE), folder.voteCopyFile(), fatal);
        this.snapshots = snapshots;
        this.repairs = repairs;
        this.termAtStart = storedTerm(groupFolder.resolve(VoteStore.RATIS_FILE));
    }

    /**
     * Opens and checks the files. {@code expectedBytes} receives the estimated size of the stored state before it is
     * loaded.
     */
    static Opened open(DataFolder folder, RaftGroupId group, LongConsumer expectedBytes, Fatal fatal)
            throws IOException {
        DurableMark durableMark = DurableMark.open(folder.durableMarkFile());
        RestoreBootstrap.installBackup(folder);
        SnapshotStore snapshots = new SnapshotStore(folder);
        expectedBytes.accept(snapshots.estimateNewest());
        Optional<StateAtLogPosition> stored = Optional.ofNullable(snapshots.load());
        List<String> repairs = StoragePreflight.check(
                folder,
                durableMark.index(),
                stored.map(StateAtLogPosition::index).orElse(-1L));
        return new Opened(new ReplicaFiles(folder, group, durableMark, snapshots, repairs, fatal), stored);
    }

    /**
     * Reads the term from the vote file. Must run before Ratis starts, because the first request of a candidate changes
     * the file.
     */
    private static long storedTerm(Path voteFile) throws IOException {
        return Files.exists(voteFile)
                ? VoteRecord.read(voteFile).map(VoteRecord::term).orElse(0L)
                : 0;
    }

    DataFolder folder() {
        return folder;
    }

    /** The directory in which Ratis stores the log and the metadata of the group. */
    Path groupFolder() {
        return groupFolder;
    }

    SnapshotStore snapshots() {
        return snapshots;
    }

    List<String> repairs() {
        return repairs;
    }

    long termAtStart() {
        return termAtStart;
    }

    VoteStore votes() {
        return votes;
    }

    /** Takes over the vote file, which Ratis has just read or created. */
    void openVotes(RaftStorage storage) throws IOException {
        votes.open();
        MusterMetadataFile.install(storage, votes);
    }

    /** Fails if the disk takes no new file, for example because it is full. */
    void checkWritable() throws IOException {
        Path probe = folder.tmpFolder().resolve("probe");
        DurableFile.replace(probe, new byte[1]);
        Files.delete(probe);
    }

    void copyMembers() throws IOException {
        membersCopy.update(groupFolder.resolve(MetadataPreflight.MEMBERS));
    }

    /**
     * Restores the commit index from the durable mark, the stored log index up to which all entries were committed and fsynced
     * before the node stopped. Ratis learns the commit index from a leader only. Without this step, a restarted cluster would
     * elect a leader first and apply its log afterwards, while all clients wait.
     */
    void restoreCommitIndex(RaftLog log, long term) {
        log.updateCommitIndex(durableMark.index(), term, false);
    }

    /**
     * Raises the durable mark (the stored log index up to which entries are known to be safe) to the last entry that is both
     * fsynced and committed. Does nothing during the installation of a snapshot, because Ratis counts the entries that the
     * snapshot covers as flushed before the snapshot is durable.
     */
    void raiseMark(RaftLog log) throws IOException {
        long durable = Math.min(log.getFlushIndex(), log.getLastCommittedIndex());
        if (!snapshots.isInstalling()) {
            durableMark.raise(durable);
        }
    }

    boolean isMarkBehind(RaftLog log) {
        return durableMark.index() < log.getLastCommittedIndex();
    }

    void syncMark() throws IOException {
        durableMark.sync();
    }

    /** Records a clean shutdown. */
    void markCleanShutdown(RaftLog log) throws IOException {
        raiseMark(log);
        durableMark.sync();
        folder.markCleanShutdown();
    }

    void close() throws IOException {
        durableMark.close();
    }
}
