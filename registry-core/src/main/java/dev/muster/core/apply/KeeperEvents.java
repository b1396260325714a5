// SPDX-License-Identifier: Apache-2.0
package dev.muster.core.apply;

import dev.muster.core.catalog.InstanceRecord;
import dev.muster.core.catalog.Tombstone;
import dev.muster.core.name.InstanceName;
import dev.muster.core.name.ServiceName;
import dev.muster.v1.EventType;
import dev.muster.v1.MaintenanceRecord;
import org.jspecify.annotations.Nullable;

/**
 * Emits the events KEEPER_LOST and KEEPER_BACK. Keepers register as instances of one service, with the name of their
 * host as id. When such an instance expires or is registered again, this class adds an event after the event about the
 * instance. Stateless.
 *
 * <p>The registry emits these events, and not the other keepers, because each keeper would report a loss at a different time. If many
 * keepers stop renewing at once, a network fault is the likely cause, and the expiry budget keeps their leases from ending.
 */
final class KeeperEvents {
    private static final ServiceName SERVICE = new ServiceName("muster", "keeper");

    private KeeperEvents() {}

    /** Called when an instance was removed because its lease expired. */
    static void instanceExpired(
            Draft draft, InstanceRecord instance, String cause, @Nullable MaintenanceRecord planned) {
        InstanceName key = instance.key();
        if (key.service().equals(SERVICE)) {
            emit(
                            draft,
                            EventType.EVENT_TYPE_KEEPER_LOST,
                            "nobody keeps the units of host " + key.id() + ": " + cause,
                            key,
                            instance.incarnation(),
                            instance.lease())
                    .setMaintenance(planned);
        }
    }

    /**
     * Called when an instance was added to the catalog. The tombstone is that of its last removal, null if there is
     * none.
     */
    static void instanceRegistered(
            Draft draft, InstanceName key, long incarnation, long lease, @Nullable Tombstone tombstone) {
        if (tombstone != null && key.service().equals(SERVICE)) {
            emit(
                    draft,
                    EventType.EVENT_TYPE_KEEPER_BACK,
                    "the units of host " + key.id() + " are kept again, as they were until revision "
                            + Long.toUnsignedString(tombstone.revision()),
                    key,
                    incarnation,
                    lease);
        }
    }

    private static EventDraft emit(
            Draft draft, EventType type, String cause, InstanceName key, long incarnation, long lease) {
        return draft.emit(type, cause).setKey(key).setIncarnation(incarnation).setLease(lease);
    }
}
