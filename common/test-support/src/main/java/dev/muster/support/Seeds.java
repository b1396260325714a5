// SPDX-License-Identifier: Apache-2.0
package dev.muster.support;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.TimeUnit;

/**
 * The seeds of randomized tests. They follow from the commit, so each change explores new cases, and a repeated build
 * explores the same ones. Stateless.
 */
public final class Seeds {
    private static final long WITHOUT_GIT = 1;
    private static final int GIT_TIMEOUT_SECONDS = 60;
    private static final int HEX_DIGITS = 7;
    private static final long OF_COMMIT = readCommit();

    private Seeds() {}

    /** Returns the seed in this system property, or that of the commit. Prints the option that repeats it. */
    public static long of(String property) {
        String given = System.getProperty(property);
        long seed = given == null ? OF_COMMIT : Long.parseLong(given);
        System.out.println("to repeat this run: -D" + property + "=" + seed);
        return seed;
    }

    private static long readCommit() {
        try {
            Process git = new ProcessBuilder("git", "rev-parse", "--verify", "HEAD")
                    .redirectError(ProcessBuilder.Redirect.DISCARD)
                    .start();
            if (!git.waitFor(GIT_TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
                git.destroyForcibly();
                throw new IllegalStateException("git did not name the commit within " + GIT_TIMEOUT_SECONDS + " s");
            }
            String commit = new String(git.getInputStream().readAllBytes(), StandardCharsets.US_ASCII);
            return git.exitValue() == 0 ? Long.parseLong(commit.substring(0, HEX_DIGITS), 16) : WITHOUT_GIT;
        } catch (IOException notInstalled) {
            return WITHOUT_GIT;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while git was asked for the commit", e);
        }
    }
}
