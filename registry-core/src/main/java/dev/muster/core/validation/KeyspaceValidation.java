// SPDX-License-Identifier: Apache-2.0
package dev.muster.core.validation;

import com.google.protobuf.MessageOrBuilder;
import dev.muster.core.Limits;
import dev.muster.core.Rejection;
import dev.muster.core.keyspace.KeyspaceSpec;
import dev.muster.core.keyspace.Uint128;
import dev.muster.internal.v1.ChangeKeyspace;
import dev.muster.v1.AdvanceKeyspaceRequest;
import dev.muster.v1.CreateKeyspaceRequest;
import dev.muster.v1.LedgerRequest;
import dev.muster.v1.NextKeySetRequest;
import dev.muster.v1.Number;
import dev.muster.v1.NumberRange;
import dev.muster.v1.ResumeKeyspaceRequest;
import dev.muster.v1.ReturnKeysRequest;
import dev.muster.v1.UpdateKeyspaceRequest;

/** Validates requests about keyspaces without the state; see {@link Validation}. Immutable, thus thread-safe. */
public final class KeyspaceValidation {
    private final Validation rules;

    KeyspaceValidation(Validation rules) {
        this.rules = rules;
    }

    public void create(CreateKeyspaceRequest request) {
        rejectNewerFields(CreateKeyspaceRequest.MAX_FIELD_NUMBER, request, "create_keyspace");
        name("name", request.getName());
        int width = request.getWidth();
        int minWidth = rules.past().hasKeyspaceChanges() ? Limits.MIN_KEY_BITS : Integer.SIZE;
        if (width != 0 && (width < minWidth || width > Limits.MAX_KEY_BITS)) {
            throw Rejection.invalid(
                    "width",
                    Integer.toUnsignedLong(width),
                    minWidth + " to " + Limits.MAX_KEY_BITS + " bits, or 0 for " + Limits.DEFAULT_KEY_BITS);
        }
        rules.rejectUnknownFields(request.getStart(), "start");
        rules.rejectUnknownFields(request.getMax(), "max");
        KeyspaceSpec spec = wholeRange(request);
        Uint128 highest = KeyspaceSpec.highest(spec.width());
        if (spec.max().compareTo(highest) > 0) {
            throw Rejection.invalid("max", spec.max(), "at most " + highest + " for " + spec.width() + " bits");
        }
        if (spec.start().compareTo(spec.max()) > 0) {
            throw Rejection.invalid("start", spec.start(), "at most the maximum, " + spec.max());
        }
        if (request.hasRate() || request.hasBurst()) {
            rate(request.getRate(), request.hasBurst(), request.getBurst());
            requireNarrow(spec, request.getRate());
        }
        if (request.hasShare() || request.hasShares()) {
            within("shares", Integer.toUnsignedLong(request.getShares()), 2, Limits.MAX_KEY_SHARES);
            within("share", Integer.toUnsignedLong(request.getShare()), 1, request.getShares());
            long size = spec.start().distanceTo(spec.max().plus(1));
            if (size < request.getShares()) {
                throw Rejection.invalid("shares", request.getShares(), "at most the size of the range, " + size);
            }
        }
    }

    /** Rejects a rate for a keyspace that is wide enough for an epoch field, because such a keyspace survives a restore without a rate. */
    public static void requireNarrow(KeyspaceSpec spec, long rate) {
        if (spec.hasEpochField()) {
            throw Rejection.invalid(
                    "rate",
                    rate,
                    "none from " + KeyspaceSpec.MIN_WIDTH_WITH_EPOCH
                            + " bits on; such a keyspace survives a restore without one");
        }
    }

    public void change(ChangeKeyspace change) {
        rules.rejectUnknownFields(change, "change_keyspace");
        switch (change.getChangeCase()) {
            case ADVANCE -> advance(change.getAdvance());
            case UPDATE -> update(change.getUpdate());
            case RETIRE -> {
                rules.rejectUnknownFields(change.getRetire(), "retire");
                name("keyspace", change.getRetire().getKeyspace());
            }
            case ALLOW_NEW -> rules.rejectUnknownFields(change.getAllowNew(), "allow_new");
            case CHANGE_NOT_SET -> throw Rejection.invalid("change", "", "advance, update, retire or allow_new");
        }
    }

    private void advance(AdvanceKeyspaceRequest request) {
        rules.rejectUnknownFields(request, "advance");
        name("keyspace", request.getKeyspace());
        rules.rejectUnknownFields(request.getTo(), "to");
        if (!request.hasTo()) {
            throw Rejection.invalid("to", "", "the lowest number to issue from now on");
        }
    }

    private void update(UpdateKeyspaceRequest request) {
        rules.rejectUnknownFields(request, "update");
        name("keyspace", request.getKeyspace());
        rules.rejectUnknownFields(request.getMax(), "max");
        if (request.hasRate() || request.hasBurst()) {
            rate(request.getRate(), request.hasBurst(), request.getBurst());
        } else if (!request.hasMax()) {
            throw Rejection.invalid("update", "", "max, rate, or both");
        }
    }

    private static void rate(long rate, boolean hasBurst, long burst) {
        if (hasBurst && rate == 0) {
            throw Rejection.invalid("burst", Uint128.of(burst), "together with a rate of 1 to " + Limits.MAX_KEY_RATE);
        }
        within("rate", rate, 1, Limits.MAX_KEY_RATE);
        if (hasBurst) {
            within("burst", burst, 1, Limits.MAX_KEY_BURST);
        }
    }

    private static void within(String field, long value, long lowest, long highest) {
        if (value < lowest || value > highest) {
            throw Rejection.invalid(field, Uint128.of(value), lowest + " to " + highest);
        }
    }

    private void rejectNewerFields(int lastOfLevelOne, MessageOrBuilder request, String what) {
        if (rules.past().hasKeyspaceChanges()) {
            rules.rejectUnknownFields(request, what);
        } else {
            rules.rejectFieldsAbove(lastOfLevelOne, request, what);
        }
    }

    /** Checks a request for the next key set. */
    public void next(NextKeySetRequest request) {
        rejectNewerFields(NextKeySetRequest.SIZE_FIELD_NUMBER, request, "next_key_set");
        name("keyspace", request.getKeyspace());
        int size = request.getSize();
        within("size", Integer.toUnsignedLong(size), request.hasUpTo() ? 0 : 1, Limits.MAX_KEYSET_SIZE);
        if (request.hasUpTo() || request.hasInReserve()) {
            within("up_to", Integer.toUnsignedLong(request.getUpTo()), Math.max(1, size), Limits.MAX_RESERVE_SET_SIZE);
            within("in_reserve", request.getInReserve(), 0, Limits.MAX_KEY_BURST);
        }
    }

    public void returnKeys(ReturnKeysRequest request) {
        rules.rejectUnknownFields(request, "return_keys");
        name("keyspace", request.getKeyspace());
        NumberRange keys = request.getKeys();
        rules.rejectUnknownFields(keys, "keys");
        rules.rejectUnknownFields(keys.getFirst(), "keys.first");
        rules.rejectUnknownFields(keys.getLast(), "keys.last");
        Uint128 last = Uint128.of(keys.getLast());
        if (Uint128.of(keys.getFirst()).compareTo(last) > 0) {
            throw Rejection.invalid("keys.first", Uint128.of(keys.getFirst()), "at most keys.last, " + last);
        }
    }

    public void resume(ResumeKeyspaceRequest request) {
        rules.rejectUnknownFields(request, "resume_keyspace");
        name("keyspace", request.getKeyspace());
        rules.rejectUnknownFields(request.getFrom(), "from");
        if (!request.hasFrom()) {
            throw Rejection.invalid("from", "", "the next number to be handed out");
        }
    }

    /** Checks a request for a page of a ledger. */
    public void ledger(LedgerRequest request) {
        name("keyspace", request.getKeyspace());
        Validation.pageSize(request.getPageSize());
        Validation.read(request.getRead());
    }

    /** Returns the specification of the requested keyspace, with the defaults of omitted fields, and no rate. */
    public static KeyspaceSpec spec(CreateKeyspaceRequest request) {
        KeyspaceSpec whole = wholeRange(request);
        return request.hasShare() ? whole.share(request.getShare(), request.getShares()) : whole;
    }

    private static KeyspaceSpec wholeRange(CreateKeyspaceRequest request) {
        int width = request.getWidth() == 0 ? Limits.DEFAULT_KEY_BITS : request.getWidth();
        Number max = request.getMax();
        return new KeyspaceSpec(
                request.getName(),
                width,
                Uint128.of(request.getStart()),
                request.hasMax() ? Uint128.of(max) : KeyspaceSpec.highest(width));
    }

    private static void name(String field, String name) {
        TextRules.checkName(field, name, Limits.MAX_NAME_CHARS);
    }
}
