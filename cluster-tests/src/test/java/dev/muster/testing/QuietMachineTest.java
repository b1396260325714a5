// SPDX-License-Identifier: Apache-2.0
package dev.muster.testing;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.PrimitiveIterator;
import java.util.stream.DoubleStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ConditionEvaluationResult;

final class QuietMachineTest {
    @Test
    void runsATestAsSoonAsTheMachineIsQuiet() {
        PrimitiveIterator.OfDouble samples = DoubleStream.of(0.4, 1.5, 1.9).iterator();

        ConditionEvaluationResult result = new QuietMachine(samples::nextDouble, Duration.ZERO).awaitQuiet();

        assertThat(result.isDisabled()).isFalse();
        assertThat(result.getReason()).contains("1.90 processors are free");
    }

    @Test
    void skipsATestWithTheReasonIfTheMachineStaysBusy() {
        ConditionEvaluationResult result = new QuietMachine(() -> 1.5, Duration.ZERO).awaitQuiet();

        assertThat(result.isDisabled()).isTrue();
        assertThat(result.getReason().orElseThrow()).contains("1.50 processors are free (expected: 1.6)");
    }
}
