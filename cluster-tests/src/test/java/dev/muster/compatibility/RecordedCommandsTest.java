// SPDX-License-Identifier: Apache-2.0
package dev.muster.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Command lines of the previous release keep their exit codes, their {@code simple} output and their JSON fields. */
@Timeout(240)
@Tag("system")
final class RecordedCommandsTest {
    @ParameterizedTest
    @ValueSource(strings = {"simple", "json"})
    void commandLinesGiveTheRecordedResults(String format, @TempDir Path folder)
            throws IOException, InterruptedException {
        Release release = Release.previous();
        List<String> differences = new ArrayList<>();
        try (OpenedNode node = OpenedNode.open(folder.resolve("data"))) {
            CommandScript script =
                    new CommandScript(format, node.endpoint(), Files.createDirectory(folder.resolve("files")));
            for (CommandScript.Step step : CommandScript.parse(release.lines("command-lines-" + format + ".txt"))) {
                StableOutput.differences(step.body(), script.run(step))
                        .forEach(difference -> differences.add(step.line() + "\n    " + difference));
            }
        }

        assertThat(differences)
                .as("Scripts for release %s depend on these results.", release)
                .isEmpty();
    }
}
