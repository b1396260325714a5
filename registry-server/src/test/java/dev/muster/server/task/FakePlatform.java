// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.task;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** A platform whose clocks and threads are one {@link FakeEventLoop}. */
public record FakePlatform(FakeEventLoop executor) implements Platform {
    @Override
    public long nanos() {
        return executor.nanos();
    }

    @Override
    public long epochMillis() {
        return TimeUnit.NANOSECONDS.toMillis(nanos());
    }

    @Override
    public Executor connectionThread() {
        return executor;
    }

    @Override
    public EventLoop newLoop(String name) {
        return executor;
    }

    @Override
    public void schedule(Duration delay, Runnable task) {
        executor.schedule(delay, task);
    }

    @Override
    public <T> CompletableFuture<T> withTimeout(CompletableFuture<T> future, Duration timeout) {
        schedule(timeout, () -> future.completeExceptionally(new TimeoutException()));
        return future;
    }

    @Override
    public TaskFailureListener failures() {
        return (task, cause) -> executor.failures().add(cause);
    }
}
