// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.unit.program;

import dev.muster.config.FileProblem;
import dev.muster.host.control.RefusalException;
import dev.muster.keeper.edge.RouteFileUpdater;
import dev.muster.keeper.manifest.Manifest;
import dev.muster.keeper.manifest.PortPlaceholders;
import dev.muster.keeper.memory.LaunchCommand;
import dev.muster.keeper.memory.MemoryWatch;
import dev.muster.keeper.process.Launcher;
import dev.muster.keeper.process.NginxWorkers;
import dev.muster.keeper.process.ProcessId;
import dev.muster.keeper.unit.context.KeeperContext;
import dev.muster.keeper.unit.context.UnitSecrets;
import dev.muster.keeper.unit.lifecycle.UnitProcess;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Starts the programs of a manifest with the ports and the log of one process. Immutable. */
public final class UnitPrograms {
    private static final Logger LOG = LoggerFactory.getLogger(UnitPrograms.class);

    private static final Duration COMMAND_TIMEOUT = Duration.ofMinutes(1);
    private static final int MAX_REASON_CHARS = 300;
    private static final int MAX_CHECK_BYTES = 1 << 20;

    private final Manifest manifest;
    private final KeeperContext context;
    private final Map<String, Integer> ports;
    private final Path log;
    private final Optional<ProcessId> process;
    private final Optional<ProgramEnvironment> known;
    private final UnitSecrets secrets;

    /** Creates the programs for a running process. */
    public UnitPrograms(
            UnitProcess process, ProgramEnvironment environment, UnitSecrets secrets, KeeperContext context) {
        this(
                process.manifest(),
                process.ports(),
                process.slot(),
                process.id(),
                Optional.of(environment),
                secrets,
                context);
    }

    /**
     * Creates the programs for a manifest without a process. Each command reads the environment files, and automatic
     * ports are 0.
     */
    public UnitPrograms(Manifest manifest, int slot, UnitSecrets secrets, KeeperContext context) {
        this(
                manifest,
                manifest.listing().stream()
                        .flatMap(listing -> listing.endpoints().stream())
                        .collect(Collectors.toMap(
                                Manifest.Address::name,
                                address -> address.port().orElse(0))),
                slot,
                Optional.empty(),
                Optional.empty(),
                secrets,
                context);
    }

    private UnitPrograms(
            Manifest manifest,
            Map<String, Integer> ports,
            int slot,
            Optional<ProcessId> process,
            Optional<ProgramEnvironment> known,
            UnitSecrets secrets,
            KeeperContext context) {
        this.manifest = manifest;
        this.context = context;
        this.ports = ports;
        this.log = context.log(manifest.unit(), slot);
        this.process = process;
        this.known = known;
        this.secrets = secrets;
    }

    /**
     * Sets up the user and the environment for the probe command of a unit without a process.
     *
     * @throws UncheckedIOException if the user is unknown, so that the probe fails and does not run as root
     */
    public static void setUpProbe(ProcessBuilder probe, Manifest manifest, Map<String, Integer> ports) {
        try {
            ProgramEnvironment.read(manifest).setUpProbe(probe, manifest, ports);
        } catch (IOException e) {
            throw new UncheckedIOException(e.getMessage(), e);
        }
    }

    /** Starts the process itself, with its grown sizes and the value of {@link Launcher#MARK_VARIABLE}. */
    Process start(UnaryOperator<LaunchCommand> withSizes, String marker) throws IOException {
        List<String> argv = new ArrayList<>(manifest.argv());
        if (argv.get(0).endsWith("/java")) {
            argv.addAll(1, MemoryWatch.jvmOptions());
        }
        return launch(argv, withSizes, log, marker);
    }

    /** Starts another command of the manifest, with the value of {@link Launcher#MARK_VARIABLE}. */
    public Process startCommand(List<String> argv, String marker) throws IOException {
        return launch(argv, UnaryOperator.identity(), log, marker);
    }

    /** Reloads a proxy, and returns the exit code or {@link RouteFileUpdater#RELOAD_IGNORED}. */
    public int reloadRoutes() {
        Optional<NginxWorkers> workers =
                process.filter(id -> manifest.canReload()).flatMap(NginxWorkers::of);
        int exitCode = reloadUnchecked();
        return exitCode == 0 && workers.filter(former -> !former.awaitNewOne()).isPresent()
                ? RouteFileUpdater.RELOAD_IGNORED
                : exitCode;
    }

    /** Sends the reload signal or runs the reload command, if there is one. Returns its exit code. */
    private int reloadUnchecked() {
        Optional<String> signal = manifest.signals().reload();
        if (signal.isEmpty()) {
            return manifest.reload().isEmpty() ? 0 : run(manifest.reload());
        }
        process.ifPresent(id -> context.signals().send(signal.get(), id));
        return process.isPresent() ? 0 : -1;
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
            Process command = launch(argv, UnaryOperator.identity(), output, "");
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
    public RouteFileUpdater.Check check() {
        if (manifest.check().isEmpty()) {
            return new RouteFileUpdater.Check(0, "");
        }
        Path outputFile = log.resolveSibling(manifest.unit() + ".check");
        try {
            Files.deleteIfExists(outputFile);
            int exitCode = run(manifest.check(), outputFile);
            byte[] output = Files.exists(outputFile) ? readBeginning(outputFile) : new byte[0];
            appendToLog(output);
            String line = secrets.hideIn(new String(output, StandardCharsets.UTF_8))
                    .strip()
                    .replaceAll("\\s*\\n\\s*", "; ");
            return new RouteFileUpdater.Check(
                    exitCode, line.length() > MAX_REASON_CHARS ? line.substring(0, MAX_REASON_CHARS) : line);
        } catch (IOException e) {
            return new RouteFileUpdater.Check(-1, FileProblem.reason(e));
        }
    }

    /**
     * Appends to the unit's log. A failure is only logged, because a full disk must not change the result of a check.
     */
    private void appendToLog(byte[] output) {
        try {
            Files.write(log, output, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
        } catch (IOException e) {
            LOG.warn(
                    "{}: cannot append the output of the check to its log: {}", manifest.unit(), FileProblem.reason(e));
        }
    }

    private static byte[] readBeginning(Path output) throws IOException {
        try (InputStream bytes = Files.newInputStream(output)) {
            return bytes.readNBytes(MAX_CHECK_BYTES);
        }
    }

    /** Runs the check command and then the reload command. The future returns a message about the outcome. */
    public CompletableFuture<String> reload() {
        String unit = manifest.unit();
        if (!manifest.canReload()) {
            return CompletableFuture.failedFuture(
                    new RefusalException(unit + " has no reload command (expected: one with reload)"));
        }
        return CompletableFuture.supplyAsync(
                () -> {
                    RouteFileUpdater.Check check = check();
                    if (check.exitCode() != 0) {
                        throw new RefusalException("the check of " + unit
                                + " failed, so it was not reloaded; see its log: " + check.output());
                    }
                    int exitCode = reloadUnchecked();
                    if (exitCode != 0) {
                        throw new RefusalException(
                                "the reload of " + unit + " ended with " + exitCode + "; see its log");
                    }
                    return unit + " reloaded";
                },
                context.workers());
    }

    private Process launch(List<String> argv, UnaryOperator<LaunchCommand> change, Path output, String marker)
            throws IOException {
        ProgramEnvironment environment = known.isPresent()
                ? known.get()
                : ProgramEnvironment.read(manifest).hiddenBy(secrets);
        Map<String, String> variables = environment.merge(manifest, ports);
        context.listedAs(manifest).ifPresent(service -> variables.put(ProgramEnvironment.LISTED_AS_VARIABLE, service));
        if (!marker.isEmpty()) {
            variables.put(Launcher.MARK_VARIABLE, marker);
        }
        if (environment.userSwitch().isPresent()) {
            environment.userSwitch().get().requireNoControlOf(context.data().resolve("units"));
            environment.userSwitch().get().requireNoControlOf(context.data().resolve("logs"));
            environment.userSwitch().get().requireNoControlOf(context.archive().root());
        }
        if (environment.account().isPresent()) {
            environment.account().get().own(output);
        }
        // Create no cache directory for checks and reloads, which have no marker. They can be frequent, and may outlast
        // the removal of their unit.
        if (!marker.isEmpty() && !variables.containsKey(ProgramEnvironment.CACHE_VARIABLE)) {
            context.caches()
                    .prepare(manifest.unit(), environment.otherUser())
                    .ifPresent(cache -> variables.put(ProgramEnvironment.CACHE_VARIABLE, cache.toString()));
        }
        LaunchCommand command = change.apply(new LaunchCommand(fill(argv), variables));
        boolean resetsSignals = manifest.signals().stop().isPresent()
                || manifest.signals().reload().isPresent();
        return context.launcher()
                .start(
                        command.argv(),
                        command.environment(),
                        manifest.folder(),
                        output,
                        environment.userSwitch(),
                        resetsSignals);
    }

    private List<String> fill(List<String> argv) throws IOException {
        if (process.isEmpty() && argv.stream().anyMatch(argument -> argument.contains(PortPlaceholders.PID))) {
            throw new IOException("no process is known for " + PortPlaceholders.PID);
        }
        String pid = process.map(id -> Long.toString(id.pid())).orElse("");
        return argv.stream()
                .map(argument -> PortPlaceholders.fill(argument.replace(PortPlaceholders.PID, pid), ports))
                .toList();
    }
}
