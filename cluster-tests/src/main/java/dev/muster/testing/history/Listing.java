// SPDX-License-Identifier: Apache-2.0
package dev.muster.testing.history;

/**
 * One incarnation of an instance or a lock, as the committed log had it. Immutable.
 *
 * @param key the name of the lock, or the service and the id of the instance
 * @param epoch 0 for the first cluster, 1 for the first restore, and so on
 * @param token the fencing token that belongs to the incarnation
 * @param span when it was listed, which a lock is until it is free; a restore does not end it, because the replaced cluster keeps it
 * @param removed whether an operator has asked to end it without waiting for its holder
 * @param revoked from when the lock was taken away and waited for its holder; {@link Span#OPEN} if never
 * @param contender the contender to which the service has granted the lock; empty if its holder has registered it
 */
public record Listing(String key, int epoch, long token, Span span, boolean removed, long revoked, String contender) {
    /** Creates a listing of an instance that its owner has registered, and that has never waited for that owner. */
    public Listing(String key, int epoch, long token, Span span, boolean removed) {
        this(key, epoch, token, span, removed, Span.OPEN, "");
    }

    /** Returns whether the lock was taken away and waited for its holder. */
    public boolean wasRevoked() {
        return revoked != Span.OPEN;
    }
}
