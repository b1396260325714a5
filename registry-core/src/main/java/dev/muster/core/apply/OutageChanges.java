// SPDX-License-Identifier: Apache-2.0
package dev.muster.core.apply;

import dev.muster.core.catalog.InstanceRecord;
import dev.muster.core.catalog.ServiceEntry;
import dev.muster.core.catalog.SystemMetadata;
import dev.muster.core.event.Outage;
import dev.muster.core.event.Outages;
import dev.muster.core.maintenance.CoverageRules;
import dev.muster.core.name.InstanceName;
import dev.muster.core.name.ServiceName;
import dev.muster.v1.EventType;
import dev.muster.v1.MaintenanceRecord;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Updates the {@link Outages}, the records of services that have lost their last serving instance, from the events of an operation.
 * Stateless.
 */
final class OutageChanges {
    private OutageChanges() {}

    /** Starts and ends outages according to the events. Runs after the operation, so it sees only the final catalog. */
    static void follow(Draft draft, List<EventDraft> events) {
        if (!draft.base().pastRules().hasLastingLosses()) {
            return;
        }
        Map<ServiceName, Boolean> servesItself = new TreeMap<>();
        for (EventDraft event : events) {
            InstanceName key = event.key();
            if (key == null) {
                continue;
            }
            if (begins(draft, key, event, servesItself)) {
                draft.outages = draft.outages.with(Outage.of(event.toLoss(key, draft.stampMillis())));
            } else if (ends(draft, key, event)) {
                draft.outages = draft.outages.without(key.service());
            }
        }
        draft.outages = draft.outages.limitedTo(draft.quota.outageBytes());
    }

    /**
     * Removes the outages that a deregistration during maintenance has caused, if an operator has since confirmed that this maintenance
     * may leave services without a serving instance.
     */
    static void forgetConfirmed(Draft draft) {
        for (Outage outage : draft.outages.all()) {
            if (outage.isDeparture()) {
                MaintenanceRecord covering = draft.maintenance.covering(outage.instance(), outage.hosts());
                if (covering != null && covering.getConfirmed()) {
                    draft.outages = draft.outages.without(outage.instance().service());
                }
            }
        }
    }

    /**
     * Whether the event starts an outage. The loss of the last local instance counts even while mirrored copies serve,
     * because their mirror can withdraw them without a further loss.
     *
     * @param servesItself caches for each service whether a local instance serves, because one operation can remove many instances of a
     *     service
     */
    private static boolean begins(
            Draft draft, InstanceName key, EventDraft event, Map<ServiceName, Boolean> servesItself) {
        if (!event.isLoss() && !leavesUnconfirmedMaintenance(draft, event)) {
            return false;
        }
        ServiceEntry service = draft.catalog.service(key.service());
        // Require a tombstone: a keeper's report can be about an instance that is still registered, or never was.
        if (service == null || service.tombstone(key.id()) == null || CoverageRules.isExempt(service.namespace())) {
            return false;
        }
        InstanceRecord removed = event.pastInstance();
        boolean isOwnLoss = event.isLoss() && (removed == null || !CoverageRules.isExempt(removed));
        return isOwnLoss
                ? !servesItself.computeIfAbsent(key.service(), name -> hasOwnServing(service))
                : service.serving() == 0 && draft.outages.of(key.service()) == null;
    }

    /**
     * Whether the event deregisters an instance during unconfirmed maintenance: maintenance for which no operator has accepted that it
     * may leave a service without a serving instance. Maintenance of the service itself needs no confirmation. Instances that
     * registered during the maintenance do not count, because they have never served.
     */
    private static boolean leavesUnconfirmedMaintenance(Draft draft, EventDraft event) {
        InstanceRecord removed = event.pastInstance();
        if (removed == null || event.type() != EventType.EVENT_TYPE_INSTANCE_DEREGISTERED) {
            return false;
        }
        MaintenanceRecord covering = draft.maintenance.covering(removed);
        return covering != null
                && !covering.getConfirmed()
                && draft.maintenance.ofService(removed.service()) == null
                && removed.toInstance().getRegisteredAtMillis() <= covering.getStartMillis();
    }

    private static boolean hasOwnServing(ServiceEntry service) {
        if (service.serving() > 0) {
            for (InstanceRecord instance : service.unordered()) {
                if (instance.serving() && !CoverageRules.isExempt(instance)) {
                    return true;
                }
            }
        }
        return false;
    }

    /**
     * Whether the event ends the outage of its service. A mirrored copy does not end an outage that the loss of a local
     * instance has caused, because it is only a substitute.
     */
    private static boolean ends(Draft draft, InstanceName key, EventDraft event) {
        Outage outage = draft.outages.of(key.service());
        if (outage == null) {
            return false;
        }
        if (event.type() == EventType.EVENT_TYPE_LOSS_ACKNOWLEDGED) {
            return outage.instance().equals(key);
        }
        InstanceRecord instance = draft.catalog.instance(key);
        return instance != null
                && instance.serving()
                && (!CoverageRules.isExempt(instance)
                        || SystemMetadata.isCopy(outage.toEvent().getPast().getInstance())
                        || outage.isDeparture());
    }
}
