// SPDX-License-Identifier: Apache-2.0
package dev.muster.gate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ProgressTest {
    private final List<String> ran = new ArrayList<>();
    private Optional<String> head = Optional.of("a1");

    @TempDir
    private Path directory;

    @Test
    void interruptedRunContinuesAndKeepsItsFailures() throws IOException {
        Shell shell = new Shell(
                directory, Map.of(), System.nanoTime() + Duration.ofMinutes(1).toNanos());
        assertThatThrownBy(() -> run("fails").once("second", () -> shell.succeeds("sh -c 'kill $$'", List.of())))
                .isInstanceOf(CancellationException.class);

        assertThat(run("fails", "second").findings.all(Findings.Kind.FAILED))
                .containsExactly("step 'fails': see its output");
        assertThat(ran).containsExactly("fails", "second");
    }

    @Test
    void resultsCountOnlyForAnUnfinishedRunOfTheSameCommit() throws IOException {
        run("step").finish();
        Progress earlier = run("step");
        head = Optional.of("b2");
        assertThatThrownBy(() -> earlier.once("next", () -> true)).hasMessageContaining("the checkout has changed");
        run("step");
        head = Optional.empty();
        run("step");
        run("step");

        assertThat(ran).hasSize(5);
    }

    @Test
    void verdictInAnInterruptedStepFailsTheContinuedRun() throws IOException {
        run("first");
        Files.setLastModifiedTime(directory.resolve("release/a1.txt"), FileTime.fromMillis(0));
        Files.writeString(directory.resolve("TEST-a.xml"), """
                <testsuite name="a.ChaosTest" time="1"><testcase name="run">
                <failure message="a lost write">dev.muster.support.Verdict</failure></testcase></testsuite>
                """);
        run().recall(List.of(directory));

        assertThat(run("first", "second").findings.all(Findings.Kind.FAILED))
                .singleElement()
                .asString()
                .endsWith("a lost write");
    }

    private Progress run(String... steps) throws IOException {
        Progress progress = new Progress(directory.resolve("release"), () -> head, Map.of());
        for (String step : steps) {
            progress.once(step, () -> ran.add(step) && !step.equals("fails"));
        }
        return progress;
    }
}
