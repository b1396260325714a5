// SPDX-License-Identifier: Apache-2.0
package dev.muster.core.apply;

import dev.muster.core.Limits;
import dev.muster.core.Rejection;
import dev.muster.core.keyspace.Ceiling;
import dev.muster.core.keyspace.KeyRange;
import dev.muster.core.keyspace.Keyspace;
import dev.muster.core.keyspace.Uint128;
import dev.muster.core.session.Session;
import dev.muster.v1.EventType;
import dev.muster.v1.KeyStatus;
import dev.muster.v1.NextKeySetRequest;
import dev.muster.v1.NextKeySetResponse;
import dev.muster.v1.Reason;
import dev.muster.v1.Result;
import dev.muster.v1.ReturnKeysRequest;
import java.util.List;

/** Issues key sets, takes back unused numbers, and settles the key sets of ended sessions. Stateless. */
final class KeyspaceChanges {
    /**
     * Limits the numbers that a caller prefetches (its reserve) to this fraction (1/n) of the available numbers. The numbers that the
     * caller has already prefetched count as available.
     */
    private static final int RESERVE_DIVISOR = 8;

    private KeyspaceChanges() {}

    /** Issues the next numbers. In a session, the session holds the key set. */
    static CommandResult next(Draft draft, NextKeySetRequest request) {
        draft.rules().keyspaces().next(request);
        Keyspace open = requireOpen(draft, request.getKeyspace());
        NextKeySetResponse.Builder response =
                NextKeySetResponse.newBuilder().setRate(open.spec().rate());
        int size = grantedSize(open, request, draft.stampMillis());
        if (size > 0) {
            response.setKeys(issue(draft, open, size).keys());
        }
        return CommandResult.of(Result.newBuilder()
                .setNextKeySet(response.setHeader(draft.header()))
                .build());
    }

    private static int grantedSize(Keyspace keyspace, NextKeySetRequest request, long nowMillis) {
        String name = keyspace.spec().name();
        int size = request.getSize();
        if (Uint128.of(size).isAbove(keyspace.remaining())) {
            throw Rejection.exhausted(name, keyspace.remaining(), size);
        }
        long available = keyspace.available(nowMillis);
        Ceiling ceiling = keyspace.spec().ceiling();
        if (ceiling != null && size > available) {
            long wait = ceiling.reaches(keyspace.highWaterMark().plus(size)) - nowMillis;
            String retry = "; try again in " + wait + " ms";
            String reason = keyspace.highWaterMark().isAbove(ceiling.at(nowMillis))
                    ? "it waits out the margin for clocks, as after a restore" + retry
                    : "its rate is " + ceiling.rate() + " a second" + retry
                            + ", or raise the rate with 'muster keys update'";
            // The clients for Python and Node.js recognize a refusal at the keyspace's ceiling by the start of this
            // text.
            throw Rejection.retryLater(
                    "keyspace " + name + " has " + available + " numbers available now (asked for: " + size
                            + "), because " + reason,
                    (int) Math.min(wait, Integer.MAX_VALUE));
        }
        long reserve = request.getInReserve();
        long fairShare = available / RESERVE_DIVISOR + reserve / RESERVE_DIVISOR;
        return (int) Math.max(size, Math.min(request.getUpTo(), fairShare - reserve));
    }

    private static KeyRange issue(Draft draft, Keyspace open, int size) {
        Session session = draft.session();
        if (session != null && open.heldCount() >= Limits.MAX_HELD_KEYSETS) {
            throw Rejection.limit("held key sets", Limits.MAX_HELD_KEYSETS, "close sessions that are done");
        }
        KeyRange set = session == null
                ? open.nextSet(
                        size, KeyStatus.KEY_STATUS_ISSUED, 0, draft.actor(), draft.nextRevision(), draft.clockMillis())
                : open.nextSet(
                        size,
                        KeyStatus.KEY_STATUS_HELD,
                        session.id(),
                        session.clientName(),
                        draft.nextRevision(),
                        draft.clockMillis());
        Keyspace issued = open.issue(set);
        draft.keyspaces = draft.keyspaces.with(
                settleOldest(issued, set.session(), draft.clockMillis()).summarise(Limits.MAX_LEDGER_RANGES));
        emit(draft, EventType.EVENT_TYPE_KEYSET_ISSUED, "issued to " + Rejection.quote(set.owner()), issued, set);
        return set;
    }

    /**
     * Takes back the unused end of a key set that was issued to the session of the command. Without a session, the key
     * set must have been issued without one, too.
     */
    static CommandResult returnKeys(Draft draft, ReturnKeysRequest request) {
        draft.rules().keyspaces().returnKeys(request);
        Keyspace keyspace = requireKeyspace(draft, request.getKeyspace());
        Uint128 first = Uint128.of(request.getKeys().getFirst());
        Uint128 last = Uint128.of(request.getKeys().getLast());
        KeyRange set = keyspace.endingWith(last);
        if (set == null || !isReturnable(draft, set) || set.first().compareTo(first) > 0) {
            throw Rejection.keySetNotFound(keyspace.spec().name(), first, last);
        }
        Keyspace rest = keyspace.returnKeys(set, first, draft.clockMillis());
        draft.keyspaces = draft.keyspaces.with(rest.summarise(Limits.MAX_LEDGER_RANGES));
        draft.emit(EventType.EVENT_TYPE_KEYS_RETURNED, "returned unused by " + Rejection.quote(set.owner()))
                .setKeyspace(keyspace.spec().name())
                .setKeys(request.getKeys());
        return draft.response(Result.RETURN_KEYS_FIELD_NUMBER);
    }

    /** Settles the key sets that an ended session held, giving them their final status. */
    static void sessionEnded(Draft draft, long session, KeyStatus status, String cause) {
        for (Keyspace keyspace : draft.keyspaces.all()) {
            List<KeyRange> sets = keyspace.heldBy(session);
            if (sets.isEmpty()) {
                continue;
            }
            Keyspace settled = keyspace;
            for (KeyRange set : sets) {
                settled = settled.settle(set, status, draft.clockMillis());
                if (status == KeyStatus.KEY_STATUS_LOST) {
                    emit(draft, EventType.EVENT_TYPE_KEYSETS_SKIPPED, cause, keyspace, set);
                }
            }
            draft.keyspaces = draft.keyspaces.with(settled.summarise(Limits.MAX_LEDGER_RANGES));
        }
    }

    /** Marks the key sets of all sessions as lost. */
    static void allSessionsEnded(Draft draft, String cause) {
        for (Keyspace keyspace : draft.keyspaces.all()) {
            Keyspace settled = keyspace;
            for (KeyRange set : keyspace.held()) {
                settled = settled.settle(set, KeyStatus.KEY_STATUS_LOST, draft.clockMillis());
                emit(draft, EventType.EVENT_TYPE_KEYSETS_SKIPPED, cause, keyspace, set);
            }
            draft.keyspaces = draft.keyspaces.with(settled.summarise(Limits.MAX_LEDGER_RANGES));
        }
    }

    /**
     * Marks the oldest key set of the session as issued if the session holds too many. A client that has taken that
     * many newer sets no longer uses the oldest one.
     */
    private static Keyspace settleOldest(Keyspace keyspace, long session, long clockMillis) {
        List<KeyRange> sets = keyspace.heldBy(session);
        return sets.size() > Limits.MAX_KEYSETS_PER_SESSION
                ? keyspace.settle(sets.get(0), KeyStatus.KEY_STATUS_ISSUED, clockMillis)
                : keyspace;
    }

    private static boolean isReturnable(Draft draft, KeyRange set) {
        boolean issued = set.held() || set.status() == KeyStatus.KEY_STATUS_ISSUED;
        return issued && set.session() == draft.command().getSession();
    }

    /** Returns the keyspace, recovered for the current epoch. Rejects the command if the keyspace is unknown, retired or closed. */
    static Keyspace requireOpen(Draft draft, String name) {
        Keyspace open = requireListed(draft, name).recover(draft.base().epochId());
        if (open == null) {
            throw Rejection.keyspaceClosed(name);
        }
        return open;
    }

    static Keyspace requireListed(Draft draft, String name) {
        Keyspace keyspace = requireKeyspace(draft, name);
        if (keyspace.spec().isRetired()) {
            throw Rejection.of(
                    Reason.REASON_CLOSED,
                    "keyspace " + name
                            + " is retired; use another name, or let an operator open it again with 'muster keys resume'");
        }
        return keyspace;
    }

    static Keyspace requireKeyspace(Draft draft, String name) {
        Keyspace keyspace = draft.keyspaces.get(name);
        if (keyspace == null) {
            throw Rejection.keyspaceNotFound(name);
        }
        return keyspace;
    }

    private static void emit(Draft draft, EventType type, String cause, Keyspace keyspace, KeyRange set) {
        draft.emit(type, cause)
                .setSession(set.session())
                .setKeyspace(keyspace.spec().name())
                .setKeys(set.keys());
    }
}
