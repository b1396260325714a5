// SPDX-License-Identifier: Apache-2.0
package dev.muster.core.lock;

import dev.muster.core.collect.HeapBytes;
import dev.muster.core.hash.Fingerprint;

/**
 * The period in which a holder may rely on a lock. It outlasts the instance of the lock if the lock is revoked. Only
 * the leader measures it, and each new leader begins with the full {@code ttlMillis}. Immutable.
 *
 * <p>A kept lock is one that its holder has set to end after a fixed time, instead of renewing it. That end is stored as a duration,
 * not as a wall-clock time, because a leader whose clock is ahead would grant the lock again too early. A request to release the lock
 * has to identify the hold: with the lock's name alone, a delayed request would free the lock of the next holder.
 *
 * @param name the name of the lock
 * @param incarnation the incarnation of its instance
 * @param holder who has acquired the lock
 * @param logged whether the grant is in the event log; then the release is, too
 * @param ttlMillis the time that a renewal gives; for a kept lock, the time that was left when the leader last counted
 * @param keepSequence the number of the last request that has kept the lock; 0 if the lock is renewed
 */
public record LockHold(String name, long incarnation, Holder holder, boolean logged, int ttlMillis, int keepSequence) {
    /**
     * The holder of a lock.
     *
     * @param owner the holder's description of itself
     * @param sinceMillis the registry's clock at the grant
     * @param identity the authenticated principal; empty if anyone may use the hold
     * @param contender the text that identifies its request; empty if it has registered the instance itself
     */
    public record Holder(String owner, long sinceMillis, String identity, String contender) {
        /** Whether the principal may renew and release the lock. This check is needed because the handle of a lock can be guessed. */
        public boolean is(String caller) {
            return !contender.isEmpty() && (identity.isEmpty() || identity.equals(caller));
        }
    }

    /** Whether the lock is set to end after a fixed time, which renewals do not extend. */
    public boolean kept() {
        return keepSequence != 0;
    }

    public LockHold keep(int millis, int sequence) {
        return new LockHold(name, incarnation, holder, logged, millis, sequence);
    }

    /** The heap that the hold takes. The name counts twice, because the key of its instance has a copy. */
    int heapBytes() {
        int texts =
                HeapBytes.text(holder.owner()) + HeapBytes.name(holder.identity()) + HeapBytes.text(holder.contender());
        return 96 + HeapBytes.MAP_ENTRY + 2 * HeapBytes.name(name) + texts;
    }

    long fingerprint() {
        return Fingerprint.mix(
                Fingerprint.of(name),
                incarnation,
                Fingerprint.of(holder.owner()),
                holder.sinceMillis(),
                Fingerprint.of(holder.identity()),
                Fingerprint.of(holder.contender()),
                logged ? 1 : 0,
                ttlMillis,
                keepSequence);
    }
}
