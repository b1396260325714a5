// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.raft.election;

import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.server.raft.Configuration;
import java.util.List;
import org.apache.ratis.proto.RaftProtos.RaftRpcReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.junit.jupiter.api.Test;

final class VoteTallyTest {
    private static final List<String> THREE = List.of("n1", "n2", "n3");
    private static final List<String> FIVE = List.of("n1", "n2", "n3", "n4", "n5");

    private final VoteTally tally = new VoteTally();

    @Test
    void onlyGrantedVotesOfTheTermCount() {
        reply("n2", 4, false, true);
        reply("n3", 5, false, true);
        reply("n2", 4, false, true);
        reply("n4", 5, true, true);
        reply("n5", 5, false, false);

        assertThat(hasWon(5, THREE, List.of())).isTrue();
        assertThat(hasWon(5, FIVE, List.of())).isFalse();
        assertThat(hasWon(6, THREE, List.of())).isFalse();
    }

    @Test
    void changeOfMembersNeedsBothMajorities() {
        reply("n4", 5, false, true);
        reply("n5", 5, false, true);
        assertThat(hasWon(5, FIVE, THREE)).isFalse();

        reply("n2", 6, false, true);
        assertThat(hasWon(6, FIVE, THREE)).isFalse();
        reply("n4", 6, false, true);
        assertThat(hasWon(6, FIVE, THREE)).isTrue();
    }

    @Test
    void onlyMemberWinsWithoutVotesAlsoWhileItAddsASecond() {
        assertThat(hasWon(1, List.of("n1"), List.of())).isTrue();
        assertThat(hasWon(1, List.of("n1", "n2"), List.of("n1"))).isTrue();
        assertThat(hasWon(1, List.of("n1", "n2"), List.of("n2"))).isFalse();
        assertThat(hasWon(1, List.of("n1", "n2"), List.of())).isFalse();
    }

    private boolean hasWon(long term, List<String> current, List<String> previous) {
        return tally.hasWon(RaftPeerId.valueOf("n1"), term, new Configuration(current, previous));
    }

    private void reply(String voter, long term, boolean isPreVote, boolean isGranted) {
        tally.onReply(
                RequestVoteRequestProto.newBuilder()
                        .setCandidateTerm(term)
                        .setPreVote(isPreVote)
                        .build(),
                RequestVoteReplyProto.newBuilder()
                        .setServerReply(RaftRpcReplyProto.newBuilder()
                                .setReplyId(RaftPeerId.valueOf(voter).toByteString())
                                .setSuccess(isGranted))
                        .build());
    }
}
