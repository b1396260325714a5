// SPDX-License-Identifier: Apache-2.0
package dev.muster.sync.checker;

import dev.muster.client.Change;
import dev.muster.client.MusterClient;
import dev.muster.client.MusterException;
import dev.muster.client.MusterException.Reason;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Writes check results in the session of the checker, so that a write that the network has delayed is refused once the
 * lease has ended, or after a restore. Each result is a separate write, because one conflict would reject a whole
 * atomic batch; the client still sends many writes in one frame. Confined to the event loop thread.
 */
final class ResultWriter {
    private static final int MAX_UNANSWERED = 1_024;

    private final MusterClient client;
    private final Executor loop;
    private final CheckerLog log;
    private int unanswered;

    /** How a write has ended. */
    enum End {
        WRITTEN,
        /** Not written, or perhaps written. A new probe decides again. */
        RETRY,
        /** Refused permanently: an operator has to act. */
        REFUSED
    }

    ResultWriter(MusterClient client, Executor loop, CheckerLog log) {
        this.client = client;
        this.loop = loop;
        this.log = log;
    }

    /**
     * Writes the change asynchronously. If too many writes are unanswered, reports RETRY instead of queueing it,
     * because it would become stale.
     */
    void write(Change change, Consumer<End> receiver) {
        if (unanswered == MAX_UNANSWERED) {
            receiver.accept(End.RETRY);
            return;
        }
        unanswered++;
        var _ = client.writeAsync(change)
                .whenComplete((written, failure) -> loop.execute(() -> {
                    unanswered--;
                    receiver.accept(
                            report(change, failure instanceof CompletionException ? failure.getCause() : failure));
                }));
    }

    private End report(Change change, @Nullable Throwable thrown) {
        if (thrown == null) {
            log.written(change);
            return End.WRITTEN;
        }
        if (!(thrown instanceof MusterException failure)) {
            throw new IllegalStateException("the write for " + change.key() + " has failed", thrown);
        }
        Reason reason = failure.reason();
        if (reason != Reason.CONFLICT && reason != Reason.NOT_FOUND) {
            log.warn(
                    CheckerLog.Topic.WRITE,
                    "the registry has not confirmed the result for " + change.key() + ": " + failure.getMessage());
        }
        return reason == Reason.PERMISSION_DENIED || reason == Reason.INVALID ? End.REFUSED : End.RETRY;
    }
}
