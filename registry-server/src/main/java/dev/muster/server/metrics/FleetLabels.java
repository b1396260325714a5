// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.metrics;

import dev.muster.server.fleet.InstanceState;
import dev.muster.v1.Condition;
import java.util.List;
import java.util.Locale;

/** The values of the labels {@code condition} and {@code state}. Stateless. */
final class FleetLabels {
    static final List<Condition> CONDITIONS = List.of(
            Condition.CONDITION_DOWN,
            Condition.CONDITION_DEGRADED,
            Condition.CONDITION_MAINTENANCE,
            Condition.CONDITION_HEALTHY);
    static final List<InstanceState> STATES = List.of(InstanceState.values());

    private FleetLabels() {}

    static String of(Condition condition) {
        return condition.name().substring("CONDITION_".length()).toLowerCase(Locale.ROOT);
    }

    static String of(InstanceState state) {
        return state.name().toLowerCase(Locale.ROOT);
    }
}
