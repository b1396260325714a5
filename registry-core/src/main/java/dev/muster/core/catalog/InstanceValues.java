// SPDX-License-Identifier: Apache-2.0
package dev.muster.core.catalog;

import com.google.protobuf.Message;
import dev.muster.v1.Endpoint;
import dev.muster.v1.Instance;
import dev.muster.v1.InstanceKey;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;

/**
 * The values of an {@link Instance} in a request. The rules for instances use them, because a registration can be read
 * from its bytes without parsing a message: see {@link InstanceReader}. Immutable.
 *
 * @param unknownField the number of a field that this version does not know, 0 for none
 * @param status the number of the status, which may be unknown
 * @param hasRegistryFields whether the instance contains fields that only the registry sets
 * @param hasOverrides whether it contains overrides, one of the fields that only the registry sets; that field is unknown below feature
 *     level 5
 */
public record InstanceValues(
        int unknownField,
        KeyValues key,
        List<EndpointValues> endpoints,
        String zone,
        int weight,
        String version,
        Collection<Map.Entry<String, String>> metadata,
        int status,
        boolean hasRegistryFields,
        boolean hasOverrides) {
    /** The values of an {@link InstanceKey}. */
    public record KeyValues(int unknownField, String namespace, String service, String id) {
        static final KeyValues EMPTY = new KeyValues(0, "", "", "");
    }

    /** The values of an {@link Endpoint}. */
    public record EndpointValues(int unknownField, String name, String protocol, String host, int port) {}

    public static InstanceValues of(Instance instance) {
        InstanceKey key = instance.getKey();
        List<EndpointValues> endpoints = new ArrayList<>(instance.getEndpointsCount());
        for (Endpoint endpoint : instance.getEndpointsList()) {
            endpoints.add(new EndpointValues(
                    unknownField(endpoint),
                    endpoint.getName(),
                    endpoint.getProtocol(),
                    endpoint.getHost(),
                    endpoint.getPort()));
        }
        return new InstanceValues(
                unknownField(instance),
                new KeyValues(unknownField(key), key.getNamespace(), key.getService(), key.getId()),
                endpoints,
                instance.getZone(),
                instance.getWeight(),
                instance.getVersion(),
                instance.getMetadataMap().entrySet(),
                instance.getStatusValue(),
                hasRegistryFields(instance),
                instance.hasOverrides());
    }

    private static int unknownField(Message message) {
        Map<Integer, ?> fields = message.getUnknownFields().asMap();
        return fields.isEmpty() ? 0 : fields.keySet().iterator().next();
    }

    private static boolean hasRegistryFields(Instance instance) {
        return instance.getLease() != 0
                || instance.getIncarnation() != 0
                || instance.getCreateRevision() != 0
                || instance.getModifyRevision() != 0
                || instance.getRegisteredAtMillis() != 0
                || instance.hasOverrides();
    }
}
