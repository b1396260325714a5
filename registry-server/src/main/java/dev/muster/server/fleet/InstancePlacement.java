// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.fleet;

import com.google.common.collect.Interner;
import com.google.common.collect.Interners;
import dev.muster.core.collect.HeapBytes;
import dev.muster.core.name.HostNames;
import dev.muster.v1.Instance;
import java.util.List;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;

/**
 * The hosts, zone and version of an instance. Instances with equal placements usually share one object. Immutable.
 *
 * @param hosts the different hosts of its endpoints, in canonical form
 */
record InstancePlacement(List<String> hosts, String zone, String version) {
    static final InstancePlacement UNKNOWN = new InstancePlacement(List.of(), "", "");

    private static final int BYTES_PER_WEIGHT = 256;

    /** Estimated heap bytes of the record and its list. */
    private static final int OBJECT_BYTES = 48;

    /**
     * A direct-mapped cache of recent small placements, through which equal ones are shared. It is not an interner, which would
     * add a third to the size of each placement in a fleet in which all placements differ.
     */
    private static final AtomicReferenceArray<@Nullable InstancePlacement> RECENT = new AtomicReferenceArray<>(4_096);

    private static final Interner<String> LABELS = Interners.newWeakInterner();

    static InstancePlacement of(Instance instance) {
        List<String> hosts = instance.getEndpointsList().stream()
                .map(endpoint -> HostNames.canonical(endpoint.getHost()))
                .distinct()
                .toList();
        String zone = LABELS.intern(instance.getZone());
        String version = LABELS.intern(instance.getVersion());
        return new InstancePlacement(List.copyOf(hosts), zone, version).shared();
    }

    private InstancePlacement shared() {
        int slot = Math.floorMod(hashCode(), RECENT.length());
        InstancePlacement recent = RECENT.get(slot);
        if (recent != null && recent.equals(this)) {
            return recent;
        }
        if (weightWith(0) == 1) {
            RECENT.set(slot, this);
        }
        return this;
    }

    /** Estimated heap bytes of an unshared placement, without zone and version. */
    int heapBytes() {
        return OBJECT_BYTES + hosts.stream().mapToInt(HeapBytes::name).sum();
    }

    /**
     * The weight of a history entry with this placement and {@code textChars} further characters. A typical entry weighs 1 and
     * larger ones more, so the entry limits of the history also bound its bytes.
     */
    int weightWith(int textChars) {
        int bytes = textChars + 2 * (zone.length() + version.length());
        for (String host : hosts) {
            bytes += HeapBytes.name(host);
        }
        return 1 + bytes / BYTES_PER_WEIGHT;
    }

    /** The host of the first endpoint; empty if unknown. */
    String host() {
        return hosts.isEmpty() ? "" : hosts.get(0);
    }

    boolean isAt(String host) {
        return hosts.contains(HostNames.canonical(host));
    }
}
