// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.unit;

import com.google.gson.JsonObject;
import dev.muster.client.InstanceStatus;
import dev.muster.config.Values;
import dev.muster.keeper.edge.Routes;
import dev.muster.keeper.manifest.Manifest;
import dev.muster.keeper.memory.LaunchCommand;
import dev.muster.keeper.memory.Replacement.EventType;
import dev.muster.keeper.process.Exit;
import dev.muster.keeper.process.ProcessId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Supervises one unit: observes its processes, lets {@link UnitStateMachine} decide, and executes the resulting actions.
 * Each decision is on disk before its actions are executed. Confined to the keeper's event loop.
 */
final class UnitKeeper implements Unit {
    private static final Logger LOG = LoggerFactory.getLogger(UnitKeeper.class);

    private final Manifest manifest;
    private final KeeperContext context;
    private final UnitFile file;
    private final UnitPrograms programs;
    private final UnitPorts unitPorts;
    private final UnitInstances instances;
    private final UnitProbes probes;
    private final ReplacementProcess secondProcess;
    private final UnitStateMachine stateMachine;
    private final MemoryRecovery memoryRecovery;
    private final Routes routes;

    private String claim;
    /** Volatile, like {@code slot}, because worker threads read it when they run a command of the unit. */
    private volatile Map<String, Integer> ports;
    /** 0 or 1: selects one of the unit's two instance names. */
    private volatile int slot;
    /** The running process if this keeper started it. Adopted processes are polled instead. */
    private @Nullable Process child;

    /** Tells operators why the last process had to be killed; empty if it ended by itself. */
    private String exitNote = "";

    private boolean killedAfterGrace;
    private long oomKills;
    private boolean swapped;

    private UnitKeeper(Manifest manifest, KeeperContext context, KeeperContext.RegistryAccess registry, UnitFile file)
            throws IOException {
        this.manifest = manifest;
        this.context = context;
        this.file = file;
        this.programs = new UnitPrograms(manifest, context);
        this.unitPorts = new UnitPorts(manifest, context.ports());
        this.instances = new UnitInstances(manifest, registry, context.namespace());
        this.probes = new UnitProbes(manifest, context);
        this.secondProcess = new ReplacementProcess(manifest.unit(), context, programs, unitPorts, instances, probes);
        this.oomKills = context.processes().oomKills();
        ProcessAdoption adoption = new ProcessAdoption(manifest, context, programs);
        UnitFile.Content content = adoption.resolveReplacement(file.content());
        this.claim = content.claim();
        this.slot = content.slot();
        UnitRecord record = content.memo();
        ProcessId running = adoption.findRunning(record);
        this.ports = unitPorts.allocate(content.ports(), running != null);
        this.stateMachine = UnitStateMachine.resume(
                manifest, record, running, context.processes().bootId(), now(), context.random());
        MemoryRecord memory = content.growth();
        this.memoryRecovery = new MemoryRecovery(manifest, context, this, memory == null ? MemoryRecord.NONE : memory);
        this.routes = new Routes(
                manifest.routes(),
                Files.createDirectories(context.data().resolve("routes").resolve(manifest.unit())),
                route -> registry.view(route.namespace(), route.service()),
                new RouteProxy(),
                context.clock(),
                context.workers(),
                context.loop());
        if (running != null) {
            LOG.info("{}: adopted the running process {}", manifest.unit(), running.pid());
        }
    }

    /** Resumes the supervision of a unit with the state that the previous keeper process stored. */
    static UnitKeeper resume(Manifest manifest, KeeperContext context, KeeperContext.RegistryAccess registry)
            throws IOException {
        UnitKeeper keeper = new UnitKeeper(
                manifest, context, registry, UnitFile.open(context.data().resolve("units"), manifest.unit()));
        keeper.executeActions();
        return keeper;
    }

    @Override
    public Manifest manifest() {
        return manifest;
    }

    @Override
    public boolean isReadyOrEnded() {
        return stateMachine.phase() == Phase.READY || stateMachine.toRecord().gaveUp() || isStoppedOrGivenUp();
    }

    @Override
    public JsonObject status() {
        JsonObject status = UnitStatus.of(
                manifest,
                stateMachine.toRecord(),
                stateMachine.since(),
                ports,
                instances.problem(slot).orElse(""),
                routes.states(),
                now());
        status.addProperty("end", exitNote);
        return status;
    }

    @Override
    public Duration maxStopTime() {
        return manifest.drain().plus(manifest.grace());
    }

    @Override
    public Duration maxRestartTime() {
        return maxStopTime().plus(manifest.start());
    }

    @Override
    public long wantedStart() {
        return stateMachine.wantedStart();
    }

    @Override
    public Path log() {
        return programs.log(slot);
    }

    /** The log file of either process of the unit. */
    Path logOf(ProcessId process) {
        return programs.log(stateMachine.process().filter(process::equals).isPresent() ? slot : 1 - slot);
    }

    @Override
    public void close() {
        memoryRecovery.close();
        routes.close();
    }

    // ---- observe --------------------------------------------------------------------------------------------------

    @Override
    public void tick(boolean mayStart) {
        findProcessByPidFile();
        pollAdoptedProcess();
        if (secondProcess.isAdoptedAndEnded()) {
            handleSecondProcessExit();
        }
        memoryRecovery.tick(now());
        probe();
        if (isServing() || stateMachine.phase() == Phase.DOWN) {
            routes.tick();
        }
        stateMachine.tick(mayStart, now());
        executeActions();
    }

    private void pollAdoptedProcess() {
        Optional<ProcessId> process = stateMachine.process();
        if (child == null && process.isPresent() && !context.processes().isAlive(process.get())) {
            handleExit(process.get(), Exit.UNKNOWN);
        }
    }

    /** Called on any thread. */
    private void childExited(Process process) {
        var unused = CompletableFuture.runAsync(() -> handleChildExit(process), context.loop())
                .exceptionally(failure -> {
                    LOG.error("cannot handle the end of a process of {}; please report this", unit(), failure);
                    return null;
                });
    }

    private void handleChildExit(Process ended) {
        if (secondProcess.isChild(ended)) {
            handleSecondProcessExit();
            executeActions();
            return;
        }
        if (child != ended) {
            return;
        }
        child = null;
        long kills = context.processes().oomKills();
        Exit exit = Exit.ofChild(ended.exitValue(), kills > oomKills);
        oomKills = kills;
        Optional<ProcessId> process = stateMachine.process();
        if (process.isPresent()) {
            handleExit(process.get(), exit);
        } else if (manifest.pidFile().isEmpty() || !exit.equals(new Exit(Exit.Cause.EXIT, 0))) {
            stateMachine.startFailed("the start: " + exit, now());
        }
        // Restarts immediately instead of at the next tick. Dependencies do not matter: this is not the first start.
        stateMachine.tick(false, now());
        executeActions();
    }

    private void handleExit(ProcessId process, Exit exit) {
        LOG.info("{}: process {} ended: {}", manifest.unit(), process.pid(), exit);
        exitNote = killedAfterGrace
                ? "it did not end within its grace of " + Values.text(manifest.grace()) + " and was killed"
                : "";
        // Remaining child processes would keep ports and files open.
        context.signals().killSession(process);
        if (!memoryRecovery.ownProcessExited()) {
            stateMachine.exited(exit, now());
        }
    }

    private void handleSecondProcessExit() {
        secondProcess.kill();
        secondProcess.remove();
        memoryRecovery.secondProcessExited();
    }

    private void findProcessByPidFile() {
        if (child == null
                && stateMachine.phase() == Phase.STARTING
                && stateMachine.process().isEmpty()) {
            programs.findByPidFile().ifPresent(id -> stateMachine.started(id, now()));
        }
    }

    private void probe() {
        UnitProbes.Listener listener = new UnitProbes.Listener() {
            @Override
            public void ready(boolean ready) {
                update(machine -> machine.readinessProbed(ready, now()));
            }

            @Override
            public void hung(String reason) {
                update(machine -> machine.hung(reason, now()));
            }
        };
        stateMachine
                .process()
                .ifPresent(process -> probes.probe(stateMachine.phase(), process, ports, now(), listener));
    }

    // ---- commands -------------------------------------------------------------------------------------------------

    @Override
    public void start() {
        update(machine -> machine.start(now()));
    }

    @Override
    public void stop() {
        update(machine -> machine.stop(now()));
    }

    @Override
    public void restart() {
        update(machine -> machine.restart(now()));
    }

    @Override
    public void pause(Instant until) {
        update(machine -> machine.pause(until));
    }

    /** Applies an event to the state machine and executes the resulting actions. */
    void update(Consumer<UnitStateMachine> event) {
        event.accept(stateMachine);
        executeActions();
    }

    @Override
    public CompletableFuture<String> reload() {
        return programs.reload(ports, slot);
    }

    // ---- actions --------------------------------------------------------------------------------------------------

    /** Stores each decision and then executes its actions, until there are no more actions. */
    private void executeActions() {
        List<Action> actions = stateMachine.takeActions();
        save();
        while (!actions.isEmpty()) {
            actions.forEach(this::execute);
            actions = stateMachine.takeActions();
            save();
        }
    }

    /** Writes the present state to the unit's file. */
    void save() {
        try {
            file.write(new UnitFile.Content(
                    stateMachine.toRecord(), ports, claim, slot, secondProcess.current(), memoryRecovery.toRecord()));
        } catch (IOException e) {
            LOG.error("cannot write the state of {}; the next keeper process will not know it", unit(), e);
        }
    }

    private void execute(Action action) {
        if (action instanceof Action.RecordIncident incident) {
            recordIncident(incident.type(), unit() + "." + incident.start(), incident.text());
        } else if (action instanceof Action.Start start) {
            startProcess(start.number());
        } else if (action instanceof Action.Register register) {
            instances.register(ownProcess(), register.up() ? InstanceStatus.UP : InstanceStatus.DOWN);
        } else if (action instanceof Action.Drain) {
            instances.register(ownProcess(), InstanceStatus.DRAINING);
        } else if (action instanceof Action.Deregister) {
            claim = "";
            instances.deregister(slot);
        } else if (action instanceof Action.Stop) {
            stopProcess();
        } else if (action instanceof Action.Kill) {
            kill();
        } else if (action instanceof Action.DumpAndKill) {
            dumpAndKill();
        }
    }

    /** Appends an incident to the journal. */
    void recordIncident(IncidentType type, String id, String text) {
        LOG.warn("{} {}: {}", type, unit(), text);
        context.recordIncident(instances.incident(type, id, slot, text));
    }

    private void startProcess(long number) {
        claim = "";
        killedAfterGrace = false;
        probes.reset();
        try {
            ports = unitPorts.allocate(ports, false);
            Process started = programs.start(launchCommand(), ports, slot, number);
            child = started;
            var unused = started.onExit().thenAccept(this::childExited);
            if (manifest.pidFile().isEmpty()) {
                // If the process has already ended, an id that matches no process stands for it until the exit
                // callback.
                ProcessId ended = new ProcessId("", started.pid(), 0);
                stateMachine.started(context.processes().find(started.pid()).orElse(ended), now());
            }
        } catch (IOException e) {
            stateMachine.startFailed(String.valueOf(e.getMessage()), now());
        }
    }

    private void stopProcess() {
        if (!manifest.stop().isEmpty()) {
            Map<String, Integer> currentPorts = ports;
            int currentSlot = slot;
            context.workers().execute(() -> {
                int exitCode = programs.run(manifest.stop(), currentPorts, currentSlot);
                LOG.info("{}: the stop command ended with {}", unit(), exitCode);
            });
        } else {
            stateMachine.process().ifPresent(context.signals()::terminate);
        }
        exitIfNothingRuns();
    }

    private void kill() {
        killedAfterGrace = stateMachine.phase() == Phase.STOPPING;
        stateMachine.process().ifPresent(context.signals()::killSession);
        Process starting = child;
        if (stateMachine.process().isEmpty() && starting != null) {
            starting.destroyForcibly();
        }
        exitIfNothingRuns();
    }

    /** Ends the unit immediately if no process is known, for example if a daemon never wrote its pid file. */
    private void exitIfNothingRuns() {
        if (stateMachine.process().isEmpty() && child == null) {
            stateMachine.exited(Exit.UNKNOWN, now());
        }
    }

    private void dumpAndKill() {
        Optional<ProcessId> process = stateMachine.process();
        if (process.isEmpty()) {
            kill();
            return;
        }
        Path log = log();
        Path dump = context.data()
                .resolve("dumps")
                .resolve(unit() + "." + stateMachine.toRecord().starts() + ".threads");
        context.workers().execute(() -> {
            new ThreadDumpWriter(context.processes(), context.signals()).write(process.get(), log, dump);
            context.signals().killSession(process.get());
        });
    }

    // ---- routes ---------------------------------------------------------------------------------------------------

    /** The unit in its role as a proxy that reads route files. */
    private final class RouteProxy implements Routes.Proxy {
        @Override
        public Routes.Check check() {
            return programs.check(ports, slot);
        }

        @Override
        public int reload() {
            return manifest.reload().isEmpty() ? 0 : programs.run(manifest.reload(), ports, slot);
        }

        @Override
        public boolean isRunning() {
            return isServing();
        }

        @Override
        public void routesRejected(String reason) {
            recordIncident(IncidentType.ROUTES_KEPT_BACK, unit() + ".routes", reason);
        }
    }

    // ---- operations for the memory recovery -----------------------------------------------------------------------

    /** The launch command of the manifest with the memory sizes that earlier recoveries found. */
    LaunchCommand launchCommand() {
        return programs.launchCommand(memoryRecovery.sizes());
    }

    /** Whether the unit has a fixed port, so that two of its processes cannot run at the same time. */
    boolean hasFixedPort() {
        return unitPorts.hasFixedPort();
    }

    boolean isServing() {
        return stateMachine.phase() == Phase.READY || stateMachine.phase() == Phase.UNREADY;
    }

    boolean isPaused() {
        return stateMachine.toRecord().pausedUntil() > now().toEpochMilli();
    }

    /** Whether no process runs because an operator stopped the unit or the keeper gave it up. */
    boolean isStoppedOrGivenUp() {
        UnitRecord record = stateMachine.toRecord();
        return stateMachine.phase() == Phase.DOWN && (record.gaveUp() || !record.wanted());
    }

    boolean isAdopted() {
        return child == null;
    }

    /** Whether the processes have swapped roles, so that the second process is the old one. */
    boolean isSwapped() {
        return swapped;
    }

    Optional<ProcessId> process() {
        return stateMachine.process();
    }

    /** Starts a second process and registers it as DOWN. Returns whether it started. */
    boolean startSecondProcess(LaunchCommand command) {
        swapped = swapped && secondProcess.current() != null;
        return secondProcess.start(
                command, stateMachine.toRecord().starts() + 1, 1 - slot, this::save, this::childExited);
    }

    /** Probes the readiness of the second process if the next probe is due. */
    void probeReplacement(Runnable onReady) {
        secondProcess.probe(now(), onReady);
    }

    /** Sets the second process to UP and the unit's own process to DRAINING, in one batch. */
    CompletableFuture<EventType> swapRegistrations() {
        return instances.swap(1 - slot, slot);
    }

    /** Swaps the roles of the unit's own process and the second process. */
    void swapProcesses() {
        ReplacementProcess.UnitProcess next =
                secondProcess.swapWith(new ReplacementProcess.UnitProcess(ownProcess(), child));
        child = next.child();
        slot = next.record().slot();
        claim = next.record().claim();
        ports = next.record().ports();
        swapped = !swapped;
        probes.reset();
        stateMachine.replacedBy(
                Objects.requireNonNull(next.record().process()), next.record().start(), now());
        save();
    }

    void registerAsUp() {
        instances.register(ownProcess(), InstanceStatus.UP);
    }

    void killSecondProcess() {
        secondProcess.kill();
    }

    // ---- results of registrations ---------------------------------------------------------------------------------

    @Override
    public void registered(long start, String newClaim) {
        if (start == stateMachine.toRecord().starts()) {
            claim = newClaim;
            save();
        } else if (secondProcess.registered(start, newClaim)) {
            save();
        }
    }

    @Override
    public void notRegistered(long start, String reason) {
        recordIncident(IncidentType.NOT_LISTED, unit() + "." + start, reason);
    }

    private ProcessRecord ownProcess() {
        return new ProcessRecord(
                stateMachine.toRecord().starts(), slot, stateMachine.process().orElse(null), ports, claim);
    }

    private Instant now() {
        return context.clock().instant();
    }
}
