// SPDX-License-Identifier: Apache-2.0
package dev.muster.testing.check;

import dev.muster.testing.check.Violation.Guarantee;
import dev.muster.testing.history.Listing;
import dev.muster.testing.history.LockHistory;
import dev.muster.testing.history.Span;
import dev.muster.testing.history.Tenure;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Checks that an application counts on a lock only while the registry lists it: {@code isHeld} becomes false, and a leader gets
 * {@code onLost}, before the lock is released. That also holds for a lock that is taken away, unless the operator skips the wait. {@link LockHolders} then judges the
 * holders of each epoch. Stateless.
 */
public final class Exclusion {
    private Exclusion() {}

    /** Checks all holders against the listings of the locks. */
    public static List<Violation> check(List<Tenure> tenures, List<Listing> listings) {
        List<Violation> violations = new ArrayList<>();
        Map<Integer, List<LockHistory>> epochs = new TreeMap<>();
        for (Tenure tenure : tenures) {
            Listing grant = tenure.grant(listings).orElse(null);
            if (grant == null) {
                violations.add(violation(tenure, "a lock that the registry has granted"));
                continue;
            }
            long released = grant.span().until();
            if (released <= tenure.until() && !grant.removed()) {
                violations.add(violation(tenure, "told of its end before the release at " + Span.seconds(released)));
            }
            long until = grant.removed() ? Math.min(tenure.until(), released) : tenure.until();
            if (tenure.from() <= until) {
                epochs.computeIfAbsent(grant.epoch(), epoch -> new ArrayList<>())
                        .add(new LockHistory(tenure.client(), tenure.lock(), tenure.token(), tenure.from(), until));
            }
        }
        epochs.values().forEach(holders -> violations.addAll(LockHolders.check(holders)));
        return violations;
    }

    private static Violation violation(Tenure tenure, String expected) {
        return new Violation(
                Guarantee.LOCKS, tenure + " (expected: " + expected + ")", tenure.until(), tenure.client());
    }
}
