// SPDX-License-Identifier: Apache-2.0
package dev.muster.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The JSON output of each command has the fields that it had in the previous release. */
@Tag("integration")
@Timeout(240)
final class RecordedOutputsTest {
    /** These print no JSON, or need a keeper or ssh in place of a node. */
    private static final List<String> WITHOUT_JSON = List.of(
            "checker",
            "deploy",
            "help",
            "history",
            "keeper",
            "logs",
            "notify",
            "restart",
            "rollback",
            "tour",
            "undeploy");

    private final Release release = Release.previous();

    @TempDir
    private Path folder;

    @Test
    void jsonFieldsOfEachCommand() throws IOException, InterruptedException {
        Path data = release.unpack("node-stopped", folder);
        try (OpenedNode node = OpenedNode.open(data)) {
            Answers answers = Answers.of(node.endpoint(), data);
            release.answers("outputs")
                    .forEach((command, recorded) -> assertThat(JsonFieldNames.of(answers.to(command, recorded)))
                            .as(
                                    "Scripts read the JSON of 'muster %s'. Keep each field and its type. New fields are"
                                            + " allowed.",
                                    command)
                            .containsAll(JsonFieldNames.of(recorded)));
        }
    }

    /** Otherwise a mistake in the list would show only when the next release is recorded. */
    @Test
    void listForTheNextReleaseRunsAndHasEachNewCommand() throws IOException, InterruptedException {
        Path recording = Path.of("src/test/resources/recording");
        List<String> lines = Files.readAllLines(recording.resolve("outputs.txt"));
        List<String> known = commands(release.lines("commands.txt"));
        assertThat(commands(CommandNames.names()))
                .filteredOn(command -> !known.contains(command) && !WITHOUT_JSON.contains(command.split(" ", -1)[0]))
                .filteredOn(command -> lines.stream().noneMatch(line -> (line + " ").startsWith(command + " ")))
                .as("new commands that recording/outputs.txt lacks")
                .isEmpty();

        try (OpenedNode node = OpenedNode.open(release.unpack("node-stopped", folder))) {
            Files.write(folder.resolve("instances.yaml"), Files.readAllBytes(recording.resolve("instances.yaml")));
            Answers answers = Answers.of(node.endpoint(), folder);
            lines.forEach(line ->
                    assertThat(answers.to(line).isJsonPrimitive()).as(line).isFalse());
        }
    }

    private static List<String> commands(Collection<String> names) {
        return names.stream()
                .filter(name -> name.contains(" requires: "))
                .map(name -> name.replaceAll("^muster | ?requires: .*", ""))
                .toList();
    }
}
