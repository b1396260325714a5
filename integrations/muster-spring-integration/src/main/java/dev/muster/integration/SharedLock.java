// SPDX-License-Identifier: Apache-2.0
package dev.muster.integration;

import dev.muster.client.LockRequest;
import dev.muster.client.MusterClient;
import dev.muster.client.MusterException;
import dev.muster.client.MusterException.Reason;
import dev.muster.client.MusterLock;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ConcurrentModificationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * A lock between the threads of all processes. The threads of this process compete for a {@link ReentrantLock}, and the one that has it
 * competes with other processes. A thread whose lock is lost can acquire it anew after it was told so. Thread-safe.
 */
final class SharedLock implements Lock {
    private static final Duration FOREVER = ChronoUnit.FOREVER.getDuration();

    private static final long MIN_PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final MusterClient client;
    private final LockRequest request;
    private final ReentrantLock threads = new ReentrantLock();

    /** Only the thread that has {@link #threads} uses this. */
    private @Nullable MusterLock held;

    private volatile long lastUse = System.nanoTime();

    SharedLock(MusterClient client, LockRequest request) {
        this.client = client;
        this.request = request;
    }

    @Override
    public void lock() {
        threads.lock();
        if (isNested()) {
            requireHeld();
            return;
        }
        CompletableFuture<MusterLock> attempt = attempt(FOREVER);
        try {
            // Not interruptible.
            acquired(attempt.join());
        } catch (CompletionException e) {
            throw failure(e.getCause());
        } finally {
            endUnlessAcquired(attempt);
        }
    }

    @Override
    public void lockInterruptibly() throws InterruptedException {
        threads.lockInterruptibly();
        if (isNested()) {
            requireHeld();
            return;
        }
        CompletableFuture<MusterLock> attempt = attempt(FOREVER);
        try {
            acquired(attempt.get());
        } catch (ExecutionException e) {
            throw failure(e.getCause());
        } finally {
            endUnlessAcquired(attempt);
        }
    }

    /** Waits for an answer of the registry at most for the request timeout of the client. */
    @Override
    public boolean tryLock() {
        if (!threads.tryLock()) {
            return false;
        }
        if (isNested()) {
            return isStillHeld();
        }
        try {
            return tryAcquire(Duration.ZERO, Long.MAX_VALUE);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    /** Waits for an answer of the registry for a second even if the time is shorter: a free lock is acquired then. */
    @Override
    public boolean tryLock(long time, TimeUnit unit) throws InterruptedException {
        long begin = System.nanoTime();
        if (!threads.tryLock(time, unit)) {
            return false;
        }
        if (isNested()) {
            return isStillHeld();
        }
        long rest = unit.toNanos(time) - (System.nanoTime() - begin);
        return tryAcquire(
                Duration.ofNanos(Math.max(0, rest)), time <= 0 ? Long.MAX_VALUE : Math.max(rest, MIN_PATIENCE_NANOS));
    }

    /**
     * Tries to acquire the lock for the thread that has {@link #threads}.
     *
     * @param maxWait how long to wait while another process holds the lock
     * @param limit how long to wait for the registry, in nanoseconds
     */
    private boolean tryAcquire(Duration maxWait, long limit) throws InterruptedException {
        CompletableFuture<MusterLock> attempt = attempt(maxWait);
        try {
            acquired(attempt.get(limit, TimeUnit.NANOSECONDS));
            return true;
        } catch (TimeoutException e) {
            return false;
        } catch (ExecutionException e) {
            if (e.getCause() instanceof MusterException refusal && refusal.reason() == Reason.CONFLICT) {
                return false;
            }
            throw failure(e.getCause());
        } finally {
            endUnlessAcquired(attempt);
        }
    }

    private CompletableFuture<MusterLock> attempt(Duration maxWait) {
        try {
            return client.lockAsync(request.maxWait(maxWait));
        } catch (RuntimeException e) {
            threads.unlock();
            throw e;
        }
    }

    private void acquired(MusterLock lock) {
        held = lock;
        lastUse = System.nanoTime();
    }

    private void endUnlessAcquired(CompletableFuture<MusterLock> attempt) {
        if (held == null) {
            // It may succeed at this moment.
            attempt.cancel(false);
            var unused = attempt.thenAccept(MusterLock::close);
            threads.unlock();
        }
    }

    private static RuntimeException failure(@Nullable Throwable cause) {
        return cause instanceof RuntimeException known ? known : new IllegalStateException(cause);
    }

    private boolean isNested() {
        return threads.getHoldCount() > 1;
    }

    private void requireHeld() {
        if (!isStillHeld()) {
            throw lost();
        }
    }

    /**
     * Returns whether the thread still holds the lock that it has acquired before. If not, this ends all its holds: a thread that is told
     * so does not unlock.
     */
    private boolean isStillHeld() {
        if (current().isHeld()) {
            return true;
        }
        release();
        while (threads.isHeldByCurrentThread()) {
            threads.unlock();
        }
        return false;
    }

    /** Returns the lock that the current thread has acquired. It may be lost. */
    MusterLock current() {
        MusterLock current = threads.isHeldByCurrentThread() ? held : null;
        if (current == null) {
            throw new IllegalMonitorStateException("the current thread does not own the lock " + request.name());
        }
        return current;
    }

    @Override
    public void unlock() {
        MusterLock current = current();
        if (isNested()) {
            threads.unlock();
            return;
        }
        boolean lost = !current.isHeld();
        try {
            release();
        } finally {
            threads.unlock();
        }
        if (lost) {
            throw lost();
        }
    }

    private void release() {
        MusterLock current = held;
        held = null;
        if (current != null) {
            current.close();
        }
    }

    private ConcurrentModificationException lost() {
        return new ConcurrentModificationException(
                "the lock " + request.name()
                        + " was lost; another process may have changed what it protects (expected: a check of the fencing token there)");
    }

    @Override
    public Condition newCondition() {
        throw new UnsupportedOperationException("locks between processes have no conditions");
    }

    /** Whether a thread holds the lock or waits for it. */
    boolean isInUse() {
        return threads.isLocked();
    }

    /** When a thread has acquired the lock last, in the time of {@link System#nanoTime}. */
    long lastUse() {
        return lastUse;
    }

    @Override
    public String toString() {
        return "lock " + request.name() + (isInUse() ? " (in use)" : "");
    }
}
