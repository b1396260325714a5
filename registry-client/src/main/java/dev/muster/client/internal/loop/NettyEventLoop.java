// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal.loop;

import io.grpc.SynchronizationContext;
import io.grpc.netty.shaded.io.netty.channel.EventLoopGroup;
import io.grpc.netty.shaded.io.netty.channel.nio.NioEventLoopGroup;
import io.grpc.netty.shaded.io.netty.util.concurrent.DefaultThreadFactory;
import io.grpc.netty.shaded.io.netty.util.concurrent.EventExecutor;
import io.grpc.netty.shaded.io.netty.util.concurrent.Future;
import java.time.Duration;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The event loop of a client in production. The same thread performs the network I/O, so a request needs one thread
 * switch from the caller, and its answer one back. It is a daemon thread named {@code muster-client-io-1-1}.
 * Thread-safe.
 */
public final class NettyEventLoop implements EventLoop {
    private static final Logger LOG = LoggerFactory.getLogger(NettyEventLoop.class);

    private final EventLoopGroup group = group("muster-client-io");
    private final EventExecutor thread = group.next();
    /** Runs tasks that arrive while the thread ends and afterwards. */
    private final SynchronizationContext afterClose = new SynchronizationContext((unused, e) -> report(e));

    /** The number of calls of {@link #execute} that may still hand a task to the thread. */
    private final AtomicInteger submissions = new AtomicInteger();

    private volatile boolean closed;
    /** The thread that currently runs a task of {@link #afterClose}. */
    private volatile @Nullable Thread substituteThread;

    /**
     * Creates a group with one daemon thread of this name. Older versions of gRPC contain Netty 4.1, in which this
     * class is the only event loop for Java sockets.
     */
    @SuppressWarnings("deprecation") // Justification: the class that replaces it is new in Netty 4.2.
    public static EventLoopGroup group(String name) {
        return new NioEventLoopGroup(1, new DefaultThreadFactory(name, true));
    }

    /** Returns the same thread for use by the channels. */
    public EventLoopGroup group() {
        return group;
    }

    @Override
    public void execute(Runnable task) {
        submissions.incrementAndGet();
        try {
            if (!closed) {
                thread.execute(() -> run(task));
                return;
            }
        } finally {
            submissions.decrementAndGet();
        }
        runAfterClose(task);
    }

    @Override
    public Timer schedule(Duration delay, Runnable task) {
        try {
            Future<?> timer = thread.schedule(() -> run(task), delay.toNanos(), TimeUnit.NANOSECONDS);
            return () -> timer.cancel(false);
        } catch (RejectedExecutionException e) {
            LOG.debug("a timer was scheduled after the client was closed", e);
            return Timer.NONE;
        }
    }

    @Override
    public long nanoTime() {
        return System.nanoTime();
    }

    @Override
    public long epochMillis() {
        return System.currentTimeMillis();
    }

    @Override
    public boolean inLoop() {
        return thread.inEventLoop() || Thread.currentThread() == substituteThread;
    }

    @Override
    public Worker newWorker(String name) {
        return new ThreadWorker(name, this);
    }

    @Override
    public void close() {
        closed = true;
        endThread();
    }

    /** Netty drops a task that arrives while its thread ends, so the thread ends when no further task can arrive. */
    private void endThread() {
        if (submissions.get() == 0) {
            var unused = group.shutdownGracefully(0, 1, TimeUnit.SECONDS);
        } else {
            thread.execute(this::endThread);
        }
    }

    private void run(Runnable task) {
        if (closed) {
            runAfterClose(task);
            return;
        }
        try {
            task.run();
        } catch (Throwable e) {
            report(e);
        }
    }

    private void runAfterClose(Runnable task) {
        afterClose.execute(() -> {
            substituteThread = Thread.currentThread();
            try {
                task.run();
            } finally {
                substituteThread = null;
            }
        });
    }

    private static void report(Throwable failure) {
        LOG.error("unexpected failure in the client; please report it", failure);
    }
}
