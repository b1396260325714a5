// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.metrics;

import dev.muster.config.system.SystemNames;
import dev.muster.core.RegistryState;
import dev.muster.core.event.EventRecord;
import dev.muster.core.name.InstanceName;
import dev.muster.core.name.ServiceName;
import dev.muster.v1.Endpoint;
import dev.muster.v1.Event;
import dev.muster.v1.EventType;
import dev.muster.v1.Instance;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/**
 * Counts the instances and keepers that are missing because of maintenance that still lasts, so that alerts can leave them out.
 *
 * <p>It reads the event ring on demand, and only while there is maintenance. It misses a removal whose event has left the ring before
 * that; an alert then fires as it would without maintenance. Thread-safe.
 */
final class MaintenanceAbsenceCounter {
    private static final ServiceName KEEPERS = ServiceName.of(SystemNames.NAMESPACE, SystemNames.KEEPERS);

    /** The maximum number of tracked instance-host pairs. */
    private static final int MAX_HOSTS = 50_000;

    private final Supplier<RegistryState> newest;

    /** The hosts of each absent instance. */
    private final Map<InstanceName, List<String>> absent = new HashMap<>();

    private long epochId;
    private long sequence;

    MaintenanceAbsenceCounter(Supplier<RegistryState> newest) {
        this.newest = newest;
    }

    /** The number of absent instances, including keepers. */
    synchronized int instances() {
        update(newest.get());
        return absent.size();
    }

    synchronized int keepers() {
        update(newest.get());
        return (int) absent.keySet().stream()
                .map(InstanceName::service)
                .filter(KEEPERS::equals)
                .count();
    }

    private void update(RegistryState state) {
        if (state.maintenance().isEmpty() || state.epochId() != epochId) {
            absent.clear();
            epochId = state.epochId();
            sequence = 0;
        }
        if (!state.maintenance().isEmpty()) {
            absent.entrySet().removeIf(each -> !isAbsent(state, each.getKey(), each.getValue()));
            readRemovals(state);
        }
    }

    private void readRemovals(RegistryState state) {
        int room = MAX_HOSTS
                - absent.values().stream()
                        .mapToInt(hosts -> Math.max(1, hosts.size()))
                        .sum();
        for (EventRecord record :
                state.events().from(Math.max(sequence + 1, state.events().firstSequence()))) {
            if (room > 0
                    && (record.hasType(EventType.EVENT_TYPE_INSTANCE_EXPIRED)
                            || record.hasType(EventType.EVENT_TYPE_INSTANCE_DEREGISTERED))) {
                room -= addIfPlanned(state, record.toEvent());
            }
        }
        sequence = state.events().lastSequence();
    }

    /**
     * Tracks a removed instance if maintenance covers it, and returns the number of instance-host pairs that this adds. An
     * ordinary instance must also have been marked as in maintenance. A keeper is not marked during maintenance, so it suffices
     * that its host is in maintenance.
     */
    private int addIfPlanned(RegistryState state, Event removal) {
        InstanceName name = InstanceName.of(removal.getKey());
        Instance last = removal.getPast().getInstance();
        List<String> hosts = last.getEndpointsList().stream()
                .map(Endpoint::getHost)
                .distinct()
                .toList();
        boolean isPlanned =
                last.getOverrides().getMaintenance() || name.service().equals(KEEPERS);
        return isPlanned && isAbsent(state, name, hosts) && absent.put(name, hosts) == null
                ? Math.max(1, hosts.size())
                : 0;
    }

    private static boolean isAbsent(RegistryState state, InstanceName name, List<String> hosts) {
        return state.catalog().instance(name) == null && state.maintenance().covering(name, hosts) != null;
    }
}
