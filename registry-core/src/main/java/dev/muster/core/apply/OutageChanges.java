// SPDX-License-Identifier: Apache-2.0
package dev.muster.core.apply;

import dev.muster.core.catalog.InstanceRecord;
import dev.muster.core.catalog.ServiceEntry;
import dev.muster.core.event.Outage;
import dev.muster.core.event.Outages;
import dev.muster.core.maintenance.Coverage;
import dev.muster.core.name.InstanceName;
import dev.muster.v1.EventType;
import java.util.List;

/** Keeps the {@link Outages} in step with the events of an operation. Stateless. */
final class OutageChanges {
    private OutageChanges() {}

    /** Runs after the operation, so only its final catalog counts. */
    static void follow(Draft draft, List<EventDraft> events) {
        if (draft.base().featureLevel() < Outages.FEATURE_LEVEL) {
            return;
        }
        for (EventDraft event : events) {
            InstanceName key = event.key();
            if (key == null) {
                continue;
            }
            if (event.isLoss() && hasEmptied(draft, key)) {
                draft.outages = draft.outages.with(Outage.of(event.toLoss(key, draft.stampMillis())));
            } else if (draft.outages.of(key.service()) != null && ends(draft, key, event)) {
                draft.outages = draft.outages.without(key.service());
            }
        }
        draft.outages = draft.outages.limitedTo(draft.quota.outageBytes());
    }

    /** The report of a keeper can be about an instance that is registered, or never was. Neither has a tombstone. */
    private static boolean hasEmptied(Draft draft, InstanceName key) {
        ServiceEntry service = draft.catalog.service(key.service());
        return service != null
                && service.serving() == 0
                && service.tombstone(key.id()) != null
                && !Coverage.isExempt(service.namespace());
    }

    /** A copy from another site only stands in for the service. */
    private static boolean ends(Draft draft, InstanceName key, EventDraft event) {
        InstanceRecord instance = draft.catalog.instance(key);
        if (draft.outages.contains(key)) {
            return (instance != null && instance.serving()) || event.type() == EventType.EVENT_TYPE_LOSS_ACKNOWLEDGED;
        }
        return instance != null && instance.serving() && !Coverage.isExempt(instance);
    }
}
