// SPDX-License-Identifier: Apache-2.0
package dev.muster.bridge.consul;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import dev.muster.bridge.BridgeInstances;
import dev.muster.bridge.ConsulTags;
import dev.muster.v1.Endpoint;
import dev.muster.v1.Instance;
import dev.muster.v1.Status;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Converts an instance to the JSON formats of Consul. Immutable.
 *
 * <p>The tags and the id depend only on the instance. No weight tag for Traefik is added automatically: this class would have to guess
 * Traefik's tag prefix and service name, and the tag would give an HTTP route to a TCP service.
 *
 * <p>The id does not include the service name. Adding it to all ids would change the labels of all targets in Prometheus. Adding it only
 * to ids that collide would change an id while its instance runs.
 */
final class ConsulInstance {
    /** The placeholder for the weight in a tag. Traefik reads weights only from tags. */
    private static final String WEIGHT = "={weight}";

    private final Instance instance;
    private final Endpoint endpoint;
    private final List<String> tags;
    /** Present if a client of Consul has registered the instance. */
    private final Optional<ConsulEntry> registration;

    ConsulInstance(Instance instance) {
        this.instance = instance;
        this.endpoint = BridgeInstances.mainEndpoint(instance);
        this.tags = ConsulTags.of(instance).stream()
                .map(tag -> tag.replace(WEIGHT, "=" + instance.getWeight()))
                .toList();
        this.registration = ConsulEntry.of(instance);
    }

    /** Returns the id that a Consul client has registered, so that it finds its instance; otherwise the id in this registry. */
    private String id() {
        return registration.map(ConsulEntry::id).orElse(instance.getKey().getId());
    }

    ConsulNode node() {
        return new ConsulNode(endpoint.getHost(), registration.map(ConsulEntry::agent));
    }

    List<String> tags() {
        return tags;
    }

    boolean hasTags(List<String> wanted) {
        return wanted.stream().allMatch(tag -> ConsulTags.contain(tags, tag));
    }

    boolean isPassing() {
        return checkStatus() == CheckStatus.PASSING;
    }

    String status() {
        return checkStatus().text();
    }

    private CheckStatus checkStatus() {
        return BridgeInstances.takesRequests(instance)
                ? registration.map(ConsulEntry::servingStatus).orElse(CheckStatus.PASSING)
                : CheckStatus.CRITICAL;
    }

    /** Returns the entry in a list of a service with its health. */
    JsonObject entry(String datacenter) {
        JsonObject service = new JsonObject();
        service.addProperty("ID", id());
        service.addProperty("Service", instance.getKey().getService());
        service.add("Tags", array(tags));
        service.addProperty("Address", endpoint.getHost());
        service.addProperty("Port", endpoint.getPort());
        registration.ifPresent(own -> own.addAddresses(service, "TaggedAddresses"));
        service.add("Meta", meta());
        service.add("Weights", weights());
        service.addProperty("EnableTagOverride", false);
        addIndexes(service);

        JsonArray checks = new JsonArray();
        checks.add(check());
        JsonObject entry = new JsonObject();
        entry.add("Node", node().json(datacenter));
        entry.add("Service", service);
        entry.add("Checks", checks);
        return entry;
    }

    /** Returns the entry in a list of a service without its health. */
    JsonObject catalogEntry(String datacenter) {
        JsonObject entry = node().json(datacenter);
        entry.add("NodeMeta", entry.remove("Meta"));
        entry.addProperty("ServiceID", id());
        entry.addProperty("ServiceName", instance.getKey().getService());
        entry.addProperty("ServiceAddress", endpoint.getHost());
        entry.addProperty("ServicePort", endpoint.getPort());
        entry.add("ServiceTags", array(tags));
        registration.ifPresent(own -> own.addAddresses(entry, "ServiceTaggedAddresses"));
        entry.add("ServiceMeta", meta());
        entry.add("ServiceWeights", weights());
        entry.addProperty("ServiceEnableTagOverride", false);
        addIndexes(entry);
        return entry;
    }

    /**
     * Returns the status of the instance as a Consul check. A draining instance gets the check id and the check name by which clients
     * recognize Consul's maintenance mode.
     */
    JsonObject check() {
        boolean drains = instance.getStatus() == Status.STATUS_DRAINING
                || (instance.getStatus() == Status.STATUS_UP && !BridgeInstances.takesRequests(instance));
        String id = id();
        String checkId = registration.map(entry -> entry.check().id()).orElse("service:" + id);
        String name =
                registration.isPresent() ? "Service '" + instance.getKey().getService() + "' check" : "Muster status";
        String type = CheckTexts.type(instance).orElse(registration.isPresent() ? "ttl" : "");
        JsonObject check = new JsonObject();
        check.addProperty("Node", endpoint.getHost());
        check.addProperty("CheckID", drains ? "_service_maintenance:" + id : checkId);
        check.addProperty("Name", drains ? "Service Maintenance Mode" : name);
        check.addProperty("Status", status());
        check.addProperty("Notes", "");
        check.addProperty("Output", drains ? "" : CheckTexts.output(instance));
        check.addProperty("ServiceID", id);
        check.addProperty("ServiceName", instance.getKey().getService());
        check.add("ServiceTags", array(tags));
        check.addProperty("Type", drains ? "maintenance" : type);
        addIndexes(check);
        return check;
    }

    private void addIndexes(JsonObject json) {
        json.addProperty("CreateIndex", instance.getCreateRevision());
        json.addProperty("ModifyIndex", instance.getModifyRevision());
    }

    private JsonObject meta() {
        Map<String, String> metadata = BridgeInstances.metadata(instance);
        metadata.remove(ConsulTags.ENTRY);
        metadata.putIfAbsent("secure", Boolean.toString(endpoint.getProtocol().equals("https")));
        for (Endpoint other : instance.getEndpointsList()) {
            if (!other.equals(endpoint)) {
                String host = other.getHost().contains(":") ? "[" + other.getHost() + "]" : other.getHost();
                metadata.putIfAbsent("endpoint." + other.getName(), host + ":" + other.getPort());
            }
        }
        JsonObject meta = new JsonObject();
        metadata.forEach(meta::addProperty);
        return meta;
    }

    private JsonObject weights() {
        JsonObject weights = new JsonObject();
        weights.addProperty("Passing", instance.getWeight());
        weights.addProperty("Warning", 1);
        return weights;
    }

    static JsonArray array(Iterable<String> texts) {
        JsonArray array = new JsonArray();
        texts.forEach(array::add);
        return array;
    }
}
