// SPDX-License-Identifier: Apache-2.0
package dev.muster.core;

import dev.muster.core.hash.Fingerprint;

/**
 * The limit for the memory of the state. It is part of the state from feature level 5 on, and is compared with {@link
 * RegistryState#usedBytes}, an estimate that is equal on all nodes. The core never reads the size of a heap. Immutable.
 *
 * <p>Above the quota is a reserve of an eighth of it, see {@code QuotaGate}. Events and tombstones do not count as use, because a
 * removal would otherwise free nothing. They are evicted earlier instead, as are the stored results of automatic idempotency keys and
 * the settled ranges of keyspaces. So the whole state takes less than 1.3 times the quota, plus the index of namespaces and stored
 * results, of which only the number is bounded.
 *
 * @param bytes the quota; 0 for none
 * @param reserveFrom where the reserve begins: at the quota, or at the bytes that were in use when the quota was set,
 *     if that is more
 * @param byOperator whether an operator has set the quota; otherwise it follows the heaps of the members
 */
public record Quota(long bytes, long reserveFrom, boolean byOperator) {
    /** The quota of a cluster that has none yet. It admits everything. */
    public static final Quota NONE = new Quota(0, 0, false);

    /** The value of {@code Error.quota} in a refusal. */
    public static final String NAME = "memory";

    public static final long MIN_BYTES = 1L << 20;

    /** The highest quota. It is far above any heap, and sums of such sizes fit a long. */
    public static final long MAX_BYTES = 1L << 40;

    private static final int RESERVE_DIVISOR = 8;
    private static final int HISTORY_DIVISOR = 16;
    private static final int AUTOMATIC_RESULTS_DIVISOR = 32;
    private static final int LEDGER_DIVISOR = 64;
    private static final int CROWDED_DIVISOR = 16;
    private static final int MODEST_GROWTH_DIVISOR = 64;
    private static final int OUTAGES_DIVISOR = 32;
    private static final long MAX_OUTAGE_BYTES = 8L << 20;

    /** Returns the quota that an operator sets while the state uses {@code usedBytes}. */
    public static Quota ofOperator(long bytes, long usedBytes) {
        return new Quota(bytes, Math.max(bytes, usedBytes), true);
    }

    /**
     * Returns the quota after the default, which follows the members' heap sizes, has changed. The quota is not lowered below the bytes
     * in use, so the cluster keeps its data without an operator's help. Bytes in use beyond the current quota do not raise it.
     */
    public Quota withDefault(long defaultBytes, long usedBytes) {
        long next = Math.max(defaultBytes, isNone() ? usedBytes : Math.min(usedBytes, bytes));
        return next == bytes && !byOperator ? this : new Quota(next, Math.max(next, usedBytes), false);
    }

    public boolean isNone() {
        return bytes == 0;
    }

    public long reserveBytes() {
        return bytes / RESERVE_DIVISOR;
    }

    /** Returns advice on how to raise the quota, worded as the end of a sentence. */
    public String howToRaise() {
        return byOperator ? "raise the quota with 'muster quota set'" : "give all nodes a larger heap (MUSTER_HEAP)";
    }

    /** The number of used bytes at which the reserve is exhausted. */
    public long reserveEnd() {
        return reserveFrom + reserveBytes();
    }

    /** Whether the quota is nearly full: more than 15/16 of it are used. */
    public boolean isCrowded(long usedBytes) {
        return !isNone() && usedBytes > bytes - bytes / CROWDED_DIVISOR;
    }

    /** How much a namespace may grow after the quota became nearly full, and still use the reserve above the quota. */
    public long modestGrowthBytes() {
        return bytes / MODEST_GROWTH_DIVISOR;
    }

    /** The heap limit for the events in memory. */
    public long eventBytes() {
        return isNone() ? Long.MAX_VALUE : bytes / HISTORY_DIVISOR;
    }

    /** The heap limit for the results of writes with an automatic idempotency key. */
    public long automaticResultBytes() {
        return isNone() ? Long.MAX_VALUE : bytes / AUTOMATIC_RESULTS_DIVISOR;
    }

    /** The heap limit for tombstones: a fixed share, plus the unused part of the quota. */
    public long tombstoneBytes(long usedBytes) {
        return isNone() ? Long.MAX_VALUE : bytes / HISTORY_DIVISOR + Math.max(0, bytes - usedBytes);
    }

    /**
     * The heap limit for the records of services that have lost their last serving instance (outages). Their size is deducted from the
     * limit for tombstones.
     */
    public long outageBytes() {
        return isNone() ? MAX_OUTAGE_BYTES : Math.min(MAX_OUTAGE_BYTES, bytes / OUTAGES_DIVISOR);
    }

    /**
     * The heap limit for the ranges in keyspace ledgers that no session holds: a fixed share, plus the part of the quota that data and
     * tombstones leave free.
     */
    public long ledgerBytes(long usedBytes, long tombstoneBytes) {
        return isNone() ? Long.MAX_VALUE : bytes / LEDGER_DIVISOR + Math.max(0, bytes - usedBytes - tombstoneBytes);
    }

    long fingerprint() {
        return Fingerprint.mix(bytes, reserveFrom, byOperator ? 1 : 0);
    }

    /** Formats a size for people, the same on all nodes: in MiB with one decimal, rounded down. */
    public static String text(long bytes) {
        long tenths = (bytes * 10) >> 20;
        return tenths / 10 + (tenths % 10 == 0 ? "" : "." + tenths % 10) + " MiB";
    }

    /** Like {@link #text}, but in KiB below 1 MiB. */
    public static String fineText(long bytes) {
        return bytes < 1 << 20 ? (bytes >> 10) + " KiB" : text(bytes);
    }
}
