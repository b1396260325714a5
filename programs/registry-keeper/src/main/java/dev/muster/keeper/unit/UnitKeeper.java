// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.unit;

import dev.muster.client.InstanceStatus;
import dev.muster.host.control.UnitPhase;
import dev.muster.host.control.UnitStatus;
import dev.muster.host.control.UnitStatusBuilder;
import dev.muster.keeper.incident.Incident;
import dev.muster.keeper.manifest.Manifest;
import dev.muster.keeper.process.ProcessId;
import dev.muster.keeper.process.Processes;
import dev.muster.keeper.unit.context.KeeperContext;
import dev.muster.keeper.unit.context.UnitSecrets;
import dev.muster.keeper.unit.deployment.RegistrationPropagation;
import dev.muster.keeper.unit.lifecycle.Action;
import dev.muster.keeper.unit.lifecycle.Action.Step;
import dev.muster.keeper.unit.lifecycle.HostFacts;
import dev.muster.keeper.unit.lifecycle.ManifestOrigin;
import dev.muster.keeper.unit.lifecycle.Phase;
import dev.muster.keeper.unit.lifecycle.ProcessRecord;
import dev.muster.keeper.unit.lifecycle.UnitProcess;
import dev.muster.keeper.unit.probing.ProbeReport;
import dev.muster.keeper.unit.program.BeforeCommand;
import dev.muster.keeper.unit.program.ProcessDriver;
import dev.muster.keeper.unit.program.UnitPrograms;
import dev.muster.keeper.unit.program.UnrecordedProcesses;
import dev.muster.keeper.unit.state.UnitState;
import dev.muster.keeper.unit.state.UnitStateMachine;
import dev.muster.keeper.unit.store.UnitFile;
import dev.muster.reserved.IncidentType;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Supervises one unit: observes its processes, lets {@link UnitStateMachine} decide, and executes the resulting actions.
 * Each decision is on disk before its actions are executed. Confined to the keeper's event loop.
 */
final class UnitKeeper implements Unit {
    private static final Logger LOG = LoggerFactory.getLogger(UnitKeeper.class);

    /** How long the start and restart commands wait for the registry and the routes to show a ready unit. */
    private static final Duration ANNOUNCEMENT = Duration.ofSeconds(5);

    private final KeeperContext context;
    private final KeeperContext.RegistryAccess registry;
    private final UnitFile file;
    private final UnitStateMachine machine;
    private final UnitRoutes routes;
    private final UnitSecrets secrets;
    private final UnitDeployer deployer;
    private final BeforeCommand before;
    private final UnrecordedProcesses unrecorded;
    private final PendingDumps dumps;
    private final long hostBytes;
    private final Map<UnitProcess, ProcessObserver> observers = new HashMap<>();
    private boolean mayStart;

    private boolean isClosed;

    private UnitKeeper(
            Manifest manifest, ManifestOrigin origin, KeeperContext context, KeeperContext.RegistryAccess registry)
            throws IOException {

        this.context = context;
        this.secrets = context.secrets().of(manifest.unit());
        this.registry = registry;
        this.file = UnitFile.open(context.data().resolve("units"), manifest.unit());
        this.unrecorded = new UnrecordedProcesses(manifest.unit(), context);
        this.dumps = new PendingDumps(context.analyzer());
        Processes host = context.processes();
        this.hostBytes = host.totalMemory();
        this.machine = new UnitStateMachine(
                manifest,
                origin,
                LegacyUnitFileUpgrader.complete(file.content(), manifest, context),
                new HostFacts(
                        host.bootId(),
                        hostBytes,
                        host::availableMemory,
                        host::privateMemory,
                        registry::isAway,
                        context.random()),
                context.clock().instant());
        this.routes = new UnitRoutes(
                machine,
                context,
                registry,
                this::programs,
                reason -> record(incident(new Action.RecordIncident(IncidentType.ROUTES_KEPT_BACK, "routes", reason))));
        this.deployer = new UnitDeployer(machine, routes, secrets, context, this::act);
        this.before = new BeforeCommand(manifest.unit(), this::launchBefore, context);
        machine.conditions().requireRouteFiles(routes::haveFilesOf);
    }

    /** Resumes the supervision of a unit with the state that the previous keeper process stored. */
    static UnitKeeper resume(
            Manifest manifest, ManifestOrigin origin, KeeperContext context, KeeperContext.RegistryAccess registry)
            throws IOException {
        UnitKeeper keeper = new UnitKeeper(manifest, origin, context, registry);
        try {
            for (UnitProcess process : keeper.machine.processes()) {
                keeper.observer(process).adopt();
            }
        } catch (IOException e) {
            keeper.close();
            throw e;
        }
        keeper.stopUnrecorded();
        UnitFile.Content stored = keeper.file.content();
        keeper.act();
        keeper.removeSecondInstance(stored);
        return keeper;
    }

    private void stopUnrecorded() {
        List<ProcessId> found = unrecorded.stop(manifest(), machine.firstOwnStart(), processIds());
        if (!found.isEmpty()) {
            machine.unrecordedFound(found);
        }
    }

    private List<ProcessId> processIds() {
        return machine.processes().stream()
                .flatMap(process -> process.id().stream())
                .toList();
    }

    private void removeSecondInstance(UnitFile.Content stored) {
        ProcessRecord second = stored.second();
        if (second != null && stored.lifecycle() == null) {
            ProcessRecord surplus = (second.slot() == 1) == machine.hasSecondId() ? stored.serving() : second;
            new UnitInstanceRegistrar(manifest(), registry, context, !machine.hasSecondId()).takeOverSecond(surplus);
        }
    }

    @Override
    public Manifest manifest() {
        return machine.manifests().inForce();
    }

    @Override
    public boolean isReadyOrEnded() {
        boolean hasNoBudget = machine.summary().gaveUp()
                || (machine.hasFailedToLaunch() && manifest().restart().budget() == 0);
        return isReady() || hasNoBudget || machine.state() == UnitState.STOPPED;
    }

    @Override
    public boolean isReady() {
        return machine.serving().phase() == Phase.READY;
    }

    @Override
    public boolean isWanted() {
        return machine.summary().wanted();
    }

    @Override
    public boolean isDown() {
        return machine.serving().phase() == Phase.DOWN && !before.isRunning() && !unrecorded.areRunning();
    }

    @Override
    public boolean isDraining() {
        return machine.processes().stream()
                .anyMatch(process -> process.phase() == Phase.DRAINING && !process.isDrained(now()));
    }

    @Override
    public boolean isRemoved() {
        return machine.deployments().isRemoved();
    }

    @Override
    public RegistrationPropagation publication() {
        UnitProcess serving = machine.serving();
        boolean isListed = serving.wasReady() && serving.phase() != Phase.STOPPING && serving.phase() != Phase.DOWN;
        return isListed ? instances(serving).publication(context.proxies()) : RegistrationPropagation.DONE;
    }

    @Override
    public Optional<UnitDeployer> deployer() {
        return Optional.of(deployer);
    }

    @Override
    public List<String> secrets() {
        return secrets.values();
    }

    @Override
    public Optional<String> storageProblem() {
        return file.problem();
    }

    @Override
    public ProbeReport probes() {
        UnitProcess serving = machine.serving();
        return observer(serving).findings().report(instances(serving).ownedKey(), serving.phase());
    }

    @Override
    public Map<String, Integer> ports() {
        return machine.serving().ports();
    }

    @Override
    public UnitStatus status() {
        UnitProcess serving = machine.serving();
        UnitStatusBuilder status = CommonStatus.of(
                manifest(),
                machine.summary(),
                serving.since(),
                serving.ports(),
                instances(serving).problem().orElse(""),
                routes.states(),
                now());
        ProcessStatus.addTo(status, machine, manifest(), hostBytes, now());
        instances(serving)
                .listedKey()
                .ifPresent(key -> status.instance(new UnitStatus.Instance(key.namespace(), key.service(), key.id())));
        if (unrecorded.areRunning() && serving.phase() == Phase.DOWN) {
            // Do not report "down" yet, because the stop command returns when it sees that phase.
            status.phase(UnitPhase.STOPPING);
        }
        status.probeWarning(String.join("; ", probes().warnings()));
        status.deployment(deployer.isDeploying() ? deployer.progress() : "");
        status.announcing(isReady()
                && now().isBefore(serving.since().plus(ANNOUNCEMENT))
                && publication().isPending());
        return status.build();
    }

    @Override
    public Duration maxStopTime() {
        return manifest().drain().plus(manifest().grace());
    }

    @Override
    public Duration maxRestartTime() {
        return maxStopTime().plus(manifest().start());
    }

    @Override
    public long wantedStart() {
        return machine.wantedStart();
    }

    @Override
    public Path log() {
        return context.log(unit(), machine.serving().slot());
    }

    @Override
    public void close() {
        isClosed = true;
        observers.values().forEach(ProcessObserver::close);
        routes.close();
    }

    // ---- events
    // ------------------------------------------------------------------------------------------------------

    @Override
    public void tick(boolean dependenciesAreReady) {
        mayStart = dependenciesAreReady;
        unrecorded.tick(now());
        if (!unrecorded.areRunning()) {
            machine.unrecordedExited();
        }
        if (machine.deployments().awaitsPublication()) {
            machine.deployments().published(publication(), now());
        }
        observe();
        before.poll(machine.conditions().preparation().orElse(null), now());
        routes.tick();
        act();
        dumps.analyseDue(machine.processes())
                .forEach(analysis ->
                        whenDone(analysis, report -> report.map(this::incident).ifPresent(this::record)));
    }

    private void observe() {
        machine.processes().forEach(process -> observer(process).observe());
    }

    @Override
    public void start() {
        machine.start(now());
        act();
    }

    @Override
    public void stop() {
        machine.stop(now());
        act();
    }

    @Override
    public void restart() {
        machine.restart(now());
        act();
    }

    @Override
    public void suspend() {
        machine.suspend(now());
        act();
    }

    @Override
    public void halt() {
        machine.halt(now());
        act();
    }

    @Override
    public void remove() {
        machine.deployments().remove(now());
        act();
    }

    @Override
    public void pause(Instant until) {
        machine.pause(until);
        act();
    }

    @Override
    public void resetMemory() {
        machine.resetMemory();
        act();
    }

    @Override
    public CompletableFuture<String> reload() {
        return programs().reload();
    }

    @Override
    public void registered(long start, String claim) {
        List<UnitProcess> all = machine.processes();
        all.stream().filter(process -> process.start() == start).forEach(process -> process.registered(claim));
        // Deregister if the confirmed registration belongs to a process that ended while no keeper ran. The keeper has
        // taken over that instance only in order to remove it.
        UnitProcess only = all.get(0);
        if ((only.start() != start && !only.wasReady()) || (only.phase() == Phase.DOWN && !machine.shouldRun())) {
            instances(only).deregister();
        }
        save(List.of());
    }

    @Override
    public void notRegistered(long start, String reason) {
        record(incident(new Action.RecordIncident(IncidentType.NOT_LISTED, Long.toString(start), reason)));
    }

    // ---- actions
    // -----------------------------------------------------------------------------------------------------

    /** Stores each decision and then executes its actions, until there are no more actions. */
    private void act() {
        while (!isClosed) {
            machine.tick(mayStart, now());
            List<Action> actions = machine.takeActions();
            if (actions.isEmpty()) {
                if (observers.size() > machine.processes().size()) {
                    forgetEndedProcesses();
                }
                save(List.of());
                return;
            }
            List<Incident> incidents = actions.stream()
                    .filter(Action.RecordIncident.class::isInstance)
                    .map(action -> incident((Action.RecordIncident) action))
                    .toList();
            save(incidents);
            incidents.forEach(this::record);
            actions.forEach(this::execute);

            forgetEndedProcesses();
        }
    }

    private void save(List<Incident> incidents) {
        file.write(machine.toContent(incidents));
        if (file.problem().isPresent()) {
            processIds().forEach(unrecorded::note);
        }
    }

    private void execute(Action action) {
        if (action instanceof Action.OnProcess order) {
            execute(order.step(), order.process());
        } else if (action instanceof Action.QuoteLog) {
            deployer.quoteLog();
        } else if (action instanceof Action.Diagnose diagnose) {
            whenDone(
                    observer(diagnose.process())
                            .diagnose(diagnose)
                            .exceptionally(failure -> "the bundle is incomplete: " + failure.getMessage()),
                    diagnose.done().andThen(summary -> dumps.add(diagnose)));
        }
    }

    private void execute(Step step, UnitProcess process) {
        UnitInstanceRegistrar instances = instances(process);
        switch (step) {
            case START -> launch(process);
            case LIST_UP -> instances.register(process.toRecord(), InstanceStatus.UP);
            case LIST_DOWN -> instances.register(process.toRecord(), InstanceStatus.DOWN);
            case LIST_DRAINING -> instances.register(process.toRecord(), InstanceStatus.DRAINING);
            case DEREGISTER -> instances.deregister();

            case STOP -> observer(process).driver().stop(machine.processes().size() == 1);
            case KILL -> observer(process).driver().kill();
            case DUMP_AND_KILL -> observer(process).driver().dumpAndKill();
        }
    }

    private void launch(UnitProcess process) {
        ProcessDriver driver = observer(process).driver();
        Path log = context.log(unit(), process.slot());
        leaveLogsOfDefaultUser(process.manifest(), log);
        context.logs().guard(log);
        if (machine.deployments().isTrying(process)) {
            deployer.launching(log);
        }
        try {
            driver.prepare();
            save(List.of());
            whenDone(driver.launch(), ended -> observe());
            if (process.id().isPresent()) {
                machine.started(process, now());
            }
        } catch (IOException e) {
            machine.startFailed(process, String.valueOf(e.getMessage()), now());
        }
    }

    private Process launchBefore(Manifest target, String marker) throws IOException {
        int slot = machine.serving().slot();
        // Use the log slot that no running process writes to.
        int free = machine.serving().phase() == Phase.DOWN ? slot : 1 - slot;
        leaveLogsOfDefaultUser(target, context.log(unit(), free));
        deployer.launching(context.log(unit(), free));
        return new UnitPrograms(target, free, secrets, context)
                .startCommand(target.launch().before(), marker);
    }

    /**
     * Sets aside the logs of the default user if the unit runs as another user. Through an open file descriptor, a
     * process of the default user could otherwise read the unit's output and forge memory errors.
     */
    private void leaveLogsOfDefaultUser(Manifest manifest, Path log) {
        Optional<String> user = manifest.defaultUser();
        if (user.isPresent() && !user.equals(manifest.launch().user())) {
            try {
                context.logs().setAside(log, user.get());
                context.logs().setAside(context.failedLog(unit()), user.get());
            } catch (IOException e) {
                LOG.warn("{}: cannot replace the log that user {} has had: {}", unit(), user.get(), e.toString());
            }
        }
    }

    private UnitPrograms programs() {
        UnitProcess serving = machine.serving();
        return serving.phase() == Phase.DOWN
                ? new UnitPrograms(machine.activeManifest(), serving.slot(), secrets, context)
                : observer(serving).driver().programs();
    }

    private void forgetEndedProcesses() {
        List<UnitProcess> remaining = machine.processes();
        observers.forEach((process, observer) -> {
            if (!remaining.contains(process)) {
                observer.close();
                process.ports().values().forEach(context.ports()::release);
            }
        });
        observers.keySet().retainAll(remaining);
        IntStream.of(0, 1)
                .filter(slot -> remaining.stream()
                        .noneMatch(process -> process.slot() == slot && process.phase() != Phase.DOWN))
                .forEach(slot -> context.logs().release(context.log(unit(), slot)));
        remaining.forEach(process -> process.ports().values().forEach(context.ports()::reserve));
    }

    /** Passes a result to the state machine on the event loop. */
    private <T> void whenDone(CompletableFuture<T> result, Consumer<T> event) {
        var _ = result.thenAcceptAsync(
                        value -> {
                            event.accept(value);
                            act();
                        },
                        context.loop())
                .exceptionally(failure -> {
                    if (!(failure.getCause() instanceof RejectedExecutionException)) {
                        LOG.error("cannot process an event of {}; please report this", unit(), failure);
                    }
                    return null;
                });
    }

    private Incident incident(Action.RecordIncident action) {
        Map<String, String> fields = new TreeMap<>(action.fields());
        fields.replaceAll((name, value) -> secrets.hideIn(value));
        return instances(machine.serving())
                .incident(action.type(), unit() + "." + action.name(), secrets.hideIn(action.text()))
                .withFields(fields);
    }

    private void record(Incident incident) {
        boolean isRoutine = incident.type().equals(IncidentType.DEPLOYMENT_STARTED.name())
                || incident.type().equals(IncidentType.DEPLOYMENT_SUCCEEDED.name());
        LOG.atLevel(isRoutine ? Level.INFO : Level.WARN).log("{} {}: {}", incident.type(), unit(), incident.text());
        context.recordIncident(incident);
    }

    private ProcessObserver observer(UnitProcess process) {
        return observers.computeIfAbsent(
                process, each -> new ProcessObserver(each, machine, secrets, context, this::act));
    }

    private UnitInstanceRegistrar instances(UnitProcess process) {
        return new UnitInstanceRegistrar(process.manifest(), registry, context, machine.hasSecondId());
    }

    private Instant now() {
        return context.clock().instant();
    }
}
