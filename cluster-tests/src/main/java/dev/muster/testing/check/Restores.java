// SPDX-License-Identifier: Apache-2.0
package dev.muster.testing.check;

import dev.muster.client.LockRequest;
import dev.muster.testing.check.Violation.Guarantee;
import dev.muster.testing.history.Conditions;
import dev.muster.testing.history.Listing;
import dev.muster.testing.history.Sighting;
import dev.muster.testing.history.Span;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Checks what has to hold across restores, although each of them loses the writes after its backup. Stateless. */
public final class Restores {
    /** So long a holder counts on a lock with the default ttl after its cluster has ended. */
    public static final Duration HOLDING_TIME =
            LockRequest.DEFAULT_TTL.multipliedBy(2).dividedBy(3);

    private Restores() {}

    /**
     * Checks that a restored cluster has no lock while holders of the replaced one may still count on theirs, and that its tokens are
     * above those of all earlier clusters.
     */
    public static List<Violation> checkLocks(List<Listing> locks, Conditions conditions) {
        List<Violation> violations = new ArrayList<>();
        Map<String, Listing> highest = new HashMap<>();
        for (Listing lock :
                locks.stream().sorted(Comparator.comparingInt(Listing::epoch)).toList()) {
            long restored = conditions.epoch(lock.epoch()).from();
            if (lock.epoch() > 0 && lock.span().from() - restored < HOLDING_TIME.toNanos()) {
                violations.add(violation(
                        lock,
                        "no lock for " + HOLDING_TIME.toSeconds() + " s after the restore at "
                                + Span.seconds(restored)));
            }
            Listing before = highest.get(lock.key());
            if (before == null || before.token() < lock.token()) {
                highest.put(lock.key(), lock);
            } else if (before.epoch() < lock.epoch()) {
                violations.add(violation(lock, "a token above " + before.token() + " of epoch " + before.epoch()));
            }
        }
        return violations;
    }

    /** Checks that no client uses a cluster after it has used a later one. Reports each client once. */
    public static List<Violation> checkClients(List<Sighting> sightings) {
        Map<String, Violation> violations = new LinkedHashMap<>();
        Map<String, List<Sighting>> arrivals = new HashMap<>();
        for (Sighting sighting : sightings.stream()
                .sorted(Comparator.comparingLong(seen -> seen.span().until()))
                .toList()) {
            List<Sighting> earlier = arrivals.computeIfAbsent(sighting.client(), client -> new ArrayList<>());
            earlier.stream()
                    .filter(arrival -> arrival.epoch() > sighting.epoch()
                            && arrival.span().until() < sighting.span().from())
                    .findFirst()
                    .ifPresent(arrival -> violations.putIfAbsent(sighting.client(), wentBack(sighting, arrival)));
            if (earlier.stream().allMatch(arrival -> arrival.epoch() < sighting.epoch())) {
                earlier.add(sighting);
            }
        }
        return List.copyOf(violations.values());
    }

    private static Violation wentBack(Sighting sighting, Sighting arrival) {
        return new Violation(
                Guarantee.RESTORES,
                sighting.client() + " got " + sighting.what() + " of epoch " + sighting.epoch()
                        + " (expected: no return after " + arrival.what() + " of epoch " + arrival.epoch() + " at "
                        + Span.seconds(arrival.span().until()) + ")",
                sighting.span().until(),
                sighting.client());
    }

    private static Violation violation(Listing lock, String expected) {
        return new Violation(
                Guarantee.RESTORES,
                "epoch " + lock.epoch() + " listed the lock " + lock.key() + " with token " + lock.token() + " "
                        + lock.span() + " (expected: " + expected + ")",
                lock.span().from(),
                "registry");
    }
}
