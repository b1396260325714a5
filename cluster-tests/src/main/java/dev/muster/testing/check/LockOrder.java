// SPDX-License-Identifier: Apache-2.0
package dev.muster.testing.check;

import dev.muster.testing.check.Violation.Guarantee;
import dev.muster.testing.history.Conditions;
import dev.muster.testing.history.Listing;
import dev.muster.testing.history.Periods;
import dev.muster.testing.history.QueueCall;
import dev.muster.testing.history.Span;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Checks that waiters get a lock in the order of their arrival, while the leader and their connections stay. Stateless.
 *
 * <p>A request that is refused soon after its wait has reached the leader soon after it was sent. A series of such requests proves that
 * their contender was in the queue all the time. No contender that begins later may get the lock in that time.
 */
public final class LockOrder {
    /** The longest transit of a request and its answer that counts as soon. Two of them and a gap are less than a place is kept for. */
    private static final Duration SOON = Duration.ofMillis(300);

    private LockOrder() {}

    /** A time in which a contender was certainly in the queue. */
    private record Stay(QueueCall first, Span span) {}

    /** Checks all grants. The calls are in the order of their sending. */
    public static List<Violation> check(List<QueueCall> calls, List<Listing> listings, Conditions conditions) {
        Map<String, List<QueueCall>> contenders = new LinkedHashMap<>();
        calls.forEach(call -> contenders
                .computeIfAbsent(call.contender(), contender -> new ArrayList<>())
                .add(call));
        Map<String, List<Stay>> stays = new HashMap<>();
        contenders
                .values()
                .forEach(own -> stays.computeIfAbsent(own.get(0).lock(), lock -> new ArrayList<>())
                        .addAll(stays(own)));

        Periods oneLeader = conditions.working().minus(conditions.elections());
        List<Violation> violations = new ArrayList<>();
        for (Listing grant : listings) {
            List<QueueCall> winner = contenders.getOrDefault(grant.contender(), List.of());
            long granted = grant.span().from();
            for (Stay stay : winner.isEmpty() ? List.<Stay>of() : stays.getOrDefault(grant.key(), List.of())) {
                if (stay.span().from() < winner.get(0).span().from()
                        && granted < stay.span().until()
                        && oneLeader.cover(new Span(stay.first().span().from(), granted))) {
                    violations.add(overtaken(stay, winner.get(0), granted));
                }
            }
        }
        return violations;
    }

    private static List<Stay> stays(List<QueueCall> calls) {
        List<Stay> stays = new ArrayList<>();
        // The end of any other request may have cost the contender its place.
        long doubtUntil = Long.MIN_VALUE;
        for (int i = 0; i < calls.size(); i++) {
            QueueCall call = calls.get(i);
            long sent = call.span().from();
            long waitEnd = sent + call.maxWait().toNanos();
            // A contender that has gone on can end the wait of a delayed request just when a timely one would have
            // ended.
            boolean isAbandoned = i + 1 < calls.size()
                    && calls.get(i + 1).span().from() < call.span().until();
            if (!call.refused() || isAbandoned || call.span().until() - waitEnd > SOON.toNanos()) {
                doubtUntil = Math.max(doubtUntil, call.span().until());
                continue;
            }
            if (sent < doubtUntil) {
                continue;
            }
            int last = stays.size() - 1;
            if (last >= 0
                    && doubtUntil <= stays.get(last).first().span().from()
                    && sent - stays.get(last).span().until() <= SOON.toNanos()) {
                Stay longer = stays.get(last);
                stays.set(
                        last,
                        new Stay(
                                longer.first(),
                                new Span(
                                        longer.span().from(),
                                        Math.max(longer.span().from(), waitEnd))));
            } else {
                // A request that hardly waits can still be in transit at the end of its wait.
                long arrived = Math.min(sent + SOON.toNanos(), call.span().until());
                stays.add(new Stay(call, new Span(arrived, Math.max(arrived, waitEnd))));
            }
        }
        return stays;
    }

    private static Violation overtaken(Stay stay, QueueCall winner, long granted) {
        return new Violation(
                Guarantee.PROGRESS,
                winner.client() + " asked for " + winner.lock() + " at "
                        + Span.seconds(winner.span().from()) + " and got it (expected: after "
                        + stay.first().client() + ", which was in the queue " + stay.span() + ")",
                granted,
                stay.first().client());
    }
}
