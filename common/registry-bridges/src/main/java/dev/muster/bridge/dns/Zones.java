// SPDX-License-Identifier: Apache-2.0
package dev.muster.bridge.dns;

import dev.muster.memory.BoundedCache;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** The zones that a node serves: {@code muster}, and the zones that use Consul's naming scheme. Confined to the thread of one port. */
public final class Zones {
    /** The zones, those with the most labels first, because one zone can be within another. */
    private final List<Zone> zones = new ArrayList<>();

    /**
     * Creates the zones. All names are in lower case, and have no dot at the end.
     *
     * @param consulZones the zones with the names of Consul
     * @param datacenter the data center in these names
     * @param nanos a monotonic clock
     */
    public Zones(List<String> consulZones, String datacenter, LongSupplier nanos, BoundedCache cache) {
        ServiceAnswers services = new ServiceAnswers(cache);
        zones.add(new Zone(MusterNaming.ZONE, new MusterNaming(services, new DottedNameIndex(nanos))));
        consulZones.forEach(zone -> zones.add(new Zone(zone, new ConsulNaming(zone, datacenter, services))));
        zones.sort(Comparator.comparingInt(Zone::depth).reversed());
    }

    /** Returns the zone of the name with these labels; null if it is in none. */
    @Nullable
    Zone of(List<String> labels) {
        for (Zone zone : zones) {
            if (zone.contains(labels)) {
                return zone;
            }
        }
        return null;
    }
}
