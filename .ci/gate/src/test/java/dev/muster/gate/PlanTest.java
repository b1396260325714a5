// SPDX-License-Identifier: Apache-2.0
package dev.muster.gate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

final class PlanTest {
    private static final List<String> FILES =
            List.of("deploy/pods.sh", "deploy/hosts.sh", "deploy/hosts/steps.sh", "server/raft/Log.java", "proto/a");

    /** 1,800 seconds are left for suites that a change calls for. */
    private static final List<Suite> SUITES =
            SuiteFile.parse("""
            [start]
            seconds = %d
            priority = always
            command = ./start.sh "in one word"
            paths = *
            # A comment.
            [distribution]
            seconds = 400
            tag = long
            tests = Launcher*Test
            paths = deploy
            [hosts]
            seconds = 700
            tag = hosts
            tests = tests/hosts
            paths = deploy/hosts*
            [upgrade]
            seconds = 500
            priority = high
            tag = upgrade
            tests = UpgradeTest
            paths = server
            paths = proto
            [disks]
            seconds = 400
            priority = high
            tag = chaos
            tests = FullDiskTest
            paths = server/raft/Log.java
            [soak]
            seconds = 3600
            command = ./soak.sh
            paths = proto
            """.formatted(Plan.TOTAL_SECONDS - Plan.STEPS_SECONDS - 1800));

    @Test
    void slowMachineLengthensTheExpectedTimeAndAFastOneDoesNotShortenIt() {
        Plan plan = Plan.of(SUITES, List.of("deploy/pods.sh"), FILES);
        Suite distribution = plan.chosen().get(0);
        Duration planned = Duration.ofSeconds(Plan.TOTAL_SECONDS - 1800);

        assertThat(plan.expectedTime(distribution, planned.multipliedBy(2))).hasSeconds(800);
        assertThat(plan.expectedTime(distribution, planned.dividedBy(2))).hasSeconds(400);
    }

    @Test
    void withoutAChangeOnlyTheRequiredSuitesRun() {
        assertThat(plan()).isEqualTo(Plan.requiring(SUITES.subList(0, 1)));
    }

    @Test
    void changedFileOrTestCallsForItsSuite() {
        assertThat(names(plan("a/server/B.java").chosen())).containsExactly("upgrade");
        assertThat(names(plan("a/src/test/java/tests/hosts/ShortIT.java").chosen()))
                .containsExactly("hosts");
        assertThat(names(plan("a/src/test/java/LauncherHeapTest.java").chosen()))
                .containsExactly("distribution");
        assertThat(plan("protocol/a.txt", "my-server/raft/A.java").chosen()).isEmpty();
    }

    @Test
    void mostSpecificSuiteRunsFirst() {
        assertThat(names(plan("deploy/hosts/steps.sh").chosen())).containsExactly("hosts", "distribution");
    }

    @Test
    void suitesOfHighPriorityRunFirstAndWhatDoesNotFitIsLeftOut() {
        Plan plan = plan("deploy/hosts.sh", "server/raft/Log.java", "proto/a");

        assertThat(names(plan.chosen())).containsExactly("upgrade", "disks", "hosts");
        assertThat(names(plan.leftOut())).containsExactly("soak", "distribution");
    }

    @Test
    void plantedBugRunsLastWhenItsFileOrItsTestChanges() {
        Suite bug = SuiteFile.plantedBug(
                "mutants/no-check.patch", "test: PodsTest#waits\n\n--- a/deploy/pods.sh\n", List.of());
        List<Suite> suites = List.of(bug, SUITES.get(1));

        assertThat(bug.command()).containsExactly("cluster-tests/mutants.sh", "no-check");
        assertThat(names(Plan.of(suites, List.of("deploy/pods.sh"), FILES).chosen()))
                .containsExactly("distribution", "bug:no-check");
        assertThat(List.of("a/PodsTest.java", "mutants/no-check.patch", "a/PodsTests.java"))
                .map(file -> Plan.of(suites, List.of(file), FILES).chosen().contains(bug))
                .containsExactly(true, true, false);
    }

    @Test
    void optionsSelectAllOrNamedSuites() {
        assertThat(select("--all")).isEqualTo(SUITES);
        assertThat(select("--suite", "st*"))
                .extracting(Suite::command)
                .containsExactly(List.of("./start.sh", "in one word"));
        assertThatThrownBy(() -> select("--suite", "host")).hasMessageStartingWith("--suite host (expected:");
        assertThatThrownBy(() -> select("--all", "--part", "1/2")).hasMessageContaining("exclude each other");
    }

    @Test
    void partsContainEachSuiteOnceAndHaveAboutTheSameLength() {
        assertThat(names(select("--part", "1/3"))).containsExactly("soak");
        assertThat(names(select("--part", "2/3"))).containsExactly("hosts", "disks");
        assertThat(names(select("--part", "3/3"))).containsExactly("start", "distribution", "upgrade");
        assertThatThrownBy(() -> select("--part", "4/3")).hasMessageStartingWith("--part 4/3 (expected:");
    }

    @Test
    void incompleteSuiteIsRefused() {
        assertThatThrownBy(() -> SuiteFile.parse("[a]\nseconds = 1\npaths = a\ntest = A\n"))
                .hasMessageContaining("suite a: 'test = A'");
        assertThatThrownBy(() -> SuiteFile.parse("[a]\nseconds = 1\ntests = A\n"))
                .hasMessageContaining("suite a: no paths");
    }

    private static Plan plan(String... changed) {
        return Plan.of(SUITES, List.of(changed), FILES);
    }

    private static List<Suite> select(String... arguments) {
        return Options.parse(List.of(arguments)).select(SUITES);
    }

    private static List<String> names(List<Suite> suites) {
        return suites.stream().map(Suite::name).toList();
    }
}
