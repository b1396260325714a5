// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal.admin;

import dev.muster.client.BackupNeed;
import dev.muster.client.BackupNeeds;
import dev.muster.client.ClusterAdmin;
import dev.muster.client.JoinStep;
import dev.muster.client.LeaseStatus;
import dev.muster.client.Member;
import dev.muster.client.MemoryQuota;
import dev.muster.client.MemoryUse;
import dev.muster.client.MusterException;
import dev.muster.client.NodeAnswer;
import dev.muster.client.NodeStatus;
import dev.muster.client.StateHash;
import dev.muster.client.TakenSnapshot;
import dev.muster.client.internal.connection.ApplicationCalls;
import dev.muster.client.internal.loop.BlockingCalls;
import dev.muster.client.internal.mapping.PagedSpliterator;
import dev.muster.v1.AddMemberRequest;
import dev.muster.v1.ClusterGrpc;
import dev.muster.v1.GetQuotaRequest;
import dev.muster.v1.KeepAliveRequest;
import dev.muster.v1.KeepAliveResponse;
import dev.muster.v1.LeasesGrpc;
import dev.muster.v1.ListLeasesRequest;
import dev.muster.v1.ListLeasesResponse;
import dev.muster.v1.MembersRequest;
import dev.muster.v1.RaiseFeatureLevelRequest;
import dev.muster.v1.RemoveMemberRequest;
import dev.muster.v1.SetNamespaceQuotaRequest;
import dev.muster.v1.SetQuotaRequest;
import dev.muster.v1.StateHashRequest;
import dev.muster.v1.StatusRequest;
import dev.muster.v1.TakeSnapshotRequest;
import dev.muster.v1.TransferLeadershipRequest;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Administration of the cluster by unary calls. Thread-safe. */
public final class GrpcClusterAdmin implements ClusterAdmin {
    private static final int LEASES_PER_PAGE = 1_000;
    private static final StatusRequest WITH_BACKUP_NEED =
            StatusRequest.newBuilder().setWithBackupNeed(true).build();

    private final ApplicationCalls calls;
    private final BlockingCalls blocking;
    private final List<String> endpoints;

    public GrpcClusterAdmin(ApplicationCalls calls, BlockingCalls blocking, List<String> endpoints) {
        this.calls = calls;
        this.blocking = blocking;
        this.endpoints = endpoints;
    }

    @Override
    public List<NodeAnswer<NodeStatus>> status() {
        return status(endpoints);
    }

    @Override
    public List<NodeAnswer<NodeStatus>> status(List<String> addresses) {
        return askAll(Objects.requireNonNull(addresses, "endpoints"), this::statusOf);
    }

    @Override
    public NodeStatus status(String endpoint) {
        return blocking.awaitRead(statusOf(endpoint));
    }

    @Override
    public Optional<BackupNeed> backupNeed() {
        return backupNeeds().map(BackupNeeds::keyspaces);
    }

    @Override
    public Optional<BackupNeed> backupNeed(String endpoint) {
        return backupNeeds(endpoint).map(BackupNeeds::keyspaces);
    }

    @Override
    public Optional<BackupNeeds> backupNeeds() {
        return ClusterMapper.backupNeeds(
                blocking.awaitRead(calls.read(ClusterGrpc.getStatusMethod(), WITH_BACKUP_NEED)));
    }

    @Override
    public Optional<BackupNeeds> backupNeeds(String endpoint) {
        Objects.requireNonNull(endpoint, "endpoint");
        return ClusterMapper.backupNeeds(
                blocking.awaitRead(calls.readNode(endpoint, ClusterGrpc.getStatusMethod(), WITH_BACKUP_NEED)));
    }

    @Override
    public List<Member> members() {
        return ClusterMapper.members(
                blocking.awaitRead(calls.read(ClusterGrpc.getMembersMethod(), MembersRequest.getDefaultInstance()))
                        .getMembersList());
    }

    @Override
    public JoinStep addMember(String node) {
        return admit(node, "");
    }

    @Override
    public JoinStep replaceMember(String replaced, String node) {
        return admit(node, Objects.requireNonNull(replaced, "replaced"));
    }

    private JoinStep admit(String node, String replaced) {
        AddMemberRequest request = AddMemberRequest.newBuilder()
                .setNode(Objects.requireNonNull(node, "node"))
                .setReplaces(replaced)
                .build();
        return ClusterMapper.joinStep(blocking.await(calls.writeIdempotent(ClusterGrpc.getAddMemberMethod(), request))
                .getStep());
    }

    @Override
    public void removeMember(String node) {
        RemoveMemberRequest request = RemoveMemberRequest.newBuilder()
                .setNode(Objects.requireNonNull(node, "node"))
                .build();
        blocking.await(calls.writeIdempotent(ClusterGrpc.getRemoveMemberMethod(), request));
    }

    @Override
    public String transferLeadership(String node) {
        Objects.requireNonNull(node, "node");
        TransferLeadershipRequest request =
                TransferLeadershipRequest.newBuilder().setNode(node).build();
        var method = ClusterGrpc.getTransferLeadershipMethod();
        // Without a target node the call is not idempotent: a second execution would move the leadership again.
        var transfer = node.isEmpty() ? calls.writeOnce(method, request) : calls.writeIdempotent(method, request);
        return blocking.await(transfer).getLeader();
    }

    @Override
    public int finishUpgrade() {
        return blocking.await(calls.writeIdempotent(
                        ClusterGrpc.getRaiseFeatureLevelMethod(), RaiseFeatureLevelRequest.getDefaultInstance()))
                .getLevel();
    }

    @Override
    public MemoryQuota quota() {
        return memoryUse().quota();
    }

    @Override
    public MemoryUse memoryUse() {
        return ClusterMapper.memoryUse(
                blocking.awaitRead(calls.read(ClusterGrpc.getGetQuotaMethod(), GetQuotaRequest.getDefaultInstance())));
    }

    @Override
    public long setNamespaceQuota(String namespace, long bytes) {
        SetNamespaceQuotaRequest request = SetNamespaceQuotaRequest.newBuilder()
                .setNamespace(Objects.requireNonNull(namespace, "namespace"))
                .setBytes(bytes)
                .build();
        return blocking.await(calls.write(ClusterGrpc.getSetNamespaceQuotaMethod(), request))
                .getUsedBytes();
    }

    @Override
    public Stream<LeaseStatus> leases() {
        return PagedSpliterator.stream(
                        this::leasePage, ListLeasesResponse::getLeasesList, ListLeasesResponse::getNextPageToken)
                .map(ClusterMapper::lease);
    }

    @Override
    public OptionalInt renewLease(long lease) {
        KeepAliveRequest request =
                KeepAliveRequest.newBuilder().addLeases(lease).build();
        KeepAliveResponse renewed = blocking.await(calls.writeIdempotent(LeasesGrpc.getKeepAliveMethod(), request));
        if (renewed.getUnknownCount() > 0) {
            return OptionalInt.empty();
        }
        return OptionalInt.of(renewed.getInstances());
    }

    private ListLeasesResponse leasePage(String token) {
        ListLeasesRequest request = ListLeasesRequest.newBuilder()
                .setPageSize(LEASES_PER_PAGE)
                .setPageToken(token)
                .build();
        return blocking.awaitRead(calls.read(LeasesGrpc.getListMethod(), request));
    }

    @Override
    public MemoryQuota setQuota(long bytes) {
        SetQuotaRequest request = SetQuotaRequest.newBuilder().setBytes(bytes).build();
        return ClusterMapper.quota(blocking.await(calls.write(ClusterGrpc.getSetQuotaMethod(), request)));
    }

    @Override
    public TakenSnapshot takeSnapshot(String endpoint) {
        Objects.requireNonNull(endpoint, "endpoint");
        return ClusterMapper.takenSnapshot(blocking.await(calls.writeNode(
                endpoint, ClusterGrpc.getTakeSnapshotMethod(), TakeSnapshotRequest.getDefaultInstance())));
    }

    @Override
    public List<NodeAnswer<StateHash>> stateHashes() {
        return askAll(endpoints, this::hashOf);
    }

    @Override
    public StateHash stateHash(String endpoint) {
        return blocking.awaitRead(hashOf(endpoint));
    }

    private CompletableFuture<NodeStatus> statusOf(String endpoint) {
        Objects.requireNonNull(endpoint, "endpoint");
        return calls.readNode(endpoint, ClusterGrpc.getStatusMethod(), StatusRequest.getDefaultInstance())
                .thenApply(ClusterMapper::nodeStatus);
    }

    private CompletableFuture<StateHash> hashOf(String endpoint) {
        Objects.requireNonNull(endpoint, "endpoint");
        return calls.readNode(endpoint, ClusterGrpc.getStateHashMethod(), StateHashRequest.getDefaultInstance())
                .thenApply(ClusterMapper::stateHash);
    }

    /** Calls all nodes in parallel, then waits for each answer. */
    private <T> List<NodeAnswer<T>> askAll(List<String> addresses, Function<String, CompletableFuture<T>> ask) {
        List<CompletableFuture<T>> answers = addresses.stream().map(ask).toList();
        return IntStream.range(0, addresses.size())
                .mapToObj(i -> answer(addresses.get(i), answers.get(i)))
                .toList();
    }

    private <T> NodeAnswer<T> answer(String endpoint, CompletableFuture<T> future) {
        try {
            return NodeAnswer.of(endpoint, blocking.awaitRead(future));
        } catch (MusterException e) {
            return NodeAnswer.failed(endpoint, e);
        }
    }
}
