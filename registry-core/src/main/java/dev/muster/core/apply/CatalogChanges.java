// SPDX-License-Identifier: Apache-2.0
package dev.muster.core.apply;

import dev.muster.core.Limits;
import dev.muster.core.Rejection;
import dev.muster.core.catalog.InstanceRecord;
import dev.muster.core.catalog.RegistrationEncoder;
import dev.muster.core.catalog.ServiceEntry;
import dev.muster.core.catalog.Tombstone;
import dev.muster.core.hash.Fingerprint;
import dev.muster.core.lease.Lease;
import dev.muster.core.name.InstanceName;
import dev.muster.internal.v1.MarkDown;
import dev.muster.internal.v1.Registration;
import dev.muster.reserved.ReservedNames;
import dev.muster.v1.BatchRequest;
import dev.muster.v1.BatchResponse;
import dev.muster.v1.Change;
import dev.muster.v1.DeregisterRequest;
import dev.muster.v1.EventType;
import dev.muster.v1.Instance;
import dev.muster.v1.RegisterResponse;
import dev.muster.v1.Result;
import dev.muster.v1.Status;
import dev.muster.v1.UpdateRequest;
import org.jspecify.annotations.Nullable;

/** Executes the operations that change the catalog: register, deregister, update, and a batch of these. Stateless. */
final class CatalogChanges {
    private CatalogChanges() {}

    static CommandResult register(Draft draft, Registration request) {
        draft.rules().registration(request);
        RequestedInstance instance = RequestedInstance.of(request.getInstance());
        draft.rules().instances().instance(instance.values());
        long incarnation = registerInstance(draft, instance, request);
        return draft.response(Result.REGISTER_FIELD_NUMBER, RegisterResponse.INCARNATION_FIELD_NUMBER, incarnation);
    }

    static CommandResult deregister(Draft draft, DeregisterRequest request) {
        draft.rules().deregister(request);
        deregisterInstance(draft, request);
        return draft.response(Result.DEREGISTER_FIELD_NUMBER);
    }

    static CommandResult update(Draft draft, UpdateRequest request) {
        draft.rules().update(request);
        updateInstance(draft, request);
        return draft.response(Result.UPDATE_FIELD_NUMBER);
    }

    /** Sets the status of an instance to DOWN. The leader proposes this command when the heartbeats of the instance's check are overdue. */
    static CommandResult markDown(Draft draft, MarkDown request) {
        draft.rules().markDown(request);
        InstanceName key = InstanceName.of(request.getKey());
        InstanceRecord current = requireInstance(draft, key, 0);
        checkRevision(key, current, request.getModifyRevision());
        LayeredInstance next = LayeredInstance.of(current);
        next.setOwnStatus(Status.STATUS_DOWN);
        replace(draft, current, next, "its check had no heartbeat in " + request.getTtlMillis() + " ms");
        return CommandResult.EMPTY;
    }

    static CommandResult batch(Draft draft, BatchRequest request) {
        draft.rules().batch(request);
        BatchResponse.Builder response = BatchResponse.newBuilder();
        for (int i = 0; i < request.getChangesCount(); i++) {
            try {
                response.addIncarnations(change(draft, request.getChanges(i)));
            } catch (Rejection rejection) {
                throw rejection.withPrefix("changes[" + i + "]");
            }
        }
        return CommandResult.of(
                Result.newBuilder().setBatch(response.setHeader(draft.header())).build());
    }

    /** Returns the incarnation that is registered after the change, 0 for none. */
    private static long change(Draft draft, Change change) {
        return switch (change.getChangeCase()) {
            case REGISTER -> {
                Registration request = RegistrationEncoder.of(change.getRegister());
                yield registerInstance(draft, RequestedInstance.of(request.getInstance()), request);
            }
            case DEREGISTER -> deregisterInstance(draft, change.getDeregister());
            case UPDATE -> updateInstance(draft, change.getUpdate());
            case CHANGE_NOT_SET -> throw draft.rules().unsupported("the change");
        };
    }

    private static long registerInstance(Draft draft, RequestedInstance instance, Registration request) {
        InstanceName requested = instance.name();
        ServiceEntry service = draft.catalog.service(requested.service());
        InstanceName key = service == null ? requested : service.key(requested.id());
        InstanceRecord current = service == null ? null : service.instance(key.id());
        long lease = LeaseChanges.resolveLease(draft, request.getLease());
        LockRestoration.checkNoPause(draft, key);
        checkFence(
                draft,
                key,
                request.getSupersedes(),
                current == null ? lastRemovedIncarnation(service, key) : current.incarnation());
        if (request.getAbsent() && current != null) {
            throw Rejection.alreadyRegistered(
                    key,
                    current.incarnation(),
                    draft.clockMillis() - current.toInstance().getRegisteredAtMillis());
        }
        if (LockChanges.appliesTo(draft, key)) {
            LockChanges.checkRegistration(draft, key, request.getSupersedes());
        }
        byte[] normalized = instance.normalized(draft.rules());
        if (current == null) {
            checkLimits(draft, service);
            long incarnation = request.getSupersedes() == 0
                    ? registerNewIncarnation(draft, key, normalized, lease, null)
                    : restoreIncarnation(draft, key, normalized, lease, request.getSupersedes());
            KeeperEvents.instanceRegistered(draft, key, incarnation, lease, tombstone(service, key));
            return incarnation;
        }
        if (lease == 0 && InstanceUpdates.echoesMaintenance(draft, current, instance.values())) {
            normalized =
                    Fingerprint.encode(InstanceUpdates.withOwnStatus(current, RequestedInstance.parse(normalized)));
        }
        return request.getSupersedes() == current.incarnation()
                ? registerAgain(draft, normalized, lease, current)
                : registerNewIncarnation(draft, key, normalized, lease, current);
    }

    /** Returns the incarnation that was removed last, 0 if none is known. */
    private static long lastRemovedIncarnation(@Nullable ServiceEntry service, InstanceName key) {
        Tombstone tombstone = tombstone(service, key);
        return tombstone == null ? 0 : tombstone.incarnation();
    }

    private static @Nullable Tombstone tombstone(@Nullable ServiceEntry service, InstanceName key) {
        return service == null ? null : service.tombstone(key.id());
    }

    private static void checkFence(Draft draft, InstanceName key, long supersedes, long known) {
        if (Long.compareUnsigned(supersedes, draft.base().revision()) > 0) {
            throw Rejection.invalid(
                    "supersedes", Long.toUnsignedString(supersedes), "an incarnation that this registry gave, or 0");
        }
        if (supersedes != 0 && Long.compareUnsigned(known, supersedes) > 0) {
            throw Rejection.fenced(key, supersedes, known);
        }
    }

    /** Registers a new incarnation. It replaces the instance of another process, if there is one. */
    private static long registerNewIncarnation(
            Draft draft, InstanceName key, byte[] normalized, long lease, @Nullable InstanceRecord replaced) {
        long revision = draft.nextRevision();
        Instance earlier = overridden(draft, key, replaced);
        InstanceRecord record = withLayers(
                draft,
                newRecord(draft, key, normalized, lease, revision),
                earlier != null && earlier.getOverrides().getRestored() ? earlier : null);
        UndoRecord undo = draft.undoRecord(key, replaced);
        draft.catalog = draft.catalog.with(record);
        if (replaced == null) {
            draft.emit(EventType.EVENT_TYPE_INSTANCE_REGISTERED, "registered", key, record, undo);
        } else {
            emitFenced(draft, key, replaced, revision);
            draft.emit(
                    EventType.EVENT_TYPE_INSTANCE_REPLACED,
                    "a new process took over from incarnation " + replaced.incarnation(),
                    key,
                    record,
                    undo);
        }
        return revision;
    }

    /**
     * Emits the event about the replaced process. The change of the catalog is part of the event about the new process.
     */
    private static void emitFenced(Draft draft, InstanceName key, InstanceRecord replaced, long newer) {
        Lease lease = draft.leases.get(replaced.lease());
        draft.emit(
                        EventType.EVENT_TYPE_INSTANCE_FENCED,
                        "another process took its place as incarnation " + Long.toUnsignedString(newer))
                .setKey(key)
                .setIncarnation(replaced.incarnation())
                .setLease(replaced.lease())
                .setSession(lease == null ? 0 : lease.session());
    }

    /**
     * Registers a removed instance again for the process that had registered it last. The process keeps its incarnation. With a new
     * incarnation, a lost reply would fence the process itself, because its next attempt would still send the old one.
     */
    private static long restoreIncarnation(
            Draft draft, InstanceName key, byte[] normalized, long lease, long incarnation) {
        Instance earlier = overridden(draft, key, null);
        InstanceRecord record = withLayers(
                draft,
                newRecord(draft, key, normalized, lease, incarnation),
                earlier != null && earlier.getIncarnation() == incarnation ? earlier : null);
        UndoRecord undo = draft.undoRecord(key, null);
        draft.catalog = draft.catalog.with(record);
        draft.emit(EventType.EVENT_TYPE_INSTANCE_REGISTERED, "registered again by the same process", key, record, undo);
        return incarnation;
    }

    /**
     * Returns the registered or last removed instance of this key if it has overrides, that is, values set by other
     * callers than its process. Otherwise returns null.
     */
    private static @Nullable Instance overridden(Draft draft, InstanceName key, @Nullable InstanceRecord current) {
        if (current != null) {
            return current.isOverridden() ? current.toInstance() : null;
        }
        Tombstone removed = tombstone(draft.catalog.service(key.service()), key);
        return removed == null || removed.overridden().isEmpty()
                ? null
                : RequestedInstance.parse(removed.overridden().toByteArray());
    }

    /** Applies maintenance, and the values that others had set in an earlier registration of the same process. */
    private static InstanceRecord withLayers(Draft draft, InstanceRecord plain, @Nullable Instance earlier) {
        if (earlier == null && draft.maintenance.covering(plain) == null) {
            return plain;
        }
        LayeredInstance layers = earlier == null
                ? LayeredInstance.of(plain)
                : new LayeredInstance(earlier).registeredAgain(plain.toInstance());
        return InstanceRecord.of(plain.key(), layers.build(draft, plain.key()));
    }

    /** Returns the record for a new incarnation without a lease. The caller adds it to the catalog. */
    static InstanceRecord newInstance(Draft draft, InstanceName key, Instance instance) {
        checkLimits(draft, draft.catalog.service(key.service()));
        Instance normalized = instance.toBuilder()
                .setWeight(Limits.DEFAULT_WEIGHT)
                .setStatus(Status.STATUS_UP)
                .build();
        return newRecord(draft, key, Fingerprint.encode(normalized), 0, draft.nextRevision());
    }

    private static InstanceRecord newRecord(
            Draft draft, InstanceName key, byte[] normalized, long lease, long incarnation) {
        ServiceEntry service = draft.catalog.service(key.service());
        return InstanceRecord.registered(
                key,
                normalized,
                lease,
                incarnation,
                draft.nextRevision(),
                draft.clockMillis(),
                service == null ? null : service.latest(),
                draft.writer());
    }

    /** Registers the current incarnation again. Without a difference to the registered data nothing changes. */
    private static long registerAgain(Draft draft, byte[] normalized, long lease, InstanceRecord current) {
        Instance before = current.toInstance();
        Instance again = RequestedInstance.parse(normalized).toBuilder()
                .setLease(lease)
                .setIncarnation(before.getIncarnation())
                .setCreateRevision(before.getCreateRevision())
                .setModifyRevision(before.getModifyRevision())
                .setRegisteredAtMillis(before.getRegisteredAtMillis())
                .build();
        replace(draft, current, InstanceUpdates.registerAgain(current, again), "registered again with other data");
        return current.incarnation();
    }

    private static long deregisterInstance(Draft draft, DeregisterRequest request) {
        InstanceName key = InstanceName.of(request.getKey());
        InstanceRecord current = requireInstance(draft, key, request.getIncarnation());
        if (LockChanges.appliesTo(draft, key) && LockChanges.deregister(draft, current, request.getIncarnation())) {
            return 0;
        }
        UndoRecord undo = draft.undoRecord(key, current);
        draft.catalog = draft.catalog.without(
                key, draft.nextRevision(), InstanceUpdates.outlastsRemoval(draft, current, false));
        draft.emit(
                        EventType.EVENT_TYPE_INSTANCE_DEREGISTERED,
                        "deregistered",
                        key,
                        current.incarnation(),
                        current.lease(),
                        undo)
                .setCheckFailed(LossEvents.isRemovalByChecker(draft, current));
        return 0;
    }

    private static long updateInstance(Draft draft, UpdateRequest request) {
        InstanceName key = InstanceName.of(request.getKey());
        InstanceRecord current = requireInstance(draft, key, request.getIncarnation());
        if (request.getExpectedModifyRevision() != 0) {
            checkRevision(key, current, request.getExpectedModifyRevision());
            MaintenanceGuard.checkUnchanged(draft, current, request);
        }
        replace(draft, current, InstanceUpdates.update(draft, current, request), "updated");
        return current.incarnation();
    }

    private static void checkRevision(InstanceName key, InstanceRecord current, long expected) {
        if (expected != current.modifyRevision()) {
            throw Rejection.revisionConflict(key, expected, current.modifyRevision(), current.incarnation());
        }
    }

    private static InstanceRecord requireInstance(Draft draft, InstanceName key, long incarnation) {
        InstanceRecord current = draft.catalog.instance(key);
        if (current == null) {
            throw Rejection.notFound(key);
        }
        if (incarnation != 0 && incarnation != current.incarnation()) {
            throw Rejection.incarnationConflict(key, incarnation, current.incarnation());
        }
        return current;
    }

    /** Replaces the instance, unless nothing differs. */
    static void replace(Draft draft, InstanceRecord current, LayeredInstance next, String cause) {
        InstanceName key = current.key();
        Instance before = current.toInstance();
        Instance after = next.build(draft, key);
        if (!after.equals(before)) {
            UndoRecord undo = draft.undoRecord(key, current);
            InstanceRecord changed = InstanceRecord.of(
                    current.key(),
                    after.toBuilder().setModifyRevision(draft.nextRevision()).build());
            draft.catalog = draft.catalog.with(changed);
            boolean lostCheck = draft.rules().past().hasOverrides()
                    && before.containsMetadata(ReservedNames.CHECK)
                    && !after.containsMetadata(ReservedNames.CHECK);
            draft.emit(
                    EventType.EVENT_TYPE_INSTANCE_UPDATED,
                    lostCheck ? cause + "; its check was removed" : cause,
                    key,
                    changed,
                    undo);
        }
    }

    private static void checkLimits(Draft draft, @Nullable ServiceEntry service) {
        int maxInstances = draft.settings().getMaxInstances();
        if (draft.catalog.instanceCount() >= maxInstances) {
            throw Rejection.limit("max_instances", maxInstances);
        }
        int maxPerService = draft.settings().getMaxInstancesPerService();
        if (service != null && service.size() >= maxPerService) {
            throw Rejection.limit("max_instances_per_service", maxPerService);
        }
    }
}
