// SPDX-License-Identifier: Apache-2.0
package dev.muster.testing.check;

import dev.muster.testing.check.Violation.Guarantee;
import dev.muster.testing.history.LockHistory;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Checks that one client at a time holds a lock, and that each holder has a higher fencing token than the one before. A resource that
 * refuses lower tokens then never accepts a write of an earlier holder. Stateless.
 */
public final class LockHolders {
    private LockHolders() {}

    /** Checks all locks. */
    public static List<Violation> check(List<LockHistory> holders) {
        List<Violation> violations = new ArrayList<>();
        Map<String, LockHistory> last = new HashMap<>();
        holders.stream().sorted(Comparator.comparingLong(LockHistory::from)).forEach(holder -> {
            LockHistory before = last.put(holder.lock(), holder);
            if (before != null) {
                check(before, holder, violations);
            }
        });
        return violations;
    }

    private static void check(LockHistory before, LockHistory holder, List<Violation> violations) {
        if (holder.from() <= before.until()) {
            add(violations, before, holder, "both held the lock (expected: one after the other)");
        }
        if (holder.token() <= before.token()) {
            add(violations, before, holder, "the later holder has no higher token (expected: a higher one)");
        }
    }

    private static void add(List<Violation> violations, LockHistory before, LockHistory holder, String problem) {
        violations.add(new Violation(
                Guarantee.LOCKS,
                holder.lock() + ": " + before.client() + " with token " + before.token() + ", then " + holder.client()
                        + " with " + holder.token() + ": " + problem,
                holder.from(),
                holder.client()));
    }
}
