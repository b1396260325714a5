// SPDX-License-Identifier: Apache-2.0
package dev.muster.client;

import java.util.Objects;
import java.util.Optional;

/**
 * The definition of a keyspace to create. Immutable: each method that takes a value returns a modified copy.
 *
 * <p>In a keyspace of 96 bits or more, numbers from {@code start} to {@code max} use only the lowest 64 bits. The bits
 * above contain the epoch, so that numbers issued after two restores of the same backup differ. A narrower keyspace has
 * no room for the epoch; a restore closes it, unless it has a {@link #rate}.
 *
 * @param name 1 to 128 characters of a-z, 0-9, '.', '_' and '-'
 * @param width the size of the numbers in bits, 31 to 128
 * @param start the first number
 * @param max the last number; empty for the highest possible
 */
public record KeyspaceSpec(String name, int width, Key start, Optional<Key> max) {
    /** The default width in bits. All numbers fit into a {@code long}. */
    public static final int DEFAULT_WIDTH = 63;

    /** Checks for nulls. The registry checks the values. */
    public KeyspaceSpec {
        Objects.requireNonNull(name, "name");
        Objects.requireNonNull(start, "start");
        Objects.requireNonNull(max, "max");
    }

    /** Defines a keyspace of 63-bit numbers that starts at 1. */
    public static KeyspaceSpec of(String name) {
        return new KeyspaceSpec(name, DEFAULT_WIDTH, Key.of(1), Optional.empty());
    }

    /** Returns a copy with another size of the numbers, 31 to 128 bits. */
    public KeyspaceSpec width(int bits) {
        return new KeyspaceSpec(name, bits, start, max);
    }

    /** Returns a copy with another first number. */
    public KeyspaceSpec start(Key first) {
        return new KeyspaceSpec(name, width, first, max);
    }

    /** Returns a copy with another last number. */
    public KeyspaceSpec max(Key last) {
        return new KeyspaceSpec(name, width, start, Optional.of(Objects.requireNonNull(last, "max")));
    }

    /**
     * Returns a definition with a rate of 1 to 1,000,000,000 numbers a second. The keyspace then issues only numbers below <i>start +
     * burst + rate × its age</i>. This limit lets a keyspace of fewer than 96 bits continue after a restore without an operator.
     */
    public KeyspaceDefinition rate(long perSecond) {
        return KeyspaceDefinition.of(this).rate(perSecond);
    }

    /** Divides the range into 2 to 1,024 equal parts, one for each site, and takes one part, counted from 1. */
    public KeyspaceDefinition share(int part, int parts) {
        return KeyspaceDefinition.of(this).share(part, parts);
    }
}
