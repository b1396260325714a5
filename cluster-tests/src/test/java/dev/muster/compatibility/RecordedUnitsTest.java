// SPDX-License-Identifier: Apache-2.0
package dev.muster.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The current release shows the units that keepers of an earlier release have published, and understands the note of its notifiers. */
@Timeout(180)
@Tag("integration")
final class RecordedUnitsTest {
    private static final String NODE = "node-units";
    private static final String NOTE = "dev.muster.sync.notify.AnnouncedProblems";
    private static final Pattern TEXT_FOR_PEOPLE = Pattern.compile("(.*\\.)?(note|text|remedy)");
    /** A node remembers the time of a loss only for a day. */
    private static final Pattern TEXT_OR_TIME = Pattern.compile(TEXT_FOR_PEOPLE + "|(.*\\.)?since");

    @TempDir
    private Path folder;

    static Stream<Release> releases() {
        return Release.with(NODE + ".zip");
    }

    @ParameterizedTest
    @MethodSource("releases")
    void unitsAndTheirProblemsAreTheSame(Release release) throws IOException, InterruptedException {
        var recorded = release.answers(NODE);
        Path files = release.unpack(NODE, folder);
        try (OpenedNode node = OpenedNode.open(files.resolve("data"))) {
            Answers answers = Answers.of(node.endpoint(), files);

            assertSame(recorded.get("ps --host host-1"), answers.to("ps --host host-1"), TEXT_FOR_PEOPLE);
            assertSame(recorded.get("ps"), answers.to("ps"), TEXT_OR_TIME);
            List<JsonObject> before = problemsOfHosts(recorded.get("problems"));
            assertThat(before).isNotEmpty();
            assertThat(problemsOfHosts(answers.to("problems")))
                    .zipSatisfy(before, (now, then) -> assertSame(then, now, TEXT_OR_TIME));
        }
    }

    /** Otherwise a notifier would announce the open problems again after an upgrade. */
    @ParameterizedTest
    @MethodSource("releases")
    void noteOfTheNotifiersNamesTheCriticalProblems(Release release) throws IOException, InterruptedException {
        Path files = release.unpack(NODE, folder);
        String recorded = Files.readString(files.resolve("note.json"));
        Object note = Reflection.callStatic(NOTE, "parse", recorded);
        JsonElement read = JsonParser.parseString((String) Reflection.call(note, "toJson"));
        assertSame(JsonParser.parseString(recorded), read, TEXT_FOR_PEOPLE);

        try (OpenedNode node = OpenedNode.open(files.resolve("data"))) {
            assertThat(problemsOfHosts(Answers.of(node.endpoint(), files).to("problems")))
                    .filteredOn(problem -> text(problem, "severity").equals("critical"))
                    .hasSameSizeAs(objects(read, "open"))
                    .allSatisfy(problem -> assertThat(objects(read, "open")).anySatisfy(incident -> {
                        assertThat(text(incident, "cause")).isEqualTo(digest(text(problem, "cause")));
                        assertThat(incident.getAsJsonArray("problems").asList())
                                .extracting(JsonElement::getAsString)
                                .contains(digest(text(problem, "id")));
                    }));
        }
    }

    private static String digest(String name) {
        return (String) Reflection.callStatic(NOTE, "digest", name);
    }

    /** Returns the problems of hosts and units, by id. The warnings of a node are left out, because they depend on the machine. */
    private static List<JsonObject> problemsOfHosts(JsonElement answer) {
        return objects(answer, "problems").stream()
                .filter(problem -> !text(problem, "host").isEmpty())
                .sorted(Comparator.comparing(problem -> text(problem, "id")))
                .toList();
    }

    private static void assertSame(JsonElement recorded, JsonElement now, Pattern ignored) {
        assertThat(JsonDifferences.between(recorded, now, ignored)).isEmpty();
    }

    private static List<JsonObject> objects(JsonElement document, String field) {
        return document.getAsJsonObject().getAsJsonArray(field).asList().stream()
                .map(JsonElement::getAsJsonObject)
                .toList();
    }

    private static String text(JsonObject object, String field) {
        return object.get(field).getAsString();
    }
}
