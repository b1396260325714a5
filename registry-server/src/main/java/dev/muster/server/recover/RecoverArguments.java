// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.recover;

import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The arguments of {@code muster recover}. Immutable.
 *
 * @param file the backup file to write
 * @param data the data folder to read
 * @param upToDamage whether to recover the entries before a damaged part of the log
 */
record RecoverArguments(Path file, Path data, boolean upToDamage) {
    private static final String DATA = "--data";
    private static final String UP_TO_DAMAGE = "--up-to-damage";

    /** Parses the command line; null if it is invalid. */
    static @Nullable RecoverArguments parse(List<String> words) {
        Deque<String> remaining = new ArrayDeque<>(words);
        String file = null;
        String data = null;
        boolean upToDamage = false;
        while (!remaining.isEmpty()) {
            String word = remaining.remove();
            if (word.equals(DATA) && data == null && !remaining.isEmpty()) {
                data = remaining.remove();
            } else if (word.startsWith(DATA + "=") && data == null) {
                data = word.substring(DATA.length() + 1);
            } else if (word.equals(UP_TO_DAMAGE)) {
                upToDamage = true;
            } else if ((word.equals("-") || !word.startsWith("-")) && file == null) {
                file = word;
            } else {
                return null;
            }
        }
        return file == null || data == null ? null : new RecoverArguments(Path.of(file), Path.of(data), upToDamage);
    }
}
