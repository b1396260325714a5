// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.unit;

import com.google.gson.JsonObject;
import dev.muster.client.InstanceStatus;
import dev.muster.client.ServiceSnapshot;
import dev.muster.keeper.edge.Routes;
import dev.muster.keeper.incident.Incident;
import dev.muster.keeper.manifest.Manifest;
import dev.muster.keeper.process.Processes;
import dev.muster.keeper.unit.Action.Step;
import dev.muster.reserved.IncidentType;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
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
    private final KeeperContext.RegistryAccess registry;
    private final UnitFile file;
    private final UnitStateMachine machine;
    private final Routes routes;
    private final Map<UnitProcess, ProcessObserver> observers = new HashMap<>();
    private boolean mayStart;

    /** Those of the serving process. Worker threads run them. */
    private volatile UnitPrograms programs;

    private UnitKeeper(Manifest manifest, KeeperContext context, KeeperContext.RegistryAccess registry)
            throws IOException {
        this.manifest = manifest;
        this.context = context;
        this.registry = registry;
        this.file = UnitFile.open(context.data().resolve("units"), manifest.unit());
        Processes host = context.processes();
        this.machine = new UnitStateMachine(
                manifest,
                EarlierUnitFile.complete(file.content(), manifest, context),
                new HostFacts(host.bootId(), host.totalMemory(), host::availableMemory, context.random()),
                context.clock().instant());
        this.programs = new UnitPrograms(machine.serving(), context);
        this.routes = new Routes(
                manifest.routes(),
                Files.createDirectories(context.data().resolve("routes").resolve(manifest.unit())),
                route -> registry.view(route.namespace(), route.service()),
                new RouteProxy(),
                context.clock(),
                context.workers(),
                context.loop());
    }

    /** Resumes the supervision of a unit with the state that the previous keeper process stored. */
    static UnitKeeper resume(Manifest manifest, KeeperContext context, KeeperContext.RegistryAccess registry)
            throws IOException {
        UnitKeeper keeper = new UnitKeeper(manifest, context, registry);
        for (UnitProcess process : keeper.machine.processes()) {
            keeper.observer(process).adopt();
        }
        keeper.programs = new UnitPrograms(keeper.machine.serving(), context);
        keeper.act();
        return keeper;
    }

    @Override
    public Manifest manifest() {
        return manifest;
    }

    @Override
    public boolean isReadyOrEnded() {
        UnitRecord state = machine.summary();
        return state.phase() == Phase.READY || state.gaveUp() || (state.phase() == Phase.DOWN && !state.wanted());
    }

    @Override
    public JsonObject status() {
        UnitProcess serving = machine.serving();
        JsonObject status = UnitStatus.of(
                manifest,
                machine.summary(),
                serving.since(),
                serving.ports(),
                instances(serving).problem(serving.slot()).orElse(""),
                routes.states(),
                now());
        ProcessStatus.addTo(status, machine, manifest, context.processes().totalMemory());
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
        return machine.wantedStart();
    }

    @Override
    public Path log() {
        return context.log(unit(), machine.serving().slot());
    }

    @Override
    public void close() {
        observers.values().forEach(ProcessObserver::close);
        routes.close();
    }

    // ---- events
    // ------------------------------------------------------------------------------------------------------

    @Override
    public void tick(boolean dependenciesAreReady) {
        mayStart = dependenciesAreReady;
        observe();
        if (machine.serving().isServing() || machine.serving().phase() == Phase.DOWN) {
            routes.tick();
        }
        act();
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
        return programs.reload();
    }

    @Override
    public void registered(long start, String claim) {
        List<UnitProcess> all = machine.processes();
        all.stream().filter(process -> process.start() == start).forEach(process -> process.registered(claim));
        // This keeper takes over the instance of a vanished process, so that it can remove it.
        UnitProcess only = all.get(0);
        if (all.size() == 1 && only.start() != start) {
            instances(only).deregister(1 - only.slot());
        } else if (only.phase() == Phase.DOWN && !machine.summary().wanted()) {
            instances(only).deregister(only.slot());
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
        while (true) {
            machine.tick(mayStart, now());
            List<Action> actions = machine.takeActions();
            if (actions.isEmpty()) {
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
            programs = new UnitPrograms(machine.serving(), context);
            forgetEndedProcesses();
        }
    }

    private void save(List<Incident> incidents) {
        try {
            file.write(machine.toContent(incidents));
        } catch (IOException e) {
            LOG.error("cannot write the state of {}; the next keeper process will not know it", unit(), e);
        }
    }

    private void execute(Action action) {
        if (action instanceof Action.OnProcess order) {
            execute(order.step(), order.process());
        } else if (action instanceof Action.Diagnose diagnose) {
            Replacement replacement = diagnose.replacement();
            whenDone(
                    observer(replacement.old())
                            .diagnose(replacement)
                            .exceptionally(failure -> "the bundle is incomplete: " + failure.getMessage()),
                    replacement::diagnosed);
        }
    }

    private void execute(Step step, UnitProcess process) {
        UnitInstances instances = instances(process);
        switch (step) {
            case START -> launch(process);
            case LIST_UP -> instances.register(process.toRecord(), InstanceStatus.UP);
            case LIST_DOWN -> instances.register(process.toRecord(), InstanceStatus.DOWN);
            case LIST_DRAINING -> instances.register(process.toRecord(), InstanceStatus.DRAINING);
            case DEREGISTER -> instances.deregister(process.slot());
            case SWITCH ->
                whenDone(
                        instances.swap(process.slot(), 1 - process.slot()).exceptionally(unknown -> false),
                        applied -> machine.switched(process, applied, now()));
            case STOP -> observer(process).driver().stop(machine.processes().size() == 1);
            case KILL -> observer(process).driver().kill();
            case DUMP_AND_KILL -> observer(process).driver().dumpAndKill();
        }
    }

    private void launch(UnitProcess process) {
        ProcessDriver driver = observer(process).driver();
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

    private void forgetEndedProcesses() {
        List<UnitProcess> remaining = machine.processes();
        observers.forEach((process, observer) -> {
            if (!remaining.contains(process)) {
                observer.close();
                process.ports().values().forEach(context.ports()::release);
            }
        });
        observers.keySet().retainAll(remaining);
        remaining.forEach(process -> process.ports().values().forEach(context.ports()::reserve));
    }

    /** Passes a result to the state machine on the event loop. */
    private <T> void whenDone(CompletableFuture<T> result, Consumer<T> event) {
        var unused = result.thenAcceptAsync(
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
        UnitProcess serving = machine.serving();
        return instances(serving).incident(action.type(), unit() + "." + action.name(), serving.slot(), action.text());
    }

    private void record(Incident incident) {
        LOG.warn("{} {}: {}", incident.type(), unit(), incident.text());
        context.recordIncident(incident);
    }

    private ProcessObserver observer(UnitProcess process) {
        return observers.computeIfAbsent(process, each -> new ProcessObserver(each, machine, context, this::act));
    }

    private UnitInstances instances(UnitProcess process) {
        return new UnitInstances(process.manifest(), registry, context.namespace());
    }

    private Instant now() {
        return context.clock().instant();
    }

    /** The unit in its role as a proxy that reads route files. */
    private final class RouteProxy implements Routes.Proxy {
        @Override
        public Routes.Check check() {
            return programs.check();
        }

        @Override
        public int reload() {
            return programs.reloadUnchecked();
        }

        @Override
        public boolean isRunning() {
            return machine.serving().isServing();
        }

        @Override
        public boolean lacksOwnInstance(ServiceSnapshot list) {
            return registry.lacksOwnInstance(list);
        }

        @Override
        public void routesRejected(String reason) {
            record(incident(new Action.RecordIncident(IncidentType.ROUTES_KEPT_BACK, "routes", reason)));
        }
    }
}
