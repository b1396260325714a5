// SPDX-License-Identifier: Apache-2.0
package dev.muster.core.apply;

import dev.muster.core.catalog.Catalog;
import dev.muster.core.catalog.InstanceRecord;
import dev.muster.core.catalog.ServiceEntry;
import dev.muster.core.event.OpenPair;
import dev.muster.core.lease.EndedLease;
import dev.muster.core.lease.Lease;
import dev.muster.core.lease.Leases;
import dev.muster.v1.Instance;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Adapts the state of a backup to the first revision of its new epoch, which can be lower than revisions in the backup
 * (see {@code EpochPosition}). Afterwards no later revision collides with the id of a lease or is older than an
 * incarnation.
 *
 * <p>Lease ids and revisions below the first revision stay. Leases with a higher id get a free lower one, and higher revisions of
 * instances become the first revision. Each service counts as changed in the first revision, so that its index in the Consul API rises.
 * Tombstones and expiry budgets are forgotten. Events and ledgers keep the numbers of their own epoch.
 *
 * <p>Used for one {@link Draft} without sessions. Not thread-safe.
 *
 * <p>A restore has to be able to lower the revision, because the index of the Consul API has room for only 10^12 revisions in each
 * epoch. If revisions came from a clock that is never reset, that range would allow only 1,300 a second.
 */
final class RevisionRenumberer {
    private final Draft draft;
    private final long first;
    private final Set<Long> usedIds = new TreeSet<>();
    private final Map<Long, Long> newIds = new TreeMap<>();
    private long lowestNewId;

    private RevisionRenumberer(Draft draft) {
        this.draft = draft;
        this.first = draft.nextRevision();
        this.lowestNewId = first;
        draft.leases.all().forEach(lease -> usedIds.add(lease.id()));
        draft.leases.ended().forEach(lease -> usedIds.add(lease.id()));
    }

    static void apply(Draft draft) {
        RevisionRenumberer renumbering = new RevisionRenumberer(draft);
        renumbering.leases();
        renumbering.pairs();
        renumbering.catalog();
    }

    private void leases() {
        Leases leases = Leases.empty();
        for (Lease lease : draft.leases.all()) {
            leases = leases.with(new Lease(leaseId(lease.id()), lease.ttlMillis(), 0, 0, lease.owner()));
        }
        for (EndedLease lease : draft.leases.ended()) {
            leases = leases.with(new EndedLease(leaseId(lease.id()), 0, lease.expired(), lease.cause()));
        }
        draft.leases = leases;
    }

    private void pairs() {
        for (OpenPair pair : draft.pairs.all()) {
            draft.pairs = draft.pairs.with(pair.withLease(leaseId(pair.lease())));
        }
    }

    private void catalog() {
        Catalog catalog = Catalog.empty();
        for (ServiceEntry service : draft.catalog.services()) {
            if (service.size() > 0) {
                for (InstanceRecord record : service.instances()) {
                    catalog = catalog.with(instance(record));
                }
                catalog = catalog.withServiceRevision(service.name(), first);
            }
        }
        draft.catalog = catalog.withCompactedRevision(first);
    }

    private InstanceRecord instance(InstanceRecord record) {
        if (record.modifyRevision() <= first && record.lease() < first && !record.isOverridden()) {
            return record;
        }
        Instance.Builder instance = record.toInstance().toBuilder();
        if (record.isOverridden()) {
            instance.getOverridesBuilder().setRestored(true);
        }
        return InstanceRecord.of(
                record.key(),
                instance.setLease(leaseId(instance.getLease()))
                        .setIncarnation(Math.min(instance.getIncarnation(), first))
                        .setCreateRevision(Math.min(instance.getCreateRevision(), first))
                        .setModifyRevision(Math.min(instance.getModifyRevision(), first))
                        .build());
    }

    private long leaseId(long id) {
        return id < first ? id : newIds.computeIfAbsent(id, _ -> freeId());
    }

    private long freeId() {
        do {
            lowestNewId--;
        } while (usedIds.contains(lowestNewId));
        return lowestNewId;
    }
}
