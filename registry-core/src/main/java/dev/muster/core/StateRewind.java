// SPDX-License-Identifier: Apache-2.0
package dev.muster.core;

import dev.muster.core.catalog.Catalog;
import dev.muster.core.catalog.InstanceRecord;
import dev.muster.core.catalog.ServiceEntry;
import dev.muster.core.lease.Lease;
import dev.muster.core.lease.Leases;
import dev.muster.core.name.InstanceName;
import dev.muster.v1.Event;
import dev.muster.v1.Past;

/**
 * Reconstructs earlier states of the catalog. It starts with a state and undoes its events one by one, the newest
 * first. It needs only the events after the requested revision, so every revision is available whose later events are
 * retained. Not thread-safe.
 */
public final class StateRewind {
    /** The state from which the rewind started, without its catalog, so that instances whose events are undone can be garbage collected. */
    private final RegistryState newest;

    private Catalog catalog;
    private Leases leases;

    /** Starts with this state. */
    public StateRewind(RegistryState newest) {
        this.newest = newest.toBuilder().catalog(Catalog.empty()).build();
        this.catalog = newest.catalog();
        this.leases = newest.leases();
    }

    /** Undoes the event. Call it for all events from the newest one on, without a gap. */
    public void undo(Event event) {
        switch (event.getType()) {
            case EVENT_TYPE_LEASE_HELD -> setHeld(event, false);
            case EVENT_TYPE_LEASE_RESUMED -> setHeld(event, true);
            default -> undo(event, event.getPast());
        }
    }

    /**
     * Returns a state with the services, their instances and the held leases of this revision and time. The other parts of the result
     * are not rewound.
     */
    public RegistryState stateAt(long revision, long clockMillis) {
        return newest.toBuilder()
                .revision(revision)
                .clockMillis(clockMillis)
                .catalog(withoutLocksAfter(revision))
                .leases(leases)
                .build();
    }

    /** The size of the instances and services after the events so far were undone. */
    public long heapBytes() {
        return catalog.heapBytes();
    }

    /**
     * Removes the locks that were granted after the revision. Undoing events is not enough: the grant of a frequently
     * granted lock may have no event.
     */
    private Catalog withoutLocksAfter(long revision) {
        Catalog result = catalog;
        for (ServiceEntry service : catalog.servicesAfter(LockInstanceNames.NAMESPACE, "")) {
            if (!service.namespace().equals(LockInstanceNames.NAMESPACE)) {
                break;
            }
            InstanceRecord holder = service.instance(LockInstanceNames.HOLDER);
            if (holder != null && holder.incarnation() > revision) {
                result = result.without(holder.key(), revision);
            }
        }
        return result;
    }

    private void undo(Event event, Past past) {
        if (event.hasPast() && event.hasKey()) {
            InstanceName key = InstanceName.of(event.getKey());
            catalog = past.hasInstance()
                    ? catalog.with(InstanceRecord.of(key, past.getInstance()))
                    : catalog.without(key, event.getRevision());
            catalog = catalog.withServiceRevision(key.service(), past.getServiceRevision());
        }
        if (past.getHeld()) {
            setHeld(event, true);
        }
    }

    /**
     * Records whether the lease of the event is held. The lease may have ended since, so this stores a placeholder:
     * only its id and whether it is held are known and needed.
     */
    private void setHeld(Event event, boolean held) {
        Lease lease = new Lease(event.getLease(), 0, event.getSession(), 0, "");
        leases = leases.with(held ? lease.hold(event.getTimeMillis()) : lease);
    }
}
