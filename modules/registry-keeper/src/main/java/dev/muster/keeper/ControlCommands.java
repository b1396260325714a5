// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper;

import static dev.muster.keeper.control.Messages.flag;
import static dev.muster.keeper.control.Messages.message;
import static dev.muster.keeper.control.Messages.number;
import static dev.muster.keeper.control.Messages.requiredText;
import static dev.muster.keeper.control.Messages.waitFor;

import com.google.gson.Gson;
import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import dev.muster.client.InstanceKey;
import dev.muster.config.SecretVariables;
import dev.muster.keeper.history.Histories;
import dev.muster.keeper.incident.Incident;
import dev.muster.keeper.incident.IncidentArchive;
import dev.muster.keeper.incident.IncidentJournal;
import dev.muster.keeper.manifest.EnvironmentFile;
import dev.muster.keeper.manifest.Manifest;
import dev.muster.keeper.manifest.Manifests;
import dev.muster.keeper.process.ResidentMemory;
import dev.muster.keeper.registration.MaintenanceLookup;
import dev.muster.keeper.registration.MaintenanceLookup.Answer;
import dev.muster.keeper.rollout.HostUnits;
import dev.muster.keeper.rollout.Operations;
import dev.muster.keeper.unit.Unit;
import dev.muster.keeper.unit.UnitDeployer;
import dev.muster.keeper.unit.context.KeeperContext;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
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
 * The commands of the control socket. Commands refer to units by name and cannot define what the keeper executes. Each
 * response is a JSON object. An IllegalArgumentException describes an invalid command to the operator. Thread-safe.
 */
final class ControlCommands {
    private static final Gson JSON = new Gson();

    /** The field of a unit, and the flag with which {@code ps} asks for it and for the memory. Clients that poll do without. */
    private static final String MAINTENANCE = "maintenance";

    private static final int MAX_INCIDENTS = 1_000;
    private static final int DEFAULT_INCIDENTS = 20;
    private static final long MAX_PAUSE = Duration.ofDays(1).toMillis();

    private final Path manifests;
    private final HostUnits units;
    private final Operations operations;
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
            Operations operations,
            Histories histories,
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

    JsonObject execute(JsonObject request) {
        String command = requiredText(request, "do");
        if (Set.of("apply", "replace", "history", "rollback").contains(command)) {
            // A unit may have become ready since the last tick.
            waitFor(CompletableFuture.runAsync(() -> recorder.tick(clock.instant()), loop));
        }
        return switch (command) {
            case "ps" ->
                flag(request, RolloutCommands.EXPOSURE)
                        ? psWithExposure()
                        : flag(request, MAINTENANCE) ? withMemory(psWithMaintenance()) : onLoop(this::ps);
            case "start" -> withUnit(request, () -> start(request, "is started", Unit::start));
            case "stop" -> withUnit(request, () -> onLoop(() -> stop(request)));
            case "restart" -> withUnit(request, () -> start(request, "is restarted", Unit::restart));
            case "pause" -> withUnit(request, () -> pause(request));
            case "resume" ->
                withUnit(request, () -> updateUnit(request, "is healed again", unit -> unit.pause(Instant.EPOCH)));
            case "reset-memory" ->
                withUnit(
                        request,
                        () -> updateUnit(
                                request, "gets its configured memory sizes at its next start", Unit::resetMemory));
            case "reload" -> withUnit(request, () -> reload(request));
            case "log" -> withUnit(request, () -> log(request));
            case "failed-log" -> withUnit(request, () -> failedLog(request));
            case "incidents" -> incidents(request);
            case "incident" -> incident(request);
            case "apply" -> rollouts.apply(request);
            case "replace" -> rollouts.replace(request);
            case "history" -> releases.history(request);
            case "rollback" -> releases.rollback(request);
            case "progress" -> rollouts.withLoopbackWarnings(onLoop(() -> rollouts.progress(request)));
            case "cancel" -> onLoop(rollouts::cancel);
            case "shutdown" -> onLoop(rollouts::shutDown);
            default ->
                throw new IllegalArgumentException(
                        "do: " + command + " (expected: ps, start, stop, restart, pause, resume, reset-memory, "
                                + "reload, log, failed-log, incidents, incident, apply, replace, history, rollback, "
                                + "progress, cancel, shutdown)");
        };
    }

    /** For the name of a manifest with copies, the answer lists them. The client goes through them in turn, with the flag {@code exact}. */
    private JsonObject withUnit(JsonObject request, Supplier<JsonObject> command) {
        String name = requiredText(request, "unit");
        List<String> copies = copies(name);
        if (flag(request, "exact") || copies.stream().allMatch(name::equals)) {
            return command.get();
        }
        JsonObject answer = new JsonObject();
        answer.addProperty(
                "problem", "unit " + name + " has copies (expected: one of " + String.join(", ", copies) + ")");
        answer.add("copies", JSON.toJsonTree(copies));
        return answer;
    }

    private List<String> copies(String manifest) {
        return onLoop(() -> units.named(manifest).stream().map(Unit::unit).toList());
    }

    private JsonObject psWithExposure() {
        JsonObject answer = onLoop(this::ps);
        rollouts.exposure(onLoop(() -> units.all().stream().map(Unit::manifest).toList()))
                .ifPresent(warning -> answer.addProperty(RolloutCommands.EXPOSURE, warning));
        return answer;
    }

    private JsonObject psWithMaintenance() {
        Map<String, InstanceKey> keys = new HashMap<>();
        JsonObject answer = onLoop(() -> {
            units.all().forEach(unit -> unit.probes().instance().ifPresent(key -> keys.put(unit.unit(), key)));
            return ps();
        });
        Map<InstanceKey, Answer> found = registry.get().isEmpty() ? maintenance.of(keys.values()) : Map.of();
        for (JsonElement each : answer.getAsJsonArray("units")) {
            JsonObject status = each.getAsJsonObject();
            InstanceKey key = keys.get(status.get("unit").getAsString());
            Answer state = key == null ? Answer.UNLISTED : found.getOrDefault(key, Answer.UNKNOWN);
            status.addProperty(MAINTENANCE, state.name().toLowerCase(Locale.ROOT));
        }
        return answer;
    }

    private static JsonObject withMemory(JsonObject answer) {
        Map<Long, JsonObject> running = new HashMap<>();
        for (JsonElement each : answer.getAsJsonArray("units")) {
            JsonElement pid = each.getAsJsonObject().get("pid");
            if (pid != null && pid.getAsLong() > 0) {
                running.put(pid.getAsLong(), each.getAsJsonObject());
            }
        }
        Map<Long, Long> sizes = ResidentMemory.of(running.keySet());
        // 0 says that the measurement has failed.
        running.forEach((pid, status) -> status.addProperty("memoryBytes", sizes.getOrDefault(pid, 0L)));
        return answer;
    }

    private JsonObject ps() {
        JsonArray all = new JsonArray();
        for (Unit unit : units.all()) {
            JsonObject status = unit.status();
            status.addProperty(
                    "version",
                    unit.deployer()
                            .map(UnitDeployer::deployed)
                            .orElse(unit.manifest())
                            .listing()
                            .map(Manifest.Listing::version)
                            .orElse(""));
            status.addProperty("undefined", units.isUndefined(unit));
            status.addProperty("unsaved", unit.storageProblem().isPresent());
            status.addProperty("note", notes(unit, status.get("note").getAsString()));
            all.add(status);
        }
        units.invalid().forEach((unit, problem) -> {
            JsonObject status = new JsonObject();
            status.addProperty("unit", unit);
            status.addProperty("phase", "invalid");
            status.addProperty("note", problem);
            all.add(status);
        });
        JsonObject answer = new JsonObject();
        answer.add("units", all);
        answer.addProperty("registry", registry.get());
        answer.addProperty("shutDown", operations.isShutDown());
        return answer;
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

    private JsonObject updateUnit(JsonObject request, String outcome, Consumer<Unit> change) {
        return onLoop(() -> {
            Unit unit = unit(request);
            change.accept(unit);
            return message(unit.unit() + " " + outcome);
        });
    }

    /**
     * Starts or restarts a unit. The response contains the number of the start that will be ready, and the maximum time
     * until then. Clients can poll the state with {@code ps}.
     */
    private JsonObject start(JsonObject request, String outcome, Consumer<Unit> change) {
        Manifest manifest = onLoop(() -> unit(request).manifest());
        boolean hasChanged = Manifests.hasChanged(manifests, manifest);
        try {
            var unused = EnvironmentFile.read(manifest.launch());
        } catch (IOException e) {
            throw new IllegalArgumentException(
                    manifest.unit() + " is untouched, because it could not start: " + e.getMessage(), e);
        }
        return onLoop(() -> {
            operations.checkMayStart();
            Unit unit = unit(request);
            change.accept(unit);
            JsonObject answer = message(unit.unit() + " " + outcome);
            answer.addProperty("start", unit.wantedStart());
            answer.addProperty("longestMillis", unit.maxRestartTime().toMillis());
            if (hasChanged) {
                answer.addProperty(
                        "remark",
                        unit.unit() + ": its file has changes that the keeper has not loaded; 'muster keeper replace "
                                + unit.manifest().name() + "' deploys them");
            }
            return answer;
        });
    }

    /**
     * Stops a unit. The response contains the maximum time until the unit is down. Clients can poll the state with
     * {@code ps}.
     */
    private JsonObject stop(JsonObject request) {
        Unit unit = units.recover(requiredText(request, "unit")).orElseGet(() -> unit(request));
        unit.stop();
        JsonObject answer =
                message(unit.unit() + (unit.storageProblem().isEmpty() ? " is stopped, and stays so" : " is stopped"));
        answer.addProperty("longestMillis", unit.maxStopTime().toMillis());
        unit.storageProblem()
                .ifPresent(problem -> answer.addProperty(
                        "remark", "the next keeper may start " + unit.unit() + " again: " + problem));
        return answer;
    }

    private JsonObject pause(JsonObject request) {
        long millis = number(request, "millis", 0);
        if (millis < 1 || millis > MAX_PAUSE) {
            throw new IllegalArgumentException("pause: " + millis + " ms (expected: 1 to " + MAX_PAUSE + ")");
        }
        return updateUnit(
                request,
                "is left alone for " + millis + " ms",
                unit -> unit.pause(clock.instant().plusMillis(millis)));
    }

    private JsonObject reload(JsonObject request) {
        CompletableFuture<String> outcome =
                CompletableFuture.supplyAsync(() -> unit(request), loop).thenCompose(Unit::reload);
        return message(waitFor(outcome));
    }

    /** The client reads the file, and hides the values. A process that has ended under an earlier keeper has left none in memory. */
    private JsonObject log(JsonObject request) {
        String name = requiredText(request, "unit");
        return onLoop(() -> {
            Optional<Unit> unit = units.find(name);
            Path file = unit.map(Unit::log)
                    .or(() -> units.lastLog(name))
                    .orElseGet(() -> unit(request).log());
            Set<String> secrets = new HashSet<>(unit.map(Unit::secrets).orElse(List.of()));
            JsonObject answer = new JsonObject();
            try {
                secrets.addAll(SecretVariables.valuesOf(EnvironmentFile.read(unit.map(Unit::manifest)
                        .orElseGet(() -> units.lastManifest(name))
                        .launch())));
            } catch (IOException e) {
                answer.addProperty(
                        "remark", "the log may show values of a file that cannot be read: " + e.getMessage());
            }
            answer.addProperty("file", file.toString());
            answer.add("hidden", JSON.toJsonTree(secrets));
            return answer;
        });
    }

    /** The file has no secrets, and outlasts a new unit that has failed. A copy without one does not end the command for the others. */
    private JsonObject failedLog(JsonObject request) {
        String name = requiredText(request, "unit");
        Path file = failedLogs.apply(name);
        JsonObject answer = new JsonObject();
        if (!name.contains("/") && Files.exists(file)) {
            answer.addProperty("file", file.toString());
        } else {
            answer.addProperty("remark", onLoop(() -> unit(request).unit()) + " has no log of a failed deployment");
        }
        return answer;
    }

    private JsonObject incidents(JsonObject request) {
        long limit = number(request, "limit", DEFAULT_INCIDENTS);
        if (limit < 1 || limit > MAX_INCIDENTS) {
            throw new IllegalArgumentException("limit: " + limit + " (expected: 1 to " + MAX_INCIDENTS + ")");
        }
        String unit = request.has("unit") ? requiredText(request, "unit") : "";
        List<String> copies = copies(unit);
        return incidentList(journal.newest(
                (int) limit, each -> unit.isEmpty() || each.unit().equals(unit) || copies.contains(each.unit())));
    }

    private static JsonObject incidentList(List<Incident> incidents) {
        JsonObject answer = new JsonObject();
        answer.add("incidents", JSON.toJsonTree(incidents));
        return answer;
    }

    private JsonObject incident(JsonObject request) {
        String id = requiredText(request, "id");
        List<Incident> all = journal.newest(MAX_INCIDENTS, each -> each.id().equals(id));
        if (all.isEmpty()) {
            throw new IllegalArgumentException(
                    "incident " + id + " (expected: the id of an incident; see 'muster keeper incidents')");
        }
        JsonObject answer = incidentList(all);
        answer.addProperty(
                "bundle",
                archive.open(id.substring(id.lastIndexOf('.') + 1))
                        .map(bundle -> bundle.folder().toString())
                        .orElse(""));
        return answer;
    }

    private Unit unit(JsonObject request) {
        String name = requiredText(request, "unit");
        Unit unit = units.find(name).orElse(null);
        if (unit == null) {
            throw new IllegalArgumentException("unit " + name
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
