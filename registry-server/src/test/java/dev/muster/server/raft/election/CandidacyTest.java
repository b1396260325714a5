// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.raft.election;

import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.server.raft.Fake;
import dev.muster.server.replica.Leadership;
import dev.muster.server.replica.Peer;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerRpc;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.junit.jupiter.api.Test;

final class CandidacyTest {
    private static final TermIndex LAST = TermIndex.valueOf(3, 7);

    private boolean abstains;

    @Test
    void anotherSaysWhetherItHasMoreOfTheLog() {
        assertThat(compareLog(arguments -> voter(3, 8))).isPositive();
        assertThat(compareLog(arguments -> voter(4, 1))).isPositive();
        assertThat(compareLog(arguments -> voter(3, 7))).isZero();
        assertThat(compareLog(arguments -> voter(3, 6))).isNegative();
        assertThat(compareLog(arguments -> {
                    throw new IOException("connection refused");
                }))
                .isZero();
    }

    /** A granted vote, even a pre-vote, restarts the election timeout of the voter. */
    @Test
    void questionForTheLogNeverGetsAVote() {
        List<RequestVoteRequestProto> asked = new ArrayList<>();
        compareLog(arguments -> {
            asked.add((RequestVoteRequestProto) arguments[0]);
            return voter(3, 7);
        });
        assertThat(asked).singleElement().satisfies(request -> {
            assertThat(request.getPreVote()).isTrue();
            assertThat(TermIndex.valueOf(request.getCandidateLastEntry())).isLessThan(TermIndex.valueOf(1, 0));
            assertThat(Candidacy.isLogComparison(request)).isTrue();
        });
    }

    @Test
    void nodeThatAbstainsStartsNoElection() {
        List<Object> requests = new ArrayList<>();
        Candidacy candidacy = candidacy("startLeaderElection", arguments -> {
            requests.add(arguments[0]);
            return null;
        });
        Leadership ended = new Leadership(false, LAST.getTerm(), "n2", "");

        abstains = true;
        candidacy.startElection(ended, "has stepped down");
        assertThat(requests).isEmpty();

        abstains = false;
        candidacy.startElection(ended, "has stepped down");
        assertThat(requests).hasSize(1);
    }

    /** Compares the log of n1 with the log of n2. */
    private int compareLog(Fake.Method requestVote) {
        Object rpc = Fake.of(Map.of("requestVote", requestVote), RaftServerRpc.class);
        return candidacy("getServerRpc", arguments -> rpc)
                .compareLog(new Peer("n2", "disk", "127.0.0.1:1", "127.0.0.1:2"));
    }

    /** The candidacy of n1, which follows n2, on a server with this method. */
    private Candidacy candidacy(String name, Fake.Method method) {
        Object log = Fake.of(Map.of("getLastEntryTermIndex", arguments -> LAST), RaftLog.class);
        Object info = Fake.of(
                Map.of(
                        "getCurrentTerm", arguments -> LAST.getTerm(),
                        "getLeaderId", arguments -> RaftPeerId.valueOf("n2-disk"),
                        "isFollower", arguments -> true),
                DivisionInfo.class);
        Object division = Fake.of(
                Map.of(
                        "getRaftLog", arguments -> log,
                        "getInfo", arguments -> info,
                        "getGroup", arguments -> RaftGroup.valueOf(RaftGroupId.valueOf(new UUID(1, 2)))),
                RaftServer.Division.class);
        Object server =
                Fake.of(Map.of("getId", arguments -> RaftPeerId.valueOf("n1-disk"), name, method), RaftServer.class);
        return new Candidacy(
                (RaftServer) server,
                (RaftServer.Division) division,
                new ElectionTurns(Duration.ofMillis(500), () -> 0),
                () -> abstains);
    }

    private static RequestVoteReplyProto voter(long term, long index) {
        return RequestVoteReplyProto.newBuilder()
                .setLastEntry(TermIndex.valueOf(term, index).toProto())
                .build();
    }
}
