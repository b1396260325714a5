// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli.keeper;

import dev.muster.cli.context.CliException;
import dev.muster.cli.context.Context;
import dev.muster.cli.output.TerminalText;
import dev.muster.config.FileProblem;
import dev.muster.config.SecretMasker;
import dev.muster.host.control.LogFile;
import dev.muster.host.control.Request;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/**
 * Implements {@code muster keeper logs}. If a unit has several copies (replicas), each line begins with the name of its copy. Not
 * thread-safe.
 */
final class LogPrinter {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(200);

    /** The file name suffixes of the two logs that successive processes of a unit use alternately. */
    private static final List<String> ENDINGS = List.of(".log", "+2.log");

    private final Context context;
    private final KeeperSocket keeper;
    private final String name;
    private final Map<String, Map<Path, UnitLog>> logs = new LinkedHashMap<>();

    LogPrinter(Context context, KeeperSocket keeper, String name) {
        this.context = context;
        this.keeper = keeper;
        this.name = name;
    }

    /** Prints the last {@code count} lines. With {@code follows}, keeps printing new lines until the user stops the command. */
    void print(int count, boolean follows) {
        keeper.sendToCopies(Request.Log.of(name), (unit, reply) -> printTail(unit, reply.answer(), count, follows));
        boolean hadAnswer = true;
        while (follows && !context.stop().await(new CompletableFuture<>(), POLL_INTERVAL)) {
            try {
                keeper.sendToCopies(Request.Log.of(name), (unit, reply) -> printNew(unit, reply.answer(), count));
                hadAnswer = true;
            } catch (CliException e) {
                // Prints no log lines without the keeper, which alone knows the values to redact. No line is lost,
                // because the read offsets are kept.
                if (hadAnswer) {
                    context.output().printMessage("waiting: " + e.getMessage());
                }
                hadAnswer = false;
            }
        }
    }

    /** Prints the output of the program that has made a deployment fail. */
    void printFailed(int count) {
        keeper.sendToCopies(
                Request.Log.ofFailedDeployment(name), (unit, reply) -> printTail(unit, reply.answer(), count, false));
    }

    private void printTail(String unit, LogFile answer, int count, boolean follows) {
        answer.remark().ifPresent(context.output()::printMessage);
        if (answer.file().isEmpty()) {
            return;
        }
        Path serving = Path.of(answer.file().get());
        Map<Path, UnitLog> files = new LinkedHashMap<>(Map.of(serving, new UnitLog(serving)));
        if (follows) {
            ENDINGS.forEach(ending -> files.computeIfAbsent(serving.resolveSibling(unit + ending), UnitLog::new));
        }
        logs.put(unit, files);
        files.forEach((path, log) -> {
            try {
                if (!follows || Files.exists(path)) {
                    write(unit, answer, log.tail(path.equals(serving) ? count : 0, follows));
                }
            } catch (IOException e) {
                throw new UncheckedIOException(path + ": " + FileProblem.reason(e), e);
            }
        });
    }

    private void printNew(String unit, LogFile answer, int count) {
        Map<Path, UnitLog> files = logs.get(unit);
        if (files == null) {
            printTail(unit, answer, count, true);
            return;
        }
        List<String> lines =
                files.values().stream().flatMap(log -> log.next().stream()).toList();
        write(unit, answer, lines);
    }

    private void write(String unit, LogFile answer, List<String> lines) {
        SecretMasker hidden = new SecretMasker(answer.hidden().orElse(List.of()));
        String prefix = unit.equals(name) ? "" : unit + " | ";
        if (!lines.isEmpty()) {
            context.console()
                    .data(lines.stream()
                            .map(line -> prefix + TerminalText.line(hidden.hideIn(line)))
                            .collect(Collectors.joining("\n")));
        }
    }
}
