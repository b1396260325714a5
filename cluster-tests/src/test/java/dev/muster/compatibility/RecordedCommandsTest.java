// SPDX-License-Identifier: Apache-2.0
package dev.muster.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Command lines of earlier releases keep their exit codes, their {@code simple} output and their JSON fields. */
@Timeout(240)
@Tag("system")
final class RecordedCommandsTest {
    static Stream<Arguments> recordings() {
        return Release.all()
                .flatMap(release -> Stream.of("simple", "json")
                        .filter(format -> release.has(file(format)))
                        .map(format -> Arguments.of(release, format)));
    }

    @ParameterizedTest(name = "{0}: {1}")
    @MethodSource("recordings")
    void commandLinesGiveTheRecordedResults(Release release, String format, @TempDir Path folder)
            throws IOException, InterruptedException {
        List<String> differences = new ArrayList<>();
        try (OpenedNode node = OpenedNode.open(folder.resolve("data"))) {
            CommandScript script =
                    new CommandScript(format, node.endpoint(), Files.createDirectory(folder.resolve("files")));
            for (CommandScript.Step step : CommandScript.parse(release.lines(file(format)))) {
                StableOutput.differences(step.body(), script.run(step))
                        .forEach(difference -> differences.add(step.line() + "\n    " + difference));
            }
        }

        assertThat(differences)
                .as("Scripts for release %s depend on these results. A new refusal or column needs an option.", release)
                .isEmpty();
    }

    private static String file(String format) {
        return "command-lines-" + format + ".txt";
    }
}
