// SPDX-License-Identifier: Apache-2.0
package dev.muster.docs;

import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.testing.TestCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks the figures of the README, and runs its Java example as it is, except for the ports. {@link ArchiveTest} runs
 * its commands.
 */
@Timeout(value = 4, unit = TimeUnit.MINUTES)
final class ReadmeTest {
    private final Document readme = Document.of("README.md");

    @TempDir
    private Path folder;

    @Test
    void javaExamplesCompileAndRun() throws IOException, ReflectiveOperationException {
        String lines = readme.blocks("java").get(0);
        try (TestCluster cluster = TestCluster.named("readme").embedded(true).start()) {
            String printed =
                    JavaLines.compile(folder, ports(lines, cluster.endpoints())).run();

            assertThat(printed).contains("found 10.0.0.6:8080").contains("view [");
        }
    }

    @Test
    void speedTableRepeatsAtMostSixRowsOfThePerformancePage() {
        List<String> medians = Document.of("docs/reference/performance.md").table("Fleets").stream()
                .map(row -> row.replaceAll(" \\([\\d.,]+ to [\\d.,]+\\)", ""))
                .toList();

        assertThat(readme.table("Speed"))
                .as("the header and one to six rows")
                .hasSizeBetween(2, 7)
                .startsWith(medians.get(0))
                .isSubsetOf(medians);
    }

    /** Replaces the default ports in an example by those of a running cluster. */
    private static String ports(String lines, String... endpoints) {
        return IntStream.range(0, endpoints.length)
                .boxed()
                .reduce(lines, (text, i) -> text.replace("127.0.0.1:" + (7440 + 10 * i), endpoints[i]), (a, b) -> b);
    }
}
