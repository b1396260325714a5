// SPDX-License-Identifier: Apache-2.0
package dev.muster.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.muster.support.Child.Result;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** Builds earlier releases from the git history, each on first use. Stateless. */
final class EarlierRelease {
    private static final Path FOLDER = Path.of("../cluster-tests").toAbsolutePath();
    private static final Duration LONGEST_BUILD = Duration.ofMinutes(10);
    private static final int NO_HISTORY = 69;

    private EarlierRelease() {}

    /** Returns the version of the previous release. */
    static String previousVersion() throws IOException {
        List<String> releases = Files.readAllLines(FOLDER.resolve("releases.txt"));
        return releases.get(releases.size() - 1).split(" ", -1)[0];
    }

    /** Returns the distribution of a release. Skips the test if the git history does not contain it. */
    static Path distribution(String version, Path logs) throws IOException, InterruptedException {
        Result built = Script.run(
                LONGEST_BUILD,
                logs,
                Map.of(),
                FOLDER.resolve("previous-release.sh").toString(),
                version);
        assumeTrue(built.code() != NO_HISTORY, built.text());
        assertThat(built.code()).as(built.text()).isZero();
        return Path.of(built.text().strip());
    }
}
