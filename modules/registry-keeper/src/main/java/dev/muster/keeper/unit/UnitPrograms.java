// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.unit;

import dev.muster.config.FileProblem;
import dev.muster.keeper.edge.Routes;
import dev.muster.keeper.manifest.Manifest;
import dev.muster.keeper.manifest.Template;
import dev.muster.keeper.memory.LaunchCommand;
import dev.muster.keeper.memory.MemoryOption;
import dev.muster.keeper.memory.MemorySizing;
import dev.muster.keeper.memory.MemoryWatch;
import dev.muster.keeper.process.Launcher;
import dev.muster.keeper.process.ProcessId;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts the programs that a unit's manifest defines, and finds running processes of earlier starts. Confined to the
 * keeper's event loop, except {@link #run} and {@link #check}, which worker threads call.
 */
final class UnitPrograms {
    private static final Logger LOG = LoggerFactory.getLogger(UnitPrograms.class);

    private static final Duration COMMAND_TIMEOUT = Duration.ofMinutes(1);
    private static final int MAX_REASON_CHARS = 300;

    private final Manifest manifest;
    private final KeeperContext context;
    private final List<Path> logs;

    UnitPrograms(Manifest manifest, KeeperContext context) {
        this.manifest = manifest;
        this.context = context;
        this.logs = Stream.of(0, 1)
                .map(slot -> context.data().resolve("logs").resolve(UnitInstances.name(manifest.unit(), slot) + ".log"))
                .toList();
    }

    /** The log file of the process in this slot. */
    Path log(int slot) {
        return logs.get(slot);
    }

    /** The launch command of the manifest with minimum memory sizes. */
    LaunchCommand launchCommand(Map<MemoryOption, Long> sizes) {
        List<String> argv = new ArrayList<>(manifest.argv());
        if (argv.get(0).endsWith("/java")) {
            argv.addAll(1, MemoryWatch.jvmOptions());
        }
        LaunchCommand command = new LaunchCommand(argv, manifest.environment());
        for (var size : sizes.entrySet()) {
            command = MemorySizing.withMinimum(command, size.getKey(), size.getValue());
        }
        return command;
    }

    /** Starts the unit's process. The number of the start identifies the process for {@link #findMarked}. */
    Process start(LaunchCommand command, Map<String, Integer> ports, int slot, long start) throws IOException {
        return launch(command, ports, log(slot), marker(start));
    }

    /**
     * Runs another command of the manifest and returns its exit code, or -1 if it did not run or was killed. The
     * timeout is one minute, or the unit's grace period if that is longer.
     */
    int run(List<String> argv, Map<String, Integer> ports, int slot) {
        return run(argv, ports, log(slot));
    }

    private int run(List<String> argv, Map<String, Integer> ports, Path output) {
        try {
            Process command = launch(new LaunchCommand(argv, manifest.environment()), ports, output, "");
            Duration timeout = manifest.grace().compareTo(COMMAND_TIMEOUT) > 0 ? manifest.grace() : COMMAND_TIMEOUT;
            if (command.waitFor(timeout.toMillis(), TimeUnit.MILLISECONDS)) {
                return command.exitValue();
            }
            LOG.warn("{}: killed {} after its timeout of {} s", manifest.unit(), argv.get(0), timeout.toSeconds());
            command.destroyForcibly();
            return -1;
        } catch (IOException e) {
            LOG.warn("{}: cannot run {}: {}", manifest.unit(), argv.get(0), e.toString());
            return -1;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return -1;
        }
    }

    /**
     * Runs the check command. Its output is part of the result and is also appended to the unit's log. Without a command, everything
     * passes.
     */
    Routes.Check check(Map<String, Integer> ports, int slot) {
        if (manifest.check().isEmpty()) {
            return new Routes.Check(0, "");
        }
        Path outputFile = log(slot).resolveSibling(manifest.unit() + ".check");
        try {
            Files.deleteIfExists(outputFile);
            int exitCode = run(manifest.check(), ports, outputFile);
            String output = Files.exists(outputFile) ? Files.readString(outputFile, StandardCharsets.ISO_8859_1) : "";
            Files.writeString(
                    log(slot),
                    output,
                    StandardCharsets.ISO_8859_1,
                    StandardOpenOption.CREATE,
                    StandardOpenOption.APPEND);
            String line = output.strip().replaceAll("\\s*\\n\\s*", "; ");
            return new Routes.Check(
                    exitCode, line.length() > MAX_REASON_CHARS ? line.substring(0, MAX_REASON_CHARS) : line);
        } catch (IOException e) {
            return new Routes.Check(-1, FileProblem.reason(e));
        }
    }

    /** Runs the check command and then the reload command. The future returns a message about the outcome. */
    CompletableFuture<String> reload(Map<String, Integer> ports, int slot) {
        String unit = manifest.unit();
        if (manifest.reload().isEmpty()) {
            return CompletableFuture.failedFuture(
                    new IllegalArgumentException(unit + " has no reload command (expected: one with reload)"));
        }
        Map<String, Integer> currentPorts = Map.copyOf(ports);
        return CompletableFuture.supplyAsync(
                () -> {
                    Routes.Check check = check(currentPorts, slot);
                    if (check.exitCode() != 0) {
                        throw new IllegalArgumentException("the check of " + unit
                                + " failed, so it was not reloaded; see its log: " + check.output());
                    }
                    int exitCode = run(manifest.reload(), currentPorts, slot);
                    if (exitCode != 0) {
                        throw new IllegalArgumentException(
                                "the reload of " + unit + " ended with " + exitCode + "; see its log");
                    }
                    return unit + " reloaded";
                },
                context.workers());
    }

    /** Finds the process of a start whose process id was never stored. */
    Optional<ProcessId> findMarked(long start) {
        return context.processes().findMarked(Launcher.MARK_VARIABLE + "=" + marker(start));
    }

    /** Finds the process that the unit's pid file names. */
    Optional<ProcessId> findByPidFile() {
        return manifest.pidFile().flatMap(pidFile -> {
            try {
                return context.processes()
                        .find(Long.parseLong(Files.readString(pidFile).strip()));
            } catch (IOException | NumberFormatException e) {
                // The file does not exist yet or is incomplete.
                return Optional.empty();
            }
        });
    }

    private String marker(long start) {
        return context.journal().name() + "/" + manifest.unit() + "/" + start;
    }

    private Process launch(LaunchCommand command, Map<String, Integer> ports, Path output, String marker)
            throws IOException {
        Map<String, String> environment = new HashMap<>();
        command.environment().forEach((name, value) -> environment.put(name, Template.fill(value, ports)));
        environment.put("MUSTER_UNIT", manifest.unit());
        if (!marker.isEmpty()) {
            environment.put(Launcher.MARK_VARIABLE, marker);
        }
        return context.launcher()
                .start(
                        command.argv().stream()
                                .map(argument -> Template.fill(argument, ports))
                                .toList(),
                        environment,
                        manifest.folder(),
                        output);
    }
}
