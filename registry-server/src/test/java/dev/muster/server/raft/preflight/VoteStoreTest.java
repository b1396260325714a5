// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.raft.preflight;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class VoteStoreTest {
    private static final String SELF = "n1-00000000000000a1";
    private static final String OTHER = "n2-00000000000000b2";

    @TempDir
    Path folder;

    @Test
    void whatRatisWroteIsReadBack() throws IOException {
        VoteStore store = new VoteStore(folder.resolve("raft-meta"), folder.resolve("votes"));
        store.persist();
        assertThat(VoteStore.readCopy(folder.resolve("votes"))).isEmpty();
        for (VoteRecord vote :
                new VoteRecord[] {new VoteRecord(1, ""), new VoteRecord(1, SELF), new VoteRecord(12, OTHER)}) {
            Files.writeString(
                    folder.resolve("raft-meta"), "#\nvotedFor=" + vote.votedFor() + "\nterm=" + vote.term() + "\n");
            store.persist();
            assertThat(VoteStore.readCopy(folder.resolve("votes"))).contains(vote);
        }
        Files.writeString(folder.resolve("raft-meta"), "");
        store.persistTerm(13);
        assertThat(VoteStore.readCopy(folder.resolve("votes"))).contains(new VoteRecord(12, OTHER));
    }

    @Test
    void damagedCopyIsNone() throws IOException {
        Path copy = folder.resolve("votes");
        Files.writeString(folder.resolve("raft-meta"), "votedFor=" + SELF + "\nterm=12\n");
        new VoteStore(folder.resolve("raft-meta"), copy).persist();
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
}
