// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.metrics;

import dev.muster.server.fleet.FleetCountsSnapshot;
import dev.muster.server.fleet.IncidentCounts;
import dev.muster.server.fleet.InstanceState;
import dev.muster.v1.Condition;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot.GaugeDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.util.List;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.Nullable;

/** The totals of services, hosts and instances. Stateless. */
final class FleetGauges {
    private FleetGauges() {}

    /** Returns the gauges. Without a census, their values are NaN. */
    static MetricSnapshots gauges(@Nullable FleetCountsSnapshot census) {
        GaugeSnapshot.Builder services =
                gauge("muster_fleet_services", "Services by their condition, also those that have lost all instances.");
        GaugeSnapshot.Builder hosts =
                gauge("muster_fleet_hosts", "Hosts by their condition, also those that have lost all instances.");
        for (Condition condition : FleetLabels.CONDITIONS) {
            Labels labels = Labels.of("condition", FleetLabels.of(condition));
            services.dataPoint(point(census, labels, known -> count(known.services(), condition)));
            hosts.dataPoint(point(census, labels, known -> count(known.hosts(), condition)));
        }
        GaugeSnapshot.Builder instances = gauge(
                "muster_fleet_instances",
                "Instances by their state. The state lost counts the losses of the last day, and the last loss of each dead service.");
        for (InstanceState state : FleetLabels.STATES) {
            instances.dataPoint(point(
                    census,
                    Labels.of("state", FleetLabels.of(state)),
                    known -> known.services().stream()
                            .mapToLong(row -> row.count(state))
                            .sum()));
        }
        GaugeSnapshot.Builder complete = gauge(
                        "muster_fleet_losses_complete", "Whether this node knows all losses of the last day.")
                .dataPoint(point(census, Labels.EMPTY, known -> known.isComplete() ? 1 : 0));
        GaugeSnapshot.Builder incidents =
                gauge("muster_unit_incidents", "Incidents that keepers have reported within the last hour.");
        for (String kind : IncidentCounts.KINDS) {
            incidents.dataPoint(point(
                    census, Labels.of("kind", kind), known -> known.incidents().getOrDefault(kind, 0)));
        }
        return MetricSnapshots.of(
                services.build(), hosts.build(), instances.build(), complete.build(), incidents.build());
    }

    private static long count(List<? extends FleetCountsSnapshot.Row<?>> rows, Condition condition) {
        return rows.stream().filter(row -> row.condition() == condition).count();
    }

    private static GaugeSnapshot.Builder gauge(String name, String help) {
        return GaugeSnapshot.builder().name(name).help(help);
    }

    private static GaugeDataPointSnapshot point(
            @Nullable FleetCountsSnapshot census, Labels labels, ToDoubleFunction<FleetCountsSnapshot> value) {
        return GaugeDataPointSnapshot.builder()
                .labels(labels)
                .value(census == null ? Double.NaN : value.applyAsDouble(census))
                .build();
    }
}
