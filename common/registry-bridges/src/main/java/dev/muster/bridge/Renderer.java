// SPDX-License-Identifier: Apache-2.0
package dev.muster.bridge;

import dev.muster.core.Rejection;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Renders large responses one at a time, on a thread that exists only while there is work. This keeps them from blocking the I/O
 * thread. Thread-safe.
 */
public final class Renderer implements Executor {
    private static final int MAX_WAITING = 10_000;

    private final FaultBarrier faults = new FaultBarrier();
    private final int maxWaiting;
    private final ThreadPoolExecutor thread;

    /** Creates a renderer with a queue of 10,000 responses. Further ones are refused. */
    public Renderer() {
        this(MAX_WAITING);
    }

    /** Creates a renderer with a queue of {@code maxWaiting} responses. Further ones are refused. */
    public Renderer(int maxWaiting) {
        this.maxWaiting = maxWaiting;
        this.thread = new ThreadPoolExecutor(0, 1, 1, TimeUnit.SECONDS, new LinkedBlockingQueue<>(maxWaiting), task -> {
            Thread created = new Thread(task, "muster-bridges");
            created.setDaemon(true);
            return created;
        });
    }

    /** Runs the task after those before it. What it throws is only logged. */
    @Override
    public void execute(Runnable task) {
        try {
            thread.execute(() -> faults.contain(task));
        } catch (RejectedExecutionException busy) {
            throw Rejection.limit("waiting requests to bridges", maxWaiting);
        }
    }

    /** Queues the creation of a response for the thread of the renderer, and completes with that response. */
    public <T> CompletableFuture<T> render(Supplier<T> response) {
        return CompletableFuture.supplyAsync(response, this);
    }
}
