// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.lock;

import java.time.Duration;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The contenders that have recently released a lock or left its queue. A duplicate of their acquire request may still be in flight
 * through another node, and would block the lock for a ttl. Confined to the event loop.
 */
final class LateAcquireFilter {
    /** How long a released contender is remembered; longer than the deadlines of in-flight requests. */
    private static final Duration MEMORY = Duration.ofSeconds(30);

    /** Beyond this number the oldest ones are forgotten. */
    private static final int CAPACITY = 10_000;

    private record Key(String lock, Waiter.Id contender) {}

    private final Map<Key, Long> releasedAt = new LinkedHashMap<>();

    void add(String lock, Waiter.Id contender, long now) {
        releasedAt.putIfAbsent(new Key(lock, contender), now);
        forgetOld(now);
    }

    boolean contains(String lock, Waiter.Id contender) {
        return !releasedAt.isEmpty() && releasedAt.containsKey(new Key(lock, contender));
    }

    void forgetOld(long now) {
        for (Iterator<Long> oldest = releasedAt.values().iterator(); oldest.hasNext(); oldest.remove()) {
            if (now - oldest.next() < MEMORY.toNanos() && releasedAt.size() <= CAPACITY) {
                return;
            }
        }
    }
}
