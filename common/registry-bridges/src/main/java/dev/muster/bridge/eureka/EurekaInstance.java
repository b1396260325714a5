// SPDX-License-Identifier: Apache-2.0
package dev.muster.bridge.eureka;

import com.google.gson.JsonObject;
import dev.muster.bridge.BridgeInstances;
import dev.muster.core.Limits;
import dev.muster.core.Rejection;
import dev.muster.core.access.AccessControl;
import dev.muster.core.name.InstanceName;
import dev.muster.v1.Endpoint;
import dev.muster.v1.Instance;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Converts instances between this registry and Eureka. Stateless. */
final class EurekaInstance {
    private static final String HTTP = "http";
    private static final String HTTPS = "https";

    private EurekaInstance() {}

    /** Returns the id that an instance which a client sends has in this registry. */
    static String id(EurekaJsonReader posted) {
        return EurekaNames.id(sentId(posted));
    }

    /** Returns the id that the client uses in its calls. */
    private static String sentId(EurekaJsonReader posted) {
        return posted.text(EurekaFields.ID)
                .or(() -> DataCenter.of(posted).machine())
                .or(() -> posted.text(EurekaFields.HOST))
                .orElseThrow(() -> Rejection.invalid("instance.instanceId", "", "an id that no other instance has"));
    }

    /** Converts an instance that a client sends. {@code override} is the status that an operator has set for it. */
    static Instance read(InstanceName name, EurekaJsonReader posted, EurekaStatus override) {
        String host = EurekaNames.host(posted);
        EurekaFields fields = EurekaFields.of(posted)
                .withDeviation(EurekaFields.ID, sentId(posted), name.id())
                .withDeviation(EurekaFields.HOST, posted.text(EurekaFields.HOST).orElse(host), host);
        EurekaStatus reported = EurekaStatus.parse(posted.text("status").or(() -> Optional.of("UP")));
        EurekaEntry entry = new EurekaEntry(reported, override, fields);
        Map<String, String> metadata = posted.object("metadata").texts();
        metadata.keySet().removeAll(fields.metadata().keySet());
        return Instance.newBuilder()
                .setKey(name.toProto())
                .addAllEndpoints(endpoints(posted, host))
                .setStatus(entry.status().toStatus())
                .setZone(
                        metadata.getOrDefault("zone", fields.dataCenter().zone().orElse("")))
                .putAllMetadata(metadata)
                .putMetadata(EurekaEntry.METADATA_NAME, entry.toMetadata())
                .build();
    }

    /**
     * Returns the endpoints of the enabled ports. Without a secure port, the plain port counts even if it is disabled, because Eureka
     * clients call it then.
     */
    private static List<Endpoint> endpoints(EurekaJsonReader posted, String host) {
        Optional<Integer> secure =
                posted.isEnabled("securePort").orElse(false) ? posted.port("securePort") : Optional.empty();
        List<Endpoint> endpoints = new ArrayList<>();
        if (secure.isEmpty() || posted.isEnabled("port").orElse(true)) {
            posted.port("port").ifPresent(port -> endpoints.add(endpoint(HTTP, host, port)));
        }
        secure.ifPresent(port -> endpoints.add(endpoint(HTTPS, host, port)));
        if (endpoints.isEmpty()) {
            throw Rejection.invalid("instance.port", "none", "a port from 1 to " + Limits.MAX_PORT);
        }
        return endpoints;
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
        EurekaFields sent = entry.map(EurekaEntry::fields).orElse(EurekaFields.NONE);
        EurekaFields fields = access.isOpen() ? sent : sent.withoutOtherVips(service);
        Endpoint main = BridgeInstances.mainEndpoint(instance);
        Optional<Endpoint> secure = secureEndpoint(instance, main);
        JsonObject written = new JsonObject();
        written.addProperty(EurekaFields.ID, instance.getKey().getId());
        written.addProperty(EurekaFields.HOST, main.getHost());
        written.addProperty("app", application(service));
        written.addProperty("ipAddr", main.getHost());
        written.addProperty("status", EurekaStatus.of(instance).name());
        written.addProperty(
                "overriddenStatus",
                entry.map(EurekaEntry::override).orElse(EurekaStatus.UNKNOWN).name());
        written.add("port", port(main.getPort(), !main.getProtocol().equals(HTTPS)));
        written.add("securePort", port(secure.map(Endpoint::getPort).orElse(443), secure.isPresent()));
        written.addProperty("countryId", 1);
        written.add(DataCenter.FIELD, fields.dataCenter().toJson());
        written.add(EurekaLease.FIELD, fields.lease().toJson(instance.getRegisteredAtMillis()));
        written.add("metadata", metadata(instance, fields));
        written.addProperty("isCoordinatingDiscoveryServer", "false");
        written.addProperty(EurekaFields.VIP, service);
        written.addProperty(EurekaFields.SECURE_VIP, service);
        // Clients read this field only in a list of changes, where it means: add the instance, or replace it.
        written.addProperty("actionType", "MODIFIED");
        String registered = Long.toString(instance.getRegisteredAtMillis());
        written.addProperty("lastUpdatedTimestamp", registered);
        written.addProperty("lastDirtyTimestamp", registered);
        if (entry.isEmpty()) {
            ActuatorUrls.addTo(written, main, instance.getMetadataMap());
        }
        fields.texts().forEach(written::addProperty);
        return written;
    }

    /**
     * Returns the metadata for clients. Leaves out the names that stand for XML attributes and text: clients would take such an entry
     * for the name of a class, or fail.
     */
    private static JsonObject metadata(Instance instance, EurekaFields fields) {
        Map<String, String> all = new TreeMap<>(fields.metadata());
        all.putAll(BridgeInstances.metadata(instance));
        JsonObject written = new JsonObject();
        all.forEach((name, value) -> {
            if (XmlTree.isElement(name)) {
                written.addProperty(name, value);
            }
        });
        return written;
    }

    /**
     * Returns the endpoint to publish as the secure port. Clients prefer that port, so it has to be the same service at the same host,
     * and not one for administration.
     */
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
}
