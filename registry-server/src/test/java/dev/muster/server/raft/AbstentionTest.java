// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.raft;

import static dev.muster.server.raft.Outcomes.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.muster.server.Hang;
import dev.muster.server.raft.gossip.MemberGossip;
import dev.muster.server.raft.transport.PeerConnector;
import dev.muster.server.raft.transport.PeerSecurity;
import dev.muster.server.replica.Peer;
import java.nio.file.Path;
import java.util.List;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.TermIndexProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The test plays a leader that asks a follower to abstain. */
@Timeout(Hang.SECONDS)
final class AbstentionTest {
    private final PeerConnector connector = new PeerConnector(PeerSecurity.PLAINTEXT);
    private RaftGroupFixture group;
    private Peer follower;

    @BeforeEach
    void start(@TempDir Path root) {
        group = RaftGroupFixture.loneFollower(root);
        follower = group.founders.get(0);
    }

    @AfterEach
    void stop() {
        connector.close();
        group.close();
    }

    @Test
    void requestOfAnEarlierTermIsIgnored() throws Exception {
        long term = group.replica(0).division().getInfo().getCurrentTerm();
        try (MemberGossip leader = new MemberGossip(connector, List::of, System::nanoTime)) {
            get(leader.askToAbstain(follower, term - 1));
            assertThat(requestVote()).hasMessageContaining("not a member");

            get(leader.askToAbstain(follower, term));
            assertThat(requestVote()).hasMessageContaining("leaves the election to the others");
        }
    }

    /** Lets the follower request the vote of an unknown node, and returns why that fails. */
    private Throwable requestVote() {
        RequestVoteRequestProto request = RequestVoteRequestProto.newBuilder()
                .setServerRequest(RaftRpcRequestProto.newBuilder()
                        .setReplyId(RaftPeerId.valueOf("unknown").toByteString()))
                .setCandidateLastEntry(TermIndexProto.getDefaultInstance())
                .build();
        return catchThrowable(
                () -> group.replica(0).division().getRaftServer().getServerRpc().requestVote(request));
    }
}
