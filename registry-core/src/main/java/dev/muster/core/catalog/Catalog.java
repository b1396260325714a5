// SPDX-License-Identifier: Apache-2.0
package dev.muster.core.catalog;

import dev.muster.core.collect.OrderedMap;
import dev.muster.core.hash.Fingerprint;
import dev.muster.core.name.InstanceName;
import dev.muster.core.name.ServiceName;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * All services and instances, and the tombstones of all services in the order of removal.
 *
 * <p>The methods execute changes without checking any rules. For each kind of entry, the catalog maintains the number
 * and the wrapping sum of the fingerprints, so that neither requires an iteration. Immutable, thus thread-safe.
 */
public final class Catalog {
    private static final Catalog EMPTY = new Catalog(
            OrderedMap.empty(),
            LeaseIndex.EMPTY,
            Suspects.NONE,
            OrderedMap.empty(),
            0,
            0,
            0,
            0,
            0,
            0,
            0,
            NamespaceSizes.EMPTY);

    private final OrderedMap<ServiceName, ServiceEntry> services;
    private final LeaseIndex byLease;
    private final Suspects suspects;
    private final OrderedMap<TombstoneSortKey, TombstoneSortKey> removals;
    private final int instanceCount;
    private final long compactedRevision;
    private final long serviceSum;
    private final long instanceSum;
    private final long tombstoneSum;
    private final long heapBytes;
    private final long tombstoneBytes;
    private final NamespaceSizes namespaces;

    private Catalog(
            OrderedMap<ServiceName, ServiceEntry> services,
            LeaseIndex byLease,
            Suspects suspects,
            OrderedMap<TombstoneSortKey, TombstoneSortKey> removals,
            int instanceCount,
            long compactedRevision,
            long serviceSum,
            long instanceSum,
            long tombstoneSum,
            long heapBytes,
            long tombstoneBytes,
            NamespaceSizes namespaces) {
        this.services = services;
        this.byLease = byLease;
        this.suspects = suspects;
        this.removals = removals;
        this.instanceCount = instanceCount;
        this.compactedRevision = compactedRevision;
        this.serviceSum = serviceSum;
        this.instanceSum = instanceSum;
        this.tombstoneSum = tombstoneSum;
        this.heapBytes = heapBytes;
        this.tombstoneBytes = tombstoneBytes;
        this.namespaces = namespaces;
    }

    public static Catalog empty() {
        return EMPTY;
    }

    /** Builds a catalog from services in the order of their names. The services have instances but no tombstones. */
    static Catalog of(
            List<ServiceEntry> services, LeaseIndex byLease, Suspects suspects, int instanceCount, long instanceSum) {
        long serviceSum = 0;
        long heapBytes = 0;
        NamespaceSizes namespaces = NamespaceSizes.EMPTY;
        for (ServiceEntry service : services) {
            serviceSum += service.fingerprint();
            heapBytes += service.heapBytes();
            namespaces = namespaces.plus(service.namespace(), service.heapBytes());
        }
        return new Catalog(
                OrderedMap.<ServiceName, ServiceEntry>empty().ofSorted(services, ServiceEntry::name),
                byLease,
                suspects,
                OrderedMap.empty(),
                instanceCount,
                0,
                serviceSum,
                instanceSum,
                0,
                heapBytes,
                0,
                namespaces);
    }

    /** Returns the same instances without tombstones, budgets and revisions of removals. */
    public Catalog instancesOnly() {
        List<ServiceEntry> rest = new ArrayList<>(services.size());
        for (ServiceEntry service : services.values()) {
            if (service.size() > 0) {
                rest.add(service.instancesOnly());
            }
        }
        return of(rest, byLease, suspects, instanceCount, instanceSum);
    }

    /** The number of services, including those with nothing but tombstones. */
    public int serviceCount() {
        return services.size();
    }

    /** The number of instances of any status. */
    public int instanceCount() {
        return instanceCount;
    }

    public int tombstoneCount() {
        return removals.size();
    }

    /** The heap that the instances and their services take. */
    public long heapBytes() {
        return heapBytes;
    }

    /**
     * The sizes of the namespaces, which add up to {@link #heapBytes}. The sizes are derived, and are not part of the
     * fingerprint or of a snapshot.
     */
    public NamespaceSizes namespaces() {
        return namespaces;
    }

    /** The heap that the tombstones take, including the services that have only tombstones. */
    public long tombstoneBytes() {
        return tombstoneBytes;
    }

    /** The highest revision whose tombstones may be incomplete. A watch cannot resume from a revision below it. */
    public long compactedRevision() {
        return compactedRevision;
    }

    /** Returns the service. An empty namespace means the default one. */
    public @Nullable ServiceEntry service(String namespace, String service) {
        return services.get(ServiceName.of(namespace, service));
    }

    public @Nullable ServiceEntry service(ServiceName name) {
        return services.get(name);
    }

    public @Nullable InstanceRecord instance(InstanceName key) {
        ServiceEntry service = services.get(key.service());
        return service == null ? null : service.instance(key.id());
    }

    public Iterable<ServiceEntry> services() {
        return services.values();
    }

    /**
     * The services after the given name, ordered by namespace and service. The given service need not exist. With an
     * empty service the result starts with the first service of the namespace, with an empty namespace with the first
     * service of all.
     */
    public Iterable<ServiceEntry> servicesAfter(String namespace, String service) {
        return services.valuesAbove(new ServiceName(namespace, service));
    }

    /** The keys of the instances under the lease, ordered. Every call sorts them. */
    public List<InstanceName> underLease(long lease) {
        return byLease.keys(lease, Integer.MAX_VALUE);
    }

    /**
     * The keys of the instances under the lease, ordered. If there are more than {@code limit}, the result contains the
     * oldest ones, and possibly some more than {@code limit}, because instances that were registered one after the
     * other stay together.
     */
    public List<InstanceName> underLease(long lease, int limit) {
        return byLease.keys(lease, limit);
    }

    /** Counts the instances under the lease by service. */
    public Map<ServiceName, Integer> servicesUnderLease(long lease) {
        return byLease.countByService(lease);
    }

    /** Counts the instances under the lease. */
    public int countUnderLease(long lease) {
        return byLease.count(lease);
    }

    /** The number of leases with an instance. */
    public int leasesInUse() {
        return byLease.size();
    }

    /** The suspected instances. Returns the same object until a suspected instance is added, changed or removed. */
    public Suspects suspects() {
        return suspects;
    }

    /** Adds the instance. It replaces the instance or the tombstone of the same key. */
    public Catalog with(InstanceRecord instance) {
        InstanceName key = instance.key();
        ServiceEntry before = serviceOrEmpty(key.service());
        InstanceRecord replaced = before.instance(key.id());
        Tombstone forgotten = replaced == null ? before.tombstone(key.id()) : null;
        return with(
                before,
                before.with(instance, replaced, forgotten),
                byLease.with(instance, replaced),
                suspects.without(replaced).with(instance),
                forgotten == null ? removals : removals.remove(new TombstoneSortKey(forgotten.revision(), key)),
                instanceCount + (replaced == null ? 1 : 0),
                instanceSum + instance.fingerprint() - (replaced == null ? 0 : replaced.fingerprint()),
                tombstoneSum - (forgotten == null ? 0 : before.fingerprint(forgotten)));
    }

    /** Removes the instance, which must exist, and adds its tombstone with the given revision. */
    public Catalog without(InstanceName key, long revision) {
        InstanceRecord removed = instance(key);
        return without(key, revision, removed != null && removed.isOverridden());
    }

    /** Like {@link #without(InstanceName, long)}. If {@code remembers} is set, the tombstone keeps the whole instance. */
    public Catalog without(InstanceName key, long revision, boolean remembers) {
        ServiceEntry before = serviceOrEmpty(key.service());
        InstanceRecord removed = before.instance(key.id());
        if (removed == null) {
            throw new IllegalStateException("no instance " + key + " to remove");
        }
        TombstoneSortKey removal = new TombstoneSortKey(revision, before.key(key.id()));
        Tombstone tombstone = Tombstone.of(removed, revision, remembers);
        return with(
                before,
                before.without(removed, tombstone),
                byLease.without(removed),
                suspects.without(removed),
                removals.put(removal, removal),
                instanceCount - 1,
                instanceSum - removed.fingerprint(),
                tombstoneSum + before.fingerprint(tombstone));
    }

    /** Adds the tombstone of an instance that does not exist. */
    public Catalog with(ServiceName name, Tombstone tombstone) {
        ServiceEntry before = serviceOrEmpty(name);
        if (before.instance(tombstone.id()) != null || before.tombstone(tombstone.id()) != null) {
            throw new IllegalStateException("an instance or tombstone " + before.key(tombstone.id()) + " is there");
        }
        TombstoneSortKey removal = new TombstoneSortKey(tombstone.revision(), before.key(tombstone.id()));
        return with(
                before,
                before.with(tombstone),
                byLease,
                suspects,
                removals.put(removal, removal),
                instanceCount,
                instanceSum,
                tombstoneSum + before.fingerprint(tombstone));
    }

    /** Sets the expiry budget of an existing service. */
    public Catalog with(ServiceName name, ExpiryBudget budget) {
        ServiceEntry before = serviceOrEmpty(name);
        return with(before, before.with(budget), byLease, suspects, removals, instanceCount, instanceSum, tombstoneSum);
    }

    /** Sets the revision of an existing service. Used when a snapshot is read, and by a restore. */
    public Catalog withServiceRevision(ServiceName name, long revision) {
        ServiceEntry before = serviceOrEmpty(name);
        return with(
                before,
                before.withRevision(revision),
                byLease,
                suspects,
                removals,
                instanceCount,
                instanceSum,
                tombstoneSum);
    }

    /** Sets the compacted revision, up to which tombstones may be missing. Used when a snapshot is read, and by a restore. */
    public Catalog withCompactedRevision(long revision) {
        return new Catalog(
                services,
                byLease,
                suspects,
                removals,
                instanceCount,
                revision,
                serviceSum,
                instanceSum,
                tombstoneSum,
                heapBytes,
                tombstoneBytes,
                namespaces);
    }

    /**
     * Removes the oldest tombstones until at most {@code maxTombstones} are left, and raises the compacted revision
     * accordingly.
     */
    public Catalog evictTombstones(int maxTombstones) {
        if (removals.size() <= maxTombstones) {
            return this;
        }
        Catalog rest = this;
        TombstoneSortKey oldest = removals.first();
        while (oldest != null && rest.removals.size() > maxTombstones) {
            rest = rest.evictTombstone(oldest);
            oldest = rest.removals.first();
        }
        return rest;
    }

    /** Like {@link #evictTombstones}, until the tombstones take at most {@code maxBytes}, or {@code maxEvictions} are removed. */
    public Catalog evictTombstonesAbove(long maxBytes, int maxEvictions) {
        Catalog rest = this;
        for (int i = 0; i < maxEvictions && rest.tombstoneBytes > maxBytes; i++) {
            rest = rest.evictTombstones(rest.tombstoneCount() - 1);
        }
        return rest;
    }

    public long fingerprint() {
        return Fingerprint.mix(
                services.size(),
                serviceSum,
                instanceCount,
                instanceSum,
                removals.size(),
                tombstoneSum,
                compactedRevision);
    }

    private Catalog evictTombstone(TombstoneSortKey oldest) {
        ServiceEntry before = services.get(oldest.key().service());
        Tombstone tombstone =
                before == null ? null : before.tombstone(oldest.key().id());
        if (before == null || tombstone == null) {
            throw new IllegalStateException("removal " + oldest + " has no tombstone");
        }
        Catalog rest = with(
                before,
                before.without(tombstone),
                byLease,
                suspects,
                removals.remove(oldest),
                instanceCount,
                instanceSum,
                tombstoneSum - before.fingerprint(tombstone));
        return rest.withCompactedRevision(Math.max(compactedRevision, oldest.revision()));
    }

    /** Returns the service, or an empty one if it does not exist. */
    private ServiceEntry serviceOrEmpty(ServiceName name) {
        ServiceEntry entry = services.get(name);
        return entry == null ? ServiceEntry.empty(name) : entry;
    }

    private Catalog with(
            ServiceEntry before,
            ServiceEntry after,
            LeaseIndex byLease,
            Suspects suspects,
            OrderedMap<TombstoneSortKey, TombstoneSortKey> removals,
            int instanceCount,
            long instanceSum,
            long tombstoneSum) {
        return new Catalog(
                after.isEmpty() ? services.remove(after.name()) : services.replace(after.name(), after),
                byLease,
                suspects,
                removals,
                instanceCount,
                compactedRevision,
                serviceSum
                        + (after.isEmpty() ? 0 : after.fingerprint())
                        - (before.isEmpty() ? 0 : before.fingerprint()),
                instanceSum,
                tombstoneSum,
                heapBytes + after.heapBytes() - before.heapBytes(),
                tombstoneBytes + after.tombstoneBytes() - before.tombstoneBytes(),
                namespaces.plus(after.namespace(), after.heapBytes() - before.heapBytes()));
    }
}
