// SPDX-License-Identifier: Apache-2.0
package dev.muster.core.apply;

import dev.muster.core.Rejection;
import dev.muster.core.catalog.InstanceRecord;
import dev.muster.core.lease.EndedLease;
import dev.muster.core.lease.Lease;
import dev.muster.core.name.InstanceName;
import dev.muster.core.session.Session;
import dev.muster.v1.EventType;
import dev.muster.v1.KeyStatus;
import dev.muster.v1.MaintenanceRecord;
import java.util.List;

/**
 * Ends leases and sessions, either because they expired or because their owner closed them. The two cases differ in the
 * types and causes of the events and in the status of key sets.
 *
 * <p>A session ends together with all its leases, a lease together with all instances under it. An expired session
 * loses its key sets: nobody knows which numbers it used, so all count as used. A closed session has returned the
 * numbers that it did not use before.
 *
 * <p>From feature level 2 on, one command removes a limited number of instances, so that it does not delay other
 * commands. A lease with more instances becomes an {@link EndedLease}, and {@link #sweep} removes the remaining ones.
 * Immutable.
 *
 * @param sessionEvent type of the event about a session, which also covers the lease of the session itself
 * @param leaseEvent type of the event about any other lease
 * @param instanceEvent type of the event about an instance
 * @param keySetStatus final status of the key sets that a session held
 * @param cause the cause in all events
 */
record LeaseTermination(
        EventType sessionEvent, EventType leaseEvent, EventType instanceEvent, KeyStatus keySetStatus, String cause) {
    static LeaseTermination expiredSession(Session session, int ttlMillis) {
        return expired("session " + session.id() + " of " + Rejection.quote(session.clientName())
                + " was not heard in its " + ttlMillis + " ms");
    }

    static LeaseTermination expiredLease(Lease lease) {
        return expired("lease " + lease.id() + " was not renewed in its " + lease.ttlMillis() + " ms");
    }

    static LeaseTermination revokedSession(long session) {
        return revoked("session " + session + " was closed");
    }

    static LeaseTermination revokedLease(long lease) {
        return revoked("lease " + lease + " was revoked");
    }

    private static LeaseTermination expired(String cause) {
        return new LeaseTermination(
                EventType.EVENT_TYPE_SESSION_EXPIRED,
                EventType.EVENT_TYPE_LEASE_EXPIRED,
                EventType.EVENT_TYPE_INSTANCE_EXPIRED,
                KeyStatus.KEY_STATUS_LOST,
                cause);
    }

    private static LeaseTermination revoked(String cause) {
        return new LeaseTermination(
                EventType.EVENT_TYPE_SESSION_CLOSED,
                EventType.EVENT_TYPE_LEASE_REVOKED,
                EventType.EVENT_TYPE_INSTANCE_DEREGISTERED,
                KeyStatus.KEY_STATUS_ISSUED,
                cause);
    }

    /** Ends the session and all its leases. Returns the number of instances under them. */
    int endSession(Draft draft, long id) {
        Session session = draft.sessions.get(id);
        if (session == null) {
            throw new IllegalStateException("lease of session " + id + " without its session");
        }
        emitLeaseEvent(draft, sessionEvent, id, id);
        int instances = removeInstances(draft, id, id);
        for (long other : session.leases()) {
            if (other != id) {
                instances += endLease(draft, other, id);
            }
        }
        KeyspaceChanges.sessionEnded(draft, id, keySetStatus, cause);
        draft.leases = draft.leases.without(id);
        draft.sessions = draft.sessions.without(id);
        PairChanges.sessionEnded(draft, id);
        return instances;
    }

    /** Ends a lease other than that of a session itself. Returns the number of instances under it. */
    int endLease(Draft draft, Lease lease) {
        int instances = endLease(draft, lease.id(), lease.session());
        Session session = draft.sessions.get(lease.session());
        if (session != null) {
            draft.sessions = draft.sessions.with(session.withoutLease(lease.id()));
        }
        return instances;
    }

    private int endLease(Draft draft, long lease, long session) {
        emitLeaseEvent(draft, leaseEvent, lease, session);
        int instances = removeInstances(draft, lease, session);
        PairChanges.leaseEnded(draft, lease);
        draft.leases = draft.leases.without(lease);
        return instances;
    }

    private void emitLeaseEvent(Draft draft, EventType type, long lease, long session) {
        EventDraft event = draft.emit(type, cause).setLease(lease).setSession(session);
        Lease ended = draft.leases.get(lease);
        if (ended != null && ended.held()) {
            event.setPast(UndoRecord.HELD_LEASE);
        }
    }

    /** Removes instances under ended leases, up to the limit of one command. */
    static void sweep(Draft draft) {
        for (EndedLease lease : draft.leases.ended()) {
            if (draft.removalsLeft() <= 0) {
                return;
            }
            draft.leases = draft.leases.without(lease);
            (lease.expired() ? expired(lease.cause()) : revoked(lease.cause()))
                    .removeInstances(draft, lease.id(), lease.session());
        }
    }

    /**
     * Removes the instances under the lease, up to the limit of one command, and leaves the rest to {@link #sweep}. Returns the number
     * of all instances under the lease, including that rest.
     */
    private int removeInstances(Draft draft, long lease, long session) {
        int count = draft.catalog.countUnderLease(lease);
        List<InstanceName> removed = draft.catalog.underLease(lease, draft.removalsLeft());
        remove(draft, removed, lease, session);
        if (removed.size() < count) {
            boolean expired = instanceEvent == EventType.EVENT_TYPE_INSTANCE_EXPIRED;
            draft.leases = draft.leases.with(new EndedLease(lease, session, expired, cause));
        }
        return count;
    }

    private void remove(Draft draft, List<InstanceName> keys, long lease, long session) {
        for (InstanceName key : keys) {
            InstanceRecord instance = draft.catalog.instance(key);
            if (instance == null) {
                throw new IllegalStateException("instance " + key + " of lease " + lease + " is not listed");
            }
            UndoRecord undo = draft.undoRecord(key, instance);
            boolean remembers = InstanceUpdates.outlastsRemoval(
                    draft, instance, instanceEvent == EventType.EVENT_TYPE_INSTANCE_EXPIRED);
            draft.catalog = draft.catalog.without(key, draft.nextRevision(), remembers);
            EventDraft event = draft.emit(instanceEvent, cause, key, instance.incarnation(), lease, undo)
                    .setSession(session);
            if (instanceEvent == EventType.EVENT_TYPE_INSTANCE_EXPIRED) {
                // Use the lookup by name and hosts, which ignores exemptions: a keeper is exempt from maintenance, but
                // its loss during maintenance of its host still counts as planned.
                MaintenanceRecord planned =
                        draft.maintenance.isEmpty() ? null : draft.maintenance.covering(key, instance.hosts());
                event.setMaintenance(planned);
                KeeperEvents.instanceExpired(draft, instance, cause, planned);
            }
        }
        draft.countRemovals(keys.size());
    }
}
