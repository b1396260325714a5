// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests.upgrade;

import dev.muster.support.Scale;
import dev.muster.testing.Release;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Assumptions;

/** Builds earlier releases from the git history, each on first use. Stateless. */
public final class EarlierRelease {
    /** Names {@link #versions} as the source of a parameterized test. */
    static final String VERSIONS = "dev.muster.tests.upgrade.EarlierRelease#versions";

    private static final String SCRIPT = "./previous-release.sh";
    private static final int NO_HISTORY = 69;

    private EarlierRelease() {}

    /**
     * Returns the previous version, or at full scale all from 0.3.0 on. 0.3.0 is the last release with feature level 3:
     * it has the old protocol for locks, and knows neither checks nor sites.
     */
    static List<String> versions() throws IOException {
        return versionsFrom("0.3.0");
    }

    /** Returns the previous version, or at full scale all from this one on, the oldest first. */
    public static List<String> versionsFrom(String oldest) throws IOException {
        List<String> all = Files.readAllLines(Path.of("releases.txt")).stream()
                .map(line -> line.split(" ", -1)[0])
                .dropWhile(version -> !version.equals(oldest))
                .toList();
        return Scale.isFull() ? all : all.subList(all.size() - 1, all.size());
    }

    /** Returns the previous release, at each scale. Skips the test if the git history does not contain it. */
    static Release newest() throws IOException, InterruptedException {
        List<String> versions = versions();
        return named(versions.get(versions.size() - 1));
    }

    /** Returns the first release, 0.1.0. Skips the test if the git history does not contain it. */
    static Release first() throws IOException, InterruptedException {
        return named("0.1.0");
    }

    /** Returns the release with this version. Skips the test if the git history does not contain it. */
    public static Release named(String version) throws IOException, InterruptedException {
        return build(SCRIPT, version);
    }

    /** Returns the example applications of a release, with its libraries. */
    static Release examples(String version) throws IOException, InterruptedException {
        return build(SCRIPT, version, "examples");
    }

    private static Release build(String... command) throws IOException, InterruptedException {
        Process script = new ProcessBuilder(command)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        String printed = new String(script.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
        int code = script.waitFor();
        if (code == NO_HISTORY) {
            Assumptions.abort("the git history does not have the release for " + String.join(" ", command));
        }
        if (code != 0) {
            throw new IllegalStateException(String.join(" ", command) + " ended with " + code);
        }
        return Release.in(Path.of(printed));
    }
}
