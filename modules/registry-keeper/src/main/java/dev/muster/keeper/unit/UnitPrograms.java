// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.unit;

import dev.muster.config.FileProblem;
import dev.muster.keeper.edge.Routes;
import dev.muster.keeper.manifest.Manifest;
import dev.muster.keeper.manifest.Template;
import dev.muster.keeper.memory.LaunchCommand;
import dev.muster.keeper.memory.MemoryWatch;
import dev.muster.keeper.process.Launcher;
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
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Starts the programs of a manifest with the ports and the log of one process. Immutable. */
final class UnitPrograms {
    private static final Logger LOG = LoggerFactory.getLogger(UnitPrograms.class);

    private static final Duration COMMAND_TIMEOUT = Duration.ofMinutes(1);
    private static final int MAX_REASON_CHARS = 300;

    private final Manifest manifest;
    private final KeeperContext context;
    private final Map<String, Integer> ports;
    private final Path log;

    UnitPrograms(UnitProcess process, KeeperContext context) {
        this.manifest = process.manifest();
        this.context = context;
        this.ports = process.ports();
        this.log = context.log(manifest.unit(), process.slot());
    }

    /** Starts the process itself, with the value of {@link Launcher#MARK_VARIABLE}. */
    Process start(LaunchCommand command, String marker) throws IOException {
        List<String> argv = new ArrayList<>(command.argv());
        if (argv.get(0).endsWith("/java")) {
            argv.addAll(1, MemoryWatch.jvmOptions());
        }
        return launch(new LaunchCommand(argv, command.environment()), log, marker);
    }

    /** Starts the stop command, with the value of {@link Launcher#MARK_VARIABLE}. */
    Process startStopCommand(String marker) throws IOException {
        return launch(new LaunchCommand(manifest.stop(), manifest.environment()), log, marker);
    }

    /** Runs the reload command, if there is one, and returns its exit code. */
    int reloadUnchecked() {
        return manifest.reload().isEmpty() ? 0 : run(manifest.reload());
    }

    /**
     * Runs another command of the manifest and returns its exit code, or -1 if it did not run or was killed. The
     * timeout is one minute, or the unit's grace period if that is longer.
     */
    private int run(List<String> argv) {
        return run(argv, log);
    }

    private int run(List<String> argv, Path output) {
        try {
            Process command = launch(new LaunchCommand(argv, manifest.environment()), output, "");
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
    Routes.Check check() {
        if (manifest.check().isEmpty()) {
            return new Routes.Check(0, "");
        }
        Path outputFile = log.resolveSibling(manifest.unit() + ".check");
        try {
            Files.deleteIfExists(outputFile);
            int exitCode = run(manifest.check(), outputFile);
            String output = Files.exists(outputFile) ? Files.readString(outputFile, StandardCharsets.ISO_8859_1) : "";
            Files.writeString(
                    log, output, StandardCharsets.ISO_8859_1, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
            String line = output.strip().replaceAll("\\s*\\n\\s*", "; ");
            return new Routes.Check(
                    exitCode, line.length() > MAX_REASON_CHARS ? line.substring(0, MAX_REASON_CHARS) : line);
        } catch (IOException e) {
            return new Routes.Check(-1, FileProblem.reason(e));
        }
    }

    /** Runs the check command and then the reload command. The future returns a message about the outcome. */
    CompletableFuture<String> reload() {
        String unit = manifest.unit();
        if (manifest.reload().isEmpty()) {
            return CompletableFuture.failedFuture(
                    new IllegalArgumentException(unit + " has no reload command (expected: one with reload)"));
        }
        return CompletableFuture.supplyAsync(
                () -> {
                    Routes.Check check = check();
                    if (check.exitCode() != 0) {
                        throw new IllegalArgumentException("the check of " + unit
                                + " failed, so it was not reloaded; see its log: " + check.output());
                    }
                    int exitCode = run(manifest.reload());
                    if (exitCode != 0) {
                        throw new IllegalArgumentException(
                                "the reload of " + unit + " ended with " + exitCode + "; see its log");
                    }
                    return unit + " reloaded";
                },
                context.workers());
    }

    private Process launch(LaunchCommand command, Path output, String marker) throws IOException {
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
