// SPDX-License-Identifier: Apache-2.0
package dev.muster.client;

import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * A change of a keyspace; what is not set stays. Immutable: each method that takes a value returns a modified copy. The
 * registry checks the values.
 */
public final class KeyspaceUpdate {
    private final Optional<Key> max;
    private final OptionalLong rate;
    private final OptionalLong burst;

    private KeyspaceUpdate(Optional<Key> max, OptionalLong rate, OptionalLong burst) {
        this.max = max;
        this.rate = rate;
        this.burst = burst;
    }

    /** Returns the empty update, to which the caller adds a maximum, a rate, or both. */
    public static KeyspaceUpdate none() {
        return new KeyspaceUpdate(Optional.empty(), OptionalLong.empty(), OptionalLong.empty());
    }

    /** Returns the new last number, if it is set. */
    public Optional<Key> max() {
        return max;
    }

    /** Returns a copy with another last number: at least the last one that was issued. */
    public KeyspaceUpdate max(Key last) {
        return new KeyspaceUpdate(Optional.of(Objects.requireNonNull(last, "max")), rate, burst);
    }

    /** Returns the new rate, if it is set. */
    public OptionalLong rate() {
        return rate;
    }

    /** Returns a copy that adds or raises the rate. A rate is never lowered, because backups rely on it. */
    public KeyspaceUpdate rate(long perSecond) {
        return new KeyspaceUpdate(max, OptionalLong.of(perSecond), burst);
    }

    /** Returns the new burst, if it is set. */
    public OptionalLong burst() {
        return burst;
    }

    /** Returns a copy with another burst; see {@link KeyspaceDefinition#burst(long)}. Needs a rate. */
    public KeyspaceUpdate burst(long numbers) {
        return new KeyspaceUpdate(max, rate, OptionalLong.of(numbers));
    }
}
