// SPDX-License-Identifier: Apache-2.0
package dev.muster.core.apply;

import dev.muster.core.Rejection;
import dev.muster.core.session.Session;
import dev.muster.core.session.Session.StoredOutcome;
import dev.muster.internal.v1.Command;
import dev.muster.v1.Reason;
import org.jspecify.annotations.Nullable;

/**
 * Ensures that each write of a session is executed exactly once and in order, even if the client sends it repeatedly.
 *
 * <p>A write that the gate rejects is not executed, does not use up its sequence number, and its result is not stored. The result of
 * every other write is stored until the client acknowledges it, even if the operation is rejected. Stateless.
 *
 * <p>A repeated write is recognized by a digest of the bytes of its operation. The digest is in the state, so its
 * computation must never change.
 */
final class SessionGate {
    private SessionGate() {}

    /** Returns the stored result of a repeated write. Returns null if the operation has to be executed. */
    static @Nullable CommandResult admit(Draft draft) {
        Command command = draft.command();
        if (command.getSession() == 0) {
            return null;
        }
        if (!isClientOperation(command.getOpCase())) {
            throw Rejection.invalid("session", command.getSession(), "0 for " + command.getOpCase());
        }
        Session session = checkGeneration(draft, command);
        long sequence = command.getSequence();
        if (sequence < session.ackBelow() || sequence > session.applied() + 1) {
            throw Rejection.outOfSequence(sequence, session.ackBelow(), session.applied() + 1);
        }
        StoredOutcome outcome = session.outcome(sequence);
        if (outcome != null) {
            return replay(outcome, command);
        }
        if (session.outcomeCount() >= draft.settings().getMaxOutcomes()) {
            throw Rejection.limit(
                    "max_outcomes",
                    draft.settings().getMaxOutcomes(),
                    "acknowledge the replies that arrived, then send it again");
        }
        QuotaGate.checkRoomForResult(draft, session);
        return null;
    }

    /** Stores the result in the session, unless the operation ended the session. */
    static Outcome storeResult(Draft draft, CommandResult result) {
        Session session = draft.session();
        if (session != null) {
            Command command = draft.command();
            draft.sessions = draft.sessions.with(session.withOutcome(new StoredOutcome(
                    command.getSequence(), command.getDigest(), result.encoded(), result.fingerprint())));
        }
        return draft.outcome(result);
    }

    private static Session checkGeneration(Draft draft, Command command) {
        Session session = draft.session();
        if (session == null) {
            throw Rejection.sessionUnknown(command.getSession());
        }
        String identity = command.getStamp().getIdentity();
        if (!session.owner().isEmpty() && !session.owner().equals(identity)) {
            throw Rejection.sessionUnknown(command.getSession());
        }
        long generation = command.getGeneration();
        if (Long.compareUnsigned(generation, session.generation()) < 0) {
            throw Rejection.staleGeneration(generation, session.generation());
        }
        Session updated = session.withOwner(identity).withGeneration(generation).acknowledge(command.getAckBelow());
        draft.updateSession(updated);
        return updated;
    }

    private static CommandResult replay(StoredOutcome outcome, Command command) {
        if (outcome.digest() != command.getDigest()) {
            throw Rejection.of(
                    Reason.REASON_INVALID,
                    "sequence: " + outcome.sequence() + " was another operation before (expected: the same again, or a"
                            + " new sequence)");
        }
        return CommandResult.stored(outcome.result(), outcome.fingerprint());
    }

    private static boolean isClientOperation(Command.OpCase operation) {
        return switch (operation) {
            case REGISTER,
                    DEREGISTER,
                    UPDATE,
                    BATCH,
                    GRANT_LEASE,
                    REVOKE_LEASE,
                    CLOSE_SESSION,
                    CREATE_KEYSPACE,
                    NEXT_KEY_SET,
                    RETURN_KEYS,
                    APPEND_EVENT,
                    OP_NOT_SET -> true;
            case CHANGE_ACCESS,
                    OPEN_SESSION,
                    RESUME_KEYSPACE,
                    CHANGE_KEYSPACE,
                    ACQUIRE_LOCK,
                    KEEP_LOCK,
                    RELEASE_LOCK,
                    REVOKE_LOCK,
                    COUNT_DOWN_LOCK,
                    MARK_DOWN,
                    SUSPECT_SESSION,
                    CLEAR_SUSPICION,
                    ACKNOWLEDGE_LOSSES,
                    START_MAINTENANCE,
                    END_MAINTENANCE,
                    ADVANCE_MAINTENANCE,
                    TERM_STARTED,
                    EXPIRE_LEASES,
                    RESUME_LEASES,
                    SWEEP_LEASES,
                    RAISE_FEATURE_LEVEL,
                    SET_QUOTA,
                    SET_NAMESPACE_QUOTA,
                    NODE_REPORT,
                    BARRIER -> false;
        };
    }
}
