// SPDX-License-Identifier: Apache-2.0
package dev.muster.core.keyspace;

import dev.muster.core.collect.HeapBytes;
import dev.muster.core.collect.OrderedMap;
import dev.muster.core.hash.Fingerprint;
import dev.muster.v1.KeyStatus;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A sequence of numbers that are issued once, and the ledger with the status of each issued number.
 *
 * <p>Every number from the start to the high-water mark has exactly one status, and the counts add up to these numbers. The high-water
 * mark never falls, so no number is issued twice. This includes returned numbers and those of an owner that died before it reported
 * which ones it used. The ledger finds a range by its last number. Of the oldest settled ranges (those that no session holds), only the
 * count of numbers in each status is kept. Immutable over persistent maps, thus thread-safe.
 */
public final class Keyspace {
    private final KeyspaceSpec spec;
    private final long epochId;
    private final Uint128 next;
    private final Ledger ledger;

    private Keyspace(KeyspaceSpec spec, long epochId, Uint128 next, Ledger ledger) {
        this.spec = spec;
        this.epochId = epochId;
        this.next = next;
        this.ledger = ledger;
    }

    /** Creates a keyspace without issued numbers. */
    public static Keyspace create(KeyspaceSpec spec, long epochId) {
        return new Keyspace(spec, epochId, spec.start(), Ledger.EMPTY);
    }

    /** Creates a keyspace without an epoch field that starts closed in the given epoch. It is closed by assigning it another epoch id. */
    public static Keyspace createClosed(KeyspaceSpec spec, long epochId) {
        return create(spec, ~epochId);
    }

    /** Recreates a keyspace from stored values, as in a snapshot. The caller adds the ranges of the ledger with {@link #with}. */
    public static Keyspace stored(KeyspaceSpec spec, long epochId, Uint128 next, NumberCounts summarised) {
        return new Keyspace(spec, epochId, next, Ledger.EMPTY.summarised(summarised));
    }

    public KeyspaceSpec spec() {
        return spec;
    }

    /** The heap that the keyspace takes: its definition, numbers and counts, the three maps of its ledger, and the ranges. */
    long heapBytes() {
        int definition = spec.isExtended() ? 512 : 400;
        return definition + HeapBytes.MAP_ENTRY + HeapBytes.name(spec.name()) + 3 * HeapBytes.MAP + ledger.heapBytes();
    }

    /** The part of {@link #heapBytes} that the settled ranges take: those that no session holds. */
    long settledBytes() {
        return ledger.settledBytes();
    }

    /** The epoch in which the keyspace last issued numbers. */
    public long epochId() {
        return epochId;
    }

    /**
     * The high-water mark without the epoch field: the next number to issue. All lower numbers have been issued. After
     * the last number of the keyspace it is one above the maximum.
     */
    public Uint128 highWaterMark() {
        return next;
    }

    /** How many numbers can still be issued. */
    public Uint128 remaining() {
        return spec.max().plus(1).minus(next);
    }

    /** How many numbers can be issued at this time, up to {@link Long#MAX_VALUE}. */
    public long available(long nowMillis) {
        Ceiling ceiling = spec.ceiling();
        Uint128 end = spec.max().plus(1);
        return next.distanceTo(ceiling == null ? end : end.min(ceiling.at(nowMillis)));
    }

    /**
     * The number from which the keyspace would continue if it were restored at this time. Null if it has no rate, or if that number is
     * above its maximum.
     */
    public @Nullable Uint128 safePoint(long nowMillis) {
        Ceiling ceiling = spec.ceiling();
        Uint128 point = ceiling == null ? null : next.max(ceiling.safePoint(nowMillis));
        return point == null || point.isAbove(spec.max()) ? null : point;
    }

    /** The number of issued numbers by status. */
    public NumberCounts counts() {
        return ledger.total();
    }

    /** The part of {@link #counts} whose ranges are no longer in the ledger. */
    public NumberCounts summarised() {
        return ledger.summarised();
    }

    /** The number of key sets that open sessions hold. */
    public int heldCount() {
        return ledger.held().size();
    }

    /** The number of ranges in the ledger that no session holds. */
    public int settledCount() {
        return ledger.settled().size();
    }

    /** The key sets that the session holds, oldest first. */
    public List<KeyRange> heldBy(long session) {
        return ledger.heldBy(session);
    }

    /** The ranges that no session holds, in the order of their numbers. */
    public Iterable<KeyRange> settled() {
        return ledger.settled().values();
    }

    /** The key sets that sessions hold, in the order of their numbers. */
    public Iterable<KeyRange> held() {
        return ledger.held().values();
    }

    /** Returns the range that ends with this number, null if there is none. */
    public @Nullable KeyRange endingWith(Uint128 last) {
        KeyRange range = ledger.get(spec.withoutEpochField(last));
        return range != null && range.last().equals(last) ? range : null;
    }

    /**
     * Returns up to {@code limit} ranges in the order of their numbers: those above the given number whose status
     * changed at or after the given time.
     */
    public List<KeyRange> ranges(@Nullable Uint128 above, long sinceMillis, int limit) {
        List<KeyRange> found = new ArrayList<>();
        for (OrderedMap<Uint128, KeyRange> part : List.of(ledger.held(), ledger.settled())) {
            int taken = 0;
            for (KeyRange range : above == null ? part.values() : part.valuesAbove(spec.withoutEpochField(above))) {
                if (range.changedAtMillis() >= sinceMillis && taken++ < limit) {
                    found.add(range);
                }
                if (taken >= limit) {
                    break;
                }
            }
        }
        found.sort(Comparator.comparing(range -> spec.withoutEpochField(range.last())));
        return found.size() > limit ? found.subList(0, limit) : found;
    }

    /**
     * Returns the keyspace as it continues in the given epoch, or null if it is closed in that epoch.
     *
     * <p>A restore starts a new epoch with an older state. Nobody knows which numbers were issued after that state, so
     * all of them count as used. With an epoch field, the numbers of the new epoch differ from all earlier ones, and
     * the keyspace continues without an intervention. Without one, or if both epochs have the same field, every number
     * above the high-water mark may have been used, and the keyspace is closed until {@link #resume}. The
     * high-water mark is never reset.
     */
    public @Nullable Keyspace recover(long currentEpochId) {
        if (spec.isRetired()) {
            return null;
        }
        if (currentEpochId == epochId) {
            return this;
        }
        return spec.epochField(currentEpochId) == spec.epochField(epochId)
                ? null
                : new Keyspace(spec, currentEpochId, next, ledger);
    }

    /** The highest number with which {@link #resume} may continue if it skips at most {@code maxSkipped} numbers. */
    public Uint128 maxResumption(long maxSkipped) {
        Uint128 skippable = remaining().compareTo(Uint128.of(maxSkipped)) < 0 ? remaining() : Uint128.of(maxSkipped);
        return next.plus(skippable.low());
    }

    /** Removes the epoch field from the number, for comparisons with the high-water mark. */
    public Uint128 withoutEpochField(Uint128 number) {
        return spec.withoutEpochField(number);
    }

    /**
     * Continues in the epoch with the number {@code from}, which is not below the high-water mark. The skipped numbers
     * are marked as lost.
     */
    public Keyspace resume(long currentEpochId, Uint128 from, String owner, long revision, long clockMillis) {
        KeyspaceSpec open = spec.withRetired(false);
        if (from.equals(next)) {
            return new Keyspace(open, currentEpochId, from, ledger);
        }
        Uint128 last = from.minus(Uint128.of(1));
        KeyRange skipped = new KeyRange(
                spec.withEpochField(next, epochId),
                spec.withEpochField(last, epochId),
                KeyStatus.KEY_STATUS_LOST,
                0,
                owner,
                revision,
                clockMillis,
                clockMillis);
        return new Keyspace(open, currentEpochId, from, ledger.with(last, skipped));
    }

    public Keyspace withMax(Uint128 max) {
        return new Keyspace(spec.withMax(max), epochId, next, ledger);
    }

    /** Adds or raises the rate. A burst of 0 means the default. */
    public Keyspace withRate(long rate, long burst, long nowMillis) {
        long room = burst == 0
                ? Ceiling.defaultBurst(rate, next.distanceTo(spec.max().plus(1)))
                : burst;
        Ceiling before = spec.ceiling();
        Ceiling after = before == null
                ? Ceiling.above(next, nowMillis, rate, room)
                : before.lifted(next, nowMillis, rate, room);
        return new Keyspace(spec.withCeiling(after), epochId, next, ledger);
    }

    /**
     * Lifts the ceiling if an operator has moved the high-water mark beyond it. Otherwise the ceiling is unchanged, so
     * earlier backups stay safe.
     */
    public Keyspace withCeilingAboveMark(long nowMillis) {
        Ceiling ceiling = spec.ceiling();
        return ceiling != null && next.isAbove(ceiling.at(nowMillis))
                ? withRate(ceiling.rate(), ceiling.burst(), nowMillis)
                : this;
    }

    /** Retires the keyspace, keeping only the definition, the high-water mark and the counts. Held numbers count as issued. */
    public Keyspace retire() {
        NumberCounts all = counts();
        return stored(
                spec.withRetired(true),
                epochId,
                next,
                new NumberCounts(0, all.held() + all.issued(), all.returned(), all.lost()));
    }

    /** Returns the key set that {@link #issue} can issue next. The caller checks that enough numbers remain. */
    public KeyRange nextSet(int size, KeyStatus status, long session, String owner, long revision, long clockMillis) {
        Uint128 last = next.plus(size - 1L);
        return new KeyRange(
                spec.withEpochField(next, epochId),
                spec.withEpochField(last, epochId),
                status,
                session,
                owner,
                revision,
                clockMillis,
                clockMillis);
    }

    /** Issues the key set, which must be the next one. */
    public Keyspace issue(KeyRange set) {
        Uint128 last = spec.withoutEpochField(set.last());
        if (!spec.withoutEpochField(set.first()).equals(next) || last.compareTo(spec.max()) > 0) {
            throw new IllegalStateException("set " + set + " is not the next one after " + next);
        }
        return new Keyspace(spec, epochId, last.plus(1), ledger.with(last, set));
    }

    /** Adds a stored range to the ledger. */
    public Keyspace with(KeyRange range) {
        return new Keyspace(spec, epochId, next, ledger.with(spec.withoutEpochField(range.last()), range));
    }

    /** Changes the status of a range in the ledger. */
    public Keyspace settle(KeyRange range, KeyStatus status, long clockMillis) {
        Uint128 last = spec.withoutEpochField(range.last());
        return new Keyspace(
                spec, epochId, next, ledger.without(last, range).with(last, range.withStatus(status, clockMillis)));
    }

    /** Marks the end of a range in the ledger as returned, starting with the number {@code from}. */
    public Keyspace returnKeys(KeyRange range, Uint128 from, long clockMillis) {
        Uint128 last = spec.withoutEpochField(range.last());
        Ledger rest = ledger.without(last, range);
        if (range.first().compareTo(from) < 0) {
            KeyRange used = range.endingBefore(from);
            rest = rest.with(spec.withoutEpochField(used.last()), used);
        }
        KeyRange returned = range.startingAt(from).withStatus(KeyStatus.KEY_STATUS_RETURNED, clockMillis);
        return new Keyspace(spec, epochId, next, rest.with(last, returned));
    }

    /**
     * Removes the oldest ranges that no session holds from the ledger, until at most {@code limit} of them are left. Their numbers stay
     * in the counts by status.
     */
    public Keyspace summarise(int limit) {
        return new Keyspace(spec, epochId, next, ledger.summarise(limit));
    }

    long fingerprint() {
        return Fingerprint.mix(spec.fingerprint(), epochId, next.high(), next.low(), ledger.fingerprint());
    }
}
