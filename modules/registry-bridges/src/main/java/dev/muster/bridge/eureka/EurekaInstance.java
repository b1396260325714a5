// SPDX-License-Identifier: Apache-2.0
package dev.muster.bridge.eureka;

import com.google.gson.JsonObject;
import dev.muster.bridge.Instances;
import dev.muster.core.Rejection;
import dev.muster.core.access.AccessControl;
import dev.muster.core.name.InstanceName;
import dev.muster.v1.Endpoint;
import dev.muster.v1.Instance;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/** Converts instances between this registry and Eureka. Stateless. */
final class EurekaInstance {
    private static final String HTTP = "http";
    private static final String HTTPS = "https";

    private EurekaInstance() {}

    /** Returns the id of an instance that a client sends. */
    static String id(PostedFields posted) {
        return posted.text("instanceId")
                .or(() -> posted.text("hostName"))
                .orElseThrow(() -> Rejection.invalid("instance.instanceId", "", "an id that no other instance has"));
    }

    /** Converts an instance that a client sends. {@code override} is the status that an operator has set for it. */
    static Instance read(InstanceName name, PostedFields posted, EurekaStatus override) {
        EurekaEntry entry = EurekaEntry.of(posted, override);
        String host = posted.text("hostName").or(() -> posted.text("ipAddr")).orElse("");
        Map<String, String> metadata = posted.object("metadata").texts();
        Instance.Builder instance = Instance.newBuilder()
                .setKey(name.toProto())
                .setStatus(entry.status().toStatus())
                .setZone(metadata.getOrDefault("zone", ""))
                .putAllMetadata(metadata)
                .putMetadata(EurekaEntry.METADATA_NAME, entry.toMetadata());
        posted.port("port").ifPresent(port -> instance.addEndpoints(endpoint(HTTP, host, port)));
        posted.port("securePort").ifPresent(port -> instance.addEndpoints(endpoint(HTTPS, host, port)));
        if (instance.getEndpointsCount() == 0) {
            throw Rejection.invalid("instance.port", "none", "a port with \"@enabled\": \"true\"");
        }
        return instance.build();
    }

    private static Endpoint endpoint(String protocol, String host, int port) {
        return Endpoint.newBuilder()
                .setName(protocol)
                .setProtocol(protocol)
                .setHost(host)
                .setPort(port)
                .build();
    }

    /** Returns the name of the application to which the instances of a service belong. */
    static String application(String service) {
        return service.toUpperCase(Locale.ROOT);
    }

    /** Converts an instance to the form in which clients receive it. */
    static JsonObject write(Instance instance, AccessControl access) {
        Optional<EurekaEntry> entry = EurekaEntry.of(instance);
        String service = instance.getKey().getService();
        Endpoint main = Instances.mainEndpoint(instance);
        Optional<Endpoint> secure = secureEndpoint(instance, main);
        JsonObject written = new JsonObject();
        written.addProperty("instanceId", instance.getKey().getId());
        written.addProperty("hostName", main.getHost());
        written.addProperty("app", application(service));
        written.addProperty("ipAddr", main.getHost());
        written.addProperty("status", EurekaStatus.of(instance).name());
        written.addProperty(
                "overriddenStatus",
                entry.map(EurekaEntry::override).orElse(EurekaStatus.UNKNOWN).name());
        written.add("port", port(main.getPort(), !main.getProtocol().equals(HTTPS)));
        written.add("securePort", port(secure.map(Endpoint::getPort).orElse(443), secure.isPresent()));
        written.addProperty("countryId", 1);
        written.add("dataCenterInfo", dataCenter());
        written.add("metadata", metadata(instance));
        written.addProperty(EurekaEntry.VIP, service);
        written.addProperty(EurekaEntry.SECURE_VIP, service);
        // Counts in lists of changes only: add the instance, or replace it.
        written.addProperty("actionType", "MODIFIED");
        String registered = Long.toString(instance.getRegisteredAtMillis());
        written.addProperty("lastUpdatedTimestamp", registered);
        written.addProperty("lastDirtyTimestamp", registered);
        entry.map(known -> access.isOpen() ? known : known.withoutOtherVips(service))
                .ifPresent(known -> known.fields().forEach(written::addProperty));
        return written;
    }

    /** Leaves out the names that stand for attributes and text: clients would take such an entry for the name of a class, or fail. */
    private static JsonObject metadata(Instance instance) {
        JsonObject written = new JsonObject();
        Instances.metadata(instance).forEach((name, value) -> {
            if (XmlTree.isElement(name)) {
                written.addProperty(name, value);
            }
        });
        return written;
    }

    /** Clients prefer the secure port, so it has to be the same service at the same host, and not one for administration. */
    private static Optional<Endpoint> secureEndpoint(Instance instance, Endpoint main) {
        return instance.getEndpointsList().stream()
                .filter(endpoint -> endpoint.equals(main) || endpoint.getName().equals(HTTPS))
                .filter(endpoint -> endpoint.getProtocol().equals(HTTPS)
                        && endpoint.getHost().equals(main.getHost()))
                .findFirst();
    }

    private static JsonObject port(int port, boolean enabled) {
        JsonObject written = new JsonObject();
        written.addProperty("$", port);
        written.addProperty("@enabled", Boolean.toString(enabled));
        return written;
    }

    private static JsonObject dataCenter() {
        JsonObject written = new JsonObject();
        written.addProperty("@class", "com.netflix.appinfo.InstanceInfo$DefaultDataCenterInfo");
        written.addProperty("name", "MyOwn");
        return written;
    }
}
