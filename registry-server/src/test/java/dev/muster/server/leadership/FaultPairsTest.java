// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.leadership;

import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.server.leadership.ModelCluster.Attempt;
import dev.muster.server.leadership.ModelCluster.Change;
import dev.muster.server.leadership.ModelCluster.Conditions;
import dev.muster.server.leadership.ModelCluster.Fault;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The policy meets all pairs of reasons, in a {@link ModelCluster}. */
final class FaultPairsTest {
    private static final Duration HOUR = Duration.ofHours(1);

    /** At the longest backoff, a node steps down once in ten minutes. */
    private static final int STEP_DOWNS_PER_HOUR = 6;

    @ParameterizedTest
    @ValueSource(ints = {3, 5})
    void underLastingFaultsAHealthyNodeLeadsAfterAtMostTwoChangesAndStays(int size) {
        forEachPair(0, 0, (first, second) -> {
            for (int node : new int[] {1, 2, size}) {
                List<Fault> faults = pair(first, at(node, second));
                ModelCluster cluster = new ModelCluster(size, faults);
                cluster.runFor(Duration.ofMinutes(15));

                // The operator of the model chooses a faulty successor, which has to hand over once more.
                long orders = faults.stream()
                        .filter(fault -> fault.reason() == StepDownReason.OPERATOR)
                        .count();
                Supplier<String> story = story(faults, cluster);
                assertThat(cluster.changes).as(story).hasSizeLessThanOrEqualTo(2 + (int) orders);
                assertThat(cluster.hasHealthyLeader() || !cluster.canElectAHealthyNode())
                        .as(story)
                        .isTrue();
            }
        });
    }

    @ParameterizedTest
    @CsvSource({"3, 7, 0", "3, 0, 13", "3, 45, 13", "5, 7, 0", "5, 0, 13", "5, 45, 13"})
    @Tag("integration")
    void flappingFaultsCauseFewChangesWhileANodeIsHealthy(int size, int firstPeriod, int secondPeriod) {
        forEachPair(firstPeriod, secondPeriod, (first, second) -> {
            for (int node : new int[] {1, 2, size}) {
                List<Fault> faults = pair(first, at(node, second));
                ModelCluster cluster = new ModelCluster(size, faults);
                cluster.runFor(HOUR);

                assertThat(voluntary(cluster)).as(story(faults, cluster)).hasSizeLessThanOrEqualTo(2);
            }
        });
    }

    @ParameterizedTest
    @CsvSource({"3, 0, 0", "3, 45, 13", "5, 0, 0", "5, 45, 13"})
    @Tag("integration")
    void withoutAHealthyNodeTheChangesDieDown(int size, int firstPeriod, int secondPeriod) {
        forEachPair(firstPeriod, secondPeriod, (first, second) -> {
            List<Fault> faults = IntStream.rangeClosed(1, size)
                    .mapToObj(node -> at(node, node % 2 == 1 ? first : second))
                    .toList();
            ModelCluster cluster = new ModelCluster(size, faults);
            cluster.runFor(HOUR.multipliedBy(2));

            List<Change> late = voluntary(cluster).stream()
                    .filter(change -> change.second() > HOUR.toSeconds())
                    .toList();
            boolean isPlain = faults.stream().allMatch(fault -> fault.period() == 0 && !fault.isHidden());
            for (Fault fault : faults) {
                assertThat(late.stream().filter(change -> change.node() == fault.node()))
                        .as(story(faults, cluster))
                        .hasSizeLessThanOrEqualTo(isPlain ? 0 : STEP_DOWNS_PER_HOUR);
            }
        });
    }

    /** A stale fitness lacks the fault that has ended the last term, so each faulty node can win one further election. */
    @ParameterizedTest
    @CsvSource({"3, 4, 0, 0", "3, 0, 6, 0", "3, 0, 0, 3", "3, 4, 6, 3", "5, 4, 6, 3"})
    void healthyNodeLeadsDespiteStaleFitnessAndSlowOrFailingTransfers(
            int size, int fitnessAge, int transferSeconds, int failingTransfers) {
        Conditions conditions = new Conditions(fitnessAge, Set.of(), transferSeconds, failingTransfers);
        forEachPair(0, 0, (first, second) -> {
            for (int node : new int[] {1, 2, size}) {
                List<Fault> faults = pair(first, at(node, second));
                ModelCluster cluster = new ModelCluster(size, faults, conditions);
                cluster.runFor(Duration.ofMinutes(30));

                Supplier<String> story = story(faults, cluster);
                assertThat(voluntary(cluster)).as(story).hasSizeLessThanOrEqualTo(fitnessAge == 0 ? 2 : 4);
                assertThat(cluster.hasHealthyLeader() || !cluster.canElectAHealthyNode())
                        .as(story)
                        .isTrue();
            }
        });
    }

    /** Omits two faulty nodes if an election or a detector chooses between them: without a fitness, nothing can steer that choice. */
    @ParameterizedTest
    @ValueSource(ints = {3, 5})
    void outageEndsSoonAlthoughNoMemberTellsItsFitness(int size) {
        Conditions conditions = new Conditions(0, allOf(size), 2, 0);
        forEachPair(0, 0, (first, second) -> {
            boolean policyChooses = Stream.of(first.reason(), second.reason())
                    .noneMatch(Set.of(StepDownReason.STALLED_COMMITS, StepDownReason.UNREACHABLE_PORT)::contains);
            for (int node : policyChooses ? new int[] {1, 2, size} : new int[] {1}) {
                List<Fault> faults = pair(first, at(node, second));
                ModelCluster cluster = new ModelCluster(size, faults, conditions);
                cluster.runFor(Duration.ofMinutes(1));

                assertThat(cluster.harm().compareTo(Harm.SLOWS) <= 0 || !cluster.canElectAHealthyNode())
                        .as(story(faults, cluster))
                        .isTrue();
            }
        });
    }

    @Test
    void memberThatHasToldThatItIsFitComesBeforeOneThatHasToldNothing() {
        List<Fault> faults = List.of(
                new Fault(StepDownReason.LOW_DISK_SPACE, 1, false, 0),
                new Fault(StepDownReason.LOW_DISK_SPACE, 2, false, 0));
        ModelCluster cluster = new ModelCluster(3, faults, new Conditions(4, Set.of(2), 0, 0));

        cluster.runFor(Duration.ofMinutes(1));

        assertThat(cluster.changes).as(story(faults, cluster)).hasSize(1);
        assertThat(cluster.hasHealthyLeader()).isTrue();
    }

    /** No node is healthy. Either each member seems fit, or all transfers fail. Each attempt pauses the writes. */
    @ParameterizedTest
    @ValueSource(ints = {0, Integer.MAX_VALUE})
    @Tag("integration")
    void transfersThatCannotHelpDieDown(int failingTransfers) {
        Conditions conditions = new Conditions(0, allOf(3), 6, failingTransfers);
        forEachPair(0, 0, (first, second) -> {
            List<Fault> faults = List.of(first, at(2, second), at(3, first));
            ModelCluster cluster = new ModelCluster(3, faults, conditions);
            cluster.runFor(HOUR.multipliedBy(2));

            for (Fault fault : faults) {
                List<Long> starts = cluster.attempts.stream()
                        .filter(attempt -> attempt.node() == fault.node() && !attempt.isForced())
                        .map(Attempt::second)
                        .toList();
                Supplier<String> story = story(faults, cluster);
                assertThat(starts.stream().filter(start -> start > HOUR.toSeconds()))
                        .as(story)
                        .hasSizeLessThanOrEqualTo(STEP_DOWNS_PER_HOUR);
                for (int i = 1; i < starts.size(); i++) {
                    assertThat(starts.get(i) - starts.get(i - 1))
                            .as(story)
                            .isGreaterThanOrEqualTo(conditions.transferSeconds());
                }
            }
        });
    }

    private static Set<Integer> allOf(int size) {
        return IntStream.rangeClosed(1, size).boxed().collect(Collectors.toSet());
    }

    /** The first fault is at the first leader. */
    private static void forEachPair(int firstPeriod, int secondPeriod, BiConsumer<Fault, Fault> test) {
        for (Fault first : faults(firstPeriod)) {
            for (Fault second : faults(secondPeriod)) {
                test.accept(first, second);
            }
        }
    }

    /** Each reason, and for those that can be either, both as a visible and as a hidden fault. */
    private static List<Fault> faults(int period) {
        return Arrays.stream(StepDownReason.values())
                .flatMap(reason -> (switch (reason) {
                            case STALLED_COMMITS, UNREACHABLE_PORT, CONGESTION -> Stream.of(true);
                            case FAILED_SELF_CHECK, SLOW_DISK -> Stream.of(false, true);
                            default -> Stream.of(false);
                        })
                        .map(isHidden -> new Fault(reason, 1, isHidden, period)))
                .toList();
    }

    /** A node has one detector for each reason. */
    private static List<Fault> pair(Fault first, Fault second) {
        return first.node() == second.node() && first.reason() == second.reason()
                ? List.of(second)
                : List.of(first, second);
    }

    private static Fault at(int node, Fault fault) {
        return new Fault(fault.reason(), node, fault.isHidden(), fault.period());
    }

    private static List<Change> voluntary(ModelCluster cluster) {
        return cluster.changes.stream().filter(change -> !change.isForced()).toList();
    }

    private static Supplier<String> story(List<Fault> faults, ModelCluster cluster) {
        return () -> faults + "\n"
                + String.join("\n", cluster.reports.stream().limit(12).toList()) + "\n";
    }
}
