// SPDX-License-Identifier: Apache-2.0
package dev.muster.core.apply;

import dev.muster.core.Limits;
import dev.muster.core.Rejection;
import dev.muster.core.keyspace.Ceiling;
import dev.muster.core.keyspace.Keyspace;
import dev.muster.core.keyspace.KeyspaceMessages;
import dev.muster.core.keyspace.KeyspaceSpec;
import dev.muster.core.keyspace.Uint128;
import dev.muster.core.validation.KeyspaceValidation;
import dev.muster.internal.v1.ChangeKeyspace;
import dev.muster.v1.AdvanceKeyspaceRequest;
import dev.muster.v1.ChangeKeyspaceResponse;
import dev.muster.v1.CreateKeyspaceRequest;
import dev.muster.v1.CreateKeyspaceResponse;
import dev.muster.v1.EventType;
import dev.muster.v1.Reason;
import dev.muster.v1.Result;
import dev.muster.v1.ResumeKeyspaceRequest;
import dev.muster.v1.ResumeKeyspaceResponse;
import dev.muster.v1.UpdateKeyspaceRequest;

/** Creates, resumes, advances, updates and retires keyspaces. No change lowers a high-water mark or a ceiling. Stateless. */
final class KeyspaceLifeCycle {
    private KeyspaceLifeCycle() {}

    /** Creates a keyspace. A repeated request for the same keyspace changes nothing. */
    static CommandResult create(Draft draft, CreateKeyspaceRequest request) {
        draft.rules().keyspaces().create(request);
        KeyspaceSpec spec = KeyspaceValidation.spec(request);
        if (draft.keyspaces.get(spec.name()) == null) {
            add(draft, spec, request);
        }
        Keyspace keyspace = KeyspaceChanges.requireListed(draft, spec.name());
        if (!keyspace.spec().hasRangeOf(spec)) {
            throw Rejection.keyspaceConflict(keyspace.spec());
        }
        long rate = keyspace.spec().rate();
        if (rate < request.getRate()) {
            throw Rejection.of(
                    Reason.REASON_CONFLICT,
                    "keyspace " + spec.name() + " exists with " + (rate == 0 ? "no rate" : "a rate of " + rate)
                            + " (expected: at least " + request.getRate()
                            + "); an operator sets it with 'muster keys update " + spec.name() + " --rate "
                            + request.getRate() + "'");
        }
        return CommandResult.of(Result.newBuilder()
                .setCreateKeyspace(CreateKeyspaceResponse.newBuilder()
                        .setHeader(draft.header())
                        .setKeyspace(message(draft, keyspace)))
                .build());
    }

    private static void add(Draft draft, KeyspaceSpec spec, CreateKeyspaceRequest request) {
        requireRoom(draft);
        long epoch = draft.base().epochId();
        boolean closed = draft.keyspaces.closesNewOnes() && !spec.hasEpochField();
        Keyspace keyspace = closed ? Keyspace.createClosed(spec, epoch) : Keyspace.create(spec, epoch);
        String cause = "created with " + spec.width() + " bits, from " + spec.start() + " to " + spec.max();
        if (request.hasRate()) {
            keyspace = keyspace.withRate(request.getRate(), request.getBurst(), draft.stampMillis());
            cause += ", at " + request.getRate() + " a second";
        }
        store(
                draft,
                keyspace,
                EventType.EVENT_TYPE_KEYSPACE_CREATED,
                closed ? cause + "; closed, because it may have existed before the restore" : cause);
    }

    private static void requireRoom(Draft draft) {
        if (draft.keyspaces.size() >= Limits.MAX_KEYSPACES) {
            throw Rejection.limit(
                    "keyspaces",
                    Limits.MAX_KEYSPACES,
                    draft.rules().past().hasKeyspaceChanges()
                            ? "end one with 'muster keys retire'"
                            : "use one that exists");
        }
    }

    /** Opens a closed keyspace. The skipped numbers are marked as lost, because nobody knows whether they were used. */
    static CommandResult resume(Draft draft, ResumeKeyspaceRequest request) {
        draft.rules().keyspaces().resume(request);
        Keyspace keyspace = KeyspaceChanges.requireKeyspace(draft, request.getKeyspace());
        Uint128 from = keyspace.withoutEpochField(Uint128.of(request.getFrom()));
        if (keyspace.recover(draft.base().epochId()) != null) {
            throw notClosed(draft, keyspace, from);
        }
        if (keyspace.spec().isRetired()) {
            requireRoom(draft);
        }
        Uint128 highest = draft.rules().past().hasKeyspaceChanges()
                ? highestMark(keyspace, Long.MAX_VALUE)
                : keyspace.maxResumption(Limits.MAX_SKIPPED_KEYS);
        if (keyspace.highWaterMark().isAbove(from) || from.isAbove(highest)) {
            throw Rejection.invalid("from", from, keyspace.highWaterMark() + ", the high-water mark, to " + highest);
        }
        Keyspace resumed = skipTo(draft, keyspace, from);
        store(draft, resumed, EventType.EVENT_TYPE_KEYSPACE_RESUMED, describeSkip(keyspace, from));
        return CommandResult.of(Result.newBuilder()
                .setResumeKeyspace(ResumeKeyspaceResponse.newBuilder()
                        .setHeader(draft.header())
                        .setKeyspace(message(draft, resumed)))
                .build());
    }

    /**
     * Returns the rejection for resuming an open keyspace. If {@code from} is above the high-water mark, the rejection says that the
     * numbers in between were not skipped: of two operators who resume at once, the one with the higher number must not mistake the
     * refusal for a success.
     */
    private static Rejection notClosed(Draft draft, Keyspace keyspace, Uint128 from) {
        String name = keyspace.spec().name();
        return draft.rules().past().hasKeyspaceChanges() && from.isAbove(keyspace.highWaterMark())
                ? Rejection.of(
                        Reason.REASON_CONFLICT,
                        "keyspace " + name + " is not closed, and continues with " + keyspace.highWaterMark()
                                + ", below " + from
                                + "; nothing was changed; skip the numbers between with 'muster keys advance'")
                : Rejection.keyspaceOpen(name);
    }

    static CommandResult change(Draft draft, ChangeKeyspace change) {
        draft.rules().keyspaces().change(change);
        ChangeKeyspaceResponse.Builder response = ChangeKeyspaceResponse.newBuilder();
        switch (change.getChangeCase()) {
            case ADVANCE -> response.setKeyspace(message(draft, advance(draft, change.getAdvance())));
            case UPDATE -> response.setKeyspace(message(draft, update(draft, change.getUpdate())));
            case RETIRE ->
                response.setKeyspace(
                        message(draft, retire(draft, change.getRetire().getKeyspace())));
            case ALLOW_NEW -> allowNew(draft);
            case CHANGE_NOT_SET -> throw draft.rules().unsupported("the change of the keyspace");
        }
        return CommandResult.of(Result.newBuilder()
                .setChangeKeyspace(response.setHeader(draft.header()))
                .build());
    }

    private static Keyspace advance(Draft draft, AdvanceKeyspaceRequest request) {
        Keyspace keyspace = KeyspaceChanges.requireOpen(draft, request.getKeyspace());
        Uint128 to = keyspace.withoutEpochField(Uint128.of(request.getTo()));
        if (!to.isAbove(keyspace.highWaterMark())) {
            return keyspace;
        }
        // If the range exceeds a long, advance by at most 2^62, to leave room for use, restores and resumptions.
        long maxCount = keyspace.spec().width() < Long.SIZE ? Long.MAX_VALUE : 1L << 62;
        Uint128 highest = highestMark(keyspace, maxCount).min(keyspace.spec().max());
        if (to.isAbove(highest)) {
            throw Rejection.invalid("to", to, keyspace.spec().start() + " to " + highest);
        }
        return changed(draft, skipTo(draft, keyspace, to), "advanced: " + describeSkip(keyspace, to));
    }

    private static Keyspace update(Draft draft, UpdateKeyspaceRequest request) {
        Keyspace keyspace = KeyspaceChanges.requireListed(draft, request.getKeyspace());
        if (request.hasMax()) {
            keyspace = changeMax(draft, keyspace, Uint128.of(request.getMax()));
        }
        return request.hasRate() ? raiseRate(draft, keyspace, request.getRate(), request.getBurst()) : keyspace;
    }

    private static Keyspace changeMax(Draft draft, Keyspace keyspace, Uint128 max) {
        KeyspaceSpec spec = keyspace.spec();
        Uint128 lowest = keyspace.highWaterMark().max(spec.start().plus(1)).minus(Uint128.of(1));
        Uint128 highest = spec.isShare() ? spec.createdMax() : KeyspaceSpec.highest(spec.width());
        if (lowest.isAbove(max) || max.isAbove(highest)) {
            throw Rejection.invalid(
                    "max",
                    max,
                    lowest + " to " + highest
                            + (spec.isShare() ? ", the end of the share" : " for " + spec.width() + " bits"));
        }
        return max.equals(spec.max())
                ? keyspace
                : changed(draft, keyspace.withMax(max), "the maximum is " + max + " instead of " + spec.max());
    }

    private static Keyspace raiseRate(Draft draft, Keyspace keyspace, long rate, long burst) {
        KeyspaceValidation.requireNarrow(keyspace.spec(), rate);
        Ceiling ceiling = keyspace.spec().ceiling();
        if (ceiling != null && rate < ceiling.rate()) {
            throw Rejection.invalid(
                    "rate",
                    rate,
                    ceiling.rate() + " to " + Limits.MAX_KEY_RATE
                            + "; a rate is never lowered, because backups rely on it");
        }
        if (ceiling != null && rate == ceiling.rate() && keyspace.available(draft.stampMillis()) >= burst) {
            return keyspace;
        }
        Keyspace raised = keyspace.withRate(rate, burst, draft.stampMillis());
        return changed(
                draft,
                raised,
                "the rate is " + rate + " a second, and " + raised.available(draft.stampMillis())
                        + " numbers are available now");
    }

    private static Keyspace retire(Draft draft, String name) {
        Keyspace keyspace = KeyspaceChanges.requireKeyspace(draft, name);
        return keyspace.spec().isRetired()
                ? keyspace
                : changed(draft, keyspace.retire(), "retired with the high-water mark " + keyspace.highWaterMark());
    }

    private static void allowNew(Draft draft) {
        if (draft.keyspaces.closesNewOnes()) {
            draft.keyspaces = draft.keyspaces.closingNewOnes(false);
            emitChange(draft, "new keyspaces begin open again");
        }
    }

    /**
     * Returns the highest allowed high-water mark, at most {@code maxCount} above the start. The limit is needed because the ledger
     * counts the issued numbers in a long.
     */
    private static Uint128 highestMark(Keyspace keyspace, long maxCount) {
        long passed = keyspace.spec().start().distanceTo(keyspace.highWaterMark());
        return keyspace.maxResumption(Math.max(0, maxCount - passed));
    }

    private static Keyspace skipTo(Draft draft, Keyspace keyspace, Uint128 mark) {
        return keyspace.resume(draft.base().epochId(), mark, draft.actor(), draft.nextRevision(), draft.clockMillis())
                .withCeilingAboveMark(draft.stampMillis());
    }

    static String describeSkip(Keyspace before, Uint128 mark) {
        return "goes on with " + mark + "; " + mark.minus(before.highWaterMark()) + " numbers are skipped";
    }

    static void store(Draft draft, Keyspace keyspace, EventType type, String cause) {
        draft.keyspaces = draft.keyspaces.with(keyspace.summarise(Limits.MAX_LEDGER_RANGES));
        draft.emit(type, cause).setKeyspace(keyspace.spec().name());
    }

    private static Keyspace changed(Draft draft, Keyspace keyspace, String cause) {
        draft.keyspaces = draft.keyspaces.with(keyspace.summarise(Limits.MAX_LEDGER_RANGES));
        emitChange(draft, cause).setKeyspace(keyspace.spec().name());
        return keyspace;
    }

    static EventDraft emitChange(Draft draft, String cause) {
        return draft.emit(EventType.EVENT_TYPE_KEYSPACE_CHANGED, cause).setKind("KEYSPACE_CHANGED");
    }

    private static dev.muster.v1.Keyspace message(Draft draft, Keyspace keyspace) {
        return KeyspaceMessages.of(keyspace, draft.base().epochId(), draft.stampMillis());
    }
}
