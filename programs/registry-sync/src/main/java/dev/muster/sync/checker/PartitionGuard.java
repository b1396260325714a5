// SPDX-License-Identifier: Apache-2.0
package dev.muster.sync.checker;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Detects that most hosts have stopped answering at the same time. The checker's own network is then the likelier
 * cause, so it waits before it marks them as down. The wait ends after a timeout. For a single host it also ends with
 * any answer from that host, even a refused connection. Not thread-safe.
 *
 * <p>The hosts of a checker are those for which it is the first checker. Status changes are delayed if more than half
 * of these hosts have stopped answering within a minute, or if four have and no host answers any more. The check result
 * itself is written at once, marked as waiting, and {@code muster explain}, {@code muster status},
 * {@code muster doctor} and the console show it. If the second checker gets a refusal or an error from the target
 * twice, the instance is down without the wait. If all checkers stop during the wait, mirrors keep counting the
 * instance as unhealthy until a checker probes it again.
 */
final class PartitionGuard {
    static final long HOLD_MILLIS = 60_000;

    private static final int MIN_HOSTS = 4;
    /**
     * For how long no host at all must have answered before that suggests a partition. Probes time out in batches, so a
     * shorter time without an answer is normal.
     */
    private static final long NO_ANSWER_MILLIS = 1_000;

    /** For each probed host, the number of its checks for which this checker is primarily responsible. */
    private final Multiset<String> hosts = HashMultiset.create();
    /** When each host fell silent, the earliest first. A host counts for {@link #HOLD_MILLIS}. */
    private final Map<String, Long> silent = new LinkedHashMap<>();

    /**
     * The number of hosts that fell silent since any host last answered. This detects a partition early: probes are
     * spread over their interval, so the first status changes would be due before most hosts have been probed.
     */
    private int silentSinceLastAnswer;

    private long lastAnswer;

    void add(String host) {
        hosts.add(host);
    }

    void remove(String host) {
        hosts.remove(host);
        if (!hosts.contains(host)) {
            silent.remove(host);
        }
    }

    void answered(String host, long now) {
        silent.remove(host);
        silentSinceLastAnswer = 0;
        lastAnswer = now;
    }

    /** Records the first unanswered probe of an instance that is up, under the host of that instance. */
    void fellSilent(String host, long now) {
        if (silent.putIfAbsent(host, now) == null) {
            silentSinceLastAnswer++;
        }
    }

    /** Whether a status change of this host is delayed because a partition is suspected. */
    boolean holds(String host, long now) {
        return suspectsPartition(now) && silent.containsKey(host);
    }

    Optional<String> problem(long now) {
        return suspectsPartition(now)
                ? Optional.of(
                        "most hosts have fallen silent together; their results wait for 60 s; look at the network of this host")
                : Optional.empty();
    }

    private boolean suspectsPartition(long now) {
        for (Iterator<Long> times = silent.values().iterator();
                times.hasNext() && times.next() <= now - HOLD_MILLIS; ) {
            times.remove();
        }
        int all = hosts.elementSet().size();
        boolean nobodyAnswers =
                now - lastAnswer >= NO_ANSWER_MILLIS && Math.min(silent.size(), silentSinceLastAnswer) >= MIN_HOSTS;
        return all >= MIN_HOSTS && (2 * silent.size() > all || nobodyAnswers);
    }
}
