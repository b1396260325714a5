// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.raft.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.muster.server.raft.Entries;
import java.io.IOException;
import java.util.List;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.protocol.TermIndex;
import org.junit.jupiter.api.Test;

final class EntryVerifierTest {
    private final EntryVerifier verifier = new EntryVerifier();

    @Test
    void damageThatVariesIsAlwaysRefused() {
        for (int offset = 0; offset < Entries.intact(1).length; offset++) {
            byte[] damaged = Entries.intact(1);
            damaged[offset] ^= 1;
            List<LogEntryProto> entries = List.of(Entries.at(4, Entries.intact(1)), Entries.at(5, damaged));

            assertThatThrownBy(() -> verifier.verify(entries)).hasMessageContaining("log entry 5 ");
        }
    }

    @Test
    void damageThatTheLeaderKeepsRepeatingIsStoredAsUnverified() throws IOException {
        verifier.onLogOpened(null);
        List<LogEntryProto> entries = List.of(Entries.at(5, Entries.damaged(1)));
        for (int i = 0; i < EntryVerifier.MAX_REFUSALS; i++) {
            assertThatThrownBy(() -> verifier.verify(entries)).isInstanceOf(IOException.class);
        }

        verifier.verify(entries);

        assertThat(verifier.wasIntact(TermIndex.valueOf(1, 5))).isFalse();
        assertThat(verifier.wasIntact(TermIndex.valueOf(1, 6))).isTrue();
    }
}
