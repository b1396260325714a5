// SPDX-License-Identifier: Apache-2.0
package dev.muster.testing.check;

import dev.muster.testing.check.Violation.Guarantee;
import dev.muster.testing.history.Fault;
import dev.muster.testing.history.LeaseHistory;
import dev.muster.testing.history.LeaseHistory.KeepAlive;
import dev.muster.testing.history.LeaseHistory.Lookup;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Checks that leases end in time. A lease must not end before its TTL has passed since the start of an acknowledged
 * keep-alive. It must end within a bound after the last keep-alive that the leader may have received. A fault can
 * extend a lease to its full TTL once more, and can delay its end until the cluster is healed. After a restart of a
 * majority, a lease may stay for {@link Patience#RESTART_WAIT}, unless the present leader has granted or renewed it. Stateless.
 */
public final class LeaseTimes {
    private LeaseTimes() {}

    /**
     * Checks each lease.
     *
     * @param restarts when a majority had a leader again after a common restart
     * @param grace the maximum time between the expiry of a lease and the removal of its instances in a healthy cluster
     */
    public static List<Violation> check(
            List<LeaseHistory> leases, List<Fault> faults, List<Long> restarts, Duration grace) {
        List<Violation> violations = new ArrayList<>();
        for (LeaseHistory lease : leases) {
            for (Lookup lookup : lease.lookups()) {
                if (lookup.present()) {
                    checkNotLate(lease, lookup, faults, restarts, grace, violations);
                } else {
                    checkNotEarly(lease, lookup, violations);
                }
            }
        }
        return violations;
    }

    private static void checkNotEarly(LeaseHistory lease, Lookup lookup, List<Violation> violations) {
        for (KeepAlive keepAlive : lease.keepAlives()) {
            long remaining = keepAlive.invoked() + lease.ttl().toNanos() - lookup.returned();
            if (keepAlive.acknowledged() && remaining > 0) {
                violations.add(new Violation(
                        Guarantee.EARLY_EXPIRIES,
                        lease.key() + " was gone (expected: listed for " + remaining / 1_000_000
                                + " ms more, since its keep-alive was acknowledged)",
                        lookup.returned(),
                        lease.key()));
                return;
            }
        }
    }

    private static void checkNotLate(
            LeaseHistory lease,
            Lookup lookup,
            List<Fault> faults,
            List<Long> restarts,
            Duration grace,
            List<Violation> violations) {
        long latest =
                lease.keepAlives().stream().mapToLong(KeepAlive::returned).max().orElse(lookup.invoked());
        long healed = faults.stream()
                .filter(fault -> fault.start() <= lookup.invoked())
                .mapToLong(Fault::healed)
                .max()
                .orElse(Long.MIN_VALUE);
        long end = Math.max(latest, healed) + lease.ttl().toNanos();
        boolean hasReturned = lease.keepAlives().stream()
                .anyMatch(keepAlive -> keepAlive.acknowledged() && keepAlive.invoked() >= healed);
        for (long restart : restarts) {
            if (!hasReturned && restart <= lookup.invoked()) {
                end = Math.max(end, restart + Patience.RESTART_WAIT.toNanos());
            }
        }
        long overdue = lookup.invoked() - end - grace.toNanos();
        if (overdue > 0) {
            violations.add(new Violation(
                    Guarantee.LATE_EXPIRIES,
                    lease.key() + " was listed (expected: gone " + overdue / 1_000_000 + " ms before)",
                    lookup.invoked(),
                    lease.key()));
        }
    }
}
