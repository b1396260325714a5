// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.rpc;

import dev.muster.server.task.EventLoop;
import dev.muster.server.task.GuardedTask;
import dev.muster.server.task.Platform;
import dev.muster.server.task.TaskFailureListener;
import dev.muster.server.task.ThreadEventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.EventExecutor;
import java.time.Duration;
import java.util.Iterator;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** The {@link Platform} for production: the system clocks, the threads of the connections and threads for replies. Thread-safe. */
final class NettyPlatform implements Platform, AutoCloseable {
    private static final int REPLY_THREADS = 2;

    private final EventLoopGroup connections;
    private final TaskFailureListener failures;
    private final ExecutorService replyThreads = new ThreadPoolExecutor(
            REPLY_THREADS,
            REPLY_THREADS,
            0,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(),
            new DefaultThreadFactory("muster-replies", true),
            // Discards late tasks: the replica stops after the client port, and its listeners must not throw.
            new ThreadPoolExecutor.DiscardPolicy());
    private final Executor executor;
    private volatile BooleanSupplier connectionsWait = () -> false;

    NettyPlatform(EventLoopGroup connections, TaskFailureListener failures) {
        this.connections = connections;
        this.failures = failures;
        this.executor = task -> replyThreads.execute(new GuardedTask("replies", failures, task));
    }

    @Override
    public long nanos() {
        return System.nanoTime();
    }

    @Override
    public long epochMillis() {
        return System.currentTimeMillis();
    }

    @Override
    public Executor executor() {
        return executor;
    }

    @Override
    public Executor connectionThread() {
        EventExecutor thread = currentConnectionThread();
        return thread == null ? executor : task -> thread.execute(new GuardedTask("replies", failures, task));
    }

    private @Nullable EventExecutor currentConnectionThread() {
        for (EventExecutor thread : connections) {
            if (thread.inEventLoop()) {
                return thread;
            }
        }
        return null;
    }

    @Override
    public EventLoop newLoop(String name) {
        return new ThreadEventLoop(name, failures);
    }

    @Override
    public void schedule(Duration delay, Runnable task) {
        CompletableFuture.delayedExecutor(delay.toNanos(), TimeUnit.NANOSECONDS, executor)
                .execute(task);
    }

    @Override
    public void scheduleBehindConnections(Duration delay, Runnable task) {
        schedule(delay, () -> passThrough(connections.iterator(), task));
    }

    private void passThrough(Iterator<EventExecutor> threads, Runnable task) {
        if (!threads.hasNext()) {
            executor.execute(task);
            return;
        }
        try {
            threads.next().execute(() -> passThrough(threads, task));
        } catch (RejectedExecutionException portIsClosed) {
            // The node stops, and discards its timers.
        }
    }

    void followAdmission(BooleanSupplier hasWaitingConnections) {
        connectionsWait = hasWaitingConnections;
    }

    @Override
    public boolean hasWaitingConnections() {
        return connectionsWait.getAsBoolean();
    }

    /**
     * Adds a timeout, with the timer of the current I/O thread if there is one. The timer of the JDK wakes another
     * thread for each call.
     */
    @Override
    public <T> CompletableFuture<T> withTimeout(CompletableFuture<T> future, Duration timeout) {
        EventExecutor thread = currentConnectionThread();
        if (thread == null || future.isDone()) {
            return future.orTimeout(timeout.toNanos(), TimeUnit.NANOSECONDS);
        }
        var timer = thread.schedule(
                () -> future.completeExceptionally(new TimeoutException()), timeout.toNanos(), TimeUnit.NANOSECONDS);
        var _ = future.whenComplete((result, failure) -> timer.cancel(false));
        return future;
    }

    @Override
    public TaskFailureListener failures() {
        return failures;
    }

    /** Shuts down the reply threads after they have run the queued tasks. */
    @Override
    public void close() {
        replyThreads.shutdown();
    }
}
