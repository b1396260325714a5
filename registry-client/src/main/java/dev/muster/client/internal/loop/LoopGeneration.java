// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal.loop;

import io.grpc.Deadline;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * An event loop between two restarts. Its first failure ends it: from then on it drops all its tasks, timers and listeners of
 * futures, so that nothing continues with inconsistent state. Thread-safe.
 */
final class LoopGeneration implements EventLoop {
    /** Decides whether a failure ends a generation, and starts the restart. No method throws. */
    interface Owner {
        /** Records a failure. Returns whether it ends the generation. */
        boolean endsWith(Throwable failure);

        /** Arranges for the next generation. */
        void restart();
    }

    private final EventLoop base;
    private final Owner owner;
    private volatile boolean ended;

    LoopGeneration(EventLoop base, Owner owner) {
        this.base = base;
        this.owner = owner;
    }

    boolean hasEnded() {
        return ended;
    }

    @Override
    public synchronized void fail(Throwable failure) {
        if (!ended && owner.endsWith(failure)) {
            ended = true;
            owner.restart();
        }
    }

    @Override
    public void execute(Runnable task) {
        try {
            if (!ended) {
                base.execute(() -> run(task));
            }
        } catch (Throwable e) {
            fail(e);
        }
    }

    @Override
    public Timer schedule(Duration delay, Runnable task) {
        try {
            return ended ? Timer.NONE : base.schedule(delay, () -> run(task));
        } catch (Throwable e) {
            fail(e);
            return Timer.NONE;
        }
    }

    private void run(Runnable task) {
        try {
            if (!ended) {
                task.run();
            }
        } catch (Throwable e) {
            fail(e);
        }
    }

    @Override
    public <T> void whenDone(
            CompletableFuture<T> future, BiConsumer<? super @Nullable T, ? super @Nullable Throwable> listener) {
        EventLoop.super.whenDone(future, (value, failure) -> {
            if (!ended) {
                listener.accept(value, failure);
            }
        });
    }

    @Override
    public long nanoTime() {
        return base.nanoTime();
    }

    @Override
    public long epochMillis() {
        return base.epochMillis();
    }

    @Override
    public Deadline deadlineAfter(Duration time) {
        return base.deadlineAfter(time);
    }

    @Override
    public boolean inLoop() {
        return base.inLoop();
    }

    @Override
    public Worker newWorker(String name) {
        return base.newWorker(name);
    }

    /** Does nothing: the base loop belongs to the {@link RestartingLoop}. */
    @Override
    public void close() {}
}
