// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.raft.election;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.time.Duration;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.protocol.TermIndex;
import org.junit.jupiter.api.Test;

final class ElectionTurnsTest {
    private static final Duration TIMEOUT = Duration.ofMillis(500);

    private long nanos;
    private final ElectionTurns n1 = new ElectionTurns(TIMEOUT, () -> nanos);
    private final ElectionTurns n2 = new ElectionTurns(TIMEOUT, () -> nanos);

    @Test
    void oneOfTwoCrossingPreVotesIsGranted() throws IOException {
        n1.beforeSending(preVote("n1", 7));
        n2.beforeSending(preVote("n2", 7));

        assertThat(grants(n1, preVote("n2", 7))).isFalse();
        assertThat(grants(n2, preVote("n1", 7))).isTrue();
    }

    @Test
    void candidateSupportsOnlyALongerLogUntilItsTurnEnds() {
        assertThat(n2.tryToStand(TermIndex.valueOf(1, 7))).isTrue();

        assertThat(grants(n2, preVote("n1", 7))).isFalse();
        assertThat(grants(n2, preVote("n3", 8))).isTrue();
        nanos += TIMEOUT.toNanos() / 2;
        assertThat(grants(n2, preVote("n3", 7))).isTrue();
    }

    @Test
    void supporterDoesNotStandForAWhile() {
        assertThat(grants(n1, preVote("n2", 7))).isTrue();

        assertThat(n1.tryToStand(TermIndex.valueOf(1, 7))).isFalse();
        assertThatThrownBy(() -> n1.beforeSending(preVote("n1", 7))).hasMessageContaining("just granted");
        nanos += TIMEOUT.toNanos() / 2;
        assertThat(n1.tryToStand(TermIndex.valueOf(1, 7))).isTrue();
    }

    @Test
    void candidateDeniesTheTurnWhileItsTermMayNotHaveRisenYet() {
        assertThat(n1.tryToStand(TermIndex.valueOf(1, 7))).isTrue();

        nanos += TIMEOUT.toNanos();
        assertThat(n1.grantTurn()).isFalse();
        nanos += TIMEOUT.toNanos();
        assertThat(n1.grantTurn()).isTrue();
    }

    @Test
    void nodeThatHasGrantedTheTurnDoesNotStandForAWhile() {
        assertThat(n1.grantTurn()).isTrue();

        assertThat(n1.tryToStand(TermIndex.valueOf(1, 7))).isFalse();
        nanos += TIMEOUT.toNanos();
        assertThat(n1.tryToStand(TermIndex.valueOf(1, 7))).isTrue();
    }

    @Test
    void refusedPreVoteIsNoSupport() throws IOException {
        n1.answerPreVote(preVote("n2", 6), RequestVoteReplyProto::getDefaultInstance);

        assertThat(n1.tryToStand(TermIndex.valueOf(1, 7))).isTrue();
    }

    @Test
    void comparedLogTakesOnlyEntriesOfANewLeaderForAMoment() throws IOException {
        n1.onLogComparison(3);

        assertThatThrownBy(() -> n1.beforeAppending(3)).hasMessageContaining("expects an election");
        n1.beforeAppending(4);
        nanos += TIMEOUT.toNanos();
        n1.beforeAppending(3);
    }

    private static boolean grants(ElectionTurns node, RequestVoteRequestProto request) {
        RequestVoteReplyProto.Builder granted = RequestVoteReplyProto.newBuilder();
        granted.getServerReplyBuilder().setSuccess(true);
        try {
            return node.answerPreVote(request, granted::build).getServerReply().getSuccess();
        } catch (IOException refused) {
            return false;
        }
    }

    /** The recipient is n2, or n1 if n2 asks. */
    private static RequestVoteRequestProto preVote(String candidate, long lastIndex) {
        RequestVoteRequestProto.Builder request = RequestVoteRequestProto.newBuilder()
                .setPreVote(true)
                .setCandidateLastEntry(TermIndex.valueOf(1, lastIndex).toProto());
        request.getServerRequestBuilder()
                .setRequestorId(RaftPeerId.valueOf(candidate).toByteString())
                .setReplyId(
                        RaftPeerId.valueOf(candidate.equals("n2") ? "n1" : "n2").toByteString());
        return request.build();
    }
}
