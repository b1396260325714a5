// SPDX-License-Identifier: Apache-2.0
package dev.muster.core.catalog;

import dev.muster.core.collect.HeapBytes;
import dev.muster.core.collect.OrderedMap;
import dev.muster.core.hash.Fingerprint;
import dev.muster.core.name.InstanceName;
import dev.muster.core.name.ServiceName;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A service with its instances, the tombstones of removed instances, and its expiry budget.
 *
 * <p>A key has either an instance or a tombstone, never both. The entry exists as long as it contains at least one of
 * them. Immutable, thus thread-safe.
 */
public final class ServiceEntry {
    /**
     * Ordered by the hash of the id: the ids of a service often start with the same characters, which makes comparing
     * them slow.
     */
    private static final OrderedMap<String, InstanceRecord> NO_INSTANCES = OrderedMap.rankedBy(String::hashCode);

    private static final OrderedMap<String, Tombstone> NO_TOMBSTONES = OrderedMap.rankedBy(String::hashCode);

    /**
     * The minimum number of instances for which the sorted list is cached. Fewer are sorted quickly, and their list
     * would cost more memory per instance.
     */
    private static final int MIN_KEPT_ORDER = 8;

    private final ServiceName name;
    private final long nameFingerprint;
    private final long revision;
    private final OrderedMap<String, InstanceRecord> instances;
    private final OrderedMap<String, Tombstone> tombstones;
    private final OrderedMap<TombstoneSortKey, Tombstone> removals;
    private final int serving;
    private final int leased;
    private final long instanceBytes;
    private final long tombstoneBytes;
    private final @Nullable ExpiryBudget budget;
    /**
     * The instance that was added or changed last. The next one probably has the same version and can share its bytes.
     */
    private final @Nullable InstanceRecord latest;

    private final long fingerprint;

    /** The lazily cached result of {@link #instances}. The list is immutable, so a data race on this field is harmless. */
    private @Nullable List<InstanceRecord> ordered;

    private ServiceEntry(
            ServiceName name,
            long nameFingerprint,
            long revision,
            OrderedMap<String, InstanceRecord> instances,
            OrderedMap<String, Tombstone> tombstones,
            OrderedMap<TombstoneSortKey, Tombstone> removals,
            int serving,
            int leased,
            long instanceBytes,
            long tombstoneBytes,
            @Nullable ExpiryBudget budget,
            @Nullable InstanceRecord latest) {
        this.name = name;
        this.nameFingerprint = nameFingerprint;
        this.revision = revision;
        this.instances = instances;
        this.tombstones = tombstones;
        this.removals = removals;
        this.serving = serving;
        this.leased = leased;
        this.instanceBytes = instanceBytes;
        this.tombstoneBytes = tombstoneBytes;
        this.budget = budget;
        this.latest = latest;
        this.fingerprint = Fingerprint.mix(nameFingerprint, revision, budget == null ? 0 : budget.fingerprint());
    }

    static ServiceEntry empty(ServiceName name) {
        return new ServiceEntry(
                name, fingerprint(name), 0, NO_INSTANCES, NO_TOMBSTONES, OrderedMap.empty(), 0, 0, 0, 0, null, null);
    }

    /** Builds a service from instances with distinct ids. */
    static ServiceEntry of(ServiceName name, List<InstanceRecord> instances) {
        List<InstanceRecord> byHash = new ArrayList<>(instances);
        byHash.sort((one, other) -> NO_INSTANCES.compare(one.id(), other.id()));
        long revision = 0;
        int serving = 0;
        int leased = 0;
        long bytes = 0;
        for (InstanceRecord instance : instances) {
            revision = Math.max(revision, instance.modifyRevision());
            serving += serving(instance);
            leased += leased(instance);
            bytes += instance.heapBytes();
        }
        return new ServiceEntry(
                name,
                fingerprint(name),
                revision,
                NO_INSTANCES.ofSorted(byHash, InstanceRecord::id),
                NO_TOMBSTONES,
                OrderedMap.empty(),
                serving,
                leased,
                bytes,
                0,
                null,
                byHash.get(0));
    }

    /** Returns the same instances without tombstones and budget, equal to the result of {@link #of}. */
    ServiceEntry instancesOnly() {
        long newest = 0;
        for (InstanceRecord instance : instances.values()) {
            newest = Math.max(newest, instance.modifyRevision());
        }
        return new ServiceEntry(
                name,
                nameFingerprint,
                newest,
                instances,
                NO_TOMBSTONES,
                OrderedMap.empty(),
                serving,
                leased,
                instanceBytes,
                0,
                null,
                latest);
    }

    private static long fingerprint(ServiceName name) {
        return Fingerprint.mix(Fingerprint.of(name.namespace()), Fingerprint.of(name.service()));
    }

    public String namespace() {
        return name.namespace();
    }

    public String service() {
        return name.service();
    }

    public ServiceName name() {
        return name;
    }

    /** The last revision that added, changed or removed an instance. */
    public long revision() {
        return revision;
    }

    /** The number of instances of any status. */
    public int size() {
        return instances.size();
    }

    /** The number of instances with status UP. */
    public int serving() {
        return serving;
    }

    /** The number of instances under a lease. */
    public int leased() {
        return leased;
    }

    /** The heap that the service takes with its instances; 0 if it has none. */
    public long heapBytes() {
        return instances.isEmpty() ? 0 : ownBytes() + instanceBytes;
    }

    /** The heap that the tombstones take, including the service itself if it has only tombstones. */
    long tombstoneBytes() {
        return instances.isEmpty() && !tombstones.isEmpty() ? ownBytes() + tombstoneBytes : tombstoneBytes;
    }

    /** Estimated heap bytes of the entry itself, with its name, its budget and its maps. */
    private int ownBytes() {
        return 88
                + 24
                + 32
                + HeapBytes.name(namespace())
                + HeapBytes.name(service())
                + HeapBytes.MAP_ENTRY
                + 3 * HeapBytes.MAP;
    }

    /** All instances, ordered by id. All readers of a larger service share one list, so that pages do not sort it again. */
    public List<InstanceRecord> instances() {
        List<InstanceRecord> known = ordered;
        if (known == null) {
            known = List.copyOf(changedSince(0));
            if (known.size() >= MIN_KEPT_ORDER) {
                ordered = known;
            }
        }
        return known;
    }

    /** The instances that were added or changed after the revision, ordered by id. */
    public List<InstanceRecord> changedSince(long revision) {
        List<InstanceRecord> changed = new ArrayList<>();
        for (InstanceRecord instance : instances.values()) {
            if (instance.modifyRevision() > revision) {
                changed.add(instance);
            }
        }
        changed.sort(Comparator.comparing(InstanceRecord::id));
        return Collections.unmodifiableList(changed);
    }

    /**
     * All instances in the order of their hashes, which is the same for the same set of ids. Faster than
     * {@link #instances}.
     */
    public Iterable<InstanceRecord> unordered() {
        return instances.values();
    }

    /** The instances that follow this id in {@link #unordered}. The id need not exist. */
    public Iterable<InstanceRecord> unorderedAfter(String id) {
        return instances.valuesAbove(id);
    }

    public @Nullable InstanceRecord instance(String id) {
        return instances.get(id);
    }

    public @Nullable Tombstone tombstone(String id) {
        return tombstones.get(id);
    }

    /**
     * The tombstones of instances that were removed after the revision and not registered again since, in the order of
     * removal.
     */
    public Iterable<Tombstone> removedSince(long revision) {
        return revision == Long.MAX_VALUE
                ? OrderedMap.<TombstoneSortKey, Tombstone>empty().values()
                : removals.valuesFrom(TombstoneSortKey.after(revision));
    }

    /**
     * The last window of the expiry budget, null if there never was one. It may have ended: see
     * {@link ExpiryBudget#isOpen}.
     */
    public @Nullable ExpiryBudget budget() {
        return budget;
    }

    /** Creates a key that shares the name of this service, which saves memory. */
    public InstanceName key(String id) {
        return new InstanceName(name, id);
    }

    /** The instance that was added or changed last. The next one probably has the same version and metadata. */
    public @Nullable InstanceRecord latest() {
        return latest;
    }

    boolean isEmpty() {
        return instances.isEmpty() && tombstones.isEmpty();
    }

    /** Adds the instance. It replaces the given instance or tombstone of the same id. */
    ServiceEntry with(InstanceRecord instance, @Nullable InstanceRecord replaced, @Nullable Tombstone obsolete) {
        if (latest != null && !instance.shareWith(latest) && replaced != null) {
            instance.shareWith(replaced);
        }
        ServiceEntry base = obsolete == null ? this : without(obsolete);
        return new ServiceEntry(
                name,
                nameFingerprint,
                Math.max(revision, instance.modifyRevision()),
                replaced == null ? instances.put(instance.id(), instance) : instances.replace(instance.id(), instance),
                base.tombstones,
                base.removals,
                serving + serving(instance) - serving(replaced),
                leased + leased(instance) - leased(replaced),
                instanceBytes + instance.heapBytes() - (replaced == null ? 0 : replaced.heapBytes()),
                base.tombstoneBytes,
                budget,
                instance);
    }

    ServiceEntry without(InstanceRecord instance, Tombstone tombstone) {
        OrderedMap<String, InstanceRecord> others = instances.remove(instance.id());
        ServiceEntry rest = new ServiceEntry(
                name,
                nameFingerprint,
                tombstone.revision(),
                others,
                tombstones,
                removals,
                serving - serving(instance),
                leased - leased(instance),
                instanceBytes - instance.heapBytes(),
                tombstoneBytes,
                budget,
                latest == instance ? others.first() : latest);
        return rest.with(tombstone);
    }

    ServiceEntry with(Tombstone tombstone) {
        return new ServiceEntry(
                name,
                nameFingerprint,
                Math.max(revision, tombstone.revision()),
                instances,
                tombstones.put(tombstone.id(), tombstone),
                removals.put(new TombstoneSortKey(tombstone.revision(), key(tombstone.id())), tombstone),
                serving,
                leased,
                instanceBytes,
                tombstoneBytes + tombstone.heapBytes(),
                budget,
                latest);
    }

    ServiceEntry without(Tombstone tombstone) {
        return new ServiceEntry(
                name,
                nameFingerprint,
                revision,
                instances,
                tombstones.remove(tombstone.id()),
                removals.remove(new TombstoneSortKey(tombstone.revision(), key(tombstone.id()))),
                serving,
                leased,
                instanceBytes,
                tombstoneBytes - tombstone.heapBytes(),
                budget,
                latest);
    }

    ServiceEntry with(ExpiryBudget budget) {
        return new ServiceEntry(
                name,
                nameFingerprint,
                revision,
                instances,
                tombstones,
                removals,
                serving,
                leased,
                instanceBytes,
                tombstoneBytes,
                budget,
                latest);
    }

    ServiceEntry withRevision(long revision) {
        return new ServiceEntry(
                name,
                nameFingerprint,
                revision,
                instances,
                tombstones,
                removals,
                serving,
                leased,
                instanceBytes,
                tombstoneBytes,
                budget,
                latest);
    }

    /** The fingerprint of name, revision and budget, without instances and tombstones. */
    long fingerprint() {
        return fingerprint;
    }

    long fingerprint(Tombstone tombstone) {
        long plain = Fingerprint.mix(
                nameFingerprint, Fingerprint.of(tombstone.id()), tombstone.incarnation(), tombstone.revision());
        return tombstone.overridden().isEmpty()
                ? plain
                : Fingerprint.mix(plain, Fingerprint.of(tombstone.overridden().toByteArray()));
    }

    private static int serving(@Nullable InstanceRecord instance) {
        return instance != null && instance.serving() ? 1 : 0;
    }

    private static int leased(@Nullable InstanceRecord instance) {
        return instance != null && instance.lease() != 0 ? 1 : 0;
    }
}
