// SPDX-License-Identifier: Apache-2.0
package dev.muster.core.apply;

import dev.muster.core.Rejection;
import dev.muster.core.catalog.Catalog;
import dev.muster.core.catalog.InstanceRecord;
import dev.muster.core.catalog.ServiceEntry;
import dev.muster.core.catalog.SystemMetadata;
import dev.muster.core.catalog.Tombstone;
import dev.muster.core.maintenance.CoverageRules;
import dev.muster.core.name.InstanceName;
import dev.muster.core.name.ServiceName;
import dev.muster.reserved.ReservedNames;
import dev.muster.v1.AcknowledgeLossesRequest;
import dev.muster.v1.AcknowledgeLossesResponse;
import dev.muster.v1.EventType;
import dev.muster.v1.InstanceKey;
import dev.muster.v1.Result;
import dev.muster.v1.Status;

/**
 * Records in the event log what nodes need to track lost instances: acknowledgements of losses, which new instances can replace a lost
 * one, and which removals follow a failed check. Nodes derive the losses from events; the state contains only the outages that
 * {@link OutageChanges} records. Stateless.
 */
final class LossEvents {
    private LossEvents() {}

    static CommandResult acknowledge(Draft draft, AcknowledgeLossesRequest request) {
        draft.rules().fleet().acknowledge(request);
        long newest = draft.base().revision();
        if (Long.compareUnsigned(request.getRevision(), newest) > 0) {
            throw Rejection.invalid(
                    "revision", Long.toUnsignedString(request.getRevision()), "that of a list of losses, or 0");
        }
        long seen = request.getRevision() == 0 ? newest : request.getRevision();
        int skipped = 0;
        for (InstanceKey key : request.getLossesList()) {
            InstanceName name = InstanceName.of(key);
            if (isAbsentSince(draft.catalog, name, seen)) {
                draft.emit(EventType.EVENT_TYPE_LOSS_ACKNOWLEDGED, "it no longer counts as lost")
                        .setKey(name);
            } else {
                skipped++;
            }
        }
        return draft.response(
                Result.ACKNOWLEDGE_LOSSES_FIELD_NUMBER, AcknowledgeLossesResponse.SKIPPED_FIELD_NUMBER, skipped);
    }

    /** Whether this new instance can replace a lost one. */
    static boolean mayReplace(Draft draft, InstanceRecord instance) {
        return draft.base().pastRules().hasLastingLosses() && !CoverageRules.isExempt(instance);
    }

    /**
     * Whether a checker removes the instance because its check has failed. A deregistration carries no reason, so this is inferred from
     * its session: checkers of all releases deregister in their own session, and only when a check has failed for its
     * {@code remove-after} time.
     */
    static boolean isRemovalByChecker(Draft draft, InstanceRecord instance) {
        long session = draft.command().getSession();
        return draft.base().pastRules().hasLastingLosses()
                && session != 0
                && instance.status() == Status.STATUS_DOWN
                && SystemMetadata.isChecked(instance.toInstance())
                && hasChecker(draft.catalog, session);
    }

    private static boolean hasChecker(Catalog catalog, long session) {
        for (ServiceName service : catalog.servicesUnderLease(session).keySet()) {
            if (service.namespace().equals(ReservedNames.NAMESPACE)
                    && service.service().startsWith(ReservedNames.CHECKER_PREFIX)) {
                return true;
            }
        }
        return false;
    }

    /**
     * Whether the instance was removed at or before the revision, and is not registered now. Without a tombstone, the removal is
     * assumed to be as late as possible: at the compacted revision.
     */
    private static boolean isAbsentSince(Catalog catalog, InstanceName name, long revision) {
        ServiceEntry service = catalog.service(name.service());
        Tombstone tombstone = service == null ? null : service.tombstone(name.id());
        long removed = tombstone == null ? catalog.compactedRevision() : tombstone.revision();
        return catalog.instance(name) == null && removed <= revision;
    }
}
