// SPDX-License-Identifier: Apache-2.0
package dev.muster.client;

import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * A {@link KeyspaceSpec} with a rate, a share, or both. Immutable: each method that takes a
 * value returns a modified copy. The registry checks the values.
 */
public final class KeyspaceDefinition {
    private final KeyspaceSpec spec;
    private final OptionalLong rate;
    private final OptionalLong burst;
    private final Optional<Share> share;

    /**
     * One of several equal parts of a range.
     *
     * @param part which part, from 1 on
     * @param parts the number of parts, 2 to 1,024
     */
    public record Share(int part, int parts) {}

    private KeyspaceDefinition(KeyspaceSpec spec, OptionalLong rate, OptionalLong burst, Optional<Share> share) {
        this.spec = spec;
        this.rate = rate;
        this.burst = burst;
        this.share = share;
    }

    /** Returns a definition without a rate and a share, which all feature levels accept. */
    public static KeyspaceDefinition of(KeyspaceSpec spec) {
        return new KeyspaceDefinition(
                Objects.requireNonNull(spec, "spec"), OptionalLong.empty(), OptionalLong.empty(), Optional.empty());
    }

    /** Returns the name, the width and the whole range. */
    public KeyspaceSpec spec() {
        return spec;
    }

    /** Returns the rate in numbers a second, if there is one. */
    public OptionalLong rate() {
        return rate;
    }

    /** Returns a copy with a rate; see {@link KeyspaceSpec#rate}. */
    public KeyspaceDefinition rate(long perSecond) {
        return new KeyspaceDefinition(spec, OptionalLong.of(perSecond), burst, share);
    }

    /** Returns the burst; empty for the default. */
    public OptionalLong burst() {
        return burst;
    }

    /**
     * Returns a copy in which this many numbers are available at once. Needs a rate. The default is the rate of one
     * day, and at most a sixteenth of the range.
     */
    public KeyspaceDefinition burst(long numbers) {
        return new KeyspaceDefinition(spec, rate, OptionalLong.of(numbers), share);
    }

    /** Returns the share; empty for the whole range. */
    public Optional<Share> share() {
        return share;
    }

    /** Returns a copy with a share; see {@link KeyspaceSpec#share}. */
    public KeyspaceDefinition share(int part, int parts) {
        return new KeyspaceDefinition(spec, rate, burst, Optional.of(new Share(part, parts)));
    }
}
