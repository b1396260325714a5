// SPDX-License-Identifier: Apache-2.0
package dev.muster.core.keyspace;

import dev.muster.core.hash.Fingerprint;
import org.jspecify.annotations.Nullable;

/**
 * The definition of a keyspace. Immutable.
 *
 * <p>In a keyspace of at least {@link #MIN_WIDTH_WITH_EPOCH} bits, only the lowest 64 bits of a number are counted. The
 * bits above are the epoch field, which is derived from the epoch id. Thus two clusters that were restored from the
 * same backup do not issue the same numbers. {@code start} and {@code max} do not contain the epoch field.
 *
 * @param name the name of the keyspace
 * @param width the width of its numbers in bits
 * @param start the first number
 * @param max the last number
 * @param createdMax the maximum at creation, which programs still send when they repeat the request to create it
 * @param isShare whether the numbers above {@code createdMax} belong to another site
 * @param ceiling null without a rate
 * @param isRetired whether an operator has retired the keyspace
 */
public record KeyspaceSpec(
        String name,
        int width,
        Uint128 start,
        Uint128 max,
        Uint128 createdMax,
        boolean isShare,
        @Nullable Ceiling ceiling,
        boolean isRetired) {
    /** The minimum width in bits of a keyspace with an epoch field. */
    public static final int MIN_WIDTH_WITH_EPOCH = 96;

    /** Creates a definition with only the properties that all feature levels support. */
    public KeyspaceSpec(String name, int width, Uint128 start, Uint128 max) {
        this(name, width, start, max, max, false, null, false);
    }

    /**
     * Returns the definition for part number {@code part}, counted from 1, of a range that is divided into {@code parts} disjoint
     * parts. The boundaries are the same whether the range starts at 0 or at 1, the two default starts.
     */
    public KeyspaceSpec share(int part, int parts) {
        Uint128 origin = start.max(Uint128.of(1));
        Uint128 size = max.plus(1).minus(origin);
        Uint128 first = part == 1 ? start : origin.plus(size.fraction(part - 1, parts));
        Uint128 last = origin.plus(size.fraction(part, parts)).minus(Uint128.of(1));
        return new KeyspaceSpec(name, width, first, last, last, true, ceiling, isRetired);
    }

    /** Whether the requested definition matches this keyspace, ignoring the rate. */
    public boolean hasRangeOf(KeyspaceSpec requested) {
        return width == requested.width
                && start.equals(requested.start)
                && (max.equals(requested.max) || createdMax.equals(requested.max));
    }

    /** The rate in numbers per second; 0 for no rate. */
    public long rate() {
        return ceiling == null ? 0 : ceiling.rate();
    }

    KeyspaceSpec withMax(Uint128 last) {
        return new KeyspaceSpec(name, width, start, last, createdMax, isShare, ceiling, isRetired);
    }

    KeyspaceSpec withCeiling(Ceiling changed) {
        return new KeyspaceSpec(name, width, start, max, createdMax, isShare, changed, isRetired);
    }

    KeyspaceSpec withRetired(boolean retired) {
        return new KeyspaceSpec(name, width, start, max, createdMax, isShare, ceiling, retired);
    }

    /** Whether the definition has anything that needs feature level 6. */
    boolean isExtended() {
        return ceiling != null || isShare || isRetired || !max.equals(createdMax);
    }

    /** Whether the numbers of a keyspace with this width have an epoch field. */
    public static boolean hasEpochField(int width) {
        return width >= MIN_WIDTH_WITH_EPOCH;
    }

    /** The highest number of this width, without the epoch field. */
    public static Uint128 highest(int width) {
        return Uint128.highest(hasEpochField(width) ? Long.SIZE : width);
    }

    /** Whether the numbers of this keyspace have an epoch field. */
    public boolean hasEpochField() {
        return hasEpochField(width);
    }

    /** The upper bits that all numbers of this keyspace have in the given epoch; 0 if the keyspace has no epoch field. */
    long epochField(long epochId) {
        return hasEpochField() ? epochId >>> (2 * Long.SIZE - width) : 0;
    }

    Uint128 withoutEpochField(Uint128 number) {
        return hasEpochField() ? Uint128.of(number.low()) : number;
    }

    Uint128 withEpochField(Uint128 counter, long epochId) {
        return hasEpochField() ? new Uint128(epochField(epochId), counter.low()) : counter;
    }

    long fingerprint() {
        long basic = Fingerprint.mix(Fingerprint.of(name), width, start.high(), start.low(), max.high(), max.low());
        return isExtended()
                ? Fingerprint.mix(
                        basic,
                        createdMax.high(),
                        createdMax.low(),
                        isShare ? 1 : 0,
                        isRetired ? 1 : 0,
                        ceiling == null ? 0 : ceiling.fingerprint())
                : basic;
    }
}
