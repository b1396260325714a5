// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli.keeper;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Finds out from the logs in a diagnostics bundle whether and where {@code -XX:+HeapDumpOnOutOfMemoryError} has written a dump. A
 * program can log any text, so the dump file is only named to the user, and never opened. Stateless.
 */
final class JvmHeapDumpHint {
    /** The maximum number of bytes read from a log. A bundle keeps less than this. */
    private static final int MAX_LOG_BYTES = 1 << 20;

    private static final Pattern BEGINNING = Pattern.compile("(?m)^Dumping heap to (.{1,4096}) \\.\\.\\.$");

    /** Matches a path that is safe to paste into a shell. */
    private static final Pattern PLAIN_PATH = Pattern.compile("/[\\w./-]+");

    private JvmHeapDumpHint() {}

    /** Advice for an operator; empty if the logs show no such dump. */
    static Optional<String> advice(Path bundle) {
        return Stream.of("log.txt", "jvm-output.txt")
                .map(bundle::resolve)
                .filter(Files::isRegularFile)
                .flatMap(log -> read(log).flatMap(JvmHeapDumpHint::adviceFrom).stream())
                .findFirst();
    }

    private static Optional<String> adviceFrom(String log) {
        Matcher beginning = BEGINNING.matcher(log);
        if (!beginning.find()) {
            return Optional.empty();
        }
        String file = beginning.group(1);
        String place = file.startsWith("/") ? file : file + " in its working folder";
        String outcome = log.substring(beginning.end());
        if (outcome.contains("Unable to create " + file + ": File exists")) {
            return Optional.of("the JVM wrote none either, because an older dump is at " + place
                    + "; set -XX:HeapDumpPath to a folder");
        }
        if (outcome.contains("Unable to create " + file) || outcome.contains("Dump file is incomplete")) {
            return Optional.of("the JVM failed to write its own to " + place + "; its log says why");
        }
        // Names the file even if the log does not show its completion: the log may have been copied during the dump,
        // and the analysis recognises a truncated file.
        String state =
                outcome.contains("Heap dump file created") ? "the JVM wrote its own" : "the JVM was writing its own";
        return Optional.of(
                PLAIN_PATH.matcher(file).matches()
                        ? state + ": muster keeper heap " + file
                        : state + " to " + place + "; give that file to 'muster keeper heap'");
    }

    private static Optional<String> read(Path log) {
        try (InputStream in = Files.newInputStream(log)) {
            return Optional.of(new String(in.readNBytes(MAX_LOG_BYTES), StandardCharsets.UTF_8));
        } catch (IOException unreadable) {
            return Optional.empty();
        }
    }
}
