// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal.keyspace;

import dev.muster.client.Key;
import dev.muster.client.KeySet;
import dev.muster.client.internal.session.SessionValidity;
import java.util.concurrent.atomic.AtomicLong;

/**
 * A key set while its numbers are being used. Each number is claimed exactly once: by a caller that uses it, or,
 * together with all remaining ones, to be returned to the registry. Thread-safe.
 */
final class KeyBuffer {
    private final KeySet keys;
    private final SessionValidity validity;
    private final AtomicLong nextIndex = new AtomicLong();
    private volatile long inUseSinceNanos;

    KeyBuffer(KeySet keys, SessionValidity validity) {
        this.keys = keys;
        this.validity = validity;
    }

    /** Claims the next number. Returns its index, or -1 if all are claimed. */
    long claim() {
        long index = nextIndex.getAndIncrement();
        return index < keys.size() ? index : -1;
    }

    /** Claims all remaining numbers. Returns the index of the first one, or the size of the set if none remains. */
    int claimRemaining() {
        return (int) Math.min(keys.size(), nextIndex.getAndSet(keys.size()));
    }

    Key key(long index) {
        return keys.first().plus(index);
    }

    KeySet keys() {
        return keys;
    }

    /** Returns whether the session that holds the set certainly still exists. */
    boolean isValid(long nowNanos) {
        return validity.isValid(nowNanos);
    }

    boolean isExhausted() {
        return nextIndex.get() >= keys.size();
    }

    /** The index at which the client should fetch the next set. */
    long middle() {
        return keys.size() / 2;
    }

    boolean isHalfUsed() {
        return nextIndex.get() > middle();
    }

    void markInUse(long nowNanos) {
        inUseSinceNanos = nowNanos;
    }

    long inUseSince() {
        return inUseSinceNanos;
    }
}
