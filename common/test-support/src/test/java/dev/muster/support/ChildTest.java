// SPDX-License-Identifier: Apache-2.0
package dev.muster.support;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ChildTest {
    private static final Duration LONG = Duration.ofMinutes(1);
    private static final Duration SHORT = Duration.ofMillis(100);

    @Test
    void commandHasItsVariablesAndReportsBothStreams() {
        Child.Builder command = Child.of("sh", "-c", "cat; echo $A$B; echo two >&2; exit 3")
                .with(Map.of("A", "one", "B", "removed"))
                .without("B");

        assertThat(command.run()).isEqualTo(new Child.Result(3, "one\ntwo\n"));
        assertThatThrownBy(command::runOrFail).hasMessageEndingWith("ended with 3: one\ntwo");
    }

    @Test
    void missedDeadlineShowsTheOutputOfThisProcess(@TempDir Path folder) {
        Child.of("echo", "earlier").start(folder.resolve("log")).awaitSuccess();
        try (Child cat = Child.of("cat").start(folder.resolve("log"))) {
            cat.send("hello");
            cat.awaitOutput("^hello$", LONG);

            assertThatThrownBy(() -> cat.awaitOutput("earlier", SHORT)).hasMessageEndingWith(":\nhello\n");
            assertThatThrownBy(() -> cat.awaitExit(SHORT)).hasMessageEndingWith(":\nhello\n");
        }
    }

    @Test
    void closeEndsTheDescendants(@TempDir Path folder) {
        List<String> command = List.of("sh", "-c", "sleep 300 & echo ready; wait");
        for (Child.Builder builder :
                List.of(Child.of(command), Child.of(command).lifetime(LONG))) {
            Child child = builder.start(folder.resolve("log"));
            child.awaitOutput("ready", LONG);
            List<ProcessHandle> descendants = child.process().descendants().toList();

            child.close();

            // A zombie counts as alive, but has no command.
            await().untilAsserted(() -> assertThat(descendants)
                    .isNotEmpty()
                    .allMatch(each -> each.info().command().isEmpty()));
        }
    }

    @Test
    void eachJvmGetsItsOwnCoverageFile() {
        List<String> own = List.of("-Xmx1g", "-javaagent:/org.jacoco.agent.jar=destfile=/data/x.exec,includes=a");

        assertThat(Jvm.coverage(own))
                .isNotEqualTo(Jvm.coverage(own))
                .singleElement()
                .asString()
                .matches("-javaagent:/org.jacoco.agent.jar=destfile=/data/child-.+\\.exec,includes=a");
    }
}
