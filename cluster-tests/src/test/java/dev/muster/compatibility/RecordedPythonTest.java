// SPDX-License-Identifier: Apache-2.0
package dev.muster.compatibility;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.testing.Programs;
import java.io.IOException;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Programs for the Python client of the previous release find its names in the current one. */
@Tag("system")
final class RecordedPythonTest {
    private static final String LIST = "python.txt";

    @Test
    void everyNameParameterAndDefaultExists() throws IOException, InterruptedException {
        Release release = Release.previous();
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
