// SPDX-License-Identifier: Apache-2.0
package dev.muster.core.lock;

import dev.muster.core.collect.OrderedMap;
import dev.muster.core.hash.Fingerprint;

/**
 * Limits how many grants of locks are in the event log, so that frequently granted locks do not push everything else out of it. A grant
 * is logged if two token buckets allow it: that of its lock, and that of all locks. To bound the state, locks share a fixed number of
 * buckets by a hash of their names. Immutable.
 *
 * <p>Rarely granted locks, such as that of a nightly job, keep their whole history, and every expiry or revocation of a lock is logged.
 * Deleting lock events earlier than other events is no alternative, because readers rely on sequence numbers without gaps.
 */
public final class EventBudget {
    private static final int BUCKETS = 4_096;

    /** The rate limit for one lock: a burst of 50 logged grants, then one every 15 minutes. */
    private static final Rate OF_ONE_LOCK = new Rate(50, 900_000);

    /**
     * The rate limit for all locks together. Including the events for releasing these locks, it allows at most 183,000 events in 30
     * days: a fifth of what nodes retain by default.
     */
    private static final Rate OF_ALL_LOCKS = new Rate(5_000, 30_000);

    private static final int ALL_LOCKS = BUCKETS;
    private static final EventBudget FULL = new EventBudget(OrderedMap.rankedBy(Integer::longValue), 0);

    /** A token bucket, stored as the time at which it is full again. */
    public record Bucket(int number, long fullAtMillis) {
        private long fingerprint() {
            return Fingerprint.mix(number, fullAtMillis);
        }
    }

    private record Rate(int capacity, long refillMillis) {}

    private final OrderedMap<Integer, Bucket> buckets;
    private final long sum;

    private EventBudget(OrderedMap<Integer, Bucket> buckets, long sum) {
        this.buckets = buckets;
        this.sum = sum;
    }

    public static EventBudget full() {
        return FULL;
    }

    /** Whether a grant of the lock at this time is logged. */
    public boolean allows(String lock, long clockMillis) {
        return allows(bucketOf(lock), OF_ONE_LOCK, clockMillis) && allows(ALL_LOCKS, OF_ALL_LOCKS, clockMillis);
    }

    /** Accounts for a logged grant. */
    public EventBudget spend(String lock, long clockMillis) {
        return with(spent(bucketOf(lock), OF_ONE_LOCK, clockMillis)).with(spent(ALL_LOCKS, OF_ALL_LOCKS, clockMillis));
    }

    /** The buckets that were ever used, ordered by number. */
    public Iterable<Bucket> buckets() {
        return buckets.values();
    }

    public EventBudget with(Bucket bucket) {
        Bucket before = buckets.get(bucket.number());
        return new EventBudget(
                buckets.put(bucket.number(), bucket),
                sum + bucket.fingerprint() - (before == null ? 0 : before.fingerprint()));
    }

    boolean isUnused() {
        return buckets.isEmpty();
    }

    long fingerprint() {
        return sum;
    }

    private boolean allows(int number, Rate rate, long clockMillis) {
        return spent(number, rate, clockMillis).fullAtMillis() - clockMillis <= rate.capacity() * rate.refillMillis();
    }

    private Bucket spent(int number, Rate rate, long clockMillis) {
        Bucket bucket = buckets.get(number);
        long fullAt = bucket == null ? clockMillis : Math.max(clockMillis, bucket.fullAtMillis());
        return new Bucket(number, fullAt + rate.refillMillis());
    }

    private static int bucketOf(String lock) {
        return Math.floorMod(Fingerprint.of(lock), BUCKETS);
    }
}
