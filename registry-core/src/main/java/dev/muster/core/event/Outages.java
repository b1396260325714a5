// SPDX-License-Identifier: Apache-2.0
package dev.muster.core.event;

import dev.muster.core.collect.OrderedMap;
import dev.muster.core.hash.Fingerprint;
import dev.muster.core.name.InstanceName;
import dev.muster.core.name.ServiceName;
import java.util.Comparator;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The services that have lost their last serving instance, with one {@link Outage} each. Nodes derive all other lost instances from the
 * events of the last day. Outages are stored in the state, because they have to stay known after their events are evicted. Immutable,
 * thus thread-safe.
 */
public final class Outages {
    private static final Outages EMPTY =
            new Outages(OrderedMap.empty(), OrderedMap.empty(), OrderedMap.empty(), OrderedMap.empty(), 0, 0);

    /** The sort key of an outage: by namespace, then oldest first. */
    private record Age(String namespace, long timeMillis, String service) implements Comparable<Age> {
        private static final Comparator<Age> ORDER = Comparator.comparing(Age::namespace)
                .thenComparingLong(Age::timeMillis)
                .thenComparing(Age::service);

        static Age of(Outage outage) {
            return new Age(
                    outage.namespace(),
                    outage.timeMillis(),
                    outage.instance().service().service());
        }

        @Override
        public int compareTo(Age other) {
            return ORDER.compare(this, other);
        }
    }

    /** The heap that the outages of one namespace take. Sorted largest first. */
    private record Share(String namespace, long bytes) implements Comparable<Share> {
        @Override
        public int compareTo(Share other) {
            return bytes != other.bytes ? Long.compare(other.bytes, bytes) : namespace.compareTo(other.namespace);
        }
    }

    private final OrderedMap<ServiceName, Outage> byService;
    private final OrderedMap<Age, Outage> byAge;
    private final OrderedMap<String, Share> shares;
    private final OrderedMap<Share, Share> bySize;
    private final long heapBytes;
    private final long sum;

    private Outages(
            OrderedMap<ServiceName, Outage> byService,
            OrderedMap<Age, Outage> byAge,
            OrderedMap<String, Share> shares,
            OrderedMap<Share, Share> bySize,
            long heapBytes,
            long sum) {
        this.byService = byService;
        this.byAge = byAge;
        this.shares = shares;
        this.bySize = bySize;
        this.heapBytes = heapBytes;
        this.sum = sum;
    }

    public static Outages empty() {
        return EMPTY;
    }

    public boolean isEmpty() {
        return byService.isEmpty();
    }

    public int size() {
        return byService.size();
    }

    /** All outages, ordered by service. */
    public Iterable<Outage> all() {
        return byService.values();
    }

    public @Nullable Outage of(ServiceName service) {
        return byService.get(service);
    }

    /** Whether the loss of this instance is the outage of its service. */
    public boolean contains(InstanceName instance) {
        Outage outage = of(instance.service());
        return outage != null && outage.instance().equals(instance);
    }

    /** Adds the outage. It replaces the outage of the same service. */
    public Outages with(Outage outage) {
        ServiceName service = outage.instance().service();
        Outages rest = without(service);
        return rest.changed(rest.byService.put(service, outage), rest.byAge.put(Age.of(outage), outage), outage, 1);
    }

    public Outages without(ServiceName service) {
        Outage outage = of(service);
        return outage == null ? this : changed(byService.remove(service), byAge.remove(Age.of(outage)), outage, -1);
    }

    /**
     * Evicts outages until the rest take at most {@code bytes}. It evicts the oldest ones of the namespace that takes
     * the most heap, so that one team's jobs cannot clear another team's alerts.
     */
    public Outages limitedTo(long bytes) {
        Outages rest = this;
        while (rest.heapBytes > bytes) {
            Age start = new Age(Objects.requireNonNull(rest.bySize.first()).namespace(), Long.MIN_VALUE, "");
            rest = rest.without(
                    rest.byAge.valuesFrom(start).iterator().next().instance().service());
        }
        return rest;
    }

    private Outages changed(
            OrderedMap<ServiceName, Outage> services, OrderedMap<Age, Outage> ages, Outage outage, long sign) {
        String namespace = outage.namespace();
        long growth = sign * outage.heapBytes();
        Share before = Objects.requireNonNullElse(shares.get(namespace), new Share(namespace, 0));
        Share after = new Share(namespace, before.bytes() + growth);
        OrderedMap<Share, Share> others = bySize.remove(before);
        return new Outages(
                services,
                ages,
                after.bytes() == 0 ? shares.remove(namespace) : shares.put(namespace, after),
                after.bytes() == 0 ? others : others.put(after, after),
                heapBytes + growth,
                sum + sign * outage.fingerprint());
    }

    public long heapBytes() {
        return heapBytes;
    }

    public long fingerprint() {
        return Fingerprint.mix(size(), sum);
    }
}
