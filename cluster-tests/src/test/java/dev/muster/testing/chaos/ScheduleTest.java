// SPDX-License-Identifier: Apache-2.0
package dev.muster.testing.chaos;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

final class ScheduleTest {
    private static final List<Nemesis> FAULTS = List.of(Nemesis.values());
    private static final Schedule ALL = new Schedule(FAULTS, List.of(OperatorAction.values()), true);

    @Test
    void roundHasEachFaultEachActionAndIdleSteps() {
        List<Step> round = ALL.round(new Random(1));

        assertThat(round).extracting(Step::fault).containsAll(FAULTS);
        assertThat(round.stream().flatMap(step -> step.action().stream()))
                .containsExactlyInAnyOrder(OperatorAction.values());
        assertThat(round).anyMatch(Step::isIdle).anyMatch(step -> !step.isIdle());
        assertThat(ALL.round(new Random(1))).isEqualTo(round);
    }

    @Test
    void roundHoldsOneFaultThatStopsWritesAndOneThatMustNot() {
        assertThat(ALL.round(new Random(1)))
                .filteredOn(step -> step.length().equals(Schedule.LONG_FAULT))
                .extracting(Step::fault)
                .satisfiesExactlyInAnyOrder(
                        fault -> assertThat(fault.stopsWrites()).isTrue(),
                        fault -> assertThat(fault.sparesMajority()).isTrue());
    }

    @Test
    void plainScheduleHasOnlyItsFaults() {
        assertThat(Schedule.of(FAULTS).round(new Random(1)))
                .hasSameSizeAs(FAULTS)
                .noneMatch(step -> step.isIdle() || step.action().isPresent());
    }

    @Test
    void actionWithoutAFittingFaultIsRefused() {
        assertThatIllegalArgumentException()
                .isThrownBy(() ->
                        new Schedule(List.of(Nemesis.KILL_LEADER), List.of(OperatorAction.TRANSFER_TO_FROZEN), false))
                .withMessageContaining("transfer-to-frozen");
    }
}
