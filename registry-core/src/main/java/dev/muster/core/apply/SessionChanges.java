// SPDX-License-Identifier: Apache-2.0
package dev.muster.core.apply;

import dev.muster.core.Rejection;
import dev.muster.core.lease.Lease;
import dev.muster.core.session.Session;
import dev.muster.core.session.Session.Client;
import dev.muster.internal.v1.OpenSession;
import dev.muster.v1.EventType;
import dev.muster.v1.Result;

/** Opens and closes sessions. Stateless. */
final class SessionChanges {
    private SessionChanges() {}

    /**
     * Creates a session and its lease. The revision of this command is the id of both. The result is the grant of the
     * lease.
     */
    static CommandResult open(Draft draft, OpenSession request) {
        draft.rules().openSession(request);
        int maxSessions = draft.settings().getMaxSessions();
        if (draft.sessions.size() >= maxSessions) {
            throw Rejection.limit("max_sessions", maxSessions);
        }
        long id = draft.nextRevision();
        Lease lease = LeaseChanges.create(draft, request.getTtlMillis(), id);
        draft.sessions = draft.sessions.with(Session.open(
                        id,
                        new Client(
                                request.getClientName(),
                                draft.command().getStamp().getIdentity()),
                        request.getGeneration())
                .withLease(id));
        draft.emit(EventType.EVENT_TYPE_SESSION_OPENED, "opened by " + Rejection.quote(request.getClientName()))
                .setSession(id)
                .setLease(id);
        return LeaseChanges.grantResult(draft, lease);
    }

    /**
     * Closes the session of the command. This removes the stored results of the session, so a repeated close finds no
     * session.
     */
    static CommandResult close(Draft draft) {
        long id = draft.command().getSession();
        if (id == 0) {
            throw Rejection.invalid("session", 0, "the session to close");
        }
        LeaseTermination.revokedSession(id).endSession(draft, id);
        return draft.response(Result.CLOSE_SESSION_FIELD_NUMBER);
    }
}
