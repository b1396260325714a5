// SPDX-License-Identifier: Apache-2.0
package dev.muster.core.apply;

import dev.muster.core.Rejection;
import dev.muster.core.hash.Fingerprint;
import dev.muster.core.session.KeyedResult;
import dev.muster.internal.v1.Command;
import dev.muster.v1.Reason;
import org.jspecify.annotations.Nullable;

/**
 * Ensures that a write outside of sessions is executed once, although its caller repeats it with the same idempotency key.
 *
 * <p>A rejected write has changed nothing, so its result is not stored, and the next attempt is executed. Stateless.
 *
 * <p>The results are part of the replicated state, because callers retry precisely when a node has failed. HTTP clients do not use
 * sessions for this purpose, because somebody would have to renew each session.
 *
 * <p>The results have a budget of their own, outside of quota and reserve: the newest 10,000, however full the quota
 * is. They take about 6 MiB with UUIDs as keys, and about 29 MiB with the longest keys and the largest batches. They
 * count as data in the memory budget of a node.
 *
 * <p>This gate cannot tell a key whose result was evicted from a new key, and executes the write in both cases. Stored results contain
 * no secrets, because a client creates each access token itself and sends only the hash.
 */
final class RequestKeyGate {
    private RequestKeyGate() {}

    /** Returns the stored result of a repeated write. Returns null if the operation has to be executed. */
    static @Nullable CommandResult admit(Draft draft) {
        Command command = draft.command();
        if (command.getRequestKey().isEmpty()) {
            return null;
        }
        draft.rules().requestKey(command);
        KeyedResult known = draft.results.get(owner(command), command.getRequestKey());
        if (known == null) {
            return null;
        }
        if (known.digest() != command.getDigest()) {
            throw Rejection.of(
                    Reason.REASON_CONFLICT,
                    "request key " + Rejection.quote(command.getRequestKey())
                            + " was used for another request (expected: the same request, or a new key); nothing was"
                            + " executed");
        }
        return CommandResult.stored(
                known.result(), Fingerprint.of(known.result().toByteArray()));
    }

    /** Stores the result of an executed write. */
    static void store(Draft draft, CommandResult result) {
        Command command = draft.command();
        if (!command.getRequestKey().isEmpty() && !result.hasError()) {
            draft.results = draft.results.with(
                    new KeyedResult(owner(command), command.getRequestKey(), command.getDigest(), result.encoded()));
        }
    }

    private static String owner(Command command) {
        return command.getStamp().getIdentity();
    }
}
