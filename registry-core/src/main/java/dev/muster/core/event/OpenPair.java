// SPDX-License-Identifier: Apache-2.0
package dev.muster.core.event;

import dev.muster.core.collect.HeapBytes;
import dev.muster.core.hash.Fingerprint;
import dev.muster.core.name.InstanceName;
import org.jspecify.annotations.Nullable;

/**
 * A pair of client events whose opening event (BEFORE) is in the log, but whose closing event (AFTER or INTERRUPTED) is not yet.
 * Immutable.
 *
 * @param name the name of the pair
 * @param beforeSequence the sequence of its BEFORE event
 * @param lease the registry interrupts the pair when this lease ends: first the lease of the session that appended the
 *     BEFORE, later the lease for the grace period
 * @param kind the kind of the BEFORE event
 * @param key the instance that the pair refers to, null for none
 */
public record OpenPair(
        Name name,
        long beforeSequence,
        long lease,
        String kind,
        @Nullable InstanceName key) {
    /** Assigns the pair to another lease. */
    public OpenPair withLease(long other) {
        return new OpenPair(name, beforeSequence, other, kind, key);
    }

    /** The heap that the pair takes in {@link OpenPairs}, with an entry of its own in the index by lease. */
    int heapBytes() {
        int own = 64 + HeapBytes.text(name.owner()) + HeapBytes.text(name.id()) + HeapBytes.text(kind);
        int indexes = 3 * HeapBytes.MAP_ENTRY + HeapBytes.MAP + HeapBytes.NUMBER;
        return own + indexes + (key == null ? 0 : 48 + 3 * HeapBytes.name(key.toString()));
    }

    long fingerprint() {
        return Fingerprint.mix(
                Fingerprint.of(name.owner()),
                Fingerprint.of(name.id()),
                beforeSequence,
                lease,
                Fingerprint.of(kind),
                key == null ? 0 : Fingerprint.of(key.toProto()));
    }

    /**
     * The name of a pair, ordered by owner, then by id. Immutable.
     *
     * @param owner the name of the owner, which is independent of sessions
     * @param id the id of the pair among those of its owner
     */
    public record Name(String owner, String id) implements Comparable<Name> {
        @Override
        public int compareTo(Name other) {
            int order = owner.compareTo(other.owner);
            return order != 0 ? order : id.compareTo(other.id);
        }

        @Override
        public String toString() {
            return owner + "/" + id;
        }
    }
}
