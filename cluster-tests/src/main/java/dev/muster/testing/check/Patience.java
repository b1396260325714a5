// SPDX-License-Identifier: Apache-2.0
package dev.muster.testing.check;

import dev.muster.testing.check.Violation.Guarantee;
import dev.muster.testing.history.Conditions;
import dev.muster.testing.history.Periods;
import dev.muster.testing.history.Span;
import java.time.Duration;
import java.util.stream.Stream;

/** The times for which {@link Progress} and {@link LockProgress} wait. Each counts only while the client is calm. Stateless. */
public final class Patience {
    /**
     * After a restore, before any other time begins. Clients follow a successor after 10 s without their cluster, and no lock is granted
     * for 15 s. That pause is a lease, so it takes {@link #EXPIRY} more, and each new leader starts it again.
     */
    public static final Duration AFTER_RESTORE = Duration.ofSeconds(18);

    /**
     * Until a client has what it waits for: its instance in the list, the current list, a free lock, or the news that its lock is gone.
     * It leaves a silent node after 9 s, and may then wait 3 s for each of two more addresses.
     */
    public static final Duration RECOVERY = Duration.ofSeconds(16);

    /** Until a write has its result. After an outage, a client waits 6 s for a silent node before it asks others. */
    public static final Duration WRITE = Duration.ofSeconds(9);

    /** Until a lock that was closed is free: the default request timeout. */
    public static final Duration RELEASE = Duration.ofSeconds(10);

    /** After the ttl of a lease, until its instances are gone: one second, and the two that an election takes. */
    public static final Duration EXPIRY = Duration.ofSeconds(3);

    /** What a restore adds to the ttl of a lease. */
    public static final Duration RESTORE_GRACE = Duration.ofSeconds(15);

    /** After a restart of a majority, a lease that the leader has not seen renewed stays for this time. */
    public static final Duration RESTART_WAIT = Duration.ofSeconds(65);

    /** For this time after a release, a lock that is watched stays free while others wait in its queue. */
    public static final Duration TURN = Duration.ofMillis(500);

    /** By so much a view may be older than it says: a frame can be under way for as long as the client waits for one. */
    public static final Duration TRANSIT = Duration.ofSeconds(9);

    /** From this ttl on, a lock outlasts the failure of a node. */
    public static final Duration SAFE_TTL = Duration.ofSeconds(5);

    private Patience() {}

    /** Returns when the client was calm: healthy, with a working registry, and past the time that it needs to follow a restore. */
    static Periods calm(String client, Conditions conditions) {
        Periods calm = conditions.working().and(conditions.healthy().getOrDefault(client, Periods.of()));
        for (long restore : conditions.restores()) {
            for (Span span : calm.within(new Span(restore, Span.OPEN))
                    .minus(conditions.elections())
                    .spans()) {
                calm = calm.minus(Periods.of(Span.after(span.from() - 1, AFTER_RESTORE.plusNanos(1))));
                if (span.isLongerThan(AFTER_RESTORE)) {
                    break;
                }
            }
        }
        return calm;
    }

    /** Reports the first of these periods that lasts longer than the limit. */
    static Stream<Violation> atMost(Duration limit, Periods periods, Guarantee guarantee, String where, String what) {
        return periods.longerThan(limit).stream()
                .map(span -> new Violation(
                        guarantee,
                        what + " " + span + " (expected: for at most " + limit.toSeconds() + " s)",
                        span.from() + limit.toNanos(),
                        where));
    }
}
