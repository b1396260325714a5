// SPDX-License-Identifier: Apache-2.0
package dev.muster.core.apply;

import dev.muster.core.Limits;
import dev.muster.core.LockInstanceNames;
import dev.muster.core.Rejection;
import dev.muster.core.catalog.InstanceRecord;
import dev.muster.core.catalog.ServiceEntry;
import dev.muster.core.lease.Lease;
import dev.muster.core.lock.LockHolds;
import dev.muster.core.name.InstanceName;
import dev.muster.v1.EventType;

/**
 * What a restore does to locks from feature level 4 on.
 *
 * <p>A backup does not know who holds a lock now. So its locks end, and none is granted until the holders had time to notice the
 * restore. This pause is a lease that nobody renews. The leader measures it like any other: on its monotonic clock, and in full
 * again in each term. Stateless.
 *
 * <p>The pause is not measured on the registry's clock, which can jump when the leader changes. Its length is not the longest TTL in
 * the backup either: locks from after the backup are unknown, and one long TTL would block all locks. The minimum pause of 3 s covers
 * the skew between two clocks. During the pause, requests for locks fail with CONFLICT, after which waiting clients of all releases
 * retry; after UNAVAILABLE they would leave a node that works.
 */
final class LockRestoration {

    /** The owner of the pause lease. No principal can have this name, so no caller can revoke the lease or register under it. */
    private static final String PAUSE_OWNER = "(restore)";

    private LockRestoration() {}

    /** Removes all locks. Returns their number. */
    static int endAll(Draft draft) {
        draft.locks = LockHolds.empty();
        int locks = 0;
        for (ServiceEntry service : draft.catalog.servicesAfter(LockInstanceNames.NAMESPACE, "")) {
            if (!service.namespace().equals(LockInstanceNames.NAMESPACE)) {
                break;
            }
            InstanceRecord holder = service.instance(LockInstanceNames.HOLDER);
            if (holder != null) {
                draft.catalog = draft.catalog.without(holder.key(), draft.nextRevision());
                locks++;
            }
        }
        return locks;
    }

    /** Begins the pause in which no lock is granted. A length of 0 selects the default. */
    static void pause(Draft draft, int millis) {
        int length = millis == 0 ? Limits.DEFAULT_LOCK_PAUSE_MILLIS : millis;
        draft.leases = draft.leases.with(new Lease(LockInstanceNames.PAUSE_LEASE, length, 0, 0, PAUSE_OWNER));
        draft.emit(
                        EventType.EVENT_TYPE_LEASE_GRANTED,
                        "granted for " + length + " ms by the restore; no lock is granted until it expires")
                .setLease(LockInstanceNames.PAUSE_LEASE);
    }

    /** Rejects the registration of a lock during the pause. */
    static void checkNoPause(Draft draft, InstanceName key) {
        if (LockInstanceNames.isLock(key)) {
            Lease pause = draft.leases.get(LockInstanceNames.PAUSE_LEASE);
            if (pause != null) {
                throw Rejection.locksPaused(key.service().service(), pause.ttlMillis());
            }
        }
    }
}
