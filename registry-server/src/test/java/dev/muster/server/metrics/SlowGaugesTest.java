// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.server.fleet.FleetCountsSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

final class SlowGaugesTest {
    private final List<CompletableFuture<FleetCountsSnapshot>> counts = new ArrayList<>();
    private long now;
    private final SlowGauges<FleetCountsSnapshot> gauges = new SlowGauges<>(
            () -> {
                counts.add(new CompletableFuture<>());
                return counts.get(counts.size() - 1);
            },
            FleetGauges::gauges,
            () -> now);

    @Test
    void slowCountRunsOnceAndServesLaterPagesUntilItIsOld() {
        assertThat(complete()).isNaN();
        assertThat(complete()).isNaN();
        assertThat(counts).hasSize(1);

        counts.get(0).complete(new FleetCountsSnapshot(1, true, List.of(), List.of(), Map.of()));
        assertThat(complete()).isOne();

        now += SlowGauges.MAX_AGE.toNanos() + 1;
        assertThat(complete()).isNaN();
    }

    private double complete() {
        return gauges.collect().stream()
                .filter(metric -> metric.getMetadata().getName().equals("muster_fleet_losses_complete"))
                .mapToDouble(metric ->
                        ((GaugeSnapshot) metric).getDataPoints().get(0).getValue())
                .sum();
    }
}
