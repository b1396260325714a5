// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal.loop;

import dev.muster.client.MusterException;
import dev.muster.client.MusterException.Fate;
import dev.muster.client.MusterException.Reason;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Blocks callers until an asynchronous operation has finished.
 *
 * <p>It refuses to block the event loop, which would wait for itself. It waits little longer than the request timeout,
 * even if the event loop is blocked. Thread-safe.
 */
public final class BlockingCalls {
    private static final Logger LOG = LoggerFactory.getLogger(BlockingCalls.class);
    /**
     * How much longer than the request timeout a caller waits. Operations end by themselves at that timeout, but on a busy machine
     * the caller notices that a little later.
     */
    private static final Duration GRACE = Duration.ofSeconds(1);

    private final EventLoop loop;
    private final Duration maxWait;

    public BlockingCalls(EventLoop loop, Duration requestTimeout) {
        this.loop = loop;
        this.maxWait = requestTimeout.plus(GRACE);
    }

    /**
     * Waits for an operation that changes something, and returns its value. A failure is thrown with the caller's stack
     * trace. If the wait is interrupted or times out, the fate is UNKNOWN.
     */
    public <T> T await(CompletableFuture<T> future) {
        return await(future, Reason.UNKNOWN_OUTCOME, Fate.UNKNOWN, maxWait);
    }

    /**
     * Like {@link #await}, for an operation that only reads. If the wait is interrupted or times out, the fate is
     * NOT_APPLIED.
     */
    public <T> T awaitRead(CompletableFuture<T> future) {
        return awaitRead(future, Duration.ZERO);
    }

    /** Like {@link #awaitRead(CompletableFuture)}, for an operation that may take {@code limit} longer. */
    public <T> T awaitRead(CompletableFuture<T> future, Duration limit) {
        return await(future, Reason.UNAVAILABLE, Fate.NOT_APPLIED, limit.plus(maxWait));
    }

    private <T> T await(CompletableFuture<T> future, Reason unanswered, Fate fate, Duration limit) {
        if (loop.inLoop()) {
            throw new IllegalStateException(
                    "a blocking call on the client's I/O thread would never return (expected: the"
                            + " method with the suffix Async, or a dependent action on another executor)");
        }
        try {
            return get(future, limit);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return giveUp(
                    future, new MusterException(unanswered, fate, "interrupted while waiting for the registry", 0, e));
        } catch (TimeoutException e) {
            return giveUp(
                    future,
                    new MusterException(
                            unanswered,
                            fate,
                            "the client could not process an answer within " + limit.toMillis()
                                    + " ms (expected: free processor time and memory for this process, and dependent actions of the client's"
                                    + " futures that neither block nor take long)",
                            0,
                            e));
        } catch (ExecutionException e) {
            throw Futures.withCallerStack(e.getCause() == null ? e : e.getCause());
        }
    }

    /**
     * Cancels the operation and throws {@code reason}. If the operation has just completed, returns its value or throws its failure
     * instead. The value must not be dropped, because it may be a lock or a registration that nobody else could close.
     */
    private static <T> T giveUp(CompletableFuture<T> future, MusterException reason) {
        if (future.cancel(false)) {
            throw reason;
        }
        try {
            return future.join();
        } catch (CompletionException e) {
            throw Futures.withCallerStack(Futures.unwrap(e));
        }
    }

    /**
     * Waits for the end of a {@code close} method. Returns without an exception if the caller is interrupted or runs on
     * the event loop: closing continues in the background, and an exception would only hide one that is already being
     * handled.
     */
    public void awaitClosed(CompletableFuture<Void> end) {
        awaitClosed(end, Duration.ZERO);
    }

    /** Like {@link #awaitClosed(CompletableFuture)}, for a {@code close} method that waits for {@code pause} first. */
    public void awaitClosed(CompletableFuture<Void> end, Duration pause) {
        if (loop.inLoop()) {
            return;
        }
        try {
            get(end, maxWait.plus(pause));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (TimeoutException | ExecutionException e) {
            LOG.debug("closing continues in the background", e);
        }
    }

    /** Returns the time of the clock that the timeouts use. */
    public long nanoTime() {
        return loop.nanoTime();
    }

    /** Sleeps between two attempts. */
    public void pause(Duration length) {
        try {
            new CompletableFuture<Void>().get(length.toNanos(), TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new MusterException(Reason.UNAVAILABLE, Fate.NOT_APPLIED, "interrupted between two attempts", 0, e);
        } catch (TimeoutException | ExecutionException e) {
            LOG.trace("next attempt", e);
        }
    }

    private <T> T get(CompletableFuture<T> future, Duration limit)
            throws InterruptedException, ExecutionException, TimeoutException {
        long deadline = loop.nanoTime() + limit.toNanos();
        while (true) {
            try {
                return future.get(limit.toNanos(), TimeUnit.NANOSECONDS);
            } catch (TimeoutException e) {
                // Time out only if the event loop's clock has also passed the deadline. The operations' own timeouts
                // use that clock, and tests control it.
                if (deadline - loop.nanoTime() <= 0) {
                    throw e;
                }
            }
        }
    }
}
