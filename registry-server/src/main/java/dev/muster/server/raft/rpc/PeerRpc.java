// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.raft.rpc;

import dev.muster.server.raft.election.Candidacy;
import dev.muster.server.raft.election.ElectionTurns;
import dev.muster.server.raft.election.VoteTally;
import dev.muster.server.raft.timeout.ElectionTimeouts;
import dev.muster.server.raft.timeout.FailoverTimings;
import dev.muster.server.raft.transport.FrameKind;
import dev.muster.server.raft.transport.PeerConnector;
import dev.muster.server.raft.transport.PeerLink;
import dev.muster.server.raft.transport.PeerLinkFactory;
import dev.muster.server.raft.transport.PeerServer;
import dev.muster.server.raft.transport.RefusedException;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.SocketTimeoutException;
import java.util.Collection;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionReplyProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.rpc.RpcType;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerRpc;
import org.apache.ratis.thirdparty.com.google.protobuf.MessageLite;
import org.apache.ratis.thirdparty.com.google.protobuf.Parser;

/**
 * The transport that Ratis uses. Ratis itself sends only rare requests through it, for votes and leadership transfers, on
 * the idle connections of {@link PeerConnector}. Entries and heartbeats use the permanent connections of {@code
 * PeerAppender}. Thread-safe.
 */
public final class PeerRpc implements RaftServerRpc {
    private final RpcType type;
    private final PeerLinkFactory links;
    private final FailoverTimings failoverTimings;
    private final BooleanSupplier abstains;
    private final Predicate<RaftPeer> mayAskForVote;
    private final ElectionTurns turns;
    private final VoteTally tally;
    private final ElectionTimeouts timeouts;
    private final PeerServer server;
    private final Map<RaftPeerId, RaftPeer> peers = new ConcurrentHashMap<>();

    PeerRpc(RaftServer raft, RpcType type, PeerRpcType.Components parts) {
        this.type = type;
        this.links = parts.links();
        this.failoverTimings = parts.failoverTimings();
        this.abstains = parts.abstains();
        this.mayAskForVote = parts.mayAskForVote();
        this.turns = parts.turns();
        this.tally = parts.tally();
        this.timeouts = parts.timeouts();
        this.server = new PeerServer(
                parts.listen(),
                links.connector().security(),
                new PeerRequests(
                        raft,
                        parts.votes(),
                        failoverTimings,
                        parts.readiness(),
                        parts.snapshots(),
                        parts.divergence(),
                        parts.verifier(),
                        turns));
    }

    @Override
    public RpcType getRpcType() {
        return type;
    }

    @Override
    public void start() throws IOException {
        server.start();
    }

    public PeerServer port() {
        return server;
    }

    @Override
    public InetSocketAddress getInetSocketAddress() {
        return server.address();
    }

    @Override
    public void addRaftPeers(Collection<RaftPeer> newPeers) {
        newPeers.forEach(peer -> peers.put(peer.getId(), peer));
    }

    /** Does nothing, because failed connections are replaced automatically. */
    @Override
    public void handleException(RaftPeerId peer, Exception e, boolean reconnect) {}

    @Override
    public RequestVoteReplyProto requestVote(RequestVoteRequestProto request) throws IOException {
        if (!Candidacy.isLogComparison(request)) {
            if (abstains.getAsBoolean()) {
                throw new IOException("this node leaves the election to the others");
            }
            if (request.getPreVote() && timeouts.awaitsSlowLeader(failoverTimings.silenceNanos())) {
                throw new IOException("this node still waits for its leader, whose messages arrive slowly");
            }
            turns.beforeSending(request);
            failoverTimings.onVoteRequested();
            if (!mayAskForVote.test(receiver(request.getServerRequest()))) {
                throw new IOException(
                        "the member does not report support of the feature level that this node needs to lead");
            }
        }
        var reply = call(FrameKind.REQUEST_VOTE, request.getServerRequest(), request, RequestVoteReplyProto.parser());
        tally.onReply(request, reply);
        return reply;
    }

    @Override
    public StartLeaderElectionReplyProto startLeaderElection(StartLeaderElectionRequestProto request)
            throws IOException {
        return call(
                FrameKind.START_ELECTION, request.getServerRequest(), request, StartLeaderElectionReplyProto.parser());
    }

    @Override
    public AppendEntriesReplyProto appendEntries(AppendEntriesRequestProto request) throws IOException {
        return call(FrameKind.APPEND_ENTRIES, request.getServerRequest(), request, AppendEntriesReplyProto.parser());
    }

    @Override
    public InstallSnapshotReplyProto installSnapshot(InstallSnapshotRequestProto request) throws IOException {
        return call(
                FrameKind.INSTALL_SNAPSHOT, request.getServerRequest(), request, InstallSnapshotReplyProto.parser());
    }

    private <R extends MessageLite> R call(
            FrameKind kind, RaftRpcRequestProto header, MessageLite request, Parser<R> parser) throws IOException {
        try (PeerLink link = links.controlLink(receiver(header))) {
            R reply = callAgainIfDisconnected(link, kind, request, parser);
            link.release();
            return reply;
        }
    }

    private RaftPeer receiver(RaftRpcRequestProto header) throws IOException {
        RaftPeer peer = peers.get(RaftPeerId.valueOf(header.getReplyId()));
        if (peer == null) {
            throw new IOException(
                    "the address of " + header.getReplyId().toStringUtf8() + " is unknown, because it is not a member");
        }
        return peer;
    }

    /**
     * Sends the request, and retries once on a new connection, because an idle connection may have ended since its last
     * use. The requests of this class tolerate duplicate delivery.
     */
    private static <R extends MessageLite> R callAgainIfDisconnected(
            PeerLink link, FrameKind kind, MessageLite request, Parser<R> parser) throws IOException {
        try {
            return link.call(kind, request, parser);
        } catch (RefusedException | SocketTimeoutException | ConnectException e) {
            throw e;
        } catch (IOException disconnected) {
            link.replace();
            return link.call(kind, request, parser);
        }
    }

    @Override
    public void close() throws IOException {
        server.close();
    }
}
