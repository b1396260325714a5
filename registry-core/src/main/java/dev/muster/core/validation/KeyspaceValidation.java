// SPDX-License-Identifier: Apache-2.0
package dev.muster.core.validation;

import dev.muster.core.Limits;
import dev.muster.core.Rejection;
import dev.muster.core.keyspace.KeyspaceSpec;
import dev.muster.core.keyspace.Uint128;
import dev.muster.v1.CreateKeyspaceRequest;
import dev.muster.v1.LedgerRequest;
import dev.muster.v1.NextKeySetRequest;
import dev.muster.v1.Number;
import dev.muster.v1.NumberRange;
import dev.muster.v1.ResumeKeyspaceRequest;
import dev.muster.v1.ReturnKeysRequest;

/** Validates requests about keyspaces without the state; see {@link Validation}. Immutable, thus thread-safe. */
public final class KeyspaceValidation {
    private final Validation rules;

    KeyspaceValidation(Validation rules) {
        this.rules = rules;
    }

    public void create(CreateKeyspaceRequest request) {
        rules.rejectUnknownFields(request, "create_keyspace");
        name("name", request.getName());
        int width = request.getWidth();
        if (width != 0 && (width < Limits.MIN_KEY_BITS || width > Limits.MAX_KEY_BITS)) {
            throw Rejection.invalid(
                    "width",
                    Integer.toUnsignedLong(width),
                    Limits.MIN_KEY_BITS + " to " + Limits.MAX_KEY_BITS + " bits, or 0 for " + Limits.DEFAULT_KEY_BITS);
        }
        rules.rejectUnknownFields(request.getStart(), "start");
        rules.rejectUnknownFields(request.getMax(), "max");
        KeyspaceSpec spec = spec(request);
        Uint128 highest = KeyspaceSpec.highest(spec.width());
        if (spec.max().compareTo(highest) > 0) {
            throw Rejection.invalid("max", spec.max(), "at most " + highest + " for " + spec.width() + " bits");
        }
        if (spec.start().compareTo(spec.max()) > 0) {
            throw Rejection.invalid("start", spec.start(), "at most the maximum, " + spec.max());
        }
    }

    /** Checks a request for the next key set. */
    public void next(NextKeySetRequest request) {
        rules.rejectUnknownFields(request, "next_key_set");
        name("keyspace", request.getKeyspace());
        int size = request.getSize();
        if (size < 1 || size > Limits.MAX_KEYSET_SIZE) {
            throw Rejection.invalid("size", Integer.toUnsignedLong(size), "1 to " + Limits.MAX_KEYSET_SIZE);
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

    /** Returns the specification of the requested keyspace, with the defaults of omitted fields. */
    public static KeyspaceSpec spec(CreateKeyspaceRequest request) {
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
