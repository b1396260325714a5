// SPDX-License-Identifier: Apache-2.0
package dev.muster.core.apply;

import dev.muster.core.Rejection;
import dev.muster.core.lease.Lease;
import dev.muster.core.session.Session;
import dev.muster.core.validation.Validation;
import dev.muster.internal.v1.ExpireLeases;
import dev.muster.internal.v1.ResumeLeases;
import dev.muster.internal.v1.SweepLeases;
import dev.muster.v1.EventType;
import dev.muster.v1.GrantLeaseRequest;
import dev.muster.v1.GrantLeaseResponse;
import dev.muster.v1.Result;
import dev.muster.v1.RevokeLeaseRequest;
import dev.muster.v1.RevokeLeaseResponse;

/** Executes the operations on leases: grant, revoke, expire, hold, resume and sweep. Stateless. */
final class LeaseChanges {
    private LeaseChanges() {}

    static CommandResult grant(Draft draft, GrantLeaseRequest request) {
        draft.rules().grantLease(request);
        Session session = draft.session();
        Lease lease = create(draft, request.getTtlMillis(), session == null ? 0 : session.id());
        if (session != null) {
            draft.sessions = draft.sessions.with(session.withLease(lease.id()));
        }
        draft.emit(EventType.EVENT_TYPE_LEASE_GRANTED, "granted for " + lease.ttlMillis() + " ms")
                .setLease(lease.id());
        return grantResult(draft, lease);
    }

    static CommandResult revoke(Draft draft, RevokeLeaseRequest request) {
        draft.rules().rejectUnknownFields(request, "revoke_lease");
        if (request.getLease() == 0) {
            throw Rejection.invalid("lease", 0, "the id of a lease");
        }
        Lease lease = requireLease(draft, request.getLease());
        int instances = lease.isSessionLease()
                ? LeaseTermination.revokedSession(lease.session()).endSession(draft, lease.session())
                : LeaseTermination.revokedLease(lease.id()).endLease(draft, lease);
        return draft.response(Result.REVOKE_LEASE_FIELD_NUMBER, RevokeLeaseResponse.INSTANCES_FIELD_NUMBER, instances);
    }

    /**
     * Decides for each lease in order whether it expires or is held. Ignores leases that have ended in the meantime.
     */
    static CommandResult expire(Draft draft, ExpireLeases request) {
        draft.rules().rejectUnknownFields(request, "expire_leases");
        Validation.leaseCount(request.getLeasesCount());
        for (long id : request.getLeasesList()) {
            Lease lease = draft.leases.get(id);
            if (lease != null) {
                expireOrHold(draft, lease, request.getHoldOver());
            }
        }
        return CommandResult.EMPTY;
    }

    static CommandResult resume(Draft draft, ResumeLeases request) {
        draft.rules().rejectUnknownFields(request, "resume_leases");
        Validation.leaseCount(request.getLeasesCount());
        for (long id : request.getLeasesList()) {
            Lease lease = draft.leases.get(id);
            if (lease != null && lease.held()) {
                draft.leases = draft.leases.with(lease.resume());
                draft.emit(EventType.EVENT_TYPE_LEASE_RESUMED, "its owner was heard again")
                        .setLease(id)
                        .setSession(lease.session());
            }
        }
        return CommandResult.EMPTY;
    }

    static CommandResult sweep(Draft draft, SweepLeases request) {
        draft.rules().rejectUnknownFields(request, "sweep_leases");
        LeaseTermination.sweep(draft);
        return CommandResult.EMPTY;
    }

    /** Creates a lease. Its id is the revision of this command. The caller emits the event. */
    static Lease create(Draft draft, int ttlMillis, long session) {
        int maxLeases = draft.settings().getMaxLeases();
        if (draft.leases.size() >= maxLeases) {
            throw Rejection.limit("max_leases", maxLeases);
        }
        Lease lease = new Lease(
                draft.nextRevision(),
                ttlMillis,
                session,
                0,
                draft.command().getStamp().getIdentity());
        draft.leases = draft.leases.with(lease);
        return lease;
    }

    /** Whether there are neither instances nor open pairs under the lease. */
    static boolean isUnused(Draft draft, Lease lease) {
        return draft.catalog.countUnderLease(lease.id()) == 0
                && !draft.pairs.underLease(lease.id()).iterator().hasNext();
    }

    /** The result of a command that creates a lease. */
    static CommandResult grantResult(Draft draft, Lease lease) {
        return CommandResult.of(Result.newBuilder()
                .setGrantLease(GrantLeaseResponse.newBuilder()
                        .setHeader(draft.header())
                        .setLease(lease.id())
                        .setTtlMillis(lease.ttlMillis()))
                .build());
    }

    /**
     * Returns the lease that an instance of this command is registered under. For the id 0 this is the lease of the
     * session itself, or none without a session.
     */
    static long resolveLease(Draft draft, long id) {
        if (id != 0) {
            return requireLease(draft, id).id();
        }
        Session session = draft.session();
        if (session == null) {
            return 0;
        }
        if (draft.leases.get(session.id()) == null) {
            throw new IllegalStateException("session " + session.id() + " has no lease of its own");
        }
        return session.id();
    }

    /**
     * Returns the lease of the id if it belongs to the session of the command. Without a session, the lease must not
     * belong to any session.
     */
    private static Lease requireLease(Draft draft, long id) {
        Lease lease = draft.leases.get(id);
        if (lease == null
                || lease.session() != draft.command().getSession()
                || !lease.belongsTo(draft.command().getStamp().getIdentity())) {
            throw Rejection.leaseUnknown(id);
        }
        return lease;
    }

    private static void expireOrHold(Draft draft, Lease lease, boolean holdOver) {
        ExpiryPolicy policy = ExpiryPolicy.forLease(draft, lease);
        String exceededBudget = holdOver ? "" : policy.exceededBudget();
        if (exceededBudget.isEmpty()) {
            if (!holdOver) {
                policy.consumeBudgets();
            }
            expireNow(draft, lease);
        } else if (!lease.held()) {
            draft.leases = draft.leases.with(lease.hold(draft.clockMillis()));
            draft.emit(EventType.EVENT_TYPE_LEASE_HELD, exceededBudget)
                    .setLease(lease.id())
                    .setSession(lease.session());
        }
    }

    private static void expireNow(Draft draft, Lease lease) {
        Session session = lease.isSessionLease() ? draft.sessions.get(lease.session()) : null;
        if (session == null) {
            LeaseTermination.expiredLease(lease).endLease(draft, lease);
        } else {
            LeaseTermination.expiredSession(session, lease.ttlMillis()).endSession(draft, session.id());
        }
    }
}
