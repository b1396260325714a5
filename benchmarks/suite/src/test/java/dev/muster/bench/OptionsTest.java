// SPDX-License-Identifier: Apache-2.0
package dev.muster.bench;

import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.bench.etcd.EtcdCluster;
import dev.muster.bench.muster.MusterCluster;
import dev.muster.bench.report.Comparison;
import dev.muster.bench.workload.FleetRows;
import dev.muster.bench.workload.Scale;
import dev.muster.bench.workload.Suite;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

final class OptionsTest {
    static List<Scale> scales() {
        return List.of(Scale.FULL, Scale.QUICK, Scale.SMOKE);
    }

    @ParameterizedTest
    @MethodSource("scales")
    void eachWorkHasANameOfItsOwn(Scale scale) {
        assertThat(Suite.all(scale).stream().flatMap(suite -> suite.workloads().stream()))
                .doesNotHaveDuplicates();
    }

    @Test
    void wholeNameSelectsOneWorkAndAPartAllThatContainIt() {
        assertThat(workloads("--only", "register, 1 in flight")).containsExactly("register, 1 in flight");
        assertThat(workloads("--only", "register, 1"))
                .containsExactly("register, 1 in flight", "register, 1024 in flight");
    }

    @Test
    void quickRunHasFewWorksUnlessSomeAreNamed() {
        assertThat(workloads("--quick")).hasSize(3);
        assertThat(workloads("--quick", "--only", "gap at kill")).containsExactly("gap at kill -9 of the leader");
    }

    @ParameterizedTest
    @MethodSource("scales")
    void fleetMeasuresExactlyWhatItCompares(Scale scale) {
        assertThat(FleetRows.suites(scale, workload -> true).stream().flatMap(suite -> suite.workloads().stream()))
                .containsExactlyInAnyOrderElementsOf(FleetRows.comparisons(scale).stream()
                        .map(Comparison::workload)
                        .distinct()
                        .toList());
    }

    @Test
    void partOfTheFleetRunsOnlyOnTheSystemsThatItNeeds() {
        Options options = Options.parse(new String[] {"--fleet", "--only", "command that"}, Path.of("."));

        assertThat(options.suites().stream().filter(options::wants))
                .singleElement()
                .satisfies(suite -> {
                    assertThat(suite.workloads()).containsExactly("command that prints a service");
                    assertThat(suite.kinds()).containsExactly(MusterCluster.KIND, EtcdCluster.KIND);
                });
    }

    @Test
    void lostHostSelectsItsTwoWorksUnlessSomeAreNamed() {
        assertThat(workloads("--lost-host")).hasSize(2);
        assertThat(workloads("--lost-host", "--only", "30 writers")).hasSize(1);
    }

    @Test
    void firstMinuteMemoryAndDelaysShareOneCluster() {
        Options options = Options.parse(
                new String[] {"--fleet", "--only", "after a burst", "--only", "memory", "--only", "first minute"},
                Path.of("."));

        assertThat(options.suites().stream().filter(options::wants))
                .singleElement()
                .satisfies(suite -> assertThat(suite.workloads())
                        .startsWith("first minute of registrations, 64 clients", "memory with 100000 instances")
                        .hasSize(5));
    }

    @Test
    void numberOfClientsAppliesToAllWorksWithManyConnections() {
        assertThat(workloads("--clients", "77", "--only", "77")).hasSize(7);
    }

    private static Stream<String> workloads(String... arguments) {
        Options options = Options.parse(arguments, Path.of("."));
        return options.suites().stream()
                .flatMap(suite -> suite.workloads().stream())
                .filter(options::wants);
    }
}
