// SPDX-License-Identifier: Apache-2.0
package dev.muster.gate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

final class PlanTest {
    private static final List<Suite> SUITES = SuiteFile.parse("""
            [start]
            seconds = 60
            days = 1
            command = ./start.sh "in one word"
            # A comment.
            [bridges]
            seconds = 300
            days = 3
            tag = long
            tests = Dns*Test
            paths = registry-bridges
            [locks]
            seconds = 300
            days = 3
            tag = long
            tests = tests/lease
            [disks]
            seconds = 300
            days = 3
            tag = chaos
            tests = FullDiskTest
            paths = server/raft
            paths = proto
            [soak]
            seconds = 100
            days = 0
            command = ./soak.sh
            paths = proto
            """);

    @Test
    void suitesWithTheSamePeriodTakeTurns() {
        assertThat(LongStream.range(30, 34).mapToObj(day -> chosen(day)))
                .containsExactly(List.of("bridges"), List.of("locks"), List.of("disks"), List.of("bridges"));
    }

    @Test
    void changedFileCallsForItsSuite() {
        assertThat(chosen(0, "proto/src/lease.proto")).containsExactly("bridges", "disks");
        assertThat(chosen(0, "a/src/test/java/tests/lease/LockTest.java")).containsExactly("bridges", "locks");
        assertThat(chosen(1, "a/src/test/java/DnsClientsTest.java")).containsExactly("locks", "bridges");
        assertThat(chosen(0, "protocol/a.txt", "my-server/raft/A.java")).containsExactly("bridges");
    }

    @Test
    void whatExceedsTheAllowanceIsLeftOutAndTheLongestOverdueGoesFirst() {
        Plan plan = Plan.of(SUITES, List.of("proto/a", "tests/lease/A.java", "registry-bridges/pom.xml"), 0);

        assertThat(names(plan.required())).containsExactly("start");
        assertThat(names(plan.chosen())).containsExactly("bridges", "locks");
        assertThat(names(plan.leftOut())).containsExactly("disks", "soak");
    }

    @Test
    void optionsSelectAllOrNamedSuites() {
        Change change = new Change(List.of(), 0, "base");
        assertThat(Options.parse(List.of("--all")).plan(SUITES, change).required())
                .isEqualTo(SUITES);
        assertThat(Options.parse(List.of("--suite", "st*")).plan(SUITES, change).required())
                .extracting(Suite::command)
                .containsExactly(List.of("./start.sh", "in one word"));
        assertThatThrownBy(() -> Options.parse(List.of("--suite", "lock")).plan(SUITES, change))
                .hasMessageStartingWith("--suite lock (expected:");
    }

    @Test
    void misspelledKeyIsRefused() {
        assertThatThrownBy(() -> SuiteFile.parse("[a]\nseconds = 1\ndays = 1\ntest = A\n"))
                .hasMessageContaining("suite a: 'test = A'");
    }

    @Test
    void plantedBugRunsWhenItsFileOrItsTestChanges() {
        Suite bug = SuiteFile.plantedBug(
                "mutants/no-fsync.patch", "test: LogTest#isDurable\n\n--- a/server/Log.java\n", List.of());

        assertThat(bug.command()).containsExactly("cluster-tests/mutants.sh", "no-fsync");
        assertThat(List.of("server/Log.java", "server/LogTest.java", "mutants/no-fsync.patch", "server/Logs.java"))
                .map(bug::concerns)
                .containsExactly(true, true, true, false);
    }

    private static List<String> chosen(long day, String... changed) {
        return names(Plan.of(SUITES, List.of(changed), day).chosen());
    }

    private static List<String> names(List<Suite> suites) {
        return suites.stream().map(Suite::name).toList();
    }
}
