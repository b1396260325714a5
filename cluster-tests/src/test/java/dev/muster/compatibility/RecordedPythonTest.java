// SPDX-License-Identifier: Apache-2.0
package dev.muster.compatibility;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.testing.Programs;
import java.io.IOException;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Programs for the Python client of an earlier release find its names in the current one. */
@Tag("system")
final class RecordedPythonTest {
    private static final String LIST = "python.txt";

    static Stream<Release> releases() {
        return Release.all().filter(release -> release.has(LIST));
    }

    @ParameterizedTest
    @MethodSource("releases")
    void everyNameParameterAndDefaultExists(Release release) throws IOException, InterruptedException {
        Set<String> now = names();
        assertThat(release.lines(LIST))
                .as(
                        "Programs for release %s depend on every line of %s. Keep it, and require nothing new.",
                        release, LIST)
                .filteredOn(line -> !CommandNames.isKept(line, now))
                .isEmpty();
    }

    private static Set<String> names() throws IOException, InterruptedException {
        Process python = new ProcessBuilder(
                        Programs.find("python3").toString(),
                        "-B",
                        "src/test/resources/recording/python_api.py",
                        ReleasedFiles.sources("python").toString())
                .redirectErrorStream(true)
                .start();
        String printed = new String(python.getInputStream().readAllBytes(), UTF_8);
        assertThat(python.waitFor()).as(printed).isZero();
        return printed.lines().collect(Collectors.toSet());
    }
}
