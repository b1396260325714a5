// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal.mapping;

import dev.muster.client.Endpoint;
import dev.muster.client.InstanceKey;
import dev.muster.client.InstanceStatus;
import dev.muster.client.Listing;
import dev.muster.client.ServiceInstance;
import dev.muster.v1.Instance;
import dev.muster.v1.Overrides;
import dev.muster.v1.Status;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Converts service instances to protobuf messages and back. Stateless. */
public final class InstanceMapper {
    private InstanceMapper() {}

    public static List<ServiceInstance> instances(List<Instance> instances) {
        return instances.stream().map(InstanceMapper::instance).toList();
    }

    public static ServiceInstance instance(Instance instance) {
        return new ServiceInstance(
                key(instance.getKey()),
                instance.getEndpointsList().stream()
                        .map(InstanceMapper::endpoint)
                        .toList(),
                instance.getZone(),
                instance.getWeight(),
                instance.getVersion(),
                instance.getMetadataMap(),
                status(instance.getStatus()),
                listing(instance));
    }

    /** Converts an instance with the data that the registry added. */
    public static Instance listedInstance(ServiceInstance instance) {
        Listing listing = instance.listing();
        Instance.Builder message = instance(instance, "").toBuilder();
        InstanceStatus hidden = listing.statusWithoutMaintenance();
        if (hidden != null) {
            message.getOverridesBuilder().setMaintenance(true).setOwnStatus(status(hidden));
        }
        return message.setLease(listing.lease())
                .setIncarnation(listing.incarnation())
                .setCreateRevision(listing.createRevision())
                .setModifyRevision(listing.modifyRevision())
                .setRegisteredAtMillis(listing.registeredAt().toEpochMilli())
                .build();
    }

    public static Instance instance(ServiceInstance instance, String defaultNamespace) {
        Instance.Builder message = Instance.newBuilder()
                .setKey(key(instance.key(), defaultNamespace))
                .setZone(instance.zone())
                .setWeight(instance.weight())
                .setVersion(instance.version())
                .putAllMetadata(instance.metadata())
                .setStatus(status(instance.status()));
        for (Endpoint endpoint : instance.endpoints()) {
            message.addEndpointsBuilder()
                    .setName(endpoint.name())
                    .setProtocol(endpoint.protocol())
                    .setHost(endpoint.host())
                    .setPort(endpoint.port());
        }
        return message.build();
    }

    public static dev.muster.v1.InstanceKey key(InstanceKey key, String defaultNamespace) {
        return dev.muster.v1.InstanceKey.newBuilder()
                .setNamespace(key.namespace().isEmpty() ? defaultNamespace : key.namespace())
                .setService(key.service())
                .setId(key.id())
                .build();
    }

    public static InstanceKey key(dev.muster.v1.InstanceKey key) {
        return InstanceKey.of(key.getNamespace(), key.getService(), key.getId());
    }

    private static Endpoint endpoint(dev.muster.v1.Endpoint endpoint) {
        return new Endpoint(endpoint.getName(), endpoint.getProtocol(), endpoint.getHost(), endpoint.getPort());
    }

    private static Listing listing(Instance instance) {
        return new Listing(
                instance.getLease(),
                instance.getIncarnation(),
                instance.getCreateRevision(),
                instance.getModifyRevision(),
                Instant.ofEpochMilli(instance.getRegisteredAtMillis()),
                statusWithoutMaintenance(instance.getOverrides()));
    }

    private static @Nullable InstanceStatus statusWithoutMaintenance(Overrides overrides) {
        if (!overrides.getMaintenance()) {
            return null;
        }
        return overrides.hasDrainedBy() ? InstanceStatus.DRAINING : status(overrides.getOwnStatus());
    }

    static Status status(InstanceStatus status) {
        return switch (status) {
            case STARTING -> Status.STATUS_STARTING;
            case UP -> Status.STATUS_UP;
            case DRAINING -> Status.STATUS_DRAINING;
            case DOWN -> Status.STATUS_DOWN;
        };
    }

    /** Converts a status; empty if the message contains none. */
    public static Optional<InstanceStatus> optionalStatus(Status status) {
        return status == Status.STATUS_UNSPECIFIED ? Optional.empty() : Optional.of(status(status));
    }

    /** Converts a status. A value that this client does not know counts as not serving. */
    private static InstanceStatus status(Status status) {
        return switch (status) {
            case STATUS_STARTING -> InstanceStatus.STARTING;
            case STATUS_UP -> InstanceStatus.UP;
            case STATUS_DRAINING -> InstanceStatus.DRAINING;
            case STATUS_DOWN, STATUS_UNSPECIFIED, UNRECOGNIZED -> InstanceStatus.DOWN;
        };
    }
}
