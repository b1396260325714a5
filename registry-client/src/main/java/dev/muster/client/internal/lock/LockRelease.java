// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal.lock;

import dev.muster.client.MusterException;
import dev.muster.client.MusterException.Reason;
import dev.muster.client.internal.loop.Futures;
import dev.muster.client.internal.loop.RestartingLoop;
import dev.muster.client.internal.loop.Resumable;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.LongFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends the request that releases a lock, and retries it while the registry does not answer and the release is still useful; see
 * {@link LockContext#release}. It continues after a restart of the client. Confined to the event loop.
 */
final class LockRelease implements Resumable {
    private static final Logger LOG = LoggerFactory.getLogger(LockRelease.class);
    private static final Duration PAUSE = Duration.ofSeconds(1);

    private final RestartingLoop loop;
    private final Duration timeout;
    private final String lock;
    private final LongFunction<CompletableFuture<?>> hedged;
    private final BooleanSupplier useful;
    private final CompletableFuture<Void> firstAttempt = new CompletableFuture<>();
    /** The end of the first attempt by the loop's clock, which a restart does not postpone. */
    private final long firstDeadline;

    LockRelease(
            RestartingLoop loop,
            Duration timeout,
            String lock,
            LongFunction<CompletableFuture<?>> hedged,
            BooleanSupplier useful) {
        this.loop = loop;
        this.timeout = timeout;
        this.lock = lock;
        this.hedged = hedged;
        this.useful = useful;
        this.firstDeadline = loop.nanoTime() + timeout.toNanos();
    }

    /** Completes when the first attempt has ended. */
    CompletableFuture<Void> start() {
        loop.add(this);
        attempt();
        return firstAttempt;
    }

    @Override
    public void resume(MusterException cause) {
        attempt();
    }

    private void attempt() {
        long deadline = firstAttempt.isDone() ? loop.nanoTime() + timeout.toNanos() : firstDeadline;
        loop.whenDone(hedged.apply(deadline), (answer, failure) -> {
            boolean retries =
                    failure != null && Futures.hasReason(failure, Reason.UNAVAILABLE) && useful.getAsBoolean();
            if (failure != null && !retries) {
                LOG.info("the lock {} was not released and ends with its time: {}", lock, failure.getMessage());
            }
            firstAttempt.complete(null);
            if (retries) {
                loop.schedule(PAUSE, this::attempt);
            } else {
                loop.remove(this);
            }
        });
    }
}
