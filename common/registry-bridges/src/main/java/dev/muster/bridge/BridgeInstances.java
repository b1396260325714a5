// SPDX-License-Identifier: Apache-2.0
package dev.muster.bridge;

import dev.muster.core.catalog.InstanceRecord;
import dev.muster.reserved.ReservedNames;
import dev.muster.v1.Endpoint;
import dev.muster.v1.Instance;
import dev.muster.v1.Status;
import dev.muster.v1.UpdateRequest;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The rules for presenting and updating an instance that all bridges share. Stateless. */
public final class BridgeInstances {
    /** The name of the endpoint for clients that expect only one. */
    public static final String MAIN_ENDPOINT = "http";

    private BridgeInstances() {}

    /** Returns the endpoint for clients that expect only one: the one named "http", or else the first. */
    public static Endpoint mainEndpoint(Instance instance) {
        List<Endpoint> endpoints = instance.getEndpointsList();
        return endpoints.stream()
                .filter(endpoint -> endpoint.getName().equals(MAIN_ENDPOINT))
                .findFirst()
                .orElseGet(() -> endpoints.get(0));
    }

    /** Whether clients may send requests to the instance. */
    public static boolean takesRequests(Instance instance) {
        return instance.getStatus() == Status.STATUS_UP && instance.getWeight() > 0;
    }

    /**
     * Returns the metadata of an instance for clients of a registry that has no fields for zone, weight and version. Adds these three as
     * metadata entries, unless the instance already has an entry with that name.
     */
    public static Map<String, String> metadata(Instance instance) {
        Map<String, String> metadata = new TreeMap<>(instance.getMetadataMap());
        metadata.keySet().removeIf(name -> name.startsWith(ReservedNames.METADATA_PREFIX));
        addMissing(metadata, "zone", instance.getZone());
        addMissing(metadata, "version", instance.getVersion());
        addMissing(metadata, "weight", Integer.toString(instance.getWeight()));
        return metadata;
    }

    private static void addMissing(Map<String, String> metadata, String name, String value) {
        if (!value.isEmpty()) {
            metadata.putIfAbsent(name, value);
        }
    }

    /**
     * Returns a request that sets the status of the instance, provided that the instance is still at the revision of this record. If the
     * instance is to drain while it only appears as draining because of a maintenance, the request also sets the {@code drain} flag.
     * Without the flag, the registry could take DRAINING for the status that the caller has read, and would not store it.
     */
    public static UpdateRequest.Builder update(InstanceRecord instance, Status status) {
        UpdateRequest.Builder update = UpdateRequest.newBuilder()
                .setKey(instance.key().toProto())
                .setExpectedModifyRevision(instance.modifyRevision())
                .setStatus(status);
        return status == instance.status() && status != instance.storedStatus() ? update.setDrain(true) : update;
    }
}
