// SPDX-License-Identifier: Apache-2.0
package dev.muster.bridge.consul;

import com.google.common.collect.Lists;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import dev.muster.bridge.ClientView;
import dev.muster.core.EpochPosition;
import dev.muster.core.RegistryState;
import dev.muster.core.catalog.InstanceRecord;
import dev.muster.core.catalog.ServiceEntry;
import dev.muster.core.name.ServiceName;
import dev.muster.response.Body;
import dev.muster.response.LazyTexts;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The Consul lists that support blocking queries. Each has an index, a version number that rises when the list changes. Stateless. */
enum ConsulLists {
    /** The names of all services with their tags. */
    SERVICES {
        @Override
        Body list(ClientView view, ConsulQuery query, String name) {
            List<ServiceEntry> services = view.services(query.namespace());
            return Body.streamed(
                    LazyTexts.list("{", Lists.transform(services, ConsulLists::withTags), ",", "}"),
                    (long) Body.REFERENCE_BYTES * services.size());
        }
    },

    /** The hosts of all instances. */
    NODES {
        @Override
        Body list(ClientView view, ConsulQuery query, String name) {
            List<InstanceRecord> hosts = firstOfEachHost(view.services(query.namespace()));
            return Body.streamed(
                    LazyTexts.array(Lists.transform(
                            hosts,
                            instance -> read(instance)
                                    .node()
                                    .json(query.datacenter())
                                    .toString())),
                    (long) Body.REFERENCE_BYTES * hosts.size());
        }
    },

    /** The checks of all services that have the status named in the path, or all checks for {@code any}. */
    CHECKS {
        @Override
        Body list(ClientView view, ConsulQuery query, String name) {
            Predicate<ConsulInstance> wanted = instance -> name.equals("any") || name.equals(instance.status());
            return select(view.services(query.namespace()), wanted, ConsulInstance::check);
        }
    },

    /** The checks of a service. */
    SERVICE_CHECKS {
        @Override
        Body list(ClientView view, ConsulQuery query, String name) {
            return select(services(view, query, name), instance -> true, ConsulInstance::check);
        }
    },

    /** The instances of a service with their health. */
    HEALTH {
        @Override
        Body list(ClientView view, ConsulQuery query, String name) {
            Predicate<ConsulInstance> wanted =
                    instance -> (!query.passing() || instance.isPassing()) && instance.hasTags(query.tags());
            return select(services(view, query, name), wanted, instance -> instance.entry(query.datacenter()));
        }
    },

    /** The instances of a service without their health. */
    INSTANCES {
        @Override
        Body list(ClientView view, ConsulQuery query, String name) {
            Predicate<ConsulInstance> wanted = instance -> instance.hasTags(query.tags());
            return select(services(view, query, name), wanted, instance -> instance.catalogEntry(query.datacenter()));
        }
    };

    /** The lowest index of a list, because clients take 0 for no index. */
    static final long LOWEST_INDEX = 1;

    /**
     * The amount by which a blocking-query index rises for each increment of the epoch number. The index includes the epoch because a
     * restore can lower the revisions, and some clients do not notice a falling index. The index has to stay below 2^53, up to which
     * JavaScript reads numbers exactly.
     */
    private static final long EPOCH_STEP = 1_000_000_000_000L;

    /** Returns the list as JSON. {@code name} is the last part of the path. */
    abstract Body list(ClientView view, ConsulQuery query, String name);

    /**
     * Returns the blocking-query index of the list. {@code accessRevision} is a revision since which the access rules have not changed.
     * It is included because these rules decide what the list contains.
     */
    long index(ClientView view, ConsulQuery query, String name, long accessRevision) {
        long newest = switch (this) {
            case SERVICES, NODES, CHECKS -> view.revision(query.namespace());
            case SERVICE_CHECKS, HEALTH, INSTANCES -> {
                ServiceEntry service = view.service(ServiceName.of(query.namespace(), name));
                yield service == null ? 0 : service.revision();
            }
        };
        RegistryState state = view.state();
        // Use the compacted revision for an unknown service, so that its index does not fall: an earlier restore on the
        // same day has the same epoch number, and may have contained the service.
        long revision = newest == 0 && EpochPosition.of(state).isFromClock() ? state.compactedRevision() : newest;
        return Math.max(LOWEST_INDEX, (state.epochOrdinal() - 1) * EPOCH_STEP + Math.max(revision, accessRevision));
    }

    private static List<ServiceEntry> services(ClientView view, ConsulQuery query, String name) {
        @Nullable ServiceEntry service = view.service(ServiceName.of(query.namespace(), name));
        return service == null ? List.of() : List.of(service);
    }

    private static String withTags(ServiceEntry service) {
        Set<String> tags = new TreeSet<>();
        service.unordered().forEach(instance -> tags.addAll(read(instance).tags()));
        return new JsonPrimitive(service.service()) + ":" + ConsulInstance.array(tags);
    }

    private static List<InstanceRecord> firstOfEachHost(List<ServiceEntry> services) {
        Map<String, InstanceRecord> hosts = new TreeMap<>();
        for (ServiceEntry service : services) {
            service.unordered()
                    .forEach(instance -> hosts.putIfAbsent(read(instance).node().host(), instance));
        }
        return List.copyOf(hosts.values());
    }

    private static Body select(
            List<ServiceEntry> services, Predicate<ConsulInstance> wanted, Function<ConsulInstance, JsonObject> form) {
        Iterable<String> entries = LazyTexts.each(
                services,
                service -> Lists.transform(service.instances(), record -> {
                    ConsulInstance instance = read(record);
                    return wanted.test(instance) ? form.apply(instance).toString() : "";
                }));
        return Body.streamed(LazyTexts.array(entries), (long) Body.REFERENCE_BYTES * services.size());
    }

    private static ConsulInstance read(InstanceRecord record) {
        return new ConsulInstance(record.toInstance());
    }
}
