// SPDX-License-Identifier: Apache-2.0
package dev.muster.server;

import dev.muster.core.Limits;
import dev.muster.internal.v1.Digest;
import dev.muster.internal.v1.FetchDigestsResponse;
import dev.muster.internal.v1.IdentifyRequest;
import dev.muster.internal.v1.IdentifyResponse;
import dev.muster.internal.v1.ReportRequest;
import dev.muster.server.founding.Founding;
import dev.muster.server.health.NodeReports;
import dev.muster.server.raft.RaftReplica;
import dev.muster.server.replica.Peer;
import dev.muster.server.replica.ReplicaException;
import dev.muster.server.rpc.service.PeerDirectory;
import dev.muster.server.standby.TakeoverRecord;
import dev.muster.server.storage.DataFolder;
import dev.muster.server.storage.Identity;
import dev.muster.v1.Reason;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Answers requests of other nodes, also before this node is a member of a cluster. Thread-safe. */
final class PeerRequestHandler implements PeerDirectory {
    private final DataFolder folder;
    private final Founding founding;
    private final TakeoverRecord succession;
    private volatile @Nullable RaftReplica replica;

    PeerRequestHandler(DataFolder folder, Founding founding, TakeoverRecord succession) {
        this.folder = folder;
        this.founding = founding;
        this.succession = succession;
    }

    /** Answers with the state of this replica from now on. */
    void serve(RaftReplica started) {
        replica = started;
    }

    @Override
    public IdentifyResponse identify(IdentifyRequest request) {
        succession.hear(request);
        Identity identity = folder.identity();
        RaftReplica current = replica;
        IdentifyResponse.Builder answer = IdentifyResponse.newBuilder()
                .setClusterName(identity.clusterName())
                .setNode(identity.node())
                .setStorageId(identity.storageId())
                .setClusterId(founding.announcedClusterId(identity))
                .setLeads(current != null && current.leadership().leads())
                .setSupportedFeatureLevel(Limits.FEATURE_LEVEL)
                .setFeatureLevel(featureLevel(current, identity))
                .setBackup(folder.backupFingerprint())
                .setReplaced(succession.finding().orElse(""));
        if (identity.phase() == Identity.Phase.MEMBER) {
            members(current, identity)
                    .forEach(peer -> answer.addMembers(dev.muster.internal.v1.Peer.newBuilder()
                            .setNode(peer.node())
                            .setStorageId(peer.storageId())
                            .setRaftAddress(peer.raftAddress())
                            .setClientAddress(peer.clientAddress())));
        }
        return answer.build();
    }

    /** Returns the active feature level. Until the replica knows it, a founder returns the level of the founding, and another node 0. */
    private static int featureLevel(@Nullable RaftReplica current, Identity identity) {
        int active = current == null ? 0 : current.state().featureLevel();
        return active == 0 && !identity.founders().isEmpty() ? Founding.featureLevel(identity) : active;
    }

    /** Returns the members of the cluster. Until the replica knows them, returns the founders recorded in the data folder. */
    private static List<Peer> members(@Nullable RaftReplica current, Identity identity) {
        List<Peer> members = current == null ? List.of() : current.members();
        return members.isEmpty() ? Founding.founders(identity) : members;
    }

    @Override
    public CompletableFuture<Void> report(ReportRequest request) {
        RaftReplica current = replica;
        return current == null
                ? CompletableFuture.failedFuture(starting())
                : NodeReports.submit(current, request.getNode(), request.getText());
    }

    private ReplicaException starting() {
        return ReplicaException.of(
                Reason.REASON_UNAVAILABLE, "node " + folder.identity().node() + " is starting; try again");
    }

    @Override
    public FetchDigestsResponse digests() {
        Identity identity = folder.identity();
        FetchDigestsResponse.Builder answer = FetchDigestsResponse.newBuilder()
                .setNode(identity.node())
                .setStorageId(identity.storageId())
                .setClusterId(identity.clusterId());
        RaftReplica current = replica;
        if (current != null) {
            current.stateHashes()
                    .forEach(hash -> answer.addDigests(
                            Digest.newBuilder().setIndex(hash.index()).setHash(hash.hash())));
        }
        return answer.build();
    }
}
