// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal.admin;

import dev.muster.client.BackupNeed;
import dev.muster.client.BackupNeeds;
import dev.muster.client.JoinStep;
import dev.muster.client.LeaseStatus;
import dev.muster.client.Member;
import dev.muster.client.MemoryQuota;
import dev.muster.client.MemoryUse;
import dev.muster.client.NodeRole;
import dev.muster.client.NodeStatus;
import dev.muster.client.StateHash;
import dev.muster.client.TakenSnapshot;
import dev.muster.client.UnreachablePort;
import dev.muster.client.internal.mapping.MessageMapper;
import dev.muster.v1.ListedLease;
import dev.muster.v1.QuotaResponse;
import dev.muster.v1.Role;
import dev.muster.v1.StateHashResponse;
import dev.muster.v1.StatusResponse;
import dev.muster.v1.TakeSnapshotResponse;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Converts messages about nodes and the cluster to values of the API. Stateless. */
final class ClusterMapper {
    private ClusterMapper() {}

    static NodeStatus nodeStatus(StatusResponse status) {
        return new NodeStatus(
                MessageMapper.position(status.getHeader()),
                MessageMapper.age(status.getHeader()),
                status.getClusterId(),
                status.getNode(),
                status.getStorageId(),
                role(status.getRole()),
                status.getTerm(),
                status.getLeader(),
                status.getLeaderAddress(),
                status.getReady(),
                status.getGrey(),
                Duration.ofMillis(status.getDiskMillis()),
                status.getAppliedIndex(),
                status.getCommitIndex(),
                status.getSnapshotIndex(),
                status.getServices(),
                status.getInstances(),
                status.getLeases(),
                status.getSessions(),
                status.getWatches(),
                status.getHeldLeases(),
                Duration.ofMillis(status.getUptimeMillis()),
                status.getVersion(),
                status.getFeatureLevel(),
                status.getSupportedFeatureLevel(),
                status.getNotReady(),
                status.getUnreachablePortsList().stream()
                        .map(port -> new UnreachablePort(port.getNode(), port.getAddress(), port.getRaft()))
                        .toList(),
                status.getWarningsList(),
                members(status.getMembersList()));
    }

    static JoinStep joinStep(dev.muster.v1.JoinStep step) {
        return switch (step) {
            case JOIN_STEP_MEMBER -> JoinStep.MEMBER;
            case JOIN_STEP_CATCHING_UP -> JoinStep.CATCHING_UP;
            case JOIN_STEP_AWAITED, JOIN_STEP_UNSPECIFIED, UNRECOGNIZED -> JoinStep.AWAITED;
        };
    }

    static Optional<BackupNeeds> backupNeeds(StatusResponse status) {
        if (!status.hasBackupNeed()) {
            return Optional.empty();
        }
        dev.muster.v1.BackupNeed need = status.getBackupNeed();
        BackupNeed keyspaces = new BackupNeed(
                MessageMapper.position(status.getHeader()),
                need.getRevision(),
                need.getExact(),
                need.getFingerprint(),
                need.getChanged(),
                need.getSentRevision(),
                need.getSentFingerprint(),
                need.getNewKeyspacesClosed());
        BackupNeeds.Access access = new BackupNeeds.Access(
                need.getAccess().getRevision(), need.getAccess().getFingerprint());
        return Optional.of(new BackupNeeds(
                keyspaces, need.hasAccess() ? Optional.of(access) : Optional.empty(), need.getTemporary()));
    }

    static List<Member> members(List<dev.muster.v1.Member> members) {
        return members.stream()
                .map(member -> new Member(
                        member.getNode(),
                        member.getStorageId(),
                        member.getAddress(),
                        member.getRaftAddress(),
                        member.getLeader()))
                .toList();
    }

    static StateHash stateHash(StateHashResponse hash) {
        return new StateHash(hash.getNode(), MessageMapper.position(hash.getHeader()), hash.getHash());
    }

    static MemoryQuota quota(QuotaResponse quota) {
        return new MemoryQuota(
                quota.getQuotaBytes(),
                quota.getUsedBytes(),
                quota.getSetByOperator(),
                quota.getSmallestHeapBytes(),
                quota.getLargestServicesList().stream()
                        .map(use -> new MemoryQuota.ServiceUse(
                                use.getNamespace(), use.getService(), use.getInstances(), use.getBytes()))
                        .toList());
    }

    static MemoryUse memoryUse(QuotaResponse quota) {
        return new MemoryUse(
                quota(quota),
                quota.getKindsList().stream()
                        .map(use -> new MemoryUse.KindUse(use.getKind(), use.getBytes()))
                        .toList(),
                quota.getNamespacesList().stream()
                        .map(use -> new MemoryUse.NamespaceUse(
                                use.getNamespace(),
                                use.getInstances(),
                                use.getBytes(),
                                use.getQuotaBytes(),
                                use.getGrownBytes()))
                        .toList(),
                quota.getPrincipalsList().stream()
                        .map(use -> new MemoryUse.PrincipalUse(use.getPrincipal(), use.getLeases(), use.getSessions()))
                        .toList(),
                quota.getStoredResultBytes());
    }

    static LeaseStatus lease(ListedLease lease) {
        return new LeaseStatus(
                lease.getLease(),
                Duration.ofMillis(lease.getTtlMillis()),
                lease.getPrincipal(),
                lease.getSession(),
                lease.getClientName(),
                lease.getHeld(),
                lease.getInstances(),
                lease.getExample());
    }

    static TakenSnapshot takenSnapshot(TakeSnapshotResponse snapshot) {
        return new TakenSnapshot(
                MessageMapper.position(snapshot.getHeader()), snapshot.getIndex(), snapshot.getBytes());
    }

    private static NodeRole role(Role role) {
        return switch (role) {
            case ROLE_LEADER -> NodeRole.LEADER;
            case ROLE_FOLLOWER -> NodeRole.FOLLOWER;
            case ROLE_CANDIDATE -> NodeRole.CANDIDATE;
            case ROLE_JOINING -> NodeRole.JOINING;
            case ROLE_UNSPECIFIED, UNRECOGNIZED -> NodeRole.UNKNOWN;
        };
    }
}
