// SPDX-License-Identifier: Apache-2.0
package dev.muster.bench.workload;

import dev.muster.bench.system.LockClient.Contender;
import dev.muster.bench.system.LockClient.Grant;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Contenders that acquire and release one lock in a loop, each on a thread of its own. Thread-safe. */
final class Contest implements AutoCloseable {
    /** How long a count may go on after its time. */
    private static final Duration MAX_OVERTIME = Duration.ofSeconds(20);

    private static final Duration STOP_TIMEOUT = Duration.ofMinutes(1);

    /** A holder that releases at once hardly ever meets a second one. So in a warm-up, one in this many keeps the lock a while. */
    private static final int LINGER_EVERY = 50;

    private static final Duration LINGER = Duration.ofMillis(10);

    private final int size;
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final Holders holders = new Holders();
    private volatile boolean closed;
    private long acquisitionsInWarmUp;
    private @Nullable Count count;
    private @Nullable Exception failure;

    /** A count in progress, which ends not before {@code due}. */
    private record Count(Wins wins, long due, boolean warmUp) {
        boolean isComplete(long now) {
            return now - due >= 0 && (warmUp ? wins.haveAllWon() : wins.isDivisible());
        }
    }

    private Contest(int size) {
        this.size = size;
    }

    static Contest start(List<Contender> contenders) {
        Contest contest = new Contest(contenders.size());
        for (int i = 0; i < contenders.size(); i++) {
            int number = i;
            contest.threads.execute(() -> contest.contend(number, contenders.get(number)));
        }
        return contest;
    }

    /** Waits for this time, and then until each contender has won, so that all have connected. Fails like {@link #measure}. */
    void warmUp(Duration time) throws InterruptedException {
        var _ = count(time, true);
    }

    /**
     * Counts acquisitions for this time, and then until their number is a multiple of the number of contenders.
     *
     * @throws IllegalStateException if, since the start, a call has failed, holders have overlapped or a token has not risen
     */
    Wins measure(Duration time) throws InterruptedException {
        return count(time, false);
    }

    private synchronized Wins count(Duration time, boolean warmUp) throws InterruptedException {
        long start = System.nanoTime();
        Wins wins = new Wins(size, start);
        count = new Count(wins, start + time.toNanos(), warmUp);
        long limit = start + time.plus(MAX_OVERTIME).toNanos();
        while (count != null && failure == null) {
            long now = System.nanoTime();
            if (now - limit >= 0) {
                endCount(wins, now);
            } else {
                TimeUnit.NANOSECONDS.timedWait(this, limit - now);
            }
        }
        if (failure != null) {
            throw new IllegalStateException("the lock failed: " + failure, failure);
        }
        return wins;
    }

    private synchronized void endCount(Wins wins, long now) {
        wins.end(now);
        count = null;
        notifyAll();
    }

    private void contend(int number, Contender contender) {
        try {
            while (!closed) {
                Grant grant = contender.acquire();
                try {
                    if (enter(number, grant.token())) {
                        Thread.sleep(LINGER.toMillis());
                    }
                } finally {
                    leave();
                    grant.release().close();
                }
            }
        } catch (Exception e) {
            fail(e);
        }
    }

    /** Returns whether this holder lingers. */
    private synchronized boolean enter(int number, long token) {
        int previous = holders.enter(number, token);
        Count current = count;
        if (current == null) {
            return false;
        }
        long now = System.nanoTime();
        current.wins().add(number, previous, now);
        if (current.isComplete(now)) {
            endCount(current.wins(), now);
            return false;
        }
        return current.warmUp() && acquisitionsInWarmUp++ % LINGER_EVERY == 0;
    }

    private synchronized void leave() {
        holders.leave();
    }

    private synchronized void fail(Exception cause) {
        if (failure == null) {
            failure = cause;
            notifyAll();
        }
    }

    /** Interrupts all contenders, and waits for their end. */
    @Override
    public void close() {
        closed = true;
        threads.shutdownNow();
        try {
            if (!threads.awaitTermination(STOP_TIMEOUT.toSeconds(), TimeUnit.SECONDS)) {
                throw new IllegalStateException("contenders still run " + STOP_TIMEOUT + " after their interrupt");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
