// SPDX-License-Identifier: Apache-2.0
package dev.muster.sync.reconcile;

import dev.muster.client.InstanceStatus;
import dev.muster.client.ServiceInstance;
import dev.muster.reserved.ReservedNames;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Gives an instance the weight 0 in two writes, because a registration cannot have that weight. The instance is first registered as
 * draining, so that it gets no request. An update then sets the weight 0 and the wanted status. In between, a metadata entry stores the
 * wanted status, so that the next run can finish the change if this run is interrupted. Stateless.
 */
final class ZeroWeightEncoding {
    private static final String METADATA_KEY = ReservedNames.ZERO_WEIGHT;

    private ZeroWeightEncoding() {}

    /** Returns what to register for this instance. */
    static ServiceInstance encode(ServiceInstance instance) {
        return instance.weight() != 0
                ? instance
                : instance.weight(1)
                        .status(InstanceStatus.DRAINING)
                        .metadata(METADATA_KEY, instance.status().name());
    }

    /** Reverses {@link #encode} for a listed instance. Values that somebody has changed in the meantime stay. */
    static ServiceInstance decode(ServiceInstance listed) {
        if (!listed.metadata().containsKey(METADATA_KEY)) {
            return listed;
        }
        Map<String, String> metadata = new TreeMap<>(listed.metadata());
        String stored = metadata.remove(METADATA_KEY);
        InstanceStatus status = Stream.of(InstanceStatus.values())
                .filter(each -> listed.status() == InstanceStatus.DRAINING
                        && each.name().equals(stored))
                .findFirst()
                .orElse(listed.status());
        return listed.metadata(metadata).status(status).weight(listed.weight() == 1 ? 0 : listed.weight());
    }
}
