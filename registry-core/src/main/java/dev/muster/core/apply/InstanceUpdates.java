// SPDX-License-Identifier: Apache-2.0
package dev.muster.core.apply;

import dev.muster.core.catalog.InstanceRecord;
import dev.muster.core.catalog.InstanceValues;
import dev.muster.core.catalog.SystemMetadata;
import dev.muster.core.lease.Lease;
import dev.muster.core.maintenance.CoverageRules;
import dev.muster.reserved.ReservedNames;
import dev.muster.v1.Instance;
import dev.muster.v1.Status;
import dev.muster.v1.UpdateRequest;
import java.util.Map;
import java.util.TreeMap;

/**
 * Decides whether a request changes an instance's own values or overrides them, which are separate layers of a {@link LayeredInstance}.
 * Stateless.
 *
 * <p>Checkers, bridges, and {@code muster apply} of release 0.4.0 write back the status that they have read. If that is DRAINING, they
 * do not mean to start a drain, so this class recognizes such requests and keeps the instance's own status.
 */
final class InstanceUpdates {
    private InstanceUpdates() {}

    static LayeredInstance update(Draft draft, InstanceRecord current, UpdateRequest request) {
        LayeredInstance next = LayeredInstance.of(current);
        boolean own = isByOwner(draft, current, request);
        boolean hadCheck = next.metadata().containsKey(ReservedNames.CHECK);
        if (request.hasMetadata() || request.getRemoveMetadataCount() > 0) {
            if (own) {
                next.setOwnMetadata(metadata(draft, next.ownMetadata(), request));
            } else {
                next.overrideMetadata(metadata(draft, next.metadata(), request));
            }
        }
        if (request.hasWeight() && own) {
            next.setOwnWeight(request.getWeight());
        } else if (request.hasWeight()) {
            next.overrideWeight(request.getWeight());
        }
        if (writesBack(draft, current, request)) {
            keepStatus(next, next.ownStatus(), hadCheck);
        } else if (request.getDrain() || request.hasStatus()) {
            setStatus(draft, next, request.getDrain() ? Status.STATUS_DRAINING : request.getStatus(), own);
        }
        return next;
    }

    /**
     * Returns the layers after the current incarnation has registered again. {@code requested} already has the fields
     * that the registry sets.
     */
    static LayeredInstance registerAgain(InstanceRecord current, Instance requested) {
        LayeredInstance before = LayeredInstance.of(current);
        LayeredInstance next = before.registeredAgain(requested);
        boolean isByFile = requested.getLease() == 0 && requested.containsMetadata(ReservedNames.OWNER);
        if (isByFile && current.inMaintenance() && requested.getStatus() == Status.STATUS_DRAINING) {
            keepStatus(next, before.ownStatus(), before.metadata().containsKey(ReservedNames.CHECK));
            if (requested.containsMetadata(ReservedNames.ZERO_WEIGHT)) {
                // A registration cannot have the weight 0, so the service file sends DRAINING to keep calls away. That
                // status was ignored above, so set the weight to 0 instead.
                next.setOwnWeight(0);
            }
        }
        return next;
    }

    /**
     * Whether the update changes the instance's own values instead of overriding them. This is true for every caller if
     * the instance has no lease, and thus no process, or is a mirrored copy or a lock.
     */
    private static boolean isByOwner(Draft draft, InstanceRecord current, UpdateRequest request) {
        Lease lease = draft.leases.get(current.lease());
        if (!draft.rules().past().hasOverrides() || current.lease() == 0 || CoverageRules.isExempt(current)) {
            return true;
        }
        if (lease == null || lease.session() != draft.command().getSession()) {
            return false;
        }
        return lease.session() != 0
                || (request.getIncarnation() != 0
                        && request.getExpectedModifyRevision() == 0
                        && !request.getDrain()
                        && lease.belongsTo(draft.command().getStamp().getIdentity()));
    }

    private static boolean writesBack(Draft draft, InstanceRecord current, UpdateRequest request) {
        return draft.rules().past().hasOverrides()
                && current.status() == Status.STATUS_DRAINING
                && request.getStatus() == Status.STATUS_DRAINING
                && request.getExpectedModifyRevision() != 0
                && request.hasMetadata()
                && !request.getDrain()
                && !isByOperator(current, request.getMetadata().getEntriesMap());
    }

    /**
     * Whether a metadata update comes from an operator: it changes user entries and does not come from a service file.
     * The expected revision does not show this, because the CLI of release 0.4.0 also sends one when it changes
     * metadata. Among automatic writers, only a service file changes user entries.
     */
    private static boolean isByOperator(InstanceRecord current, Map<String, String> requested) {
        return !requested.containsKey(ReservedNames.OWNER)
                && !LayeredInstance.userEntries(requested)
                        .equals(LayeredInstance.userEntries(current.toInstance().getMetadataMap()));
    }

    /**
     * Keeps the instance's own status (the one without overrides) when a caller only writes back the DRAINING that it has read. If the
     * caller also removes the health check, the status becomes UP, unless the own status is DRAINING. The reason: the caller would have
     * reset the status from the last check had it not read DRAINING, and no checker will update that status any more.
     */
    private static void keepStatus(LayeredInstance next, Status own, boolean hadCheck) {
        boolean verdictEnds =
                hadCheck && !next.metadata().containsKey(ReservedNames.CHECK) && own != Status.STATUS_DRAINING;
        next.setOwnStatus(verdictEnds ? Status.STATUS_UP : own);
    }

    private static void setStatus(Draft draft, LayeredInstance next, Status status, boolean own) {
        if (own) {
            next.setOwnStatus(status);
        } else if (status == Status.STATUS_DRAINING) {
            next.drain(draft.actor());
        } else {
            next.endDrain();
            next.setOwnStatus(status);
        }
    }

    /**
     * Returns the metadata after the update. With overrides enabled, system entries survive a replacement, unless the request has an
     * expected revision: such a caller has read them, and omits those that it wants to remove.
     */
    private static Map<String, String> metadata(Draft draft, Map<String, String> before, UpdateRequest request) {
        Map<String, String> next = new TreeMap<>(before);
        if (request.hasMetadata()) {
            boolean keepsSystem = draft.rules().past().hasOverrides() && request.getExpectedModifyRevision() == 0;
            next.keySet().removeIf(key -> !(keepsSystem && SystemMetadata.isKey(key)));
            next.putAll(request.getMetadata().getEntriesMap());
        }
        request.getRemoveMetadataList().forEach(next::remove);
        if (request.getRemoveMetadataList().contains(ReservedNames.CHECK)) {
            next.remove(ReservedNames.CHECK_RESULT);
        }
        return next;
    }

    /**
     * Whether a registration without a lease only writes back the DRAINING status that its caller has read during maintenance, without
     * the overrides that would show this. It is recognized by other fields that only the registry sets. A registration with none of
     * these fields was not read from the registry, and does mean to drain.
     */
    static boolean echoesMaintenance(Draft draft, InstanceRecord current, InstanceValues requested) {
        return current.inMaintenance()
                && current.lease() == 0
                && requested.status() == Status.STATUS_DRAINING_VALUE
                && requested.hasRegistryFields()
                && !requested.hasOverrides()
                && draft.rules().past().hasMaintenanceGuards();
    }

    /**
     * Replaces the DRAINING status of a registration that only writes back what was read during maintenance with the instance's own
     * status. Registrations of the Consul bridge, and of a service file with the weight 0, stay unchanged: they do mean to drain.
     */
    static Instance withOwnStatus(InstanceRecord current, Instance requested) {
        if (requested.containsMetadata(ReservedNames.CONSUL) || requested.containsMetadata(ReservedNames.ZERO_WEIGHT)) {
            return requested;
        }
        LayeredInstance before = LayeredInstance.of(current);
        LayeredInstance next = new LayeredInstance(requested);
        keepStatus(next, before.ownStatus(), before.metadata().containsKey(ReservedNames.CHECK));
        return requested.toBuilder().setStatus(next.ownStatus()).build();
    }

    /**
     * Whether the tombstone keeps the overrides of the instance. A Eureka client sends no incarnation, so the kind of
     * removal decides: its drain survives an expired lease, and ends when the client cancels its registration.
     */
    static boolean outlastsRemoval(Draft draft, InstanceRecord removed, boolean hasExpired) {
        boolean isDrainOfEureka = removed.status() == Status.STATUS_DRAINING
                && draft.rules().past().hasMaintenanceGuards()
                && removed.toInstance().containsMetadata(ReservedNames.EUREKA)
                && removed.storedStatus() == Status.STATUS_DRAINING;
        return isDrainOfEureka ? hasExpired : removed.isOverridden();
    }
}
