// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.fleet;

import dev.muster.config.check.Check;
import dev.muster.core.LockInstanceNames;
import dev.muster.core.catalog.Catalog;
import dev.muster.core.catalog.InstanceRecord;
import dev.muster.core.catalog.ServiceEntry;
import dev.muster.core.collect.HeapBytes;
import dev.muster.core.name.InstanceName;
import dev.muster.core.name.ServiceName;
import dev.muster.server.check.CheckState;
import dev.muster.v1.Instance;
import dev.muster.v1.Status;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * A cache of the registered instances, decoded as far as the lists of the fleet need them. It omits the instances that represent
 * locks or keepers' reports about units. An update decodes only the instances that have changed. Not thread-safe.
 */
final class DecodedInstanceCache {
    /**
     * A registered instance.
     *
     * @param check the state of its health check; null if it has no check that checkers run
     */
    record Item(
            InstanceRecord instance,
            InstancePlacement profile,
            int weight,
            @Nullable CheckState check,
            String checkGroup) {
        /** Whether the instance receives traffic. Load balancers, proxies and bridges skip instances with weight 0. */
        boolean getsCalls() {
            return instance.status() == Status.STATUS_UP && weight > 0;
        }
    }

    /** The decoded instances of a service, their estimated heap bytes, and the number of instance-host pairs. */
    private record Decoded(ServiceEntry service, List<Item> items, long heapBytes, long placements) {}

    /** Estimated heap bytes per item, including its list slot. */
    static final int ITEM_BYTES = 36;

    private static final int SERVICE_BYTES = 120;

    /** Estimated heap bytes per zone or version label, for its entries in the interner and in the set of counted labels. */
    private static final int LABEL_BYTES = 96;

    private static final int ITEMS_PER_REPORT = 256;

    private final Map<ServiceName, Decoded> services = new HashMap<>();
    private Catalog catalog = Catalog.empty();
    private long heapBytes;
    private long placements;
    private long reportBytes;

    static boolean isLock(InstanceName name) {
        return name.service().namespace().equals(LockInstanceNames.NAMESPACE)
                && name.id().equals(LockInstanceNames.HOLDER);
    }

    /**
     * Decodes the changes of the catalog. {@code reserve} is called with the growing heap usage and may throw, which leaves the
     * inventory unusable.
     */
    void update(Catalog newest, LongConsumer reserve) {
        if (newest == catalog) {
            return;
        }
        services.keySet().removeIf(name -> newest.service(name) == null);
        heapBytes = services.values().stream().mapToLong(Decoded::heapBytes).sum();
        Set<String> labels = new HashSet<>();
        reportBytes = 0;
        for (ServiceEntry service : newest.services()) {
            Decoded known = services.get(service.name());
            if (KeeperHostIndex.isReports(service.name())) {
                reportBytes += service.heapBytes();
            } else if (known == null || known.service() != service) {
                heapBytes -= known == null ? 0 : known.heapBytes();
                services.compute(
                        service.name(), (name, old) -> service.size() == 0 ? null : decode(service, labels, reserve));
            }
        }
        placements = services.values().stream().mapToLong(Decoded::placements).sum();
        catalog = newest;
    }

    long heapBytes() {
        return heapBytes;
    }

    /** The heap that the reports about units take in the state. */
    long reportBytes() {
        return reportBytes;
    }

    /** The number of services with an instance. */
    int services() {
        return services.size();
    }

    /** The number of pairs of an instance and one of its hosts. */
    long placements() {
        return placements;
    }

    List<Item> of(ServiceName name) {
        Decoded known = services.get(name);
        return known == null ? List.of() : known.items();
    }

    /**
     * Decodes a service, reusing unchanged items. {@code labels} has the zones and versions already counted in this update, because
     * services share them.
     */
    private Decoded decode(ServiceEntry service, Set<String> labels, LongConsumer reserve) {
        List<Item> before = of(service.name());
        IdentityHashMap<InstanceRecord, Item> known = new IdentityHashMap<>(before.size());
        before.forEach(item -> known.put(item.instance(), item));
        List<Item> items = new ArrayList<>(service.size());
        long bytes = SERVICE_BYTES;
        long hosts = 0;
        for (InstanceRecord instance : service.unordered()) {
            if (items.size() % ITEMS_PER_REPORT == 0) {
                reserve.accept(heapBytes + bytes);
            }
            if (!isLock(instance.key())) {
                Item item = Objects.requireNonNullElseGet(known.get(instance), () -> item(instance));
                items.add(item);
                bytes += bytesOf(item, labels);
                hosts += item.profile().hosts().size();
            }
        }
        heapBytes += bytes;
        return new Decoded(service, List.copyOf(items), bytes, hosts);
    }

    private static long bytesOf(Item item, Set<String> labels) {
        int bytes = ITEM_BYTES + item.profile().heapBytes();
        for (String label : List.of(item.profile().zone(), item.profile().version())) {
            bytes += labels.add(label) ? LABEL_BYTES + HeapBytes.text(label) : 0;
        }
        return item.check() == null ? bytes : (long) bytes + HeapBytes.name(item.checkGroup());
    }

    private static Item item(InstanceRecord encoded) {
        Instance instance = encoded.toInstance();
        String check = instance.getMetadataMap().get(Check.METADATA_KEY);
        InstancePlacement profile = InstancePlacement.of(instance);
        return check == null || instance.getLease() != 0
                ? new Item(encoded, profile, instance.getWeight(), null, "")
                : new Item(encoded, profile, instance.getWeight(), CheckState.of(instance), Check.groupOf(check));
    }
}
