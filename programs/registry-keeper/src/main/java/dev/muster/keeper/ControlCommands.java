// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper;

import static dev.muster.keeper.control.TaskWaiter.waitFor;

import dev.muster.client.InstanceKey;
import dev.muster.config.SecretVariables;
import dev.muster.host.control.ControlAnswer;
import dev.muster.host.control.HistoryAnswer;
import dev.muster.host.control.IncidentList;
import dev.muster.host.control.LogFile;
import dev.muster.host.control.RefusalException;
import dev.muster.host.control.Request;
import dev.muster.host.control.RequestHandler;
import dev.muster.host.control.RolloutAnswer;
import dev.muster.host.control.RolloutProgress;
import dev.muster.host.control.ShutdownProgress;
import dev.muster.host.control.UnitList;
import dev.muster.host.control.UnitPhase;
import dev.muster.host.control.UnitStatus;
import dev.muster.host.control.UnitStatus.Maintenance;
import dev.muster.host.control.UnitStatusBuilder;
import dev.muster.keeper.history.ReleaseHistoryStore;
import dev.muster.keeper.incident.Incident;
import dev.muster.keeper.incident.IncidentArchive;
import dev.muster.keeper.incident.IncidentJournal;
import dev.muster.keeper.manifest.EnvironmentFile;
import dev.muster.keeper.manifest.Manifest;
import dev.muster.keeper.manifest.Manifests;
import dev.muster.keeper.process.ResidentMemory;
import dev.muster.keeper.registration.MaintenanceLookup;
import dev.muster.keeper.rollout.HostUnits;
import dev.muster.keeper.rollout.RolloutCoordinator;
import dev.muster.keeper.unit.Unit;
import dev.muster.keeper.unit.UnitDeployer;
import dev.muster.keeper.unit.context.KeeperContext;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The commands of the control socket. Commands refer to units by name and cannot define what the keeper executes. Thread-safe.
 */
final class ControlCommands implements RequestHandler {
    private static final int MAX_INCIDENTS = 1_000;
    private static final long MAX_PAUSE = Duration.ofDays(1).toMillis();

    private final Path manifests;
    private final HostUnits units;
    private final RolloutCoordinator operations;
    private final RolloutCommands rollouts;
    private final HistoryCommands releases;
    private final HistoryRecorder recorder;
    private final IncidentJournal journal;
    private final IncidentArchive archive;
    private final Function<String, Path> failedLogs;
    private final Executor loop;
    private final InstantSource clock;
    private final Supplier<String> registry;
    private final MaintenanceLookup maintenance;

    ControlCommands(
            KeeperConfig config,
            HostUnits units,
            RolloutCoordinator operations,
            ReleaseHistoryStore histories,
            HistoryRecorder recorder,
            KeeperContext context,
            Supplier<String> registry,
            MaintenanceLookup maintenance) {
        this.manifests = config.manifests();
        this.units = units;
        this.operations = operations;
        this.rollouts = new RolloutCommands(config, units, operations, context);
        this.releases = new HistoryCommands(config, units, operations, rollouts, histories, context);
        this.recorder = recorder;
        this.journal = context.journal();
        this.archive = context.archive();
        this.failedLogs = context::failedLog;
        this.loop = context.loop();
        this.clock = context.clock();
        this.registry = registry;
        this.maintenance = maintenance;
    }

    @Override
    public UnitList ps(Request.Ps request) {
        if (request.exposure()) {
            return psWithExposure();
        }
        return request.maintenance() ? withMemory(psWithMaintenance()) : onLoop(this::unitList);
    }

    @Override
    public ControlAnswer control(Request.Control request) {
        String name = singleUnit(request);
        return switch (request.action()) {
            case START -> start(name, "is started", Unit::start);
            case STOP -> onLoop(() -> stop(name));
            case RESTART -> start(name, "is restarted", Unit::restart);
            case RESUME -> updateUnit(name, "is healed again", unit -> unit.pause(Instant.EPOCH));
            case RESET_MEMORY ->
                updateUnit(name, "gets its configured memory sizes at its next start", Unit::resetMemory);
            case RELOAD -> reload(name);
        };
    }

    @Override
    public ControlAnswer pause(Request.Pause request) {
        String name = singleUnit(request);
        long millis = request.millis();
        if (millis < 1 || millis > MAX_PAUSE) {
            throw new RefusalException("pause: " + millis + " ms (expected: 1 to " + MAX_PAUSE + ")");
        }
        return updateUnit(
                name,
                "is left alone for " + millis + " ms",
                unit -> unit.pause(clock.instant().plusMillis(millis)));
    }

    @Override
    public LogFile log(Request.Log request) {
        String name = singleUnit(request);
        return request.failed() ? failedLog(name) : onLoop(() -> currentLog(name));
    }

    @Override
    public IncidentList incidents(Request.Incidents request) {
        long limit = request.limit();
        if (limit < 1 || limit > MAX_INCIDENTS) {
            throw new RefusalException("limit: " + limit + " (expected: 1 to " + MAX_INCIDENTS + ")");
        }
        String unit = request.unit().orElse("");
        List<String> copies = copies(unit);
        List<Incident> found = journal.newest(
                (int) limit, each -> unit.isEmpty() || each.unit().equals(unit) || copies.contains(each.unit()));
        return new IncidentList(entries(found), Optional.empty());
    }

    @Override
    public IncidentList incident(Request.Incident request) {
        String id = request.id();
        List<Incident> found = journal.newest(MAX_INCIDENTS, each -> each.id().equals(id));
        if (found.isEmpty()) {
            throw new RefusalException(
                    "incident " + id + " (expected: the id of an incident; see 'muster keeper incidents')");
        }
        String folder = archive.open(id.substring(id.lastIndexOf('.') + 1))
                .map(bundle -> bundle.folder().toString())
                .orElse("");
        return new IncidentList(entries(found), Optional.of(folder));
    }

    @Override
    public RolloutAnswer apply(Request.Apply request) {
        recordReleases();
        return rollouts.apply(request);
    }

    @Override
    public RolloutAnswer replace(Request.Replace request) {
        recordReleases();
        return rollouts.replace(request);
    }

    @Override
    public HistoryAnswer history(Request.History request) {
        recordReleases();
        return releases.history(request);
    }

    @Override
    public RolloutAnswer rollback(Request.Rollback request) {
        recordReleases();
        return releases.rollback(request);
    }

    @Override
    public RolloutProgress progress(Request.Progress request) {
        return rollouts.withPorts(request, onLoop(() -> rollouts.progress(request)));
    }

    @Override
    public ControlAnswer cancel(Request.Cancel request) {
        return onLoop(rollouts::cancel);
    }

    @Override
    public ShutdownProgress shutdown(Request.Shutdown request) {
        return onLoop(rollouts::shutDown);
    }

    /** Updates the release histories now, because a unit may have become ready since the last tick of the event loop. */
    private void recordReleases() {
        waitFor(CompletableFuture.runAsync(() -> recorder.tick(clock.instant()), loop));
    }

    /**
     * Returns the unit that a request names. Refuses the name of a manifest with several copies (replicas); the client then sends one
     * request for each copy.
     */
    private String singleUnit(Request.ForUnit<?> request) {
        String name = request.unit();
        List<String> copies = copies(name);
        if (!request.exact() && !copies.stream().allMatch(name::equals)) {
            throw RefusalException.hasCopies(name, copies);
        }
        return name;
    }

    private List<String> copies(String manifest) {
        return onLoop(() -> units.named(manifest).stream().map(Unit::unit).toList());
    }

    private UnitList psWithExposure() {
        UnitList list = onLoop(this::unitList);
        return list.withExposure(rollouts.exposure(
                onLoop(() -> units.all().stream().map(Unit::manifest).toList())));
    }

    private UnitList psWithMaintenance() {
        Map<String, InstanceKey> keys = new HashMap<>();
        UnitList list = onLoop(() -> {
            units.all().forEach(unit -> unit.probes().instance().ifPresent(key -> keys.put(unit.unit(), key)));
            return unitList();
        });
        Map<InstanceKey, Maintenance> found = registry.get().isEmpty() ? maintenance.of(keys.values()) : Map.of();
        List<UnitStatus> all = new ArrayList<>();
        for (UnitStatus status : list.units()) {
            InstanceKey key = keys.get(status.unit());
            Maintenance state = key == null ? Maintenance.UNLISTED : found.getOrDefault(key, Maintenance.UNKNOWN);
            all.add(new UnitStatusBuilder(status).maintenance(state).build());
        }
        return list.withUnits(all);
    }

    private static UnitList withMemory(UnitList list) {
        Map<Long, Long> sizes = ResidentMemory.of(list.units().stream()
                .flatMap(status -> runningPid(status).stream())
                .collect(Collectors.toSet()));
        List<UnitStatus> all = new ArrayList<>();
        for (UnitStatus status : list.units()) {
            UnitStatusBuilder measured = new UnitStatusBuilder(status);
            // A value of 0 means that the measurement has failed.
            runningPid(status).ifPresent(pid -> measured.memoryBytes(sizes.getOrDefault(pid, 0L)));
            all.add(measured.build());
        }
        return list.withUnits(all);
    }

    private static Optional<Long> runningPid(UnitStatus status) {
        return status.pid().filter(pid -> pid > 0);
    }

    private UnitList unitList() {
        List<UnitStatus> all = new ArrayList<>();
        for (Unit unit : units.all()) {
            UnitStatus own = unit.status();
            all.add(new UnitStatusBuilder(own)
                    .version(unit.deployer()
                            .map(UnitDeployer::deployed)
                            .orElse(unit.manifest())
                            .listing()
                            .map(Manifest.Listing::version)
                            .orElse(""))
                    .undefined(units.isUndefined(unit))
                    .unsaved(unit.storageProblem().isPresent())
                    .note(notes(unit, own.note()))
                    .build());
        }
        units.invalid()
                .forEach((unit, problem) -> all.add(new UnitStatusBuilder(unit, UnitPhase.INVALID, problem).build()));
        return new UnitList(all, registry.get(), Optional.of(operations.isShutDown()), Optional.empty());
    }

    private String notes(Unit unit, String own) {
        return Stream.of(
                        Optional.of(own).filter(note -> !note.isEmpty()),
                        unit.storageProblem(),
                        units.fileProblem(unit.manifest().name())
                                .map(problem ->
                                        "it keeps its last good manifest, because its file was invalid when the keeper "
                                                + "started (correct it, and run 'muster keeper apply'): " + problem))
                .flatMap(Optional::stream)
                .collect(Collectors.joining("; "));
    }

    private ControlAnswer updateUnit(String name, String outcome, Consumer<Unit> change) {
        return onLoop(() -> {
            Unit unit = unit(name);
            change.accept(unit);
            return new ControlAnswer(unit.unit() + " " + outcome);
        });
    }

    /**
     * Starts or restarts a unit. The response contains the sequence number of the process start that the client should wait for, and
     * the maximum time until that process is ready. Clients can poll the state with {@code ps}.
     */
    private ControlAnswer start(String name, String outcome, Consumer<Unit> change) {
        Manifest manifest = onLoop(() -> unit(name).manifest());
        boolean hasChanged = Manifests.hasChanged(manifests, manifest);
        try {
            var _ = EnvironmentFile.read(manifest.launch());
        } catch (IOException e) {
            throw new RefusalException(
                    manifest.unit() + " is untouched, because it could not start: " + e.getMessage(), e);
        }
        return onLoop(() -> {
            operations.checkMayStart();
            Unit unit = unit(name);
            change.accept(unit);
            return new ControlAnswer(
                    unit.unit() + " " + outcome,
                    Optional.of(unit.wantedStart()),
                    Optional.of(unit.maxRestartTime().toMillis()),
                    hasChanged
                            ? Optional.of(unit.unit()
                                    + ": its file has changes that the keeper has not loaded; 'muster keeper replace "
                                    + unit.manifest().name() + "' deploys them")
                            : Optional.empty());
        });
    }

    /**
     * Stops a unit. The response contains the maximum time until the unit is down. Clients can poll the state with
     * {@code ps}.
     */
    private ControlAnswer stop(String name) {
        Unit unit = units.recover(name).orElseGet(() -> unit(name));
        unit.stop();
        return new ControlAnswer(
                unit.unit() + (unit.storageProblem().isEmpty() ? " is stopped, and stays so" : " is stopped"),
                Optional.empty(),
                Optional.of(unit.maxStopTime().toMillis()),
                unit.storageProblem()
                        .map(problem -> "the next keeper may start " + unit.unit() + " again: " + problem));
    }

    private ControlAnswer reload(String name) {
        CompletableFuture<String> outcome =
                CompletableFuture.supplyAsync(() -> unit(name), loop).thenCompose(Unit::reload);
        return new ControlAnswer(waitFor(outcome));
    }

    /**
     * Returns the path of the unit's log, and the secrets that the client must mask when it reads the file. The
     * environment files are read again, because the secrets of a process that ended under an earlier keeper are not in
     * memory.
     */
    private LogFile currentLog(String name) {
        Optional<Unit> unit = units.find(name);
        Path file = unit.map(Unit::log)
                .or(() -> units.lastLog(name))
                .orElseGet(() -> unit(name).log());
        Set<String> secrets = new HashSet<>(unit.map(Unit::secrets).orElse(List.of()));
        Optional<String> remark = Optional.empty();
        try {
            secrets.addAll(SecretVariables.valuesOf(EnvironmentFile.read(unit.map(Unit::manifest)
                    .orElseGet(() -> units.lastManifest(name))
                    .launch())));
        } catch (IOException e) {
            remark = Optional.of("the log may show values of a file that cannot be read: " + e.getMessage());
        }
        return new LogFile(remark, Optional.of(file.toString()), Optional.of(List.copyOf(secrets)));
    }

    /**
     * Returns the path of the log of the last failed deployment. The secrets in that log are already masked. The log stays available
     * even if the failed unit was new and no longer exists. A missing file yields a remark instead of an error, so that the client
     * continues with the other copies of the unit.
     */
    private LogFile failedLog(String name) {
        Path file = failedLogs.apply(name);
        if (!name.contains("/") && Files.exists(file)) {
            return new LogFile(Optional.empty(), Optional.of(file.toString()), Optional.empty());
        }
        String remark = onLoop(() -> unit(name).unit()) + " has no log of a failed deployment";
        return new LogFile(Optional.of(remark), Optional.empty(), Optional.empty());
    }

    private static List<IncidentList.Entry> entries(List<Incident> incidents) {
        return incidents.stream()
                .map(incident -> new IncidentList.Entry(
                        Optional.of(incident.number()),
                        incident.id(),
                        Optional.of(incident.atMillis()),
                        incident.type(),
                        incident.unit(),
                        Optional.ofNullable(incident.namespace()),
                        Optional.ofNullable(incident.service()),
                        Optional.ofNullable(incident.instance()),
                        incident.text(),
                        Optional.ofNullable(incident.fields())))
                .toList();
    }

    private Unit unit(String name) {
        Unit unit = units.find(name).orElse(null);
        if (unit == null) {
            throw new RefusalException("unit " + name
                    + (units.invalid().containsKey(name)
                            ? ": its manifest is invalid; see 'muster keeper ps', and run 'muster keeper apply' after the repair"
                            : " (expected: one of "
                                    + String.join(
                                            ", ",
                                            units.all().stream().map(Unit::unit).toList()) + ")"));
        }
        return unit;
    }

    private <T> T onLoop(Supplier<T> task) {
        return waitFor(CompletableFuture.supplyAsync(task, loop));
    }
}
