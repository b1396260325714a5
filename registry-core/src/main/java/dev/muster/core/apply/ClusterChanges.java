// SPDX-License-Identifier: Apache-2.0
package dev.muster.core.apply;

import dev.muster.core.Limits;
import dev.muster.core.Quota;
import dev.muster.core.Rejection;
import dev.muster.core.validation.Validation;
import dev.muster.internal.v1.NodeReport;
import dev.muster.internal.v1.RaiseFeatureLevel;
import dev.muster.internal.v1.SetQuota;
import dev.muster.internal.v1.TermStarted;
import dev.muster.v1.EventType;
import dev.muster.v1.Failover;
import dev.muster.v1.SetNamespaceQuotaRequest;

/** Executes the operations of nodes: start a term, create the cluster, raise the feature level, set the quota, report. Stateless. */
final class ClusterChanges {
    private ClusterChanges() {}

    static CommandResult startTerm(Draft draft, TermStarted request) {
        draft.rules().termStarted(request);
        long term = draft.command().getStamp().getTerm();
        if (draft.base().clusterId().isEmpty()) {
            draft.rules().genesis(request.getGenesis(), draft.command().getStamp());
            draft.createCluster(request.getGenesis());
            draft.emit(
                    EventType.EVENT_TYPE_CLUSTER_CREATED,
                    "cluster " + request.getGenesis().getClusterId() + " was created");
        }
        if (draft.beginsEpoch()) {
            draft.rules().genesis(request.getGenesis(), draft.command().getStamp());
            Restoration.begin(draft, request.getGenesis());
        }
        draft.startTerm(term, request.getNode());
        EventDraft event = draft.emit(
                        EventType.EVENT_TYPE_LEADER_CHANGED, "node " + request.getNode() + " leads in term " + term)
                .setTerm(term);
        if (!draft.base().leader().isEmpty()) {
            event.setFailover(failover(draft, request));
        }
        return CommandResult.EMPTY;
    }

    private static Failover failover(Draft draft, TermStarted request) {
        return Failover.newBuilder()
                .setOldLeader(draft.base().leader())
                .setOldTerm(draft.base().term())
                .setSilenceMillis(request.getSilenceMillis())
                .setElectionMillis(request.getElectionMillis())
                .setLeases(draft.leases.size())
                .build();
    }

    static CommandResult raiseFeatureLevel(Draft draft, RaiseFeatureLevel request) {
        draft.rules().rejectUnknownFields(request, "raise_feature_level");
        int current = draft.base().featureLevel();
        int level = request.getLevel();
        if (level < 0 || level > Limits.FEATURE_LEVEL) {
            throw draft.rules().unsupported("feature level " + Integer.toUnsignedString(level));
        }
        if (level < current) {
            throw Rejection.invalid("level", level, "at least " + current + ", the level in force");
        }
        if (level > current) {
            draft.setFeatureLevel(level);
            draft.emit(EventType.EVENT_TYPE_FEATURE_LEVEL_RAISED, "raised from " + current + " to " + level);
        }
        return CommandResult.EMPTY;
    }

    static CommandResult setQuota(Draft draft, SetQuota request) {
        draft.rules().rejectUnknownFields(request, "set_quota");
        Validation.quotaBytes(request.getBytes());
        Quota before = draft.quota;
        long used = draft.usedBytes();
        Quota after = switch (request.getSource()) {
            case SOURCE_UNSPECIFIED -> before.byOperator() ? before : before.withDefault(request.getBytes(), used);
            case SOURCE_RESET -> before.withDefault(request.getBytes(), used);
            case SOURCE_OPERATOR -> Quota.ofOperator(request.getBytes(), used);
            case UNRECOGNIZED -> throw draft.rules().unsupported("the source of the quota");
        };
        if (!after.equals(before)) {
            draft.quota = after;
            String origin = after.byOperator() ? "set by an operator" : "follows the heaps of the members";
            draft.emit(
                    EventType.EVENT_TYPE_QUOTA_CHANGED,
                    "the memory quota is " + Quota.text(after.bytes()) + " (" + origin + "); " + Quota.text(used)
                            + " are used");
        }
        return CommandResult.EMPTY;
    }

    static CommandResult setNamespaceQuota(Draft draft, SetNamespaceQuotaRequest request) {
        draft.rules().namespaceQuota(request);
        String namespace = request.getNamespace();
        if (request.getBytes() != draft.shares.quotaOf(namespace).bytes()) {
            long used = draft.catalog.namespaces().of(namespace);
            Quota quota = request.getBytes() == 0 ? Quota.NONE : Quota.ofOperator(request.getBytes(), used);
            draft.shares = draft.shares.withQuota(namespace, quota);
            if (draft.shares.quotaCount() > Limits.MAX_NAMESPACE_QUOTAS) {
                throw Rejection.limit("quotas of namespaces", Limits.MAX_NAMESPACE_QUOTAS, "remove one first");
            }
            draft.emit(
                    EventType.EVENT_TYPE_QUOTA_CHANGED,
                    "the namespace " + namespace + " has "
                            + (quota.isNone() ? "no quota of its own" : "a quota of " + Quota.fineText(quota.bytes()))
                            + "; " + Quota.fineText(used) + " are used");
        }
        return CommandResult.EMPTY;
    }

    static CommandResult report(Draft draft, NodeReport request) {
        draft.rules().nodeReport(request);
        draft.emit(EventType.EVENT_TYPE_NODE_REPORT, request.getText()).setActor(request.getNode());
        return CommandResult.EMPTY;
    }
}
