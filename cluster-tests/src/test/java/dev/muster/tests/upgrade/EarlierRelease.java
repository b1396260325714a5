// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests.upgrade;

import dev.muster.testing.Release;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Assumptions;

/** Builds earlier releases from the git history, each on first use. Stateless. */
public final class EarlierRelease {
    private static final String SCRIPT = "./previous-release.sh";
    private static final int NO_HISTORY = 69;

    private EarlierRelease() {}

    /** Returns the version of the last release in {@code releases.txt}. */
    public static String previousVersion() throws IOException {
        return Files.readAllLines(Path.of("releases.txt")).getLast().split(" ", -1)[0];
    }

    /** Returns the previous release. Skips the test if the git history does not contain it. */
    public static Release previous() throws IOException, InterruptedException {
        return named(previousVersion());
    }

    /** Returns a release, for a test of the data that it stores. Skips the test if the git history does not contain it. */
    public static Release named(String version) throws IOException, InterruptedException {
        Process script = new ProcessBuilder(SCRIPT, version)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        String printed = new String(script.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
        int code = script.waitFor();
        if (code == NO_HISTORY) {
            Assumptions.abort("the git history does not have the release " + version);
        }
        if (code != 0) {
            throw new IllegalStateException(SCRIPT + " " + version + " ended with " + code);
        }
        return Release.in(Path.of(printed));
    }
}
