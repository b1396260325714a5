// SPDX-License-Identifier: Apache-2.0
package dev.muster.core.apply;

import dev.muster.core.Limits;
import dev.muster.core.RegistryState;
import dev.muster.core.Rejection;
import dev.muster.core.hash.Fingerprint;
import dev.muster.core.session.AutomaticResult;
import dev.muster.internal.v1.Command;
import dev.muster.reserved.AutomaticKey;
import dev.muster.v1.Reason;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Executes or rejects a write with an {@link AutomaticKey} (an idempotency key that a client library generates) at most once, however
 * late an attempt arrives. A key without a stored result is refused, unless the epoch and revision in the key prove that no result for
 * it was evicted.
 *
 * <p>Rejections are stored, too. Otherwise a delayed first attempt could be executed after the client has reported the
 * rejection of the retry. Stateless.
 */
final class AutomaticKeyGate {
    private AutomaticKeyGate() {}

    /** Returns the automatic key of the command; null if it has none, or the feature level does not support such keys. */
    static @Nullable AutomaticKey keyOf(Draft draft) {
        return draft.base().pastRules().hasAutomaticKeys()
                ? AutomaticKey.parse(draft.command().getRequestKey())
                : null;
    }

    /** Returns the stored result of the write, or runs the operation and stores its result. */
    static CommandResult decideOnce(Draft draft, AutomaticKey key, Supplier<CommandResult> operation) {
        Command command = draft.command();
        long caller = Fingerprint.of(command.getStamp().getIdentity());
        long hash = Fingerprint.mix(key.epochId(), Fingerprint.of(command.getRequestKey()), command.getDigest());
        AutomaticResult.Id id = new AutomaticResult.Id(key.revision(), hash);
        AutomaticResult known = draft.automaticResults.get(id);
        if (known != null) {
            if (known.caller() != caller) {
                throw Rejection.of(
                        Reason.REASON_NOT_RETAINED,
                        "an earlier attempt with this idempotency key had other credentials, and only that caller gets its"
                                + " result; this attempt was not executed");
            }
            return CommandResult.encoded(known.result().toByteArray());
        }
        requireNew(draft.base(), key);
        CommandResult result = operation.get();
        draft.automaticResults = draft.automaticResults
                .with(new AutomaticResult(id, caller, result.encoded()))
                .limitedTo(Limits.MAX_AUTOMATIC_RESULTS, draft.quota.automaticResultBytes());
        if (draft.automaticResults.completeFrom() > draft.base().revision()) {
            // Writes that changed nothing have evicted results whose keys contain the current revision, so new keys
            // with that revision would be refused. Create a higher revision for them.
            draft.changeWithoutEvent();
        }
        return result;
    }

    private static void requireNew(RegistryState state, AutomaticKey key) {
        long lowest = state.automaticResults().completeFrom();
        if (key.epochId() != state.epochId()) {
            throw notRetained("another epoch (expected: the current one)");
        }
        if (key.revision() < lowest || key.revision() > state.revision()) {
            throw notRetained("revision " + key.revision() + " (expected: " + lowest + " to " + state.revision() + ")");
        }
    }

    private static Rejection notRetained(String position) {
        return Rejection.of(
                Reason.REASON_NOT_RETAINED,
                "the idempotency key names " + position
                        + ", so the result of an earlier attempt may be forgotten; this attempt was not executed");
    }
}
