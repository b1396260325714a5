// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.metrics;

import dev.muster.core.RegistryState;
import dev.muster.core.keyspace.KeyspaceMessages;
import dev.muster.core.keyspace.Uint128;
import dev.muster.v1.Keyspace;
import dev.muster.v1.Number;
import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/**
 * The metrics of keyspaces. They name no keyspace, because the metrics page is public; the number of series is therefore fixed.
 * They are computed at each scrape, one keyspace at a time. Thread-safe.
 */
final class KeyspaceGauges {
    private static final double NEARLY_USED_UP = 0.9;

    private final Supplier<RegistryState> current;
    private final LongSupplier clock;

    /** The state of a keyspace, most urgent first. The first one that applies counts. */
    private enum State {
        CLOSED,
        EXHAUSTED,
        NEARLY_EXHAUSTED,
        THROTTLED,
        HIGH_CEILING,
        OPEN
    }

    KeyspaceGauges(Supplier<RegistryState> current, LongSupplier clock) {
        this.current = current;
        this.clock = clock;
    }

    void addTo(MetricFactory factory) {
        factory.gauge(
                "muster_keyspaces",
                "Keyspaces that are not retired, by their most urgent state.",
                series -> {
                    Map<State, Integer> counts = new EnumMap<>(State.class);
                    keyspaces().forEach(keyspace -> counts.merge(stateOf(keyspace), 1, Integer::sum));
                    for (State state : State.values()) {
                        series.call(counts.getOrDefault(state, 0), state.name().toLowerCase(Locale.ROOT));
                    }
                },
                "state");
        factory.gauge(
                "muster_keyspace_highest_used_ratio",
                "The used part of the range of the fullest keyspace, 0 to 1.",
                series -> series.call(
                        keyspaces().mapToDouble(KeyspaceGauges::usedShare).max().orElse(0)));
        factory.gauge(
                "muster_new_keyspaces_closed",
                "1 while new keyspaces below 96 bits begin closed, from a restore until 'muster keys allow-new'.",
                series -> series.call(current.get().keyspaces().closesNewOnes() ? 1 : 0));
    }

    private Stream<Keyspace> keyspaces() {
        RegistryState registry = current.get();
        long now = clock.getAsLong();
        return StreamSupport.stream(registry.keyspaces().all().spliterator(), false)
                .map(keyspace -> KeyspaceMessages.of(keyspace, registry.epochId(), now));
    }

    private static State stateOf(Keyspace keyspace) {
        if (keyspace.getClosed()) {
            return State.CLOSED;
        }
        if (usedShare(keyspace) >= NEARLY_USED_UP) {
            return keyspace.hasNext() ? State.NEARLY_EXHAUSTED : State.EXHAUSTED;
        }
        if (!keyspace.hasRate()) {
            return State.OPEN;
        }
        if (keyspace.getRate().getThrottled()) {
            return State.THROTTLED;
        }
        boolean hasRoom = keyspace.getRate().hasSafePoint()
                && shareBelow(keyspace, keyspace.getRate().getSafePoint()) < NEARLY_USED_UP;
        return hasRoom ? State.OPEN : State.HIGH_CEILING;
    }

    private static double usedShare(Keyspace keyspace) {
        return keyspace.hasNext() ? shareBelow(keyspace, keyspace.getNext()) : 1;
    }

    private static double shareBelow(Keyspace keyspace, Number number) {
        return distance(keyspace.getStart(), number) / (distance(keyspace.getStart(), keyspace.getMax()) + 1);
    }

    private static double distance(Number from, Number to) {
        return Double.parseDouble(Uint128.of(to).minus(Uint128.of(from)).toString());
    }
}
