// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.unit;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import dev.muster.keeper.edge.Routes;
import dev.muster.keeper.manifest.Manifest;
import dev.muster.keeper.process.ProcessId;
import dev.muster.keeper.unit.lifecycle.Phase;
import dev.muster.keeper.unit.lifecycle.UnitRecord;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Formats the status of a unit for the control socket. Stateless. */
final class UnitStatus {
    private UnitStatus() {}

    /** {@code listing} is the reason why the unit is not registered as desired; empty if there is none. */
    static JsonObject of(
            Manifest manifest,
            UnitRecord record,
            Instant since,
            Map<String, Integer> ports,
            String listing,
            List<Routes.State> routes,
            Instant now) {
        JsonObject json = new JsonObject();
        json.addProperty("unit", manifest.unit());
        json.addProperty("kind", manifest.kind().name().toLowerCase(Locale.ROOT));
        json.addProperty("wanted", record.wanted());
        json.addProperty(
                "phase",
                record.gaveUp() && record.phase() == Phase.DOWN
                        ? "gave-up"
                        : record.phase().name().toLowerCase(Locale.ROOT));
        json.addProperty(
                "pid", Optional.ofNullable(record.process()).map(ProcessId::pid).orElse(0L));
        json.addProperty("sinceMillis", since.toEpochMilli());
        json.addProperty("starts", record.starts());
        json.addProperty("restarts", record.restarts().size());
        json.addProperty("pausedUntilMillis", record.pausedUntil() > now.toEpochMilli() ? record.pausedUntil() : 0);
        json.addProperty(
                "note",
                Stream.concat(
                                Stream.of(Optional.ofNullable(record.cause()).orElse(""), listing),
                                routes.stream().map(Routes.State::problem))
                        .filter(note -> !note.isEmpty())
                        .distinct()
                        .collect(Collectors.joining("; ")));
        JsonObject given = new JsonObject();
        ports.forEach(given::addProperty);
        json.add("ports", given);
        JsonArray all = new JsonArray();
        for (Routes.State route : routes) {
            JsonObject each = new JsonObject();
            each.addProperty("route", route.name());
            each.addProperty("service", route.service());
            route.age().ifPresent(age -> each.addProperty("ageMillis", age.toMillis()));
            all.add(each);
        }
        json.add("routes", all);
        return json;
    }
}
