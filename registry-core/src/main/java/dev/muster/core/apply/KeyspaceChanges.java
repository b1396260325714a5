// SPDX-License-Identifier: Apache-2.0
package dev.muster.core.apply;

import dev.muster.core.Limits;
import dev.muster.core.Rejection;
import dev.muster.core.keyspace.KeyRange;
import dev.muster.core.keyspace.Keyspace;
import dev.muster.core.keyspace.KeyspaceSpec;
import dev.muster.core.keyspace.Uint128;
import dev.muster.core.session.Session;
import dev.muster.core.validation.KeyspaceValidation;
import dev.muster.internal.v1.Stamp;
import dev.muster.v1.CreateKeyspaceRequest;
import dev.muster.v1.CreateKeyspaceResponse;
import dev.muster.v1.EventType;
import dev.muster.v1.KeyStatus;
import dev.muster.v1.NextKeySetRequest;
import dev.muster.v1.NextKeySetResponse;
import dev.muster.v1.Result;
import dev.muster.v1.ResumeKeyspaceRequest;
import dev.muster.v1.ResumeKeyspaceResponse;
import dev.muster.v1.ReturnKeysRequest;
import java.util.List;

/**
 * Executes the operations on keyspaces: create, issue key sets, return keys, resume. Also settles the key sets of ended
 * sessions. Stateless.
 */
final class KeyspaceChanges {
    private KeyspaceChanges() {}

    /** Creates a keyspace. A repeated request for the same keyspace changes nothing. */
    static CommandResult create(Draft draft, CreateKeyspaceRequest request) {
        draft.rules().keyspaces().create(request);
        KeyspaceSpec spec = KeyspaceValidation.spec(request);
        Keyspace existing = draft.keyspaces.get(spec.name());
        if (existing != null && !existing.spec().equals(spec)) {
            throw Rejection.keyspaceConflict(existing.spec());
        }
        if (existing == null && draft.keyspaces.size() >= Limits.MAX_KEYSPACES) {
            throw Rejection.limit("keyspaces", Limits.MAX_KEYSPACES, "use one that exists");
        }
        Keyspace keyspace =
                existing == null ? Keyspace.create(spec, draft.base().epochId()) : existing;
        if (existing == null) {
            draft.keyspaces = draft.keyspaces.with(keyspace);
            draft.emit(
                            EventType.EVENT_TYPE_KEYSPACE_CREATED,
                            "created with " + spec.width() + " bits, from " + spec.start() + " to " + spec.max())
                    .setKeyspace(spec.name());
        }
        return CommandResult.of(Result.newBuilder()
                .setCreateKeyspace(CreateKeyspaceResponse.newBuilder()
                        .setHeader(draft.header())
                        .setKeyspace(keyspace.toProto(draft.base().epochId())))
                .build());
    }

    /** Issues the next numbers. In a session, the session holds the key set. */
    static CommandResult next(Draft draft, NextKeySetRequest request) {
        draft.rules().keyspaces().next(request);
        Keyspace keyspace = requireKeyspace(draft, request.getKeyspace());
        Keyspace open = keyspace.recover(draft.base().epochId());
        if (open == null) {
            throw Rejection.keyspaceClosed(keyspace.spec().name());
        }
        int size = request.getSize();
        if (open.remaining().compareTo(Uint128.of(size)) < 0) {
            throw Rejection.exhausted(keyspace.spec().name(), open.remaining(), size);
        }
        Session session = draft.session();
        if (session != null && open.heldCount() >= Limits.MAX_HELD_KEYSETS) {
            throw Rejection.limit("held key sets", Limits.MAX_HELD_KEYSETS, "close sessions that are done");
        }
        KeyRange set = session == null
                ? open.nextSet(
                        size, KeyStatus.KEY_STATUS_ISSUED, 0, caller(draft), draft.nextRevision(), draft.clockMillis())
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
        return CommandResult.of(Result.newBuilder()
                .setNextKeySet(NextKeySetResponse.newBuilder()
                        .setHeader(draft.header())
                        .setKeys(set.keys()))
                .build());
    }

    /**
     * Returns the end of a key set that was issued to the session of the command. Without a session, the key set must
     * have been issued without one, too.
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

    /** Gives the key sets of an ended session their final status. */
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
     * Opens a closed keyspace again, starting with the given number. The numbers before it are marked as lost, because
     * nobody knows whether they were used.
     */
    static CommandResult resume(Draft draft, ResumeKeyspaceRequest request) {
        draft.rules().keyspaces().resume(request);
        Keyspace keyspace = requireKeyspace(draft, request.getKeyspace());
        long epoch = draft.base().epochId();
        if (keyspace.recover(epoch) != null) {
            throw Rejection.keyspaceOpen(keyspace.spec().name());
        }
        Uint128 from = keyspace.withoutEpochField(Uint128.of(request.getFrom()));
        Uint128 highest = keyspace.maxResumption(Limits.MAX_SKIPPED_KEYS);
        if (from.compareTo(keyspace.highWaterMark()) < 0 || from.compareTo(highest) > 0) {
            throw Rejection.invalid("from", from, keyspace.highWaterMark() + ", the high-water mark, to " + highest);
        }
        Keyspace resumed = keyspace.resume(epoch, from, caller(draft), draft.nextRevision(), draft.clockMillis());
        draft.keyspaces = draft.keyspaces.with(resumed.summarise(Limits.MAX_LEDGER_RANGES));
        draft.emit(
                        EventType.EVENT_TYPE_KEYSPACE_RESUMED,
                        "goes on with " + from + "; " + from.minus(keyspace.highWaterMark()) + " numbers are skipped")
                .setKeyspace(keyspace.spec().name());
        return CommandResult.of(Result.newBuilder()
                .setResumeKeyspace(ResumeKeyspaceResponse.newBuilder()
                        .setHeader(draft.header())
                        .setKeyspace(resumed.toProto(epoch)))
                .build());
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

    private static Keyspace requireKeyspace(Draft draft, String name) {
        Keyspace keyspace = draft.keyspaces.get(name);
        if (keyspace == null) {
            throw Rejection.keyspaceNotFound(name);
        }
        return keyspace;
    }

    private static String caller(Draft draft) {
        Stamp stamp = draft.command().getStamp();
        return stamp.getPrincipal().isEmpty() ? stamp.getNode() : stamp.getPrincipal();
    }

    private static void emit(Draft draft, EventType type, String cause, Keyspace keyspace, KeyRange set) {
        draft.emit(type, cause)
                .setSession(set.session())
                .setKeyspace(keyspace.spec().name())
                .setKeys(set.keys());
    }
}
