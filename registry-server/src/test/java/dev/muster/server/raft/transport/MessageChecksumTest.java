// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.raft.transport;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.BitSet;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.junit.jupiter.api.Test;

final class MessageChecksumTest {
    private static final FrameKind KIND = FrameKind.APPEND_ENTRIES;
    private static final AppendEntriesRequestProto REQUEST = AppendEntriesRequestProto.newBuilder()
            .setLeaderTerm(3)
            .setLeaderCommit(70)
            .build();

    private final MessageChecksum checksum = new MessageChecksum();

    @Test
    void eachFlippedBitIsDetected() {
        assertThat(checksum.verify(KIND, content())).isEqualTo(REQUEST.toByteString());
        assertThat(checksum.verify(FrameKind.REQUEST_VOTE, content())).isNull();
        for (int bit = 0; bit < content().length * Byte.SIZE; bit++) {
            BitSet damaged = BitSet.valueOf(content());
            damaged.flip(bit);

            assertThat(checksum.verify(KIND, damaged.toByteArray()))
                    .as("bit %d", bit)
                    .isNull();
        }
    }

    @Test
    void earlierReleasesNeitherSendNorNoticeTheChecksum() throws IOException {
        assertThat(checksum.verify(KIND, REQUEST.toByteArray())).isEqualTo(REQUEST.toByteString());
        assertThat(AppendEntriesRequestProto.parseFrom(content()).getAllFields())
                .isEqualTo(REQUEST.getAllFields());
    }

    private static byte[] content() {
        byte[] content = new byte[MessageChecksum.BYTES + REQUEST.getSerializedSize()];
        REQUEST.toByteString().copyTo(content, MessageChecksum.BYTES);
        MessageChecksum.write(KIND, content, 0);
        return content;
    }
}
