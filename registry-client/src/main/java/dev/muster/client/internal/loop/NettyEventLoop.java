// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal.loop;

import io.grpc.SynchronizationContext;
import io.grpc.netty.shaded.io.netty.channel.EventLoopGroup;
import io.grpc.netty.shaded.io.netty.channel.nio.NioEventLoopGroup;
import io.grpc.netty.shaded.io.netty.util.concurrent.DefaultThreadFactory;
import io.grpc.netty.shaded.io.netty.util.concurrent.EventExecutor;
import io.grpc.netty.shaded.io.netty.util.concurrent.Future;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The event loop of a client in production. The same thread performs the network I/O, so a request needs one thread
 * switch from the caller, and its answer one back. It is a daemon thread named {@code muster-client-io-1-1}.
 * Thread-safe.
 *
 * <p>An {@link Error} can end Netty's loop, and Netty never replaces it. So this class owns the thread, and runs one loop of Netty
 * after the other on it. A restart needs no new thread, and waits while the heap is full.
 */
public final class NettyEventLoop implements EventLoop {
    private static final Logger LOG = LoggerFactory.getLogger(NettyEventLoop.class);

    /** A restart waits until this much heap can be allocated, because a class whose initialization runs out of memory stays unusable. */
    private static final int RESTART_BYTES = 256 * 1024;

    /** The pause between two attempts to allocate {@link #RESTART_BYTES}. Each attempt can cause a full garbage collection. */
    private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    private final Thread thread = new DefaultThreadFactory("muster-client-io", true).newThread(this::work);
    private final Sockets sockets = new Sockets();
    private final Workers workers = new Workers();
    /** Runs tasks that arrive while the thread ends and afterwards. */
    private final SynchronizationContext afterClose =
            new SynchronizationContext((unused, e) -> FailureLog.unexpected(e));

    /** The number of calls of {@link #execute} that may still hand a task to the thread. */
    private final AtomicInteger submissions = new AtomicInteger();

    // These two are allocated in advance, because they are needed when the heap is full.
    private final Runnable stopForRestart = this::stopForRestart;
    private final Throwable nettyEnded = new IllegalStateException("the end of its network loop");

    private volatile Netty netty;
    private volatile @Nullable Supervisor supervisor;
    private volatile boolean isRestartDue;
    private volatile boolean closed;
    /** The thread that currently runs a task of {@link #afterClose}. */
    private volatile @Nullable Thread substituteThread;

    /** Keeps the compiler from removing the allocation in {@link #awaitMemory}. */
    @SuppressWarnings("unused") // Justification: only the write matters.
    private volatile byte @Nullable [] trialAllocation;

    /** A group with one loop, and the method that runs this loop until it is shut down. */
    private record Netty(EventLoopGroup group, EventExecutor executor, Runnable loop) {
        /**
         * Creates a Netty event loop without a thread of its own. It uses the deprecated {@code NioEventLoopGroup}, because older
         * versions of gRPC contain Netty 4.1, which has no other group for Java sockets.
         */
        @SuppressWarnings("deprecation") // Justification: the class that replaces it is new in Netty 4.2.
        static Netty open(Runnable firstTask) {
            // Netty passes its loop to the executor with the first task.
            List<Runnable> loops = new ArrayList<>(1);
            EventLoopGroup group = new NioEventLoopGroup(1, (Executor) loops::add);
            EventExecutor executor = group.next();
            executor.execute(firstTask);
            return new Netty(group, executor, loops.get(0));
        }

        void shutDown() {
            var unused = executor.shutdownGracefully(0, 1, TimeUnit.SECONDS);
        }
    }

    /** Starts the thread. */
    public NettyEventLoop() {
        netty = Netty.open(() -> {});
        thread.start();
    }

    /** Creates a group with one daemon thread of this name. */
    @SuppressWarnings("deprecation") // Justification: the class that replaces it is new in Netty 4.2.
    public static EventLoopGroup group(String name) {
        return new NioEventLoopGroup(1, new DefaultThreadFactory(name, true));
    }

    /** Returns Netty's event loop group, through which gRPC channels use this loop's thread. It is valid until the next restart. */
    public EventLoopGroup group() {
        return netty.group();
    }

    /** Opens a socket that is closed at the latest when the loop restarts or ends. */
    public SocketChannel openSocket() {
        return sockets.open();
    }

    @Override
    public void execute(Runnable task) {
        submissions.incrementAndGet();
        try {
            if (!closed) {
                netty.executor().execute(() -> run(task));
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
            Future<?> timer = netty.executor()
                    .schedule(() -> run(task), TimeUnit.NANOSECONDS.convert(delay), TimeUnit.NANOSECONDS);
            return () -> timer.cancel(false);
        } catch (RejectedExecutionException e) {
            LOG.debug("a timer was scheduled while the client restarts, or after it was closed", e);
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
        return Thread.currentThread() == thread || Thread.currentThread() == substituteThread;
    }

    @Override
    public Worker newWorker(String name) {
        return workers.add(new ThreadWorker(name, this));
    }

    private void run(Runnable task) {
        if (closed) {
            runAfterClose(task);
            return;
        }
        try {
            task.run();
        } catch (Throwable e) {
            fail(e);
        }
    }

    // ---- restarts ---------------------------------------------------------------------------------------------------

    @Override
    public void superviseBy(Supervisor newSupervisor) {
        supervisor = newSupervisor;
    }

    @Override
    public void fail(Throwable failure) {
        Supervisor known = supervisor;
        if (known == null) {
            FailureLog.unexpected(failure);
        } else {
            known.fail(failure);
        }
    }

    @Override
    public void restart(Supervisor requester) {
        Netty failed = netty;
        isRestartDue = true;
        try {
            failed.executor().execute(stopForRestart);
        } catch (Throwable notQueued) {
            try {
                failed.shutDown();
            } catch (Throwable notWoken) {
                // Netty has recorded the shutdown, and the interrupt ends its wait for I/O.
                thread.interrupt();
            }
        }
    }

    /** Ends Netty's loop from within. The connections stay open while the heap is full, as during a pause of the process. */
    private void stopForRestart() {
        while (isRestartDue && !closed) {
            try {
                releaseFailedState();
                netty.shutDown();
                isRestartDue = false;
            } catch (Throwable e) {
                // Retry here. Netty would only log the failure, and no restart would follow.
                awaitMemory(RETRY_NANOS);
            }
        }
    }

    private void releaseFailedState() {
        Supervisor known = supervisor;
        awaitMemory(known == null ? RETRY_NANOS : known.pauseNanos());
        if (known != null) {
            known.release();
        }
    }

    /** Sleeps, and repeats that until a trial allocation succeeds. */
    private void awaitMemory(long firstPauseNanos) {
        for (long pause = firstPauseNanos; !closed; pause = RETRY_NANOS) {
            try {
                var unused = Thread.interrupted();
                LockSupport.parkNanos(pause);
                trialAllocation = new byte[RESTART_BYTES];
                trialAllocation = null;
                return;
            } catch (Throwable e) {
                // The heap is still full.
            }
        }
    }

    private void work() {
        Throwable reason;
        do {
            reason = nettyEnded;
            try {
                netty.loop().run();
            } catch (Throwable e) {
                reason = e;
            }
        } while (replaceNetty(reason));
        sockets.closeAll();
    }

    /** Opens the next loop of Netty, and repeats that until it succeeds. Returns false if this loop is closed. */
    private boolean replaceNetty(Throwable reason) {
        while (!closed) {
            try {
                // This has no effect if an earlier failure has ended Netty's loop.
                fail(reason);
                if (isRestartDue) {
                    releaseFailedState();
                    isRestartDue = false;
                }
                sockets.closeAll();
                netty = Netty.open(this::rebuild);
                return true;
            } catch (Throwable e) {
                awaitMemory(RETRY_NANOS);
            }
        }
        return false;
    }

    private void rebuild() {
        Supervisor known = supervisor;
        if (closed) {
            endThread();
        } else if (known != null) {
            known.rebuild();
            try {
                workers.startWaiting();
            } catch (Throwable e) {
                fail(e);
            }
        }
    }

    // ---- closing ----------------------------------------------------------------------------------------------------

    @Override
    public void close() {
        closed = true;
        endThread();
    }

    /** Ends the thread once no submission is in progress, because Netty drops a task that arrives while its thread ends. */
    private void endThread() {
        if (submissions.get() == 0) {
            netty.shutDown();
        } else {
            netty.executor().execute(this::endThread);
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

    @Override
    public void awaitTermination(Duration limit) {
        if (inLoop()) {
            return;
        }
        long deadline = nanoTime() + limit.toNanos();
        try {
            TimeUnit.NANOSECONDS.timedJoin(thread, limit.toNanos());
            for (Thread worker : workers.threads()) {
                if (worker != Thread.currentThread()) {
                    TimeUnit.NANOSECONDS.timedJoin(worker, deadline - nanoTime());
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
