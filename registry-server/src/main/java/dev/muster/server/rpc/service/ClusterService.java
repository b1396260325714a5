// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.rpc.service;

import dev.muster.core.CriticalChanges;
import dev.muster.core.Limits;
import dev.muster.core.RegistryState;
import dev.muster.server.backup.SentBackups;
import dev.muster.server.health.HealthWarnings;
import dev.muster.server.health.NodeHealth;
import dev.muster.server.leadership.Fitness;
import dev.muster.server.memory.Memory;
import dev.muster.server.replica.Leadership;
import dev.muster.server.replica.Replica;
import dev.muster.server.rpc.access.Caller;
import dev.muster.v1.AddMemberRequest;
import dev.muster.v1.AddMemberResponse;
import dev.muster.v1.ClusterGrpc;
import dev.muster.v1.ConfirmRequest;
import dev.muster.v1.ConfirmResponse;
import dev.muster.v1.GetQuotaRequest;
import dev.muster.v1.JoinStep;
import dev.muster.v1.Member;
import dev.muster.v1.MembersRequest;
import dev.muster.v1.MembersResponse;
import dev.muster.v1.QuotaResponse;
import dev.muster.v1.RaiseFeatureLevelRequest;
import dev.muster.v1.RaiseFeatureLevelResponse;
import dev.muster.v1.RemoveMemberRequest;
import dev.muster.v1.RemoveMemberResponse;
import dev.muster.v1.Result;
import dev.muster.v1.Role;
import dev.muster.v1.SetNamespaceQuotaRequest;
import dev.muster.v1.SetNamespaceQuotaResponse;
import dev.muster.v1.SetQuotaRequest;
import dev.muster.v1.StateHashRequest;
import dev.muster.v1.StateHashResponse;
import dev.muster.v1.StatusRequest;
import dev.muster.v1.StatusResponse;
import dev.muster.v1.TakeSnapshotRequest;
import dev.muster.v1.TakeSnapshotResponse;
import dev.muster.v1.TransferLeadershipRequest;
import dev.muster.v1.TransferLeadershipResponse;
import io.grpc.stub.StreamObserver;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** Reports the state of the node and the cluster, and changes the cluster. Thread-safe. */
public final class ClusterService extends ClusterGrpc.ClusterImplBase {
    private final NodeInfo info;
    private final ServiceDependencies backend;
    private final Replica replica;
    private final NodeHealth health;
    private final Supplier<Instant> certificateExpiry;
    private final SentBackups sent;
    private final QuotaRequestHandler quota;
    private final UnaryCallCompleter unary;
    private final LongSupplier nanos;
    private final long startedAt;

    /**
     * Creates the service. {@code certificateExpiry} returns when the certificate of this node expires, or
     * {@link Instant#EPOCH} without one.
     */
    public ClusterService(
            LocalNode node,
            ServiceDependencies backend,
            Supplier<Instant> certificateExpiry,
            SentBackups sent,
            UnaryCallCompleter unary,
            LongSupplier nanos) {
        this.info = node.info();
        this.certificateExpiry = certificateExpiry;
        this.sent = sent;
        this.backend = backend;
        this.replica = backend.replica();
        this.health = node.health();
        this.quota = new QuotaRequestHandler(replica, health);
        this.unary = unary;
        this.nanos = nanos;
        this.startedAt = nanos.getAsLong();
    }

    @Override
    public void status(StatusRequest request, StreamObserver<StatusResponse> observer) {
        unary.read(
                observer,
                () -> CompletableFuture.completedFuture(
                        request.getWithBackupNeed() ? statusWithBackupNeed() : status()));
    }

    private StatusResponse statusWithBackupNeed() {
        return status().toBuilder()
                .setBackupNeed(sent.addTo(CriticalChanges.need(replica.state())).toBuilder()
                        .setTemporary(info.temporary()))
                .build();
    }

    @Override
    public void members(MembersRequest request, StreamObserver<MembersResponse> observer) {
        unary.read(observer, () -> CompletableFuture.completedFuture(members()));
    }

    @Override
    public void transferLeadership(
            TransferLeadershipRequest request, StreamObserver<TransferLeadershipResponse> observer) {
        unary.read(
                observer,
                () -> replica.transferLeadership(request.getNode())
                        .thenApply(nothing -> TransferLeadershipResponse.newBuilder()
                                .setLeader(replica.leadership().leader())
                                .build()));
    }

    @Override
    public void takeSnapshot(TakeSnapshotRequest request, StreamObserver<TakeSnapshotResponse> observer) {
        unary.read(
                observer,
                () -> replica.takeSnapshot()
                        .thenApply(taken -> TakeSnapshotResponse.newBuilder()
                                .setHeader(
                                        replica.state().header(-1).toBuilder().setRevision(taken.revision()))
                                .setIndex(taken.index())
                                .setBytes(taken.bytes())
                                .build()));
    }

    @Override
    public void stateHash(StateHashRequest request, StreamObserver<StateHashResponse> observer) {
        RegistryState state = replica.state();
        unary.read(
                observer,
                () -> CompletableFuture.completedFuture(StateHashResponse.newBuilder()
                        .setHeader(state.header(backend.freshness().ageMillisOf(state.revision())))
                        .setHash(state.stateHash())
                        .setNode(info.node())
                        .build()));
    }

    @Override
    public void raiseFeatureLevel(
            RaiseFeatureLevelRequest request, StreamObserver<RaiseFeatureLevelResponse> observer) {
        int previous = replica.state().featureLevel();
        unary.write(
                observer,
                () -> backend.upgrade()
                        .raise(request.getLevel(), Caller.current().stamp()),
                result -> {
                    RegistryState state = replica.state();
                    return RaiseFeatureLevelResponse.newBuilder()
                            .setHeader(state.header(0))
                            .setPreviousLevel(previous)
                            .setLevel(state.featureLevel())
                            .build();
                });
    }

    @Override
    public void getQuota(GetQuotaRequest request, StreamObserver<QuotaResponse> observer) {
        unary.readAfter(observer, replica::linearize, quota::describe);
    }

    @Override
    public void setQuota(SetQuotaRequest request, StreamObserver<QuotaResponse> observer) {
        unary.write(observer, () -> quota.set(request.getBytes(), Caller.current()), done -> quota.describe());
    }

    @Override
    public void setNamespaceQuota(
            SetNamespaceQuotaRequest request, StreamObserver<SetNamespaceQuotaResponse> observer) {
        quota.setForNamespace(request, new Writes(replica, unary), observer);
    }

    @Override
    public void addMember(AddMemberRequest request, StreamObserver<AddMemberResponse> observer) {
        unary.read(
                observer,
                () -> backend.members()
                        .add(request.getNode(), request.getReplaces())
                        .thenApply(step -> AddMemberResponse.newBuilder()
                                .setStep(
                                        switch (step) {
                                            case AWAITED -> JoinStep.JOIN_STEP_AWAITED;
                                            case CATCHING_UP -> JoinStep.JOIN_STEP_CATCHING_UP;
                                            case MEMBER -> JoinStep.JOIN_STEP_MEMBER;
                                        })
                                .build()));
    }

    @Override
    public void removeMember(RemoveMemberRequest request, StreamObserver<RemoveMemberResponse> observer) {
        unary.write(
                observer,
                () -> backend.members().remove(request.getNode()).thenApply(done -> Result.getDefaultInstance()),
                done -> RemoveMemberResponse.getDefaultInstance());
    }

    @Override
    public void confirm(ConfirmRequest request, StreamObserver<ConfirmResponse> observer) {
        unary.read(
                observer,
                () -> replica.linearize().thenApply(nothing -> {
                    RegistryState state = replica.state();
                    return ConfirmResponse.newBuilder()
                            .setHeader(state.header(0))
                            .setTerm(state.term())
                            .build();
                }));
    }

    /** The state of this node, for {@code muster status} and the metrics. */
    public StatusResponse status() {
        long age = backend.freshness().ageMillis();
        RegistryState state = replica.state();
        Leadership leadership = replica.leadership();
        Replica.Progress progress = replica.progress();
        Optional<String> notReady = health.notReady(replica);
        HealthWarnings findings = health.findings();
        Memory memory = health.memory();
        Fitness fitness = replica.fitness();
        return StatusResponse.newBuilder()
                .setHeader(state.header(age))
                .setClusterId(state.clusterId())
                .setNode(info.node())
                .setStorageId(info.storageId())
                .setRole(role(leadership))
                .setTerm(leadership.term())
                .setLeader(leadership.leader())
                .setLeaderAddress(leadership.leaderAddress())
                .setReady(notReady.isEmpty())
                .setNotReady(notReady.orElse(""))
                .setGrey(health.degradedBecause())
                .setDiskMillis(health.diskMillis())
                .addAllLeaderFaults(fitness.faults())
                .addAllRecentLeaderFaults(fitness.recentFaults())
                .setAppliedIndex(progress.appliedIndex())
                .setCommitIndex(progress.commitIndex())
                .setSnapshotIndex(progress.snapshotIndex())
                .setServices(state.catalog().serviceCount())
                .setInstances(state.catalog().instanceCount())
                .setLeases(state.leases().size())
                .setHeldLeases(state.leases().heldCount())
                .setSessions(state.sessions().size())
                .setWatches(backend.watches().watches())
                .setUptimeMillis(TimeUnit.NANOSECONDS.toMillis(nanos.getAsLong() - startedAt))
                .setVersion(info.version())
                .setFeatureLevel(state.featureLevel())
                .setSupportedFeatureLevel(Limits.FEATURE_LEVEL)
                .addAllUnreachablePorts(findings.unreachable())
                .addAllWarnings(findings.warnings())
                .addAllUrgentWarnings(findings.urgentWarnings())
                .setQuotaBytes(state.quota().bytes())
                .setQuotaUsedBytes(state.usedBytes())
                .setHeapBytes(memory.heap().maxBytes())
                .setHeapUsedBytes(memory.heap().usedBytes())
                .addAllMembers(memberList())
                .setCertificateExpiresMillis(certificateExpiry.get().toEpochMilli())
                .build();
    }

    private Role role(Leadership leadership) {
        if (leadership.leads()) {
            return Role.ROLE_LEADER;
        }
        if (replica.members().stream().noneMatch(peer -> peer.node().equals(info.node()))) {
            return Role.ROLE_JOINING;
        }
        return leadership.leader().isEmpty() || leadership.leader().equals(info.node())
                ? Role.ROLE_CANDIDATE
                : Role.ROLE_FOLLOWER;
    }

    private MembersResponse members() {
        return MembersResponse.newBuilder()
                .setHeader(replica.state().header(backend.freshness().ageMillis()))
                .addAllMembers(memberList())
                .build();
    }

    private List<Member> memberList() {
        String leader = replica.leadership().leader();
        return replica.members().stream().map(peer -> peer.toMember(leader)).toList();
    }
}
