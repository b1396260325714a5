// SPDX-License-Identifier: Apache-2.0
package dev.muster.bench.system;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/** One acknowledged write of each client. A client repeats a write that fails. Used once. */
public final class Wave {
    /** How long all clients together may take. */
    public static final Duration TIMEOUT = Duration.ofMinutes(3);

    /** The pause of a client after a failed attempt. */
    private static final long PAUSE_MILLIS = 100;

    /** So few that the first connections are no storm. */
    private static final int JOINING_AT_ONCE = 50;

    private final Clients clients;
    private final int count;
    private final CountDownLatch missing;
    private final AtomicInteger next = new AtomicInteger();
    private final AtomicInteger failures = new AtomicInteger();
    private volatile @Nullable Throwable lastFailure;
    private volatile boolean ended;

    private Wave(Clients clients, int count) {
        this.clients = clients;
        this.count = count;
        this.missing = new CountDownLatch(count);
    }

    /** Lets a few clients write at a time. Returns the number of failed attempts. */
    public static int gradual(Clients clients, int count) throws InterruptedException, TimeoutException {
        return new Wave(clients, count).run(JOINING_AT_ONCE);
    }

    /** Lets all clients write at the same moment. Returns the number of failed attempts. */
    public static int sudden(Clients clients, int count) throws InterruptedException, TimeoutException {
        return new Wave(clients, count).run(count);
    }

    private int run(int atOnce) throws InterruptedException, TimeoutException {
        int repeatedBefore = clients.repeatedAttempts();
        int first = Math.min(atOnce, count);
        next.set(first);
        try {
            for (int client = 0; client < first; client++) {
                write(client);
            }
            if (!missing.await(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)) {
                throw new TimeoutException(missing.getCount() + " of " + count
                        + " clients have no acknowledged write after " + TIMEOUT.toSeconds() + " s; the last of "
                        + failures + " failures: " + lastFailure);
            }
        } finally {
            ended = true;
        }
        return failures.get() + clients.repeatedAttempts() - repeatedBefore;
    }

    private CompletableFuture<?> attempt(int client) {
        try {
            return clients.write(client);
        } catch (RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private void write(int client) {
        if (ended) {
            return;
        }
        var _ = attempt(client).whenComplete((done, failure) -> {
            if (failure == null) {
                missing.countDown();
                int following = next.getAndIncrement();
                if (following < count) {
                    write(following);
                }
            } else {
                failures.incrementAndGet();
                lastFailure = failure;
                CompletableFuture.delayedExecutor(PAUSE_MILLIS, TimeUnit.MILLISECONDS, Runnable::run)
                        .execute(() -> write(client));
            }
        });
    }
}
