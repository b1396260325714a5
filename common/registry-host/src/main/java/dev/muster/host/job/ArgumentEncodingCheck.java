// SPDX-License-Identifier: Apache-2.0
package dev.muster.host.job;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Checks that Java's charset decoding has not corrupted the arguments of the command of {@code muster lock}. Stateless. */
final class ArgumentEncodingCheck {
    /** What Java puts in place of bytes that it cannot decode. */
    private static final String REPLACEMENT = "\uFFFD";

    private static final Path RAW_ARGUMENTS = Path.of("/proc/self/cmdline");

    private ArgumentEncodingCheck() {}

    /** Rejects a command with an argument that would not be passed on byte for byte. */
    static void check(List<String> command) {
        for (String word : command) {
            if (word.contains(REPLACEMENT) && !wasGiven(word)) {
                throw new IllegalArgumentException(
                        "the argument '" + word + "' of the command cannot be passed on unchanged (expected: UTF-8);"
                                + " put the command into a script");
            }
        }
    }

    private static boolean wasGiven(String word) {
        String bytes = new String(word.getBytes(StandardCharsets.UTF_8), StandardCharsets.ISO_8859_1);
        try {
            return Files.readString(RAW_ARGUMENTS, StandardCharsets.ISO_8859_1).contains("\0" + bytes + "\0");
        } catch (IOException unknown) {
            return false;
        }
    }
}
