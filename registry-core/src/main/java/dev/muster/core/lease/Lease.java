// SPDX-License-Identifier: Apache-2.0
package dev.muster.core.lease;

import dev.muster.core.collect.HeapBytes;
import dev.muster.core.hash.Fingerprint;

/**
 * A lease. The session, the instances and the open pairs under it end when it expires. The remaining time is not part
 * of the state: only the leader measures it. Immutable.
 *
 * @param id the revision that granted the lease; the lease of a session itself has the id of the session
 * @param ttlMillis the TTL, 1,000 to 3,600,000
 * @param session the session that the lease belongs to, 0 for none
 * @param heldSinceMillis 0 if the lease is not held; otherwise the registry's clock when the lease expired and an
 *     expiry budget held it
 * @param owner the authenticated principal that the lease belongs to; empty if anyone may use it
 */
public record Lease(long id, int ttlMillis, long session, long heldSinceMillis, String owner) {
    /** Whether the lease has expired but is kept, because too many instances of a service would expire with it. */
    public boolean held() {
        return heldSinceMillis != 0;
    }

    /** Whether this is the lease of a session itself: the session ends with it. */
    public boolean isSessionLease() {
        return session == id;
    }

    /**
     * Whether the principal may use the lease. This check is needed because the id of a lease can be guessed.
     *
     * @param identity empty for a caller without credentials
     */
    public boolean belongsTo(String identity) {
        return owner.isEmpty() || owner.equals(identity);
    }

    /** Marks the lease as held since the given time. */
    public Lease hold(long clockMillis) {
        return new Lease(id, ttlMillis, session, clockMillis, owner);
    }

    /** Marks the lease as no longer held. */
    public Lease resume() {
        return new Lease(id, ttlMillis, session, 0, owner);
    }

    /**
     * The heap that the lease takes with its entries in four maps: all leases, held leases, its session, and the index of instances, where
     * it has a map of its own.
     */
    int heapBytes() {
        return 40
                + 4 * (HeapBytes.MAP_ENTRY + HeapBytes.NUMBER)
                + HeapBytes.NUMBER
                + HeapBytes.MAP
                + HeapBytes.name(owner);
    }

    long fingerprint() {
        long anyone = Fingerprint.mix(id, ttlMillis, session, heldSinceMillis);
        return owner.isEmpty() ? anyone : Fingerprint.mix(anyone, Fingerprint.of(owner));
    }
}
