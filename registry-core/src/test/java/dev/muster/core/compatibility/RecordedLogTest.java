// SPDX-License-Identifier: Apache-2.0
package dev.muster.core.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.core.log.MalformedEntryException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;

/**
 * Nodes of this version and of older releases apply the same log with identical results, events and states.
 *
 * <p>The files in {@code src/test/resources/compatibility/RELEASE} were recorded with the code of that release. The
 * message of {@link FrozenBehaviour} explains what to do when the current code differs. {@link LogRecorderTest} records
 * the logs of the next release.
 */
final class RecordedLogTest {
    static final Path RELEASES = Path.of("src", "test", "resources", "compatibility");

    /** The random commands of all seeds but the first, and the logs of a full registry. */
    private static final Predicate<String> COSTLY =
            Pattern.compile("random-[1-9]|most-key-sets").asPredicate();

    @TestFactory
    Stream<DynamicTest> recordedLogGivesTheSameResultsEventsAndStates() throws IOException {
        return tests(COSTLY.negate());
    }

    @Tag("system")
    @TestFactory
    Stream<DynamicTest> costlyLogGivesTheSameResultsEventsAndStates() throws IOException {
        return tests(COSTLY);
    }

    /** Creates a test for each recorded file whose path is selected. */
    private static Stream<DynamicTest> tests(Predicate<String> selected) throws IOException {
        List<Path> logs;
        try (Stream<Path> files = Files.walk(RELEASES)) {
            logs = files.map(file -> RELEASES.relativize(file).toString())
                    .filter(log -> log.endsWith(RecordedLog.SUFFIX) || log.endsWith(RecordedOutcomes.SUFFIX))
                    .filter(selected)
                    .sorted()
                    .map(Path::of)
                    .toList();
        }
        assertThat(logs).isNotEmpty();
        return logs.stream().map(log -> DynamicTest.dynamicTest(log.toString(), () -> replay(log)));
    }

    private static void replay(Path log) throws IOException, MalformedEntryException {
        String release = log.getName(0).toString();
        if (log.toString().endsWith(RecordedLog.SUFFIX)) {
            new LogReplay(release, log.toString()).run(RecordedLog.read(RELEASES.resolve(log)));
        } else {
            new OutcomeReplay(release, log.toString()).run(RecordedOutcomes.read(RELEASES.resolve(log)));
        }
    }
}
