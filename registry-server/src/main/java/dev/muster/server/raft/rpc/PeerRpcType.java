// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.raft.rpc;

import dev.muster.server.raft.election.ElectionTurns;
import dev.muster.server.raft.election.VoteTally;
import dev.muster.server.raft.log.DamagedEntryPolicy;
import dev.muster.server.raft.log.EntryVerifier;
import dev.muster.server.raft.preflight.VoteStore;
import dev.muster.server.raft.replication.CommitProgress;
import dev.muster.server.raft.replication.LeaderConfirmations;
import dev.muster.server.raft.replication.PeerAppender;
import dev.muster.server.raft.snapshot.SnapshotReceiver;
import dev.muster.server.raft.timeout.ElectionTimeouts;
import dev.muster.server.raft.timeout.FailoverTimings;
import dev.muster.server.raft.transport.PeerLinkFactory;
import java.net.InetSocketAddress;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.rpc.RpcFactory;
import org.apache.ratis.rpc.RpcType;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerRpc;
import org.apache.ratis.server.ServerFactory;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.leader.LogAppender;

/**
 * Registers the transport and the log appender of this package with Ratis. Public because Ratis creates an instance by
 * reflection from the class name in its properties.
 */
public final class PeerRpcType implements RpcType {
    private static final String COMPONENTS = "muster.peers";

    /** Called by Ratis. */
    public PeerRpcType() {}

    /** The dependencies of the transport and the appenders of a node. */
    public record Components(
            ElectionTurns turns,
            VoteTally tally,
            ElectionTimeouts timeouts,
            InetSocketAddress listen,
            LeaderConfirmations contact,
            PeerLinkFactory links,
            VoteStore votes,
            FailoverTimings failoverTimings,
            FollowerReadiness readiness,
            SnapshotReceiver snapshots,
            LogDivergence divergence,
            EntryVerifier verifier,
            DamagedEntryPolicy damagedCopies,
            CommitProgress commits,
            BooleanSupplier abstains,
            Predicate<RaftPeer> mayAskForVote) {}

    public static Parameters parameters(Components components) {
        Parameters parameters = new Parameters();
        parameters.put(COMPONENTS, components, Components.class);
        return parameters;
    }

    @Override
    public String name() {
        return PeerRpcType.class.getName();
    }

    @Override
    public RpcFactory newFactory(Parameters parameters) {
        return new Factory(this, Objects.requireNonNull(parameters.get(COMPONENTS, Components.class)));
    }

    private record Factory(PeerRpcType type, Components components) implements ServerFactory {
        @Override
        public RpcType getRpcType() {
            return type;
        }

        @Override
        public RaftServerRpc newRaftServerRpc(RaftServer server) {
            return new PeerRpc(server, type, components);
        }

        @Override
        public LogAppender newLogAppender(RaftServer.Division server, LeaderState state, FollowerInfo follower) {
            PeerAppender appender = new PeerAppender(
                    server,
                    state,
                    follower,
                    components.contact,
                    components.links,
                    components.damagedCopies,
                    components.timeouts.congestion(),
                    components.commits.newFlow(follower.getId()));
            components.contact.setAppender(follower.getId(), appender);
            return appender;
        }
    }
}
