// SPDX-License-Identifier: Apache-2.0
package dev.muster.testing.check;

import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.testing.check.Violation.Guarantee;
import dev.muster.testing.history.Fault;
import dev.muster.testing.history.LeaseHistory;
import dev.muster.testing.history.LeaseHistory.KeepAlive;
import dev.muster.testing.history.LeaseHistory.Lookup;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Each violation in a handwritten history is detected, and each correct history is accepted. */
final class LeaseTimesTest {
    private static final Duration TTL = Duration.ofNanos(100);
    private static final Duration GRACE = Duration.ofNanos(20);
    private static final List<KeepAlive> KEEP_ALIVES = List.of(new KeepAlive(0, 1, true), new KeepAlive(50, 60, true));

    @Test
    void leaseThatEndsInTimeIsAccepted() {
        assertThat(check(KEEP_ALIVES, present(140, 150), absent(149, 151), absent(500, 501)))
                .isEmpty();
        assertThat(check(KEEP_ALIVES, present(180, 181), absent(182, 183))).isEmpty();
    }

    @Test
    void unacknowledgedKeepAliveGuaranteesNothing() {
        assertThat(check(List.of(new KeepAlive(0, 1, true), new KeepAlive(50, 60, false)), absent(99, 101)))
                .isEmpty();
        assertThat(check(List.of(new KeepAlive(0, 1, true), new KeepAlive(50, 60, false)), present(179, 180)))
                .isEmpty();
    }

    @Test
    void leaseThatEndsTooEarlyIsDetected() {
        assertThat(check(KEEP_ALIVES, absent(140, 149)))
                .extracting(Violation::guarantee)
                .containsExactly(Guarantee.EARLY_EXPIRIES);
        assertThat(check(KEEP_ALIVES, absent(40, 45)))
                .extracting(Violation::guarantee)
                .containsExactly(Guarantee.EARLY_EXPIRIES);
    }

    @Test
    void leaseThatEndsTooLateIsDetected() {
        assertThat(check(KEEP_ALIVES, present(181, 182)))
                .extracting(Violation::guarantee)
                .containsExactly(Guarantee.LATE_EXPIRIES);
    }

    @Test
    void faultExtendsALeaseToItsFullTtlOnce() {
        List<Fault> faults = List.of(new Fault("kill", "n1", "", 100, 170));
        List<LeaseHistory> alive = List.of(new LeaseHistory("s/k", TTL, KEEP_ALIVES, List.of(present(290, 291))));
        List<LeaseHistory> late = List.of(new LeaseHistory("s/k", TTL, KEEP_ALIVES, List.of(present(291, 292))));
        assertThat(LeaseTimes.check(alive, faults, List.of(), GRACE)).isEmpty();
        assertThat(LeaseTimes.check(late, faults, List.of(), GRACE)).hasSize(1);
    }

    @Test
    void restartOfAMajorityKeepsOnlyAnAbsentLeaseAndOnlyOnce() {
        long end = 170 + Patience.RESTART_WAIT.toNanos() + GRACE.toNanos();
        List<KeepAlive> returned = List.of(new KeepAlive(0, 1, true), new KeepAlive(400, 410, true));

        assertThat(checkAfterRestart(KEEP_ALIVES, present(end, end + 1))).isEmpty();
        assertThat(checkAfterRestart(KEEP_ALIVES, present(end + 1, end + 2))).hasSize(1);
        assertThat(checkAfterRestart(returned, present(530, 531))).isEmpty();
        assertThat(checkAfterRestart(returned, present(531, 532))).hasSize(1);
    }

    private static List<Violation> checkAfterRestart(List<KeepAlive> keepAlives, Lookup lookup) {
        List<Fault> faults = List.of(new Fault("kill-all", "all", "", 100, 170), new Fault("kill", "n1", "", 200, 300));
        return LeaseTimes.check(
                List.of(new LeaseHistory("s/k", TTL, keepAlives, List.of(lookup))), faults, List.of(170L), GRACE);
    }

    private static List<Violation> check(List<KeepAlive> keepAlives, Lookup... lookups) {
        return LeaseTimes.check(
                List.of(new LeaseHistory("s/k", TTL, keepAlives, List.of(lookups))), List.of(), List.of(), GRACE);
    }

    private static Lookup present(long from, long to) {
        return new Lookup(from, to, true);
    }

    private static Lookup absent(long from, long to) {
        return new Lookup(from, to, false);
    }
}
