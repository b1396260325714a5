// SPDX-License-Identifier: Apache-2.0
package dev.muster.core.compatibility;

import dev.muster.core.TranscriptLanguage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Applies commands that are written as lines of {@link TranscriptLanguage}. Stateless. */
final class Transcripts {
    /** Lines of a transcript that read the state and are no commands. */
    private static final Set<String> QUERIES =
            Set.of("lookup", "leases", "holds", "sessions", "ledger", "clock", "details", "outages", "restart");

    private Transcripts() {}

    /** Applies the command in each line. */
    static void apply(List<String> lines, LogRecorder log) throws IOException {
        for (String line : lines) {
            log.apply(TranscriptLanguage.parse(log.state(), line));
        }
    }

    /** Applies the commands of a transcript file. */
    static void apply(Path file, LogRecorder log) throws IOException {
        List<String> commands = new ArrayList<>();
        for (String paragraph : Files.readString(file).split("\n\n", -1)) {
            paragraph
                    .lines()
                    .filter(line -> !line.startsWith("#"))
                    .findFirst()
                    .filter(line -> !QUERIES.contains(line.split(" ", -1)[0]))
                    .ifPresent(commands::add);
        }
        apply(commands, log);
    }

    /** The part of a line for each number from 0 on, which replaces {@code %s} in the format. */
    static String repeat(int count, String format, String separator) {
        return IntStream.range(0, count).mapToObj(format::formatted).collect(Collectors.joining(separator));
    }
}
