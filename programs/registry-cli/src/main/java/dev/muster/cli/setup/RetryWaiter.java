// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli.setup;

import dev.muster.cli.context.CliException;
import dev.muster.cli.context.Context;
import dev.muster.cli.context.ExitCode;
import dev.muster.client.MusterException;
import dev.muster.client.MusterException.Reason;
import dev.muster.host.Deadline;
import java.time.Duration;
import java.util.EnumSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Deadlines, pauses and retries for a command that waits for the cluster. Uses the command's clock, and aborts when the user stops the
 * command. Not thread-safe.
 */
final class RetryWaiter {
    private static final Duration PAUSE = Duration.ofMillis(250);
    private static final Set<Reason> OF_A_FAILOVER = EnumSet.of(
            Reason.UNAVAILABLE, Reason.NOT_LEADER, Reason.UNKNOWN_OUTCOME, Reason.STALE_TERM, Reason.TOO_OLD);

    private final Context context;

    RetryWaiter(Context context) {
        this.context = context;
    }

    /** Whether the same request may succeed when the cluster has a leader again. */
    static boolean isTemporary(MusterException failure) {
        return OF_A_FAILOVER.contains(failure.reason());
    }

    Deadline deadline(Duration length) {
        return context.deadline(length);
    }

    /** Waits between two attempts. Ends the command if its user stops it. */
    void pause() {
        if (context.stop().await(new CompletableFuture<>(), PAUSE)) {
            throw new CliException(ExitCode.ERROR, "stopped");
        }
    }

    /** Repeats idempotent work after temporary failures. Throws the last one when the time is over. */
    <T> T retry(Duration timeout, Supplier<T> work) {
        Deadline end = deadline(timeout);
        while (true) {
            try {
                return work.get();
            } catch (MusterException e) {
                if (!isTemporary(e) || end.isExpired()) {
                    throw e;
                }
            }
            pause();
        }
    }
}
