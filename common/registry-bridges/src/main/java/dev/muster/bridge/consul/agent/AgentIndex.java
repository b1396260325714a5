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
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Indexes the instances that Consul clients have registered by agent, service id and check id, because agent calls do not name the
 * service. The index reflects the newest state that it has seen, and decodes each change once. A caller that passes an older state gets
 * the instances as they were in that state, except those that have been removed since. Thread-safe.
 */
public final class AgentIndex {
    /** What a client can ask for. */
    sealed interface Query {
        /** All instances of an agent. */
        record OfAgent(String agent) implements Query {}

        /** The instances of an agent that have this id; several only if they belong to different services. */
        record ById(String agent, String id) implements Query {}

        /** The instances of an agent whose check has this id. */
        record ByCheck(String agent, String id) implements Query {}
    }

    /** The registered instances of each service, by their ids in this registry. Has no empty values. */
    private final Map<ServiceName, Map<String, AgentInstance>> services = new HashMap<>();

    private final Map<Query, Map<InstanceName, AgentInstance>> answers = new HashMap<>();
    private long revision;

    /** Returns the instances of all agents. */
    public synchronized List<AgentInstance> all(RegistryState state) {
        update(state);
        return in(state, services.values().stream().flatMap(instances -> instances.values().stream()));
    }

    /** Returns the matching instances, ordered by name. */
    synchronized List<AgentInstance> find(RegistryState state, Query query) {
        update(state);
        return in(state, answers.getOrDefault(query, Map.of()).values().stream()).stream()
                .filter(instance -> queries(instance).contains(query))
                .toList();
    }

    private List<AgentInstance> in(RegistryState state, Stream<AgentInstance> newest) {
        return (state.revision() == revision ? newest : newest.flatMap(instance -> in(state, instance).stream()))
                .toList();
    }

    private static Optional<AgentInstance> in(RegistryState older, AgentInstance newest) {
        return newest.record().modifyRevision() <= older.revision()
                ? Optional.of(newest)
                : Optional.ofNullable(older.catalog().instance(newest.record().key()))
                        .flatMap(AgentInstance::of);
    }

    private void update(RegistryState state) {
        if (state.revision() <= revision) {
            return;
        }
        for (ServiceName name : List.copyOf(services.keySet())) {
            ServiceEntry service = state.catalog().service(name);
            if (service == null || service.revision() > revision) {
                removeOutdated(name, state);
            }
        }
        for (ServiceEntry service : state.catalog().services()) {
            if (service.revision() > revision) {
                service.changedSince(revision)
                        .forEach(record -> AgentInstance.of(record).ifPresent(this::add));
            }
        }
        revision = state.revision();
    }

    private void add(AgentInstance instance) {
        InstanceRecord record = instance.record();
        services.computeIfAbsent(record.service(), name -> new HashMap<>()).put(record.id(), instance);
        for (Query query : queries(instance)) {
            answers.computeIfAbsent(query, first -> new TreeMap<>()).put(record.key(), instance);
        }
    }

    private void removeOutdated(ServiceName service, RegistryState state) {
        services.computeIfPresent(service, (name, instances) -> {
            instances.values().removeIf(instance -> {
                InstanceRecord current =
                        state.catalog().instance(instance.record().key());
                boolean isOutdated = current == null || current.modifyRevision() > revision;
                if (isOutdated) {
                    queries(instance).forEach(query -> removeAnswer(query, instance));
                }
                return isOutdated;
            });
            return instances.isEmpty() ? null : instances;
        });
    }

    private void removeAnswer(Query query, AgentInstance instance) {
        answers.computeIfPresent(query, (same, instances) -> {
            instances.remove(instance.record().key());
            return instances.isEmpty() ? null : instances;
        });
    }

    private static List<Query> queries(AgentInstance instance) {
        String agent = instance.entry().agent();
        return List.of(
                new Query.OfAgent(agent),
                new Query.ById(agent, instance.entry().id()),
                new Query.ByCheck(agent, instance.entry().check().id()));
    }
}
