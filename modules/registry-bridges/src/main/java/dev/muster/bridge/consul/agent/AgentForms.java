// SPDX-License-Identifier: Apache-2.0
package dev.muster.bridge.consul.agent;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import dev.muster.bridge.ConsulTags;
import dev.muster.bridge.Instances;
import dev.muster.bridge.consul.CheckStatus;
import dev.muster.bridge.consul.CheckTexts;
import dev.muster.core.RegistryState;
import dev.muster.v1.Endpoint;
import dev.muster.v1.Instance;
import java.util.List;
import java.util.TreeMap;

/** The answers of an agent about its own services and checks. Stateless. */
final class AgentForms {
    private AgentForms() {}

    /** Returns the services by their ids. */
    static JsonObject services(List<Registered> instances, String datacenter) {
        JsonObject services = new JsonObject();
        for (Registered instance : instances) {
            services.asMap().putIfAbsent(instance.entry().id(), service(instance, datacenter));
        }
        return services;
    }

    static JsonObject service(Registered registered, String datacenter) {
        Instance instance = registered.record().toInstance();
        Endpoint endpoint = Instances.mainEndpoint(instance);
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
    static JsonObject checks(List<Registered> instances, RegistryState state) {
        JsonObject checks = new JsonObject();
        for (Registered instance : instances) {
            String id = instance.entry().check().id();
            String name = "Service '" + instance.record().service().service() + "' check";
            Instance listed = instance.record().toInstance();
            JsonObject check =
                    check(instance, id, name, CheckTexts.type(listed).orElse("ttl"), instance.checkStatus(state));
            check.addProperty("Output", CheckTexts.output(listed));
            String ignored = instance.entry().check().ignored();
            if (!ignored.isEmpty()) {
                check.addProperty("Notes", "the other checks of the service are not run: " + ignored);
            }
            checks.asMap().putIfAbsent(id, check);
            if (instance.isInMaintenance()) {
                String maintenance = "_service_maintenance:" + instance.entry().id();
                checks.add(
                        maintenance,
                        check(instance, maintenance, "Service Maintenance Mode", "maintenance", CheckStatus.CRITICAL));
            }
        }
        return checks;
    }

    private static JsonObject check(Registered registered, String id, String name, String type, CheckStatus status) {
        Instance instance = registered.record().toInstance();
        JsonObject check = new JsonObject();
        check.addProperty("Node", Instances.mainEndpoint(instance).getHost());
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
            if (!name.equals(ConsulTags.ENTRY) && !name.startsWith(Instances.OWN_METADATA)) {
                meta.addProperty(name, value);
            }
        });
        return meta;
    }
}
