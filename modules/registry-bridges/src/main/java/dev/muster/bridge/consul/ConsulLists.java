// SPDX-License-Identifier: Apache-2.0
package dev.muster.bridge.consul;

import com.google.gson.JsonObject;
import dev.muster.bridge.View;
import dev.muster.core.EpochPosition;
import dev.muster.core.RegistryState;
import dev.muster.core.Rejection;
import dev.muster.core.catalog.InstanceRecord;
import dev.muster.core.catalog.ServiceEntry;
import dev.muster.core.name.ServiceName;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The lists that clients can wait for. Each has an index, which rises when the list changes. Stateless. */
enum ConsulLists {
    /** The names of all services with their tags. */
    SERVICES {
        @Override
        String list(View view, ConsulQuery query, String name) {
            JsonObject services = new JsonObject();
            for (ServiceEntry service : view.services(query.namespace())) {
                Set<String> tags = new TreeSet<>();
                service.unordered()
                        .forEach(instance -> tags.addAll(read(instance).tags()));
                services.add(service.service(), ConsulInstance.array(tags));
            }
            return services.toString();
        }
    },

    /** The hosts of all instances. */
    NODES {
        @Override
        String list(View view, ConsulQuery query, String name) {
            Set<ConsulNode> nodes = new TreeSet<>(Comparator.comparing(ConsulNode::host));
            for (ServiceEntry service : bounded(view.services(query.namespace()))) {
                service.unordered().forEach(instance -> nodes.add(read(instance).node()));
            }
            return nodes.stream()
                    .map(node -> node.json(query.datacenter()).toString())
                    .collect(Collectors.joining(",", "[", "]"));
        }
    },

    /** The checks of all services with the state that is named, or with any. */
    CHECKS {
        @Override
        String list(View view, ConsulQuery query, String name) {
            Predicate<ConsulInstance> wanted = instance -> name.equals("any") || name.equals(instance.status());
            return select(view.services(query.namespace()), wanted, ConsulInstance::check);
        }
    },

    /** The checks of a service. */
    SERVICE_CHECKS {
        @Override
        String list(View view, ConsulQuery query, String name) {
            return select(services(view, query, name), instance -> true, ConsulInstance::check);
        }
    },

    /** The instances of a service with their health. */
    HEALTH {
        @Override
        String list(View view, ConsulQuery query, String name) {
            Predicate<ConsulInstance> wanted =
                    instance -> (!query.passing() || instance.isPassing()) && instance.hasTags(query.tags());
            return select(services(view, query, name), wanted, instance -> instance.entry(query.datacenter()));
        }
    },

    /** The instances of a service without their health. */
    INSTANCES {
        @Override
        String list(View view, ConsulQuery query, String name) {
            Predicate<ConsulInstance> wanted = instance -> instance.hasTags(query.tags());
            return select(services(view, query, name), wanted, instance -> instance.catalogEntry(query.datacenter()));
        }
    };

    /** Clients take 0 for no index. */
    static final long LOWEST_INDEX = 1;

    /** A list of this size has about 50 MB. */
    private static final int MAX_INSTANCES = 50_000;
    /**
     * A restore of a backup can lower the revisions, and some clients do not notice it if an index falls. So it also contains the
     * ordinal of the epoch. JavaScript reads numbers up to 2^53 exactly.
     */
    private static final long EPOCH_STEP = 1_000_000_000_000L;

    /** Returns the list as JSON. {@code name} is the last part of the path. */
    abstract String list(View view, ConsulQuery query, String name);

    /** Returns the index of the list. The access rules, which select what it contains, are the same since {@code accessRevision}. */
    long index(View view, ConsulQuery query, String name, long accessRevision) {
        long newest = switch (this) {
            case SERVICES, NODES, CHECKS -> view.revision(query.namespace());
            case SERVICE_CHECKS, HEALTH, INSTANCES -> {
                ServiceEntry service = view.service(ServiceName.of(query.namespace(), name));
                yield service == null ? 0 : service.revision();
            }
        };
        RegistryState state = view.state();
        // An earlier restore of the same day may have had a service that this epoch does not know.
        long revision = newest == 0 && EpochPosition.of(state).isFromClock() ? state.compactedRevision() : newest;
        return Math.max(LOWEST_INDEX, (state.epochOrdinal() - 1) * EPOCH_STEP + Math.max(revision, accessRevision));
    }

    private static List<ServiceEntry> services(View view, ConsulQuery query, String name) {
        @Nullable ServiceEntry service = view.service(ServiceName.of(query.namespace(), name));
        return service == null ? List.of() : List.of(service);
    }

    private static List<ServiceEntry> bounded(List<ServiceEntry> services) {
        if (services.stream().mapToInt(ServiceEntry::size).sum() > MAX_INSTANCES) {
            throw Rejection.limit("instances in a list for clients of Consul", MAX_INSTANCES);
        }
        return services;
    }

    private static String select(
            List<ServiceEntry> services, Predicate<ConsulInstance> wanted, Function<ConsulInstance, JsonObject> form) {
        StringBuilder list = new StringBuilder("[");
        for (ServiceEntry service : bounded(services)) {
            for (InstanceRecord record : service.instances()) {
                ConsulInstance instance = read(record);
                if (wanted.test(instance)) {
                    list.append(list.length() > 1 ? "," : "").append(form.apply(instance));
                }
            }
        }
        return list.append(']').toString();
    }

    private static ConsulInstance read(InstanceRecord record) {
        return new ConsulInstance(record.toInstance());
    }
}
