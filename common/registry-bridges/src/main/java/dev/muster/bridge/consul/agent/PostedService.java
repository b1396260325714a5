// SPDX-License-Identifier: Apache-2.0
package dev.muster.bridge.consul.agent;

import com.google.common.collect.Maps;
import dev.muster.bridge.BridgeInstances;
import dev.muster.bridge.ConsulTags;
import dev.muster.bridge.consul.CheckStatus;
import dev.muster.bridge.consul.ConsulEntry;
import dev.muster.core.Limits;
import dev.muster.core.RegistryState;
import dev.muster.core.Rejection;
import dev.muster.core.lease.Lease;
import dev.muster.core.name.InstanceName;
import dev.muster.core.name.ServiceName;
import dev.muster.reserved.ReservedNames;
import dev.muster.v1.Endpoint;
import dev.muster.v1.Instance;
import dev.muster.v1.Reason;
import dev.muster.v1.Status;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The registration that a client sends, converted for this registry. Immutable.
 *
 * @param instance the instance, still without its status and without the metadata entry for {@code entry}
 * @param entry the Consul-specific data, whose check has no lease yet
 * @param removalMillis the time after the last heartbeat after which the instance is removed; 0 without a TTL
 */
record PostedService(Instance instance, ConsulEntry entry, int removalMillis) {
    private static final List<String> FIELDS = List.of(
            "Kind",
            "ID",
            "Name",
            "Tags",
            "Address",
            "TaggedAddresses",
            "Meta",
            "Port",
            "Ports",
            "SocketPath",
            "Check",
            "Checks",
            "Weights",
            "Token",
            "EnableTagOverride",
            "Locality",
            "Proxy",
            "Connect",
            "Namespace",
            "Partition");

    /** Reads a registration. {@code namespace} is used unless the body names one; if it is empty, the default namespace is used. */
    static PostedService of(ConsulJsonReader posted, String agent, String namespace) {
        try {
            return read(posted, agent, namespace);
        } catch (Rejection refusal) {
            throw misspelling(posted)
                    .map(hint -> Rejection.of(refusal.reason(), refusal.error().getMessage() + "; " + hint))
                    .orElse(refusal);
        }
    }

    /**
     * Describes the first field of a registration that is probably misspelt. Such a field is ignored, and the intended field gets its
     * default.
     */
    static Optional<String> misspelling(ConsulJsonReader posted) {
        return posted.misspelling(FIELDS)
                .or(() -> posted.object("Check").misspelling(PostedCheck.FIELDS))
                .or(() -> misspelling(posted.objects("Checks"), PostedCheck.FIELDS))
                .or(() -> posted.object("Weights").misspelling(List.of("Passing", "Warning")))
                .or(() ->
                        misspelling(posted.object("TaggedAddresses").asObjects().values(), List.of("Address", "Port")));
    }

    private static Optional<String> misspelling(Collection<ConsulJsonReader> objects, List<String> known) {
        return objects.stream()
                .flatMap(object -> object.misspelling(known).stream())
                .findFirst();
    }

    private static PostedService read(ConsulJsonReader posted, String agent, String namespace) {
        refuseServiceMesh(posted);
        String service = posted.text("Name").orElseThrow(() -> Rejection.invalid("Name", "", "the name of a service"));
        String id = posted.text("ID").orElse(service);
        InstanceName name = new InstanceName(
                ServiceName.of(posted.text("Namespace").orElse(namespace), service),
                AgentInstance.instanceId(id, agent));
        Map<String, String> metadata = metadata(posted);
        Endpoint main = endpoint(posted, agent, Boolean.parseBoolean(metadata.get("secure")));
        PostedCheck check = PostedCheck.of(posted, id, main);
        Instance.Builder instance = Instance.newBuilder()
                .setKey(name.toProto())
                .addEndpoints(main)
                .setZone(metadata.getOrDefault("zone", ""))
                .setVersion(metadata.getOrDefault("version", ""))
                .setWeight(posted.object("Weights")
                        .number("Passing", Limits.MAX_WEIGHT)
                        .orElse(Limits.DEFAULT_WEIGHT))
                .putAllMetadata(metadata);
        check.probe().ifPresent(probe -> probe.addTo(instance));
        return new PostedService(
                instance.build(), new ConsulEntry(agent, id, check.check(), addresses(posted)), check.removalMillis());
    }

    InstanceName name() {
        return InstanceName.of(instance.getKey());
    }

    /** The status of an instance that is new. */
    Status firstStatus() {
        return entry.check().reported() == CheckStatus.CRITICAL ? Status.STATUS_STARTING : Status.STATUS_UP;
    }

    /** Returns the instance to register. */
    Instance with(Status status, ConsulEntry stored) {
        return instance.toBuilder()
                .setStatus(status)
                .putMetadata(ConsulEntry.METADATA_NAME, stored.toMetadata())
                .build();
    }

    /** Returns whether registering this would change nothing but the leases of the instance. */
    boolean equalsRegistered(AgentInstance current, RegistryState state) {
        ConsulEntry.Check check = current.entry().check();
        Instance stored = current.record().toInstance();
        Instance posted = with(stored.getStatus(), entry.with(check.lease(), check.reported()));
        Lease removal = state.leases().get(current.record().lease());
        return removal != null
                && removal.ttlMillis() == removalMillis
                && posted.getKey().equals(stored.getKey())
                && posted.getEndpointsList().equals(stored.getEndpointsList())
                && posted.getWeight() == stored.getWeight()
                && posted.getMetadataMap().equals(stored.getMetadataMap());
    }

    private static void refuseServiceMesh(ConsulJsonReader posted) {
        ConsulJsonReader connect = posted.object("Connect");
        if (posted.has("Kind") || connect.has("SidecarService") || connect.isTrue("Native")) {
            throw Rejection.of(
                    Reason.REASON_UNSUPPORTED,
                    "this registry has no service mesh; register the service without Kind and Connect");
        }
    }

    private static Endpoint endpoint(ConsulJsonReader posted, String agent, boolean isSecure) {
        return Endpoint.newBuilder()
                .setName(BridgeInstances.MAIN_ENDPOINT)
                .setProtocol(isSecure ? "https" : "http")
                .setHost(posted.text("Address").orElse(agent).replaceFirst("^\\[(.*)]$", "$1"))
                .setPort(posted.number("Port", Limits.MAX_PORT)
                        .orElseThrow(() -> Rejection.invalid("Port", 0, "the port of the service")))
                .build();
    }

    private static Map<String, String> metadata(ConsulJsonReader posted) {
        Map<String, String> metadata = posted.object("Meta").asTexts();
        for (String name : metadata.keySet()) {
            if (name.equals(ConsulTags.ENTRY) || name.startsWith(ReservedNames.METADATA_PREFIX)) {
                throw Rejection.invalid("a name in Meta", name, "another name; this registry uses this one itself");
            }
        }
        List<String> tags = posted.texts("Tags");
        if (!tags.isEmpty()) {
            metadata.put(ConsulTags.ENTRY, ConsulTags.write(tags));
        }
        return metadata;
    }

    private static Map<String, ConsulEntry.Address> addresses(ConsulJsonReader posted) {
        Map<String, ConsulJsonReader> addresses =
                posted.object("TaggedAddresses").asObjects();
        return Maps.transformValues(
                addresses,
                address -> new ConsulEntry.Address(
                        address.text("Address").orElse(""),
                        address.number("Port", Limits.MAX_PORT).orElse(0)));
    }
}
