// SPDX-License-Identifier: Apache-2.0
package dev.muster.core.apply;

import dev.muster.core.Limits;
import dev.muster.core.LockInstanceNames;
import dev.muster.core.LockState;
import dev.muster.core.Rejection;
import dev.muster.core.catalog.InstanceRecord;
import dev.muster.core.lease.Lease;
import dev.muster.core.lock.EventBudget;
import dev.muster.core.lock.LockHold;
import dev.muster.core.name.InstanceName;
import dev.muster.core.name.ServiceName;
import dev.muster.internal.v1.CountDownLock;
import dev.muster.v1.AcquireLockRequest;
import dev.muster.v1.Endpoint;
import dev.muster.v1.EventType;
import dev.muster.v1.Instance;
import dev.muster.v1.ReleaseLockRequest;
import dev.muster.v1.RenewLockRequest;
import dev.muster.v1.RevokeLockRequest;

/**
 * Executes the operations on locks, and applies their rules to callers that register and deregister the instance of a lock
 * themselves. The queue of waiters is not part of the state: the leader proposes a grant when it is a waiter's turn. Stateless.
 */
final class LockChanges {
    private LockChanges() {}

    static CommandResult acquire(Draft draft, AcquireLockRequest request) {
        draft.rules().locks().acquire(request);
        LockState lock = state(draft, request.getName());
        if (!lock.isFree()) {
            throw lock.conflict(draft.clockMillis());
        }
        if (draft.locks.size() >= draft.settings().getMaxLeases()) {
            throw Rejection.limit("max_leases", draft.settings().getMaxLeases(), "release locks, or raise the bound");
        }
        InstanceName key = LockInstanceNames.key(lock.name());
        InstanceRecord instance = CatalogChanges.newInstance(draft, key, instance(key, request));
        UndoRecord undo = draft.undoRecord(key, null);
        draft.catalog = draft.catalog.with(instance);

        boolean logged = draft.locks.budget().allows(lock.name(), draft.clockMillis());
        int ttlMillis = request.getTtlMillis() == 0 ? Limits.DEFAULT_LOCK_TTL_MILLIS : request.getTtlMillis();
        LockHold.Holder holder =
                new LockHold.Holder(request.getOwner(), draft.clockMillis(), identity(draft), request.getContender());
        draft.locks = draft.locks.with(new LockHold(lock.name(), instance.incarnation(), holder, logged, ttlMillis, 0));
        if (logged) {
            EventBudget budget = draft.locks.budget().spend(lock.name(), draft.clockMillis());
            draft.locks = draft.locks.with(budget);
            String note = budget.allows(lock.name(), draft.clockMillis())
                    ? ""
                    : "; grants are frequent, so the next ones may be missing in this log";
            String cause = "lock granted to " + Rejection.quote(request.getOwner()) + note;
            draft.emit(EventType.EVENT_TYPE_INSTANCE_REGISTERED, cause, key, instance, undo);
        } else {
            draft.changeWithoutEvent();
        }
        return CommandResult.EMPTY;
    }

    /**
     * Builds the instance that represents a lock. Every instance needs an endpoint: its host shows where the lock is
     * held, and nothing listens on the port.
     */
    private static Instance instance(InstanceName key, AcquireLockRequest request) {
        return Instance.newBuilder()
                .setKey(key.toProto())
                .addEndpoints(Endpoint.newBuilder()
                        .setName("lock")
                        .setProtocol("none")
                        .setHost(request.getHost().isEmpty() ? "unknown" : request.getHost())
                        .setPort(1))
                .putMetadata(LockInstanceNames.OWNER, request.getOwner())
                .build();
    }

    static CommandResult keep(Draft draft, RenewLockRequest request) {
        draft.rules().locks().renew(request);
        LockState lock = state(draft, request.getName());
        LockHold hold = lock.hold();
        if (hold != null && lock.isKeptBy(request, identity(draft))) {
            int sequence = request.getKeepSequence() == 0 ? hold.keepSequence() + 1 : request.getKeepSequence();
            draft.locks = draft.locks.with(hold.keep(request.getKeepMillis(), sequence));
        }
        return CommandResult.EMPTY;
    }

    static CommandResult release(Draft draft, ReleaseLockRequest request) {
        draft.rules().locks().release(request);
        LockState lock = state(draft, request.getName());
        LockHold hold = lock.hold();
        if (hold != null && lock.isReleasedBy(request, identity(draft))) {
            end(draft, lock, hold.logged(), EventType.EVENT_TYPE_INSTANCE_DEREGISTERED, "lock released");
        }
        return CommandResult.EMPTY;
    }

    static CommandResult countDown(Draft draft, CountDownLock request) {
        draft.rules().rejectUnknownFields(request, "count_down_lock");
        LockState lock = stateOf(draft, request.getName());
        LockHold hold = lock.hold();
        if (hold == null || hold.incarnation() != request.getIncarnation()) {
            return CommandResult.EMPTY;
        }
        int remaining = request.getRemainingMillis();
        if (remaining == 0 && hold.kept()) {
            end(draft, lock, hold.logged(), EventType.EVENT_TYPE_INSTANCE_DEREGISTERED, "lock kept until now");
        } else if (remaining == 0) {
            String cause = "lock was not renewed in its " + hold.ttlMillis() + " ms";
            end(draft, lock, true, EventType.EVENT_TYPE_INSTANCE_EXPIRED, cause);
        } else if (hold.kept() && remaining > 0 && remaining < hold.ttlMillis()) {
            draft.locks = draft.locks.with(hold.keep(remaining, hold.keepSequence()));
        }
        return CommandResult.EMPTY;
    }

    static CommandResult revoke(Draft draft, RevokeLockRequest request) {
        draft.rules().locks().revoke(request);
        LockState lock = state(draft, request.getName());
        if (!lock.hasHolder()) {
            throw Rejection.lockNotFound(lock.name(), "nobody holds it");
        }
        if (request.getToken() != 0 && request.getToken() != lock.token()) {
            throw Rejection.lockConflict(
                    lock.name(),
                    "its holder has the token " + lock.token() + " (expected: "
                            + Long.toUnsignedString(request.getToken()) + "); read it again",
                    lock.incarnation());
        }
        if (lock.instance() != null) {
            takeAway(draft, lock, lock.instance(), request.getNow());
        } else if (request.getNow()) {
            draft.locks = draft.locks.without(lock.name());
            draft.emit(EventType.EVENT_TYPE_LEASE_REVOKED, "lock is granted again without waiting for its holder")
                    .setKey(LockInstanceNames.key(lock.name()))
                    .setIncarnation(lock.incarnation());
        }
        return CommandResult.EMPTY;
    }

    /** Rejects a registration that would make a second holder. Only the holder may register its instance again. */
    static void checkRegistration(Draft draft, InstanceName key, long supersedes) {
        LockState lock = stateOf(draft, key.service().service());
        if (lock.hold() != null || (lock.hasHolder() && supersedes != lock.incarnation())) {
            throw lock.conflict(draft.clockMillis());
        }
    }

    /**
     * Executes the deregistration of a lock as a revocation, and returns true. Does nothing and returns false if it is
     * a release, that is, the holder has registered the instance itself and the request names its incarnation.
     */
    static boolean deregister(Draft draft, InstanceRecord instance, long namedIncarnation) {
        LockState lock = stateOf(draft, instance.service().service());
        boolean releases = lock.hold() == null && namedIncarnation != 0;
        if (!releases) {
            takeAway(draft, lock, instance, false);
        }
        return !releases;
    }

    /**
     * Revokes a lock by removing its instance, so that the holder notices the loss. The hold stays and blocks new
     * grants, unless {@code now} is set.
     */
    private static void takeAway(Draft draft, LockState lock, InstanceRecord instance, boolean now) {
        Lease lease = draft.leases.get(instance.lease());
        if (now) {
            draft.locks = draft.locks.without(lock.name());
        } else if (lock.hold() == null && lease != null) {
            draft.locks = draft.locks.with(
                    new LockHold(lock.name(), instance.incarnation(), lock.holder(), true, lease.ttlMillis(), 1));
        }
        LockHold hold = draft.locks.get(lock.name());
        remove(
                draft,
                instance,
                EventType.EVENT_TYPE_INSTANCE_DEREGISTERED,
                hold == null
                        ? "lock taken away, without waiting for its holder"
                        : "lock taken away; its holder has up to " + hold.ttlMillis() + " ms to stop");
        // Revoke the unused lease too: a holder without a session learns of the loss only when a renewal fails.
        if (lease != null && lease.session() == 0 && LeaseChanges.isUnused(draft, lease)) {
            LeaseTermination.revokedLease(lease.id()).endLease(draft, lease);
        }
    }

    private static void end(Draft draft, LockState lock, boolean logged, EventType type, String cause) {
        draft.locks = draft.locks.without(lock.name());
        InstanceRecord instance = lock.instance();
        if (instance != null && logged) {
            remove(draft, instance, type, cause);
        } else if (instance != null) {
            draft.catalog = draft.catalog.without(instance.key(), draft.nextRevision());
            draft.changeWithoutEvent();
        }
    }

    private static void remove(Draft draft, InstanceRecord instance, EventType type, String cause) {
        InstanceName key = instance.key();
        UndoRecord undo = draft.undoRecord(key, instance);
        draft.catalog = draft.catalog.without(key, draft.nextRevision());
        draft.emit(type, cause, key, instance.incarnation(), instance.lease(), undo);
    }

    private static LockState state(Draft draft, String name) {
        return stateOf(draft, ServiceName.lowerCase(name));
    }

    private static String identity(Draft draft) {
        return draft.command().getStamp().getIdentity();
    }

    /** Whether the rules of locks apply to the instance. */
    static boolean appliesTo(Draft draft, InstanceName key) {
        return LockInstanceNames.isLock(key) && draft.base().pastRules().hasLocks();
    }

    private static LockState stateOf(Draft draft, String name) {
        return LockState.of(name, draft.catalog, draft.locks, draft.leases, draft.base());
    }
}
