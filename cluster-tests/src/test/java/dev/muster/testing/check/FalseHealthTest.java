// SPDX-License-Identifier: Apache-2.0
package dev.muster.testing.check;

import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.testing.check.Violation.Guarantee;
import dev.muster.testing.history.Operation;
import dev.muster.testing.history.Operation.Kind;
import dev.muster.testing.history.Operation.Outcome;
import dev.muster.testing.history.Span;
import dev.muster.testing.history.StatusAnswer;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Fixed histories. All times are seconds. */
final class FalseHealthTest {
    private static final int HEALTHY = 0;
    private static final int NOT_HEALTHY = 5;

    @Test
    void healthyStatusAfterFifteenSecondsOfFailedWritesIsAViolation() {
        FalseHealth check = of(calls(Kind.PUT, Outcome.REFUSED, 0, 10), calls(Kind.TAKE, Outcome.UNKNOWN, 10, 30));

        assertThat(check.check(List.of(status(14, HEALTHY), status(15, HEALTHY), status(20, NOT_HEALTHY))))
                .singleElement()
                .satisfies(violation -> {
                    assertThat(violation.guarantee()).isEqualTo(Guarantee.FALSE_HEALTH);
                    assertThat(violation.at()).isEqualTo(nanos(17));
                    assertThat(violation.text()).contains("3 of 3 members serve");
                });
        assertThat(check.appliesTo(status(20, NOT_HEALTHY))).isTrue();
    }

    @Test
    void successfulReadsEndNoOutage() {
        FalseHealth check = of(calls(Kind.PUT, Outcome.REFUSED, 0, 30), calls(Kind.GET, Outcome.OK, 0, 30));

        assertThat(check.appliesTo(status(20, HEALTHY))).isTrue();
    }

    @Test
    void eachResultOfTheStateMachineEndsAnOutage() {
        for (Outcome result : List.of(Outcome.OK, Outcome.CONFLICT, Outcome.ABSENT)) {
            FalseHealth check = of(calls(Kind.PUT, Outcome.REFUSED, 0, 60), calls(Kind.CAS, result, 20, 21));

            assertThat(check.appliesTo(status(20, HEALTHY)))
                    .as("%s while the command runs", result)
                    .isFalse();
            assertThat(check.appliesTo(status(35, HEALTHY)))
                    .as("%s 14 s before", result)
                    .isFalse();
            assertThat(check.appliesTo(status(37, HEALTHY)))
                    .as("%s 16 s before", result)
                    .isTrue();
        }
    }

    @Test
    void idleClusterMayBeHealthy() {
        FalseHealth check = of(calls(Kind.PUT, Outcome.REFUSED, 0, 5), calls(Kind.PUT, Outcome.REFUSED, 18, 30));

        assertThat(check.check(List.of(status(20, HEALTHY), status(50, HEALTHY))))
                .isEmpty();
    }

    private static FalseHealth of(Stream<Operation> first, Stream<Operation> second) {
        return FalseHealth.of(Stream.concat(first, second).toList());
    }

    /** Returns calls of one second each, without a gap. */
    private static Stream<Operation> calls(Kind kind, Outcome outcome, int from, int until) {
        return IntStream.range(from, until)
                .mapToObj(at -> new Operation("client", kind, "key", "", "", outcome, "", 0, nanos(at), nanos(at + 1)));
    }

    /** Returns an answer that took two seconds. */
    private static StatusAnswer status(int start, int exitCode) {
        return new StatusAnswer(new Span(nanos(start), nanos(start + 2)), exitCode, "3 of 3 members serve");
    }

    private static long nanos(int seconds) {
        return TimeUnit.SECONDS.toNanos(seconds);
    }
}
