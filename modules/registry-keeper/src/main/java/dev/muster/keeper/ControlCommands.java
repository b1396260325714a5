// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper;

import com.google.gson.Gson;
import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import dev.muster.keeper.incident.Incident;
import dev.muster.keeper.incident.IncidentArchive;
import dev.muster.keeper.incident.IncidentJournal;
import dev.muster.keeper.unit.Unit;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The commands of the control socket. Commands refer to units by name and cannot define what the keeper executes. Each
 * response is a JSON object. An IllegalArgumentException describes an invalid command to the operator. Thread-safe.
 */
final class ControlCommands {
    private static final Gson JSON = new Gson();
    private static final int TIMEOUT_SECONDS = 8;
    private static final int MAX_INCIDENTS = 1_000;
    private static final int DEFAULT_INCIDENTS = 20;
    private static final long MAX_PAUSE = Duration.ofDays(1).toMillis();

    private final Map<String, Unit> units;
    private final Map<String, String> invalid;
    private final IncidentJournal journal;
    private final IncidentArchive archive;
    private final Executor loop;
    private final Supplier<Instant> now;
    private final Supplier<String> registry;

    ControlCommands(
            Map<String, Unit> units,
            Map<String, String> invalid,
            IncidentJournal journal,
            IncidentArchive archive,
            Executor loop,
            Supplier<Instant> now,
            Supplier<String> registry) {
        this.units = units;
        this.invalid = invalid;
        this.journal = journal;
        this.archive = archive;
        this.loop = loop;
        this.now = now;
        this.registry = registry;
    }

    JsonObject execute(JsonObject request) {
        String command = requiredText(request, "do");
        return switch (command) {
            case "ps" -> onLoop(this::ps);
            case "start" -> start(request, "is started", Unit::start);
            case "stop" -> stop(request);
            case "restart" -> start(request, "is restarted", Unit::restart);
            case "pause" -> pause(request);
            case "resume" -> updateUnit(request, "is healed again", unit -> unit.pause(Instant.EPOCH));
            case "reset-memory" ->
                updateUnit(request, "gets its configured memory sizes at its next start", Unit::resetMemory);
            case "reload" -> reload(request);
            case "log" -> log(request);
            case "incidents" -> incidents(request);
            case "incident" -> incident(request);
            default ->
                throw new IllegalArgumentException(
                        "do: " + command
                                + " (expected: ps, start, stop, restart, pause, resume, reset-memory, reload, log, incidents, incident)");
        };
    }

    private JsonObject ps() {
        JsonArray all = new JsonArray();
        units.values().forEach(unit -> all.add(unit.status()));
        invalid.forEach((unit, problem) -> {
            JsonObject status = new JsonObject();
            status.addProperty("unit", unit);
            status.addProperty("phase", "invalid");
            status.addProperty("note", problem);
            all.add(status);
        });
        JsonObject answer = new JsonObject();
        answer.add("units", all);
        answer.addProperty("registry", registry.get());
        return answer;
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
        return onLoop(() -> {
            Unit unit = unit(request);
            change.accept(unit);
            JsonObject answer = message(unit.unit() + " " + outcome);
            answer.addProperty("start", unit.wantedStart());
            answer.addProperty("longestMillis", unit.maxRestartTime().toMillis());
            return answer;
        });
    }

    /**
     * Stops a unit. The response contains the maximum time until the unit is down. Clients can poll the state with
     * {@code ps}.
     */
    private JsonObject stop(JsonObject request) {
        JsonObject answer = updateUnit(request, "is stopped, and stays so", Unit::stop);
        answer.addProperty("longestMillis", unit(request).maxStopTime().toMillis());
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
                unit -> unit.pause(now.get().plusMillis(millis)));
    }

    private JsonObject reload(JsonObject request) {
        CompletableFuture<String> outcome =
                CompletableFuture.supplyAsync(() -> unit(request), loop).thenCompose(Unit::reload);
        return message(waitFor(outcome));
    }

    private JsonObject log(JsonObject request) {
        return onLoop(() -> {
            JsonObject answer = new JsonObject();
            answer.addProperty("file", unit(request).log().toString());
            return answer;
        });
    }

    private JsonObject incidents(JsonObject request) {
        long limit = number(request, "limit", DEFAULT_INCIDENTS);
        if (limit < 1 || limit > MAX_INCIDENTS) {
            throw new IllegalArgumentException("limit: " + limit + " (expected: 1 to " + MAX_INCIDENTS + ")");
        }
        String unit = request.has("unit") ? requiredText(request, "unit") : "";
        return incidentList(journal.newest(
                (int) limit, each -> unit.isEmpty() || each.unit().equals(unit)));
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
        Unit unit = units.get(name);
        if (unit == null) {
            throw new IllegalArgumentException("unit " + name
                    + (invalid.containsKey(name)
                            ? ": its manifest is invalid; see 'muster keeper ps'"
                            : " (expected: one of " + String.join(", ", units.keySet()) + ")"));
        }
        return unit;
    }

    private JsonObject onLoop(Supplier<JsonObject> task) {
        return waitFor(CompletableFuture.supplyAsync(task, loop));
    }

    private static <T> T waitFor(CompletableFuture<T> future) {
        try {
            return future.orTimeout(TIMEOUT_SECONDS, TimeUnit.SECONDS).join();
        } catch (CompletionException e) {
            Throwable cause = e.getCause();
            if (cause instanceof IllegalArgumentException refusal) {
                throw refusal;
            }
            throw new IllegalArgumentException("the keeper did not answer in time: " + cause, e);
        }
    }

    private static JsonObject message(String sentence) {
        JsonObject answer = new JsonObject();
        answer.addProperty("said", sentence);
        return answer;
    }

    private static String requiredText(JsonObject request, String field) {
        JsonElement value = request.get(field);
        if (value == null || !value.isJsonPrimitive()) {
            throw new IllegalArgumentException(field + ": missing (expected: a text)");
        }
        return value.getAsString();
    }

    private static long number(JsonObject request, String field, long defaultValue) {
        JsonElement value = request.get(field);
        if (value == null) {
            return defaultValue;
        }
        try {
            return value.getAsLong();
        } catch (NumberFormatException | UnsupportedOperationException | IllegalStateException e) {
            throw new IllegalArgumentException(field + ": " + value + " (expected: a number)", e);
        }
    }
}
