// SPDX-License-Identifier: Apache-2.0
package dev.muster.bridge.consul.agent;

import dev.muster.core.RegistryState;
import dev.muster.core.catalog.InstanceRecord;
import dev.muster.core.catalog.ServiceEntry;
import dev.muster.core.name.InstanceName;
import dev.muster.core.name.ServiceName;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Finds the instances that clients of Consul have registered, because their calls name no service. Each answer follows from the
 * given state alone; the index only saves reading the instances that are the same as in the last state. Thread-safe.
 */
public final class AgentIndex {
    /** The instances of a service at a revision, by their ids in this registry. */
    private record Service(long revision, Map<String, Registered> instances) {}

    private static final Service ABSENT = new Service(-1, Map.of());

    private final Map<ServiceName, Service> services = new HashMap<>();
    private final Map<String, Map<InstanceName, Registered>> agents = new HashMap<>();
    private long revision = -1;

    /** Returns the instances of all agents. */
    public synchronized List<Registered> all(RegistryState state) {
        update(state);
        return agents.values().stream()
                .flatMap(instances -> instances.values().stream())
                .toList();
    }

    /** Returns the instances of one agent, ordered by name. */
    synchronized List<Registered> of(RegistryState state, String agent) {
        update(state);
        return List.copyOf(agents.getOrDefault(agent, Map.of()).values());
    }

    private void update(RegistryState state) {
        if (state.revision() == revision) {
            return;
        }
        for (ServiceEntry service : state.catalog().services()) {
            Service before = services.getOrDefault(service.name(), ABSENT);
            if (before.revision() != service.revision()) {
                Service after = read(service, before);
                before.instances().values().forEach(this::remove);
                after.instances().values().forEach(this::add);
                services.put(service.name(), after);
            }
        }
        if (services.size() > state.catalog().serviceCount()) {
            services.entrySet().removeIf(known -> {
                boolean isGone = state.catalog().service(known.getKey()) == null;
                if (isGone) {
                    known.getValue().instances().values().forEach(this::remove);
                }
                return isGone;
            });
        }
        revision = state.revision();
    }

    private static Service read(ServiceEntry service, Service before) {
        // Threads can arrive with their states in another order than these were created in.
        Service base = before.revision() < service.revision() ? before : ABSENT;
        Map<String, Registered> instances = new HashMap<>(base.instances());
        instances.keySet().removeIf(id -> service.instance(id) == null);
        for (InstanceRecord record : service.changedSince(Math.max(0, base.revision()))) {
            instances.remove(record.id());
            Registered.of(record).ifPresent(found -> instances.put(record.id(), found));
        }
        return new Service(service.revision(), Map.copyOf(instances));
    }

    private void add(Registered instance) {
        agents.computeIfAbsent(instance.entry().agent(), agent -> new TreeMap<>())
                .put(instance.record().key(), instance);
    }

    private void remove(Registered instance) {
        agents.computeIfPresent(instance.entry().agent(), (agent, instances) -> {
            instances.remove(instance.record().key());
            return instances.isEmpty() ? null : instances;
        });
    }
}
