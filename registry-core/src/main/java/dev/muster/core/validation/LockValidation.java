// SPDX-License-Identifier: Apache-2.0
package dev.muster.core.validation;

import com.google.protobuf.MessageOrBuilder;
import dev.muster.core.Limits;
import dev.muster.core.Rejection;
import dev.muster.v1.AcquireLockRequest;
import dev.muster.v1.ListLocksRequest;
import dev.muster.v1.ReleaseLockRequest;
import dev.muster.v1.RenewLockRequest;
import dev.muster.v1.RevokeLockRequest;

/** The part of {@link Validation} for locks. Immutable, thus thread-safe. */
public final class LockValidation {
    private static final int MIN_CONTENDER_CHARS = 16;
    private static final int MAX_CONTENDER_CHARS = 64;
    private static final int MAX_HANDLE_CHARS = 64;
    private static final int MAX_OWNER_CHARS = 1_024;
    private static final int MAX_KEEP_SEQUENCE = 1_000_000_000;

    private final Validation rules;

    LockValidation(Validation rules) {
        this.rules = rules;
    }

    public void acquire(AcquireLockRequest request) {
        common(request, "acquire_lock", request.getName());
        if (request.getTtlMillis() != 0) {
            Validation.ttlMillis(request.getTtlMillis());
        }
        atMost("wait_millis", request.getWaitMillis(), Limits.MAX_LOCK_WAIT_MILLIS);
        TextRules.checkText("owner", request.getOwner(), MAX_OWNER_CHARS);
        if (!request.getHost().isEmpty()) {
            rules.host("host", request.getHost());
        }
        if (request.getKeepPlace() || !request.getContender().isEmpty()) {
            contender(request.getContender());
        }
    }

    public void renew(RenewLockRequest request) {
        common(request, "renew_lock", request.getName());
        handle(request.getHandle());
        atMost("keep_millis", request.getKeepMillis(), Limits.MAX_TTL_MILLIS);
        atMost("keep_sequence", request.getKeepSequence(), MAX_KEEP_SEQUENCE);
    }

    public void release(ReleaseLockRequest request) {
        common(request, "release_lock", request.getName());
        if (request.getContender().isEmpty()) {
            handle(request.getHandle());
        } else if (request.getHandle().isEmpty()) {
            contender(request.getContender());
        } else {
            throw Rejection.invalid("contender", request.getContender(), "none together with a handle");
        }
    }

    public void revoke(RevokeLockRequest request) {
        common(request, "revoke_lock", request.getName());
    }

    public void list(ListLocksRequest request) {
        TextRules.checkText("after", request.getAfter(), Limits.MAX_NAME_CHARS);
        atMost("limit", request.getLimit(), Limits.MAX_LOCKS_PER_PAGE);
    }

    private void common(MessageOrBuilder request, String what, String name) {
        rules.rejectUnknownFields(request, what);
        rules.serviceName("name", name);
    }

    private static void handle(String handle) {
        int dash = handle.indexOf('-');
        if (dash < 1 || handle.length() > MAX_HANDLE_CHARS || !isWord(handle)) {
            throw Rejection.invalid("handle", handle, "the handle from the answer that has granted the lock");
        }
    }

    private static void contender(String contender) {
        if (contender.length() < MIN_CONTENDER_CHARS
                || contender.length() > MAX_CONTENDER_CHARS
                || !isWord(contender)) {
            throw Rejection.invalid(
                    "contender",
                    contender,
                    "a random text of " + MIN_CONTENDER_CHARS + " to " + MAX_CONTENDER_CHARS
                            + " letters, digits, '-' and '_', such as a UUID");
        }
    }

    private static boolean isWord(String text) {
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (!TextRules.isLetterOrDigit(c) && c != '-' && c != '_') {
                return false;
            }
        }
        return true;
    }

    private static void atMost(String field, int value, int highest) {
        if (value < 0 || value > highest) {
            throw Rejection.invalid(field, Integer.toUnsignedLong(value), "0 to " + highest);
        }
    }
}
