// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.unit.program;

import dev.muster.config.VariableParser;
import dev.muster.keeper.manifest.PortPlaceholders;
import dev.muster.keeper.manifest.ProgramFiles;
import dev.muster.keeper.memory.ReportedErrorPosition;
import dev.muster.keeper.process.Exit;
import dev.muster.keeper.process.Launcher;
import dev.muster.keeper.process.PidFile;
import dev.muster.keeper.process.ProcessFamily;
import dev.muster.keeper.process.ProcessId;
import dev.muster.keeper.process.Processes;
import dev.muster.keeper.process.UnitUser;
import dev.muster.keeper.unit.context.KeeperContext;
import dev.muster.keeper.unit.context.UnitPorts;
import dev.muster.keeper.unit.context.UnitSecrets;
import dev.muster.keeper.unit.lifecycle.Phase;
import dev.muster.keeper.unit.lifecycle.UnitProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts, finds and signals the operating system processes of one {@link UnitProcess}. Confined to the keeper's event
 * loop.
 */
public final class ProcessDriver {
    private static final Logger LOG = LoggerFactory.getLogger(ProcessDriver.class);
    private static final Duration LOOKUP_RETRY = Duration.ofSeconds(30);
    private static final Exit SUCCESS = new Exit(Exit.Cause.EXIT, 0);

    private final UnitProcess process;
    private final UnitSecrets secrets;
    private final KeeperContext context;
    private final Processes processes;
    private final Optional<PidFile> pidFile;
    private final UnitUser user;
    private final long oomKills;

    /** The child process, while it runs and if this keeper started it. Other processes are polled. */
    private @Nullable Process child;

    /** The process and its descendants. Empty after the exit, because the kernel reuses session ids. */
    private Optional<ProcessFamily> family = Optional.empty();

    private @Nullable Exit exit;

    /**
     * The running stop command. The process does not count as exited until this has ended, because it could affect the
     * next process.
     */
    private @Nullable Process stopCommand;

    /** The variables and the user of the process; empty until it is started or adopted. */
    private Optional<ProgramEnvironment> environment = Optional.empty();

    private Instant nextLookup = Instant.MIN;

    public ProcessDriver(UnitProcess process, UnitSecrets secrets, KeeperContext context) {
        this.process = process;
        this.secrets = secrets;
        this.context = context;
        this.processes = context.processes();
        this.user = UnitUser.of(process.manifest().launch().user());
        this.pidFile = process.manifest().pidFile().map(path -> new PidFile(path, processes, user));
        this.oomKills = processes.oomKills();
    }

    /** The programs of the manifest, for this process. */
    public UnitPrograms programs() {
        return environment
                .map(known -> new UnitPrograms(process, known, secrets, context))
                .orElseGet(() -> new UnitPrograms(process.manifest(), process.slot(), secrets, context));
    }

    public void setUpProbe(ProcessBuilder probe) {
        environment.orElseThrow().setUpProbe(probe, process.manifest(), process.ports());
    }

    /** Determines the variables and the user of an adopted process. Until that succeeds, the process is not probed. */
    public void lookUpEnvironment(Instant now) {
        if (environment.isEmpty() && now.isAfter(nextLookup)) {
            try {
                environment = Optional.of(ProgramEnvironment.adopted(process.manifest(), process.id(), processes)
                        .hiddenBy(secrets));
            } catch (IOException e) {
                nextLookup = now.plus(LOOKUP_RETRY);
                LOG.warn("{} is not probed for now: {}", process.manifest().unit(), e.getMessage());
            }
        }
    }

    public boolean knowsEnvironment() {
        return environment.isPresent();
    }

    /**
     * Determines the environment, ports and launch data, which must be in the unit's file before the process is
     * launched.
     */
    public void prepare() throws IOException {
        environment = Optional.of(ProgramEnvironment.read(process.manifest()).hiddenBy(secrets));
        process.allocated(new UnitPorts(process.manifest(), context.ports()).allocate(process.ports(), false));
        process.launchingWith(ProgramFiles.stamps(process.manifest()));
        process.launching(
                pidFile.isPresent() ? pidFile.get().beforeLaunch() : PidFile.Launch.UNKNOWN,
                ReportedErrorPosition.atEndOf(context.log(process.manifest().unit(), process.slot())),
                VariableParser.digest(environment.get().variables()));
    }

    /** Starts the program. The future completes when that ends. */
    public CompletableFuture<?> launch() throws IOException {
        Process started = programs()
                .start(process::withSizes, context.marker(process.manifest().unit(), process.start()));
        child = started;
        // If the process has ended already, an id that matches no process stands for it.
        ProcessId id = processes.find(started.pid()).orElse(new ProcessId("", started.pid(), 0));
        family = Optional.of(ProcessFamily.ofLeader(processes, id));
        if (pidFile.isEmpty()) {
            process.identified(id);
        }
        return started.onExit();
    }

    /** Looks for what the previous keeper has left running. Returns whether anything remains to be supervised. */
    public boolean adopt() {
        if (process.phase() == Phase.STOPPING) {
            killStopCommand();
        }
        Optional<ProcessId> stored = process.id();
        if (stored.filter(processes::isAlive).isPresent()) {
            follow(stored.get());
            return true;
        }
        followPidFile();
        if (family.isPresent()) {
            return true;
        }
        // Session ids are reused, so only the marker variable proves that the session still belongs to the unit.
        Optional<ProcessId> oldest = findMarked().stream()
                .filter(id -> stored.isEmpty()
                        || processes.sessionOf(id) == stored.get().pid())
                .findFirst();
        if (oldest.isEmpty()) {
            // Kill leftover processes, as after a crash that the keeper observes.
            strays().forEach(context.signals()::kill);
            return false;
        }
        ProcessId found = oldest.get();
        long session = processes.sessionOf(found);
        if (stored.isEmpty() && pidFile.isPresent()) {
            family = Optional.of(ProcessFamily.ofDaemon(processes, found, process.launch(), user));
            return true;
        }
        if (session == found.pid()) {
            follow(found);
            return true;
        }
        // The process has ended, and has left others behind.
        family = stored.map(leader -> ProcessFamily.ofLeader(processes, leader))
                .or(() -> Optional.of(ProcessFamily.ofDaemon(processes, found, process.launch(), user)));
        if (!process.isRetiring()) {
            kill();
            family = Optional.empty();
        }
        return family.isPresent();
    }

    /**
     * Follows a daemon that has appeared, or has taken over from an ended one, as in a binary upgrade of nginx.
     */
    public void followPidFile() {
        reapChild();
        Optional<ProcessId> known = process.id();
        if (pidFile.isEmpty()
                || child != null
                || exit != null
                || known.filter(processes::isAlive).isPresent()) {
            return;
        }
        Optional<ProcessId> daemon = pidFile.get()
                .read(process.launch())
                .filter(id -> known.isEmpty() || known.get().pid() != id.pid());
        daemon.ifPresent(this::follow);
        if (daemon.isPresent() && process.phase() == Phase.STOPPING) {
            terminate();
        }
    }

    private void follow(ProcessId id) {
        LOG.info("{}: adopted the running process {}", process.manifest().unit(), id.pid());
        process.identified(id);
        family = Optional.of(
                pidFile.isPresent()
                        ? ProcessFamily.ofDaemon(processes, id, process.launch(), user)
                        : ProcessFamily.ofLeader(processes, id));
    }

    /**
     * Returns the exit once the process has ended. After a planned stop, it also waits until the remaining processes of
     * the session have ended.
     */
    public Optional<Exit> pollExit(Instant now) {
        reapChild();
        reapStopCommand();
        boolean isGone =
                child == null && process.id().map(id -> !processes.isAlive(id)).orElse(!process.isActive());
        if (exit == null && isGone) {
            Optional<ProcessId> gone = process.id();
            followPidFile();
            exit = process.id().equals(gone) ? Exit.UNKNOWN : null;
        }
        if (process.phase() == Phase.STOPPING
                && now.isAfter(process.since().plus(process.manifest().grace().dividedBy(2)))) {
            family.ifPresent(ProcessFamily::terminateBelowShells);
        }
        boolean othersRemain = false;
        if (exit != null && process.isRetiring() && family.isPresent()) {
            othersRemain = family.get().terminateOrphans();
        }
        if (exit == null || othersRemain || stopCommand != null) {
            return Optional.empty();
        }
        // Kill what is left after a crash, because it would keep ports and files open.
        kill();
        family = unknownDaemon().map(daemon -> ProcessFamily.ofDaemon(processes, daemon, process.launch(), user));
        return family.isPresent() ? Optional.empty() : Optional.ofNullable(exit);
    }

    /**
     * Finds a daemon whose pid was never recorded. It may have left its starter's session before the start was
     * abandoned.
     */
    private Optional<ProcessId> unknownDaemon() {
        return pidFile.filter(file -> process.id().isEmpty())
                .flatMap(file -> file.read(process.launch())
                        .or(() -> findMarked().stream().findFirst()));
    }

    private List<ProcessId> findMarked() {
        return context.findMarked(process.manifest().unit(), process.start()).stream()
                .filter(user::mayHaveStarted)
                .toList();
    }

    private void reapChild() {
        Process ended = child;
        if (ended != null && !ended.isAlive()) {
            child = null;
            Exit result = Exit.ofChild(ended.exitValue(), processes.oomKills() > oomKills);
            exit = pidFile.isPresent() && result.equals(SUCCESS) ? null : result;
        }
    }

    /**
     * Runs the stop command, or sends the stop signal. While the unit has two processes, a command without a port or
     * pid placeholder is not used, because it could stop the wrong process.
     */
    public void stop(boolean isAlone) {
        includeStrays();
        if (process.manifest().stop().isEmpty()
                || !(isAlone || process.manifest().stop().stream().anyMatch(PortPlaceholders::hasPort))) {
            terminate();
            return;
        }
        try {
            stopCommand = programs().startCommand(process.manifest().stop(), stopMarker());
        } catch (IOException e) {
            LOG.warn("{}: cannot run the stop command: {}", process.manifest().unit(), e.getMessage());
            terminate();
        }
    }

    private void reapStopCommand() {
        Process ended = stopCommand;
        if (ended != null && !ended.isAlive()) {
            stopCommand = null;
            LOG.info("{}: the stop command ended with {}", process.manifest().unit(), ended.exitValue());
            if (ended.exitValue() != 0) {
                terminate();
            }
        }
    }

    /**
     * Kills the stop command by its marker, which also finds its children and a stop command of the previous keeper.
     */
    private void killStopCommand() {
        processes.findMarked(Launcher.MARK_VARIABLE + "=" + stopMarker()).forEach(context.signals()::kill);
    }

    private String stopMarker() {
        return context.marker(process.manifest().unit(), process.start()) + "/stop";
    }

    private void terminate() {
        family.ifPresent(known -> {
            known.stopWith(process.manifest().signals().stop());
            known.terminate();
        });
    }

    /** Adds the descendants that have left the session to the family. They are found by their marker. */
    private void includeStrays() {
        family.ifPresent(known -> known.include(strays()));
    }

    private List<ProcessId> strays() {
        return process.manifest().keepsDetached() ? List.of() : findMarked();
    }

    public void kill() {
        if (process.id().isPresent()) {
            includeStrays();
        }
        if (stopCommand != null) {
            stopCommand.destroyForcibly();
            killStopCommand();
        }
        family.ifPresent(ProcessFamily::kill);
    }

    public void dumpAndKill() {
        Optional<ProcessId> jvm = process.jvm().process().or(process::id);
        Path log = context.log(process.manifest().unit(), process.slot());
        Path dump =
                context.data().resolve("dumps").resolve(process.manifest().unit() + "." + process.start() + ".threads");
        context.workers().execute(() -> {
            jvm.ifPresent(id -> new ThreadDumpWriter(processes, context.signals()).write(id, log, dump));
            context.loop().execute(this::kill);
        });
    }
}
