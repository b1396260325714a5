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
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * A lock between the threads of all processes, with the methods of {@link java.util.concurrent.locks.Lock}. The threads of this
 * process compete for a local {@link ReentrantLock}, and its owner competes with other processes for the lock in the registry. A
 * thread that has lost the lock can acquire it again once a call has reported the loss to it. Thread-safe.
 */
final class SharedLock {
    private static final Duration FOREVER = ChronoUnit.FOREVER.getDuration();

    private static final long MIN_PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final MusterClient client;
    private final LockRequest request;
    private final ReentrantLock threads = new ReentrantLock();

    /** The lock in the registry; null while it is not acquired. Only the thread that holds {@link #threads} uses this field. */
    private @Nullable MusterLock held;

    SharedLock(MusterClient client, LockRequest request) {
        this.client = client;
        this.request = request;
    }

    void lock() {
        threads.lock();
        if (isNested()) {
            requireHeld();
            return;
        }
        CompletableFuture<MusterLock> attempt = attempt(FOREVER);
        try {
            // Not interruptible.
            held = attempt.join();
        } catch (CompletionException e) {
            throw failure(e.getCause());
        } finally {
            endUnlessAcquired(attempt);
        }
    }

    void lockInterruptibly() throws InterruptedException {
        threads.lockInterruptibly();
        if (isNested()) {
            requireHeld();
            return;
        }
        CompletableFuture<MusterLock> attempt = attempt(FOREVER);
        try {
            held = attempt.get();
        } catch (ExecutionException e) {
            throw failure(e.getCause());
        } finally {
            endUnlessAcquired(attempt);
        }
    }

    /** Waits for an answer of the registry at most for the request timeout of the client. Not interruptible. */
    boolean tryLock() {
        if (!threads.tryLock()) {
            return false;
        }
        if (isNested()) {
            return isStillHeld();
        }
        CompletableFuture<MusterLock> attempt = attempt(Duration.ZERO);
        try {
            held = attempt.join();
            return true;
        } catch (CompletionException e) {
            requireConflict(e.getCause());
            return false;
        } finally {
            endUnlessAcquired(attempt);
        }
    }

    /**
     * Tries to acquire the lock within this time. Waits a second for the registry's answer even if the time is shorter, so that a free
     * lock is still acquired.
     */
    boolean tryLock(long time, TimeUnit unit) throws InterruptedException {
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
            held = attempt.get(limit, TimeUnit.NANOSECONDS);
            return true;
        } catch (TimeoutException e) {
            return false;
        } catch (ExecutionException e) {
            requireConflict(e.getCause());
            return false;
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

    private static void requireConflict(@Nullable Throwable cause) {
        if (!(cause instanceof MusterException refusal) || refusal.reason() != Reason.CONFLICT) {
            throw failure(cause);
        }
    }

    private void endUnlessAcquired(CompletableFuture<MusterLock> attempt) {
        if (held == null) {
            // The attempt may succeed just as it is cancelled, so release any lock that it yields.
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
     * Returns whether the current thread still holds the lock that it has acquired before. If the lock is lost, releases all reentrant
     * holds of the thread, because a thread that learns of the loss does not call {@code unlock}.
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

    void unlock() {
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

    /**
     * Releases the lock in the registry, and waits for the answer even in an interrupted thread. Otherwise the next attempt could find
     * the lock still held.
     */
    private void release() {
        MusterLock current = held;
        held = null;
        if (current == null) {
            return;
        }
        boolean interrupted = Thread.interrupted();
        try {
            current.close();
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    private ConcurrentModificationException lost() {
        return new ConcurrentModificationException(
                "the lock " + request.name()
                        + " was lost; another process may have changed what it protects (expected: a check of the fencing token there)");
    }

    /** Whether a thread holds the lock. */
    boolean isLocked() {
        return threads.isLocked();
    }
}
