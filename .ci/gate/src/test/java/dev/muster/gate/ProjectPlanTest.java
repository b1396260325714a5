// SPDX-License-Identifier: Apache-2.0
package dev.muster.gate;

import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.gate.Suite.Priority;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Plans changes of the real files with the real suites. */
final class ProjectPlanTest {
    private static final Checkout PROJECT =
            new Checkout(Path.of("../..").toAbsolutePath().normalize());
    private static final List<String> FILES = PROJECT.files();
    private static final List<Suite> SUITES = PROJECT.suites();
    private static final List<String> RAFT_SUITES = List.of("upgrade", "nodes", "network", "disk-faults");

    @Test
    void changeOfAFileInThePathsOfASuitePlansItOrNamesItAsLeftOut() {
        for (Suite suite : SUITES) {
            assertThat(suite.paths())
                    .as("each pattern of %s matches a file", suite.name())
                    .allMatch(pattern -> FILES.stream().anyMatch(pattern::matches));
            String file = FILES.stream()
                    .filter(suite.paths().get(0)::matches)
                    .findFirst()
                    .orElseThrow();
            Plan plan = Plan.of(SUITES, List.of(file), FILES);

            assertThat(Stream.of(plan.required(), plan.chosen(), plan.leftOut()).flatMap(List::stream))
                    .as("the plan for %s", file)
                    .containsOnlyOnce(suite);
        }
    }

    @Test
    void changeOfTheReplicaPlansTheSuitesForRaft() {
        assertThat(chosen("registry-server/src/main/java/dev/muster/server/raft/RaftReplica.java"))
                .containsAll(RAFT_SUITES);
    }

    @Test
    void changeOfTheVersionOfRatisPlansTheSuitesForRaft() {
        assertThat(FILES)
                .filteredOn(
                        file -> file.endsWith("pom.xml") && PROJECT.read(file).contains("<ratis.version>"))
                .singleElement()
                .satisfies(file -> assertThat(chosen(file)).containsAll(RAFT_SUITES));
    }

    @Test
    void noOtherChangeDisplacesTheSuitesForRaft() {
        assertThat(Plan.of(SUITES, FILES, FILES).chosen())
                .extracting(Suite::name)
                .containsAll(RAFT_SUITES);
    }

    @Test
    void changeOfTheStepsOnHostsPlansTheirSuitesBeforeTheDistribution() {
        assertThat(chosen("deploy/hosts/steps.sh")).startsWith("hosts-short", "hosts-upgrade");
    }

    @Test
    void changeOfAllFilesFitsIntoThePlannedTime() {
        Plan plan = Plan.of(SUITES, FILES, FILES);

        assertThat(Plan.STEPS_SECONDS + Plan.seconds(plan.required()) + Plan.seconds(plan.chosen()))
                .isLessThanOrEqualTo(Plan.TOTAL_SECONDS);
        assertThat(plan.chosen().get(0).priority()).isEqualTo(Priority.HIGH);
    }

    @Test
    void nightlyWorkflowRunsEachSuiteOnce() {
        List<Suite> nightly = Pattern.compile("\\d+/\\d+")
                .matcher(PROJECT.read(".github/workflows/nightly.yml"))
                .results()
                .flatMap(part -> Part.parse(part.group()).of(SUITES).stream())
                .toList();

        assertThat(nightly).containsExactlyInAnyOrderElementsOf(SUITES);
    }

    @Test
    void testsOfTheGuaranteesAreKnown() {
        assertThat(PROJECT.guaranteeTests()).contains("LockTest", "LostReplyTest", "ScenariosTest");
    }

    private static List<String> chosen(String file) {
        assertThat(FILES).contains(file);
        return Plan.of(SUITES, List.of(file), FILES).chosen().stream()
                .map(Suite::name)
                .toList();
    }
}
