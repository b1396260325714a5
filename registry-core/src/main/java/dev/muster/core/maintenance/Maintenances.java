// SPDX-License-Identifier: Apache-2.0
package dev.muster.core.maintenance;

import dev.muster.core.catalog.InstanceRecord;
import dev.muster.core.collect.HeapBytes;
import dev.muster.core.collect.OrderedMap;
import dev.muster.core.hash.Fingerprint;
import dev.muster.core.name.InstanceName;
import dev.muster.core.name.ServiceName;
import dev.muster.internal.v1.MaintenanceEntry;
import dev.muster.v1.MaintenanceRecord;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The maintenance entries of hosts, services and instances, by scope. An entry is pending while its start or end has not been applied
 * to all instances. An ended entry is kept until it is no longer pending. Immutable, thus thread-safe.
 */
public final class Maintenances {
    private static final Maintenances EMPTY =
            new Maintenances(OrderedMap.empty(), OrderedMap.empty(), OrderedMap.empty(), 0, 0);

    /** Estimated fixed heap bytes per entry: its messages with their strings, and its keys and entries in the three maps. */
    private static final int ENTRY_BYTES = 1_024;

    private static final int ALIAS_BYTES = 56;

    private record End(long millis, Scope scope) implements Comparable<End> {
        @Override
        public int compareTo(End other) {
            return millis != other.millis ? Long.compare(millis, other.millis) : scope.compareTo(other.scope);
        }
    }

    private final OrderedMap<Scope, MaintenanceEntry> entries;
    private final OrderedMap<Scope, MaintenanceEntry> pending;
    private final OrderedMap<End, MaintenanceRecord> timed;
    private final long sum;
    private final long heapBytes;

    private Maintenances(
            OrderedMap<Scope, MaintenanceEntry> entries,
            OrderedMap<Scope, MaintenanceEntry> pending,
            OrderedMap<End, MaintenanceRecord> timed,
            long sum,
            long heapBytes) {
        this.entries = entries;
        this.pending = pending;
        this.timed = timed;
        this.sum = sum;
        this.heapBytes = heapBytes;
    }

    public static Maintenances empty() {
        return EMPTY;
    }

    public boolean isEmpty() {
        return entries.isEmpty();
    }

    /** The number of entries, including ended ones. */
    public int size() {
        return entries.size();
    }

    public @Nullable MaintenanceEntry entry(Scope scope) {
        return entries.get(scope);
    }

    /** The entries whose scopes follow this one, including ended ones. */
    public Iterable<MaintenanceEntry> after(Scope scope) {
        return entries.valuesAbove(scope);
    }

    /** Returns the maintenance with exactly this scope, unless it has ended. */
    public @Nullable MaintenanceRecord of(Scope scope) {
        MaintenanceEntry entry = entries.get(scope);
        return entry == null || entry.getEnded() ? null : entry.getRecord();
    }

    public @Nullable MaintenanceRecord ofHost(String host) {
        return of(Scope.ofHost(host));
    }

    public @Nullable MaintenanceRecord ofService(ServiceName service) {
        return of(new Scope("", service, ""));
    }

    /** Returns the narrowest maintenance that covers the instance. */
    public @Nullable MaintenanceRecord covering(InstanceRecord instance) {
        MaintenanceRecord found = isEmpty() ? null : around(instance);
        return found == null || CoverageRules.isExempt(instance) ? null : found;
    }

    /** Returns the narrowest maintenance whose scope contains the instance, even if the instance is exempt from maintenance. */
    public @Nullable MaintenanceRecord around(InstanceRecord instance) {
        MaintenanceRecord ofServer = ofServer(instance);
        return ofServer == null ? covering(instance.key(), instance.hosts()) : ofServer;
    }

    /**
     * Returns the maintenance of the server instance to which this worker process belongs, if that maintenance includes workers;
     * otherwise null.
     */
    public @Nullable MaintenanceRecord ofServer(InstanceRecord worker) {
        String id = CoverageRules.serverId(worker);
        MaintenanceEntry entry = id.equals(worker.id()) ? null : entries.get(new Scope("", worker.service(), id));
        return entry == null || entry.getEnded() || !entry.getCoversWorkers() ? null : entry.getRecord();
    }

    /**
     * Returns what a request to start maintenance would cover. If one of its host names is already in maintenance, the aliases of that
     * maintenance are included, so that names that entered maintenance together stay together.
     */
    public MaintenanceCoverage extent(Scope scope, List<String> aliases, boolean withWorkers) {
        List<String> all = new ArrayList<>(aliases);
        for (Scope named : MaintenanceCoverage.of(scope, aliases, withWorkers).scopes()) {
            MaintenanceRecord running = of(named);
            if (running != null) {
                all.addAll(running.getAliasesList());
            }
        }
        return MaintenanceCoverage.of(scope, all, withWorkers);
    }

    /** Returns the narrowest maintenance of an instance with endpoints at these hosts, even if the instance is exempt. */
    public @Nullable MaintenanceRecord covering(InstanceName instance, List<String> hosts) {
        for (Scope scope : isEmpty() ? List.<Scope>of() : Scope.around(instance, hosts)) {
            MaintenanceRecord found = of(scope);
            if (found != null) {
                return found;
            }
        }
        return null;
    }

    /** Whether the start or end of maintenance for this scope, or for an alias of its host, has not been applied to all instances yet. */
    public boolean isPending(Scope scope) {
        for (MaintenanceEntry entry : pending.values()) {
            if (entry.getRecord().getAliasesList().contains(scope.host())) {
                return true;
            }
        }
        return pending.contains(scope);
    }

    public @Nullable MaintenanceEntry firstPending() {
        return pending.first();
    }

    /** Whether any maintenance has an end time. */
    public boolean hasTimed() {
        return !timed.isEmpty();
    }

    /** Returns the maintenance with the earliest end, if that is not after this time. */
    public @Nullable MaintenanceRecord firstDue(long timeMillis) {
        MaintenanceRecord first = timed.first();
        return first == null || first.getEndMillis() > timeMillis ? null : first;
    }

    /** Adds the entry, replacing that of the same scope. An entry that has ended and is not pending only removes the old one. */
    public Maintenances with(MaintenanceEntry entry) {
        MaintenanceRecord record = entry.getRecord();
        Scope scope = Scope.of(record.getScope());
        Maintenances rest = without(scope);
        if (entry.getEnded() && !entry.hasPosition()) {
            return rest;
        }
        boolean isTimed = !entry.getEnded() && record.getEndMillis() != 0;
        return new Maintenances(
                rest.entries.put(scope, entry),
                entry.hasPosition() ? rest.pending.put(scope, entry) : rest.pending,
                isTimed ? rest.timed.put(new End(record.getEndMillis(), scope), record) : rest.timed,
                rest.sum + Fingerprint.of(entry),
                rest.heapBytes + heapBytes(entry));
    }

    private Maintenances without(Scope scope) {
        MaintenanceEntry before = entries.get(scope);
        if (before == null) {
            return this;
        }
        return new Maintenances(
                entries.remove(scope),
                pending.remove(scope),
                timed.remove(new End(before.getRecord().getEndMillis(), scope)),
                sum - Fingerprint.of(before),
                heapBytes - heapBytes(before));
    }

    private static int heapBytes(MaintenanceEntry entry) {
        return ENTRY_BYTES
                + ALIAS_BYTES * entry.getRecord().getAliasesCount()
                + 2 * HeapBytes.bytes(entry.getSerializedSize());
    }

    public long heapBytes() {
        return heapBytes;
    }

    public long fingerprint() {
        return Fingerprint.mix(entries.size(), sum);
    }
}
