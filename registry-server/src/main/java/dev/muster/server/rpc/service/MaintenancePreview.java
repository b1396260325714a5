// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.rpc.service;

import com.google.common.base.Suppliers;
import com.google.common.collect.HashMultiset;
import com.google.common.collect.Iterables;
import com.google.common.collect.Multiset;
import dev.muster.core.Limits;
import dev.muster.core.RegistryState;
import dev.muster.core.catalog.InstanceRecord;
import dev.muster.core.catalog.ServiceEntry;
import dev.muster.core.catalog.Tombstone;
import dev.muster.core.event.EventRecord;
import dev.muster.core.event.EventRing;
import dev.muster.core.maintenance.MaintenanceCoverage;
import dev.muster.core.maintenance.MinimumServingCheck;
import dev.muster.core.maintenance.Scope;
import dev.muster.core.name.InstanceName;
import dev.muster.core.name.ServiceName;
import dev.muster.server.rpc.access.Visibility;
import dev.muster.v1.Event;
import dev.muster.v1.EventType;
import dev.muster.v1.PreviewMaintenanceRequest;
import dev.muster.v1.PreviewMaintenanceResponse;
import java.time.Duration;
import java.util.function.Supplier;

/** Finds out what maintenance would cover, and which services would keep too few instances. Used for one request. Not thread-safe. */
final class MaintenancePreview {

    /** An instance that was removed within this time may be restarting. */
    private static final Duration RESTART_TIME = Duration.ofHours(1);

    private final PreviewMaintenanceResponse.Builder preview = PreviewMaintenanceResponse.newBuilder();
    private final MaintenanceCoverage extent;
    private final MinimumServingCheck headroom;
    private final EurekaHostAliases names;
    private final long restartsAfter;
    private final Supplier<Multiset<ServiceName>> removedHere;

    private MaintenancePreview(RegistryState state, PreviewMaintenanceRequest request) {
        extent = state.maintenance().extent(Scope.of(request.getScope()), request.getAliasesList(), true);
        headroom = new MinimumServingCheck(state.leases(), state.maintenance(), extent, Math.max(1, request.getKeep()));
        names = new EurekaHostAliases(extent.hosts());
        // Tombstones after this revision count as instances that may be restarting. While any maintenance is running,
        // all tombstones count: a tombstone names no host, so each one may belong to that maintenance.
        restartsAfter = state.maintenance().isEmpty()
                ? revisionBefore(state.events(), state.clockMillis() - RESTART_TIME.toMillis())
                : 0;
        removedHere = Suppliers.memoize(() -> countRemovedHere(state));
    }

    static PreviewMaintenanceResponse.Builder of(
            RegistryState state, PreviewMaintenanceRequest request, Visibility visibility) {
        MaintenancePreview found = new MaintenancePreview(state, request);
        for (ServiceEntry service : found.extent.services(state.catalog())) {
            if (visibility.includes(service)) {
                found.add(service);
            }
        }
        return found.preview.addAllOtherNames(found.names.others());
    }

    private void add(ServiceEntry service) {
        int covered = 0;
        for (InstanceRecord instance : service.unordered()) {
            covered += extent.covers(instance) ? 1 : 0;
            names.add(instance);
        }
        preview.setInstances(preview.getInstances() + covered)
                .setServices(preview.getServices() + Math.min(covered, 1));
        if (covered > 0 && headroom.isLacking(service)) {
            preview.setEmptiedTotal(preview.getEmptiedTotal() + 1);
            if (preview.getEmptiedCount() < Limits.MAX_NAMED_SERVICES) {
                preview.addEmptied(service.name().toString());
            }
            if (preview.getTooSmallCount() < Limits.MAX_NAMED_SERVICES
                    && !mayReturn(service, headroom.keep() - (service.size() - covered))) {
                preview.addTooSmall(service.name().toString());
            }
        }
    }

    /**
     * Whether at least {@code missing} recently removed instances of the service may register again without being
     * covered by the previewed maintenance.
     */
    private boolean mayReturn(ServiceEntry service, int missing) {
        return missing <= 0
                || (!extent.isWholeService()
                        && hasRemoved(service, missing)
                        && hasRemoved(service, missing + removedHere.get().count(service.name())));
    }

    private boolean hasRemoved(ServiceEntry service, int count) {
        return !Iterables.isEmpty(Iterables.skip(service.removedSince(restartsAfter), count - 1));
    }

    /**
     * Counts, for each service, the recently removed instances that the previewed maintenance would cover. A tombstone
     * names no host, so only removals whose events are still retained are counted.
     */
    private Multiset<ServiceName> countRemovedHere(RegistryState state) {
        Multiset<ServiceName> counts = HashMultiset.create();
        for (EventRecord record : state.events().from(0)) {
            if (record.hasType(EventType.EVENT_TYPE_INSTANCE_DEREGISTERED)
                    || record.hasType(EventType.EVENT_TYPE_INSTANCE_EXPIRED)) {
                Event event = record.toEvent();
                InstanceName name = InstanceName.of(event.getKey());
                ServiceEntry service = state.catalog().service(name.service());
                Tombstone last = service == null ? null : service.tombstone(name.id());
                if (last != null
                        && last.revision() == event.getRevision()
                        && last.revision() > restartsAfter
                        && extent.covers(InstanceRecord.of(name, event.getPast().getInstance()))) {
                    counts.add(name.service());
                }
            }
        }
        return counts;
    }

    /** Returns the revision of the last retained event before this time, or 0. */
    private static long revisionBefore(EventRing events, long millis) {
        long revision = 0;
        long low = events.firstSequence();
        long high = events.lastSequence();
        while (low <= high) {
            long middle = (low + high) >>> 1;
            Event event = events.from(middle).iterator().next().toEvent();
            if (event.getTimeMillis() < millis) {
                revision = event.getRevision();
                low = middle + 1;
            } else {
                high = middle - 1;
            }
        }
        return revision;
    }
}
