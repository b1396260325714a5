// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.raft.preflight;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.muster.server.task.Fatal;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.server.storage.RaftStorageMetadata;
import org.apache.ratis.server.storage.StorageImplUtils;
import org.apache.ratis.util.SizeInBytes;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class VoteStoreTest {
    private static final String SELF = "n1-00000000000000a1";
    private static final String OTHER = "n2-00000000000000b2";

    @TempDir
    Path folder;

    private final List<Fatal.Cause> ends = new ArrayList<>();

    @Test
    void ratisReadsEachStoredVoteAndTheCopyEqualsIt() throws IOException {
        VoteStore store = open("votedFor=\nterm=0\n");
        for (VoteRecord vote : List.of(new VoteRecord(1, ""), new VoteRecord(1, SELF), new VoteRecord(12, OTHER))) {
            store.persist(metadata(vote.term(), vote.votedFor()));

            assertThat(VoteStore.readCopy(folder.resolve("votes"))).contains(vote);
            assertThat(readByRatis()).isEqualTo(store.getMetadata()).isEqualTo(metadata(vote.term(), vote.votedFor()));
        }
    }

    @Test
    void lateWriteTakesBackNoTermAndNoVote() throws IOException {
        VoteStore store = open("votedFor=" + OTHER + "\nterm=3\n");

        store.persist(metadata(2, SELF));
        store.persist(metadata(3, ""));
        assertThatThrownBy(() -> store.persist(metadata(3, SELF))).hasMessageContaining("already voted");

        assertThat(readByRatis()).isEqualTo(metadata(3, OTHER));
        assertThat(ends).isEmpty();
    }

    @Test
    void failedWriteEndsTheNodeAndLeavesTheEarlierVote() throws IOException {
        VoteStore store = open("votedFor=" + OTHER + "\nterm=3\n");
        Files.createDirectories(folder.resolve("current/.raft-meta.new/in-the-way"));

        assertThatThrownBy(() -> store.persistTerm(4)).isInstanceOf(IOException.class);

        assertThat(ends).containsExactly(Fatal.Cause.LOG_IO);
        assertThat(readByRatis()).isEqualTo(metadata(3, OTHER));
    }

    @Test
    void damagedCopyIsNone() throws IOException {
        Path copy = folder.resolve("votes");
        open("votedFor=" + SELF + "\nterm=12\n");
        byte[] whole = Files.readAllBytes(copy);
        for (int bit = 0; bit < whole.length * Byte.SIZE; bit++) {
            byte[] flipped = whole.clone();
            flipped[bit / Byte.SIZE] ^= (byte) (1 << bit % Byte.SIZE);
            Files.write(copy, flipped);
            assertThat(VoteStore.readCopy(copy)).as("bit %d", bit).isEmpty();
        }
        for (int size = 0; size < whole.length; size++) {
            Files.write(copy, Arrays.copyOf(whole, size));
            assertThat(VoteStore.readCopy(copy)).as("cut to %d", size).isEmpty();
        }
    }

    @Test
    void lowerTermAndAnotherVoteInTheSameTermForgetAPromise() {
        VoteRecord earlier = new VoteRecord(3, SELF);
        assertThat(new VoteRecord(2, SELF).contradicts(earlier)).isTrue();
        assertThat(new VoteRecord(3, OTHER).contradicts(earlier)).isTrue();
        assertThat(new VoteRecord(3, "").contradicts(earlier)).isTrue();
        assertThat(earlier.contradicts(earlier)).isFalse();
        assertThat(new VoteRecord(4, "").contradicts(earlier)).isFalse();
        assertThat(new VoteRecord(3, OTHER).contradicts(new VoteRecord(3, ""))).isFalse();
    }

    private VoteStore open(String content) throws IOException {
        Path file = Files.createDirectory(folder.resolve("current")).resolve(VoteStore.RATIS_FILE);
        Files.writeString(file, content);
        VoteStore store = new VoteStore(file, folder.resolve("votes"), (cause, message, why) -> ends.add(cause));
        store.open();
        return store;
    }

    private RaftStorageMetadata readByRatis() throws IOException {
        try (RaftStorage storage = StorageImplUtils.newRaftStorage(
                folder.toFile(), SizeInBytes.ZERO, RaftStorage.StartupOption.RECOVER, null)) {
            storage.initialize();
            return storage.getMetadataFile().getMetadata();
        }
    }

    private static RaftStorageMetadata metadata(long term, String votedFor) {
        return RaftStorageMetadata.valueOf(term, RaftPeerId.valueOf(votedFor));
    }
}
