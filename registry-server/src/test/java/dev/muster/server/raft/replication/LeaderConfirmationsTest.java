// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.raft.replication;

import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.server.raft.Configuration;
import dev.muster.server.raft.Fake;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.leader.LogAppender;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class LeaderConfirmationsTest {
    private static final RaftPeerId SELF = RaftPeerId.valueOf("n1");
    private static final RaftPeerId TWO = RaftPeerId.valueOf("n2");
    private static final RaftPeerId THREE = RaftPeerId.valueOf("n3");
    private static final long TERM = 5;

    private final RuntimeException notLeading = new RuntimeException("does not lead");
    private Configuration configuration = new Configuration(List.of("n1", "n2", "n3"), List.of());
    private long nanos;
    private LeaderConfirmations contact;

    @BeforeEach
    void lead() {
        contact = new LeaderConfirmations(SELF, () -> configuration, () -> nanos, notLeading);
        contact.beginTerm(TERM);
    }

    @Test
    void barrierEndsWhenAMajorityConfirmedARequestMadeAfterItBegan() {
        CompletableFuture<Void> barrier = contact.barrier(TERM);
        assertThat(barrier).isNotDone();
        reply(TWO, request(), AppendResult.SUCCESS, TERM);
        assertThat(barrier).isCompleted();
    }

    @Test
    void replyToAnEarlierRequestConfirmsNothing() {
        LeaderConfirmations.Ticket early = request();
        CompletableFuture<Void> barrier = contact.barrier(TERM);
        reply(TWO, early, AppendResult.SUCCESS, TERM);
        assertThat(barrier).isNotDone();
    }

    @Test
    void notLeaderReplyConfirmsNothing() {
        CompletableFuture<Void> barrier = contact.barrier(TERM);
        reply(TWO, request(), AppendResult.NOT_LEADER, TERM);
        assertThat(barrier).isNotDone();
    }

    @Test
    void replyOfAnotherTermConfirmsNothing() {
        CompletableFuture<Void> barrier = contact.barrier(TERM);
        reply(TWO, request(), AppendResult.SUCCESS, TERM + 1);
        assertThat(barrier).isNotDone();
    }

    @Test
    void inconsistencyReplyConfirmsBecauseTheFollowerStillFollows() {
        CompletableFuture<Void> barrier = contact.barrier(TERM);
        reply(TWO, request(), AppendResult.INCONSISTENCY, TERM);
        assertThat(barrier).isCompleted();
    }

    @Test
    void jointConfigurationNeedsBothMajorities() {
        configuration = new Configuration(List.of("n1", "n2", "n4"), List.of("n1", "n3", "n5"));
        CompletableFuture<Void> barrier = contact.barrier(TERM);
        reply(TWO, request(), AppendResult.SUCCESS, TERM);
        assertThat(barrier).isNotDone();
        reply(THREE, request(), AppendResult.SUCCESS, TERM);
        assertThat(barrier).isCompleted();
    }

    @Test
    void endOfLeadershipFailsWhoeverWaitsAndWhoeverComes() {
        CompletableFuture<Void> waiting = contact.barrier(TERM);
        contact.endTerm(TERM, notLeading);
        assertThat(waiting).isCompletedExceptionally();
        assertThat(contact.barrier(TERM)).isCompletedExceptionally();
    }

    @Test
    void requestOfAnEndedTermConfirmsNothingInTheNext() {
        LeaderConfirmations.Ticket old = request();
        contact.endTerm(TERM, notLeading);
        contact.beginTerm(TERM + 1);
        CompletableFuture<Void> barrier = contact.barrier(TERM + 1);
        reply(TWO, old, AppendResult.SUCCESS, TERM);
        assertThat(barrier).isNotDone();
    }

    @Test
    void lateEndOfATermLeavesTheNextOneOpen() {
        contact.beginTerm(TERM + 1);
        contact.endTerm(TERM, notLeading);
        contact.beginTerm(TERM + 1);

        CompletableFuture<Void> barrier = contact.barrier(TERM + 1);
        contact.onReply(TWO, request(), TERM + 1, success(TERM + 1));
        assertThat(barrier).isCompleted();
    }

    @Test
    void barrierOfAnEarlierTermFailsWhenTheNextOneBegins() {
        CompletableFuture<Void> barrier = contact.barrier(TERM);
        contact.beginTerm(TERM + 2);
        assertThat(barrier).isCompletedExceptionally();
        assertThat(contact.barrier(TERM)).isCompletedExceptionally();
    }

    @Test
    void lateRequestDoesNotBeginATermThatHasEnded() {
        configuration = new Configuration(List.of("n1"), List.of());
        contact.endTerm(TERM + 1, notLeading);
        contact.beginTerm(TERM + 1);
        assertThat(contact.barrier(TERM + 1)).isCompletedExceptionally();
    }

    private static AppendEntriesReplyProto success(long term) {
        return AppendEntriesReplyProto.newBuilder()
                .setResult(AppendResult.SUCCESS)
                .setTerm(term)
                .build();
    }

    @Test
    void singleNodeIsItsOwnMajority() {
        configuration = new Configuration(List.of("n1"), List.of());
        assertThat(contact.barrier(TERM)).isCompleted();
        nanos += Duration.ofSeconds(10).toNanos();
        assertThat(contact.unconfirmedNanos()).isZero();
    }

    @Test
    void silenceIsCountedFromTheLastRequestThatAMajorityConfirmed() {
        nanos = 100;
        LeaderConfirmations.Ticket sent = request();
        nanos = 1_000;
        reply(TWO, sent, AppendResult.SUCCESS, TERM);
        nanos = 1_500;
        assertThat(contact.unconfirmedNanos()).isEqualTo(1_400);
        LeaderConfirmations.Ticket refused = request();
        reply(THREE, refused, AppendResult.NOT_LEADER, TERM);
        assertThat(contact.unconfirmedNanos()).isEqualTo(1_400);
    }

    @Test
    void silenceIsCountedFromTheBeginOfTheTermWhenNobodyAnswered() {
        nanos = 700;
        assertThat(contact.unconfirmedNanos()).isEqualTo(700);
    }

    @Test
    void barrierAsksOnlyTheFollowerThatConfirmedFirst() {
        List<RaftPeerId> asked = recordRequests();
        var _ = contact.barrier(TERM);
        assertThat(asked).containsExactly(TWO, THREE);
        reply(THREE, request(), AppendResult.SUCCESS, TERM);
        reply(TWO, request(), AppendResult.SUCCESS, TERM);
        asked.clear();

        assertThat(contact.barrier(TERM)).isNotDone();
        assertThat(asked).containsExactly(THREE);
    }

    @Test
    void hangingFollowerDelaysOneRoundOfBarriers() {
        List<RaftPeerId> asked = recordRequests();
        var _ = contact.barrier(TERM);
        reply(THREE, request(), AppendResult.SUCCESS, TERM);
        CompletableFuture<Void> delayed = contact.barrier(TERM);
        asked.clear();

        contact.retryRound();
        assertThat(asked).contains(TWO);
        reply(TWO, request(), AppendResult.SUCCESS, TERM);
        assertThat(delayed).isCompleted();
        asked.clear();

        var _ = contact.barrier(TERM);
        assertThat(asked).containsExactly(TWO);
    }

    /** Returns the list to which each request for a confirmation adds its follower. */
    private List<RaftPeerId> recordRequests() {
        List<RaftPeerId> asked = new ArrayList<>();
        for (RaftPeerId follower : List.of(TWO, THREE)) {
            contact.setAppender(follower, (LogAppender)
                    Fake.of(Map.of("triggerHeartbeat", arguments -> asked.add(follower)), LogAppender.class));
        }
        return asked;
    }

    private LeaderConfirmations.Ticket request() {
        return contact.ticket();
    }

    private void reply(RaftPeerId follower, LeaderConfirmations.Ticket request, AppendResult result, long term) {
        contact.onReply(
                follower,
                request,
                TERM,
                AppendEntriesReplyProto.newBuilder()
                        .setResult(result)
                        .setTerm(term)
                        .build());
    }
}
