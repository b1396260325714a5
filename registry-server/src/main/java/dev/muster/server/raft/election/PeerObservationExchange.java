// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.raft.election;

import com.google.common.primitives.Longs;
import dev.muster.internal.v1.PeerView;
import dev.muster.internal.v1.PortComplaint;
import dev.muster.internal.v1.RestartNotice;
import dev.muster.reserved.FeatureLevels;
import dev.muster.server.raft.gossip.MemberGossip;
import dev.muster.server.raft.leader.MemberReplies;
import dev.muster.server.raft.timeout.CongestionDetector;
import dev.muster.server.raft.transport.PeerServer;
import dev.muster.server.raft.transport.PingRequestType;
import dev.muster.server.replica.Peer;
import dev.muster.server.replica.ReplicaListener;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;

/** Exchanges with the other members what each of them observes of its leader and its links. Thread-safe. */
public record PeerObservationExchange(
        RaftServer.Division division, PeerServer port, MemberGossip pings, MemberReplies members)
        implements SilentLeaderDetector.Peers {

    /**
     * Starts to answer the pings of the other members. Passes their complaints about the leader's client port and their restart
     * notices to the listener.
     */
    public void serve(
            SilentLeaderDetector silence,
            CongestionDetector congestion,
            ElectionTurns turns,
            Runnable abstain,
            ReplicaListener listener) {
        port.answerPings(PingRequestType.ABSTAIN, content -> {
            if (concernsCurrentTerm(content)) {
                abstain.run();
            }
            return new byte[0];
        });
        port.answerPings(PingRequestType.TURN, content -> {
            boolean isGranted = concernsCurrentTerm(content) && turns.grantTurn();
            return new byte[isGranted ? 0 : 1];
        });
        port.answerPings(PingRequestType.VIEW, content -> own(silence).toByteArray());
        port.answerPings(PingRequestType.CONGESTION, content -> {
            if (content.length == 0) {
                congestion.onNotice();
            } else {
                congestion.betterLinks().onOffer();
            }
            return new byte[0];
        });
        port.answerPings(PingRequestType.PORT_COMPLAINT, content -> {
            listener.onPortComplaint(PortComplaint.parseFrom(content));
            return new byte[0];
        });
        port.answerPings(PingRequestType.RESTART, content -> {
            listener.onRestartNotice(RestartNotice.parseFrom(content));
            return new byte[0];
        });
    }

    /** Whether the term of a request has not ended yet. A late request must not affect a later election. */
    private boolean concernsCurrentTerm(byte[] term) {
        return term.length == Long.BYTES && division.getInfo().getCurrentTerm() <= Longs.fromByteArray(term);
    }

    private PeerView own(SilentLeaderDetector silence) {
        DivisionInfo info = division.getInfo();
        long term = info.getCurrentTerm();
        return PeerView.newBuilder()
                .setTerm(term)
                .setWithoutLeader(info.getLeaderId() == null || silence.hasGivenUp(term))
                .setBusy(port.isBusy())
                .setPartialBytes(port.partialBytes())
                .addAllReached(pings.reached())
                .setSupportedFeatureLevel(FeatureLevels.NEWEST)
                .build();
    }

    @Override
    public List<Peer> others() {
        return members.others();
    }

    @Override
    public long partialBytes() {
        return port.partialBytes();
    }

    @Override
    public CompletableFuture<Optional<PeerView>> view(Peer member, Duration timeout) {
        return pings.view(member, timeout);
    }

    @Override
    public CompletableFuture<Boolean> claimTurn(Peer member, long term, Duration timeout) {
        return pings.claimTurn(member, term, timeout);
    }
}
