// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.unit;

import dev.muster.host.control.UnitPhase;
import dev.muster.host.control.UnitStatus;
import dev.muster.host.control.UnitStatusBuilder;
import dev.muster.keeper.edge.RouteFileUpdater;
import dev.muster.keeper.manifest.Manifest;
import dev.muster.keeper.process.ProcessId;
import dev.muster.keeper.unit.lifecycle.Phase;
import dev.muster.keeper.unit.lifecycle.UnitRecord;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Creates a status builder with the fields that all kinds of units have. Stateless. */
final class CommonStatus {
    private CommonStatus() {}

    /** {@code listing} is the reason why the unit is not registered as desired; empty if there is none. */
    static UnitStatusBuilder of(
            Manifest manifest,
            UnitRecord record,
            Instant since,
            Map<String, Integer> ports,
            String listing,
            List<RouteFileUpdater.State> routes,
            Instant now) {
        String phase = record.gaveUp() && record.phase() == Phase.DOWN ? UnitPhase.GAVE_UP : text(record.phase());
        String note = Stream.concat(
                        Stream.of(Optional.ofNullable(record.cause()).orElse(""), listing),
                        routes.stream().map(RouteFileUpdater.State::problem))
                .filter(part -> !part.isEmpty())
                .distinct()
                .collect(Collectors.joining("; "));
        return new UnitStatusBuilder(manifest.unit(), phase, note)
                .kind(manifest.kind().name().toLowerCase(Locale.ROOT))
                .wanted(record.wanted())
                .pid(Optional.ofNullable(record.process()).map(ProcessId::pid).orElse(0L))
                .sinceMillis(since.toEpochMilli())
                .starts(record.starts())
                .restarts(record.restarts().size())
                .pausedUntilMillis(record.pausedUntil() > now.toEpochMilli() ? record.pausedUntil() : 0)
                // Copy the map, because another thread serializes the status.
                .ports(new LinkedHashMap<>(ports))
                .routes(routes.stream()
                        .map(route -> new UnitStatus.Route(
                                route.name(), route.service(), route.age().map(Duration::toMillis)))
                        .toList());
    }

    static String text(Phase phase) {
        return switch (phase) {
            case DOWN -> UnitPhase.DOWN;
            case STARTING -> UnitPhase.STARTING;
            case READY -> UnitPhase.READY;
            case UNREADY -> UnitPhase.UNREADY;
            case DRAINING -> UnitPhase.DRAINING;
            case STOPPING -> UnitPhase.STOPPING;
            case HUNG -> UnitPhase.HUNG;
        };
    }
}
