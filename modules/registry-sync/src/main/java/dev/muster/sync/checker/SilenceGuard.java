// SPDX-License-Identifier: Apache-2.0
package dev.muster.sync.checker;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Notices that most hosts have fallen silent together. The network of the checker is then the likelier cause, so it waits before it
 * sets them down. The wait ends by itself, and for one host with anything from it, also a refusal. Not thread-safe.
 */
final class SilenceGuard {
    private static final int MIN_HOSTS = 4;
    private static final long WINDOW_MILLIS = 30_000;
    private static final long HOLD_MILLIS = 60_000;

    /** Once for each check of which this is the first checker. */
    private final Multiset<String> hosts = HashMultiset.create();
    /** When each host fell silent, the earliest first. */
    private final Map<String, Long> silent = new LinkedHashMap<>();

    private long holdEnd;

    void add(String host) {
        hosts.add(host);
    }

    void remove(String host) {
        hosts.remove(host);
        if (!hosts.contains(host)) {
            silent.remove(host);
        }
    }

    void answered(String host) {
        silent.remove(host);
    }

    /** Records the first silence of an instance that is up. */
    void fellSilent(String host, long now) {
        if (now >= holdEnd) {
            long oldest = Math.max(holdEnd, now - WINDOW_MILLIS);
            for (Iterator<Long> times = silent.values().iterator(); times.hasNext() && times.next() < oldest; ) {
                times.remove();
            }
        }
        silent.putIfAbsent(host, now);
        if (now >= holdEnd && areMostSilent()) {
            holdEnd = now + HOLD_MILLIS;
        }
    }

    /** Returns the end of the wait for this host; a past time if there is none. */
    long heldUntil(String host) {
        return silent.containsKey(host) && areMostSilent() ? holdEnd : 0;
    }

    Optional<String> problem(long now) {
        return now < holdEnd && areMostSilent()
                ? Optional.of(
                        "most hosts have fallen silent together; their results wait for 60 s; look at the network of this host")
                : Optional.empty();
    }

    private boolean areMostSilent() {
        int all = hosts.elementSet().size();
        return all >= MIN_HOSTS && 2 * silent.size() > all;
    }
}
