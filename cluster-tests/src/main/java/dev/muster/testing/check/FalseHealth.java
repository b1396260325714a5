// SPDX-License-Identifier: Apache-2.0
package dev.muster.testing.check;

import dev.muster.testing.check.Violation.Guarantee;
import dev.muster.testing.history.Operation;
import dev.muster.testing.history.Periods;
import dev.muster.testing.history.Span;
import dev.muster.testing.history.StatusAnswer;
import java.time.Duration;
import java.util.List;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * Checks that {@code muster status} reports no healthy cluster after all writes have failed for {@link #OUTAGE}. The command has to use the
 * same network path as the writers: if it reaches all nodes, the writes have reached them, too. Immutable.
 */
public final class FalseHealth {
    /** The time for which all writes have to fail before the check applies. */
    public static final Duration OUTAGE = Duration.ofSeconds(15);

    /** A longer time without a write in flight is an idle period, which ends an outage. */
    private static final Duration BETWEEN_WRITES = Duration.ofSeconds(1);

    private final Periods outages;

    /**
     * Creates the check for the writes of a run.
     *
     * @param writes the time for which each write was in flight
     * @param results the moments at which a write got a result of the state machine
     */
    public FalseHealth(Stream<Span> writes, LongStream results) {
        Periods offered =
                Periods.of(writes.map(write -> new Span(write.from(), write.until() + BETWEEN_WRITES.toNanos())));
        outages = offered.minus(Periods.of(results.mapToObj(moment -> new Span(moment, moment + 1))));
    }

    /** Returns the check for the writes among these calls. */
    public static FalseHealth of(List<Operation> calls) {
        List<Operation> writes = calls.stream().filter(Operation::isWrite).toList();
        return new FalseHealth(
                writes.stream().map(write -> new Span(write.invoked(), write.returned())),
                writes.stream().filter(Operation::isDecided).mapToLong(Operation::returned));
    }

    /** Returns whether all writes have failed from {@link #OUTAGE} before the start of the command until its exit. */
    public boolean appliesTo(StatusAnswer status) {
        return outages.cover(
                new Span(status.span().from() - OUTAGE.toNanos(), status.span().until()));
    }

    /** Returns a violation for each of these answers that reported false health. */
    public List<Violation> check(List<StatusAnswer> answers) {
        return answers.stream()
                .filter(status -> status.isHealthy() && appliesTo(status))
                .map(status -> new Violation(
                        Guarantee.FALSE_HEALTH,
                        "muster status exited with 0 after all writes had failed for " + OUTAGE.toSeconds()
                                + " s (expected: not healthy):\n" + status.output(),
                        status.span().until(),
                        "writer-0"))
                .toList();
    }
}
