// SPDX-License-Identifier: Apache-2.0
package dev.muster.bridge.consul.agent;

import com.google.common.collect.Lists;
import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import dev.muster.bridge.BridgeInstances;
import dev.muster.bridge.ConsulTags;
import dev.muster.bridge.consul.CheckStatus;
import dev.muster.bridge.consul.CheckTexts;
import dev.muster.core.RegistryState;
import dev.muster.reserved.ReservedNames;
import dev.muster.response.Body;
import dev.muster.response.LazyTexts;
import dev.muster.v1.Endpoint;
import dev.muster.v1.Instance;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.function.Function;

/** The answers of an agent about its own services and checks. Stateless. */
final class AgentJson {
    /** Estimated heap bytes per instance while a response is streamed: its entries in one list and two sets. */
    private static final int HELD_BYTES = 40;

    private AgentJson() {}

    /** Returns the services by their ids. */
    static Body services(List<AgentInstance> instances, String datacenter) {
        return object(
                firstOfEach(instances, instance -> instance.entry().id()),
                instance -> field(instance.entry().id(), service(instance, datacenter)));
    }

    private static List<AgentInstance> firstOfEach(List<AgentInstance> instances, Function<AgentInstance, String> id) {
        Set<String> seen = new HashSet<>();
        return instances.stream()
                .filter(instance -> seen.add(id.apply(instance)))
                .toList();
    }

    private static Body object(List<AgentInstance> instances, Function<AgentInstance, String> fields) {
        return Body.streamed(
                LazyTexts.list("{", Lists.transform(instances, fields::apply), ",", "}"),
                (long) HELD_BYTES * instances.size());
    }

    private static String field(String name, JsonObject value) {
        return new JsonPrimitive(name) + ":" + value;
    }

    static JsonObject service(AgentInstance registered, String datacenter) {
        Instance instance = registered.record().toInstance();
        Endpoint endpoint = BridgeInstances.mainEndpoint(instance);
        JsonObject weights = new JsonObject();
        weights.addProperty("Passing", instance.getWeight());
        weights.addProperty("Warning", 1);
        JsonObject service = new JsonObject();
        service.addProperty("ID", registered.entry().id());
        service.addProperty("Service", instance.getKey().getService());
        service.add("Tags", tags(instance));
        service.add("Meta", meta(instance));
        service.addProperty("Port", endpoint.getPort());
        service.addProperty("Address", endpoint.getHost());
        registered.entry().addAddresses(service, "TaggedAddresses");
        service.add("Weights", weights);
        service.addProperty("EnableTagOverride", false);
        service.addProperty("Datacenter", datacenter);
        return service;
    }

    /** Returns the checks by their ids. Maintenance is a further check, which clients recognize by its id and its name. */
    static Body checks(List<AgentInstance> instances, RegistryState state) {
        Set<AgentInstance> checked = Set.copyOf(
                firstOfEach(instances, instance -> instance.entry().check().id()));
        Set<AgentInstance> maintained = Set.copyOf(firstOfEach(
                Lists.reverse(instances.stream()
                        .filter(AgentInstance::isInMaintenance)
                        .toList()),
                instance -> instance.entry().id()));
        return object(instances, instance -> {
            StringJoiner fields = new StringJoiner(",");
            if (checked.contains(instance)) {
                fields.add(field(instance.entry().check().id(), ownCheck(instance, state)));
            }
            if (maintained.contains(instance)) {
                String id = "_service_maintenance:" + instance.entry().id();
                fields.add(field(
                        id, check(instance, id, "Service Maintenance Mode", "maintenance", CheckStatus.CRITICAL)));
            }
            return fields.toString();
        });
    }

    private static JsonObject ownCheck(AgentInstance instance, RegistryState state) {
        String name = "Service '" + instance.record().service().service() + "' check";
        Instance listed = instance.record().toInstance();
        JsonObject check = check(
                instance,
                instance.entry().check().id(),
                name,
                CheckTexts.type(listed).orElse("ttl"),
                instance.checkStatus(state));
        check.addProperty("Output", CheckTexts.output(listed));
        String ignored = instance.entry().check().ignored();
        if (!ignored.isEmpty()) {
            check.addProperty("Notes", "the other checks of the service are not run: " + ignored);
        }
        return check;
    }

    private static JsonObject check(AgentInstance registered, String id, String name, String type, CheckStatus status) {
        Instance instance = registered.record().toInstance();
        JsonObject check = new JsonObject();
        check.addProperty("Node", BridgeInstances.mainEndpoint(instance).getHost());
        check.addProperty("CheckID", id);
        check.addProperty("Name", name);
        check.addProperty("Status", status.text());
        check.addProperty("Notes", "");
        check.addProperty("Output", "");
        check.addProperty("ServiceID", registered.entry().id());
        check.addProperty("ServiceName", instance.getKey().getService());
        check.add("ServiceTags", tags(instance));
        check.addProperty("Type", type);
        return check;
    }

    private static JsonArray tags(Instance instance) {
        JsonArray tags = new JsonArray();
        ConsulTags.of(instance).forEach(tags::add);
        return tags;
    }

    /** Returns the metadata as the client has sent it. */
    private static JsonObject meta(Instance instance) {
        JsonObject meta = new JsonObject();
        new TreeMap<>(instance.getMetadataMap()).forEach((name, value) -> {
            if (!name.equals(ConsulTags.ENTRY) && !name.startsWith(ReservedNames.METADATA_PREFIX)) {
                meta.addProperty(name, value);
            }
        });
        return meta;
    }
}
