// SPDX-License-Identifier: Apache-2.0
package dev.muster.testing.chaos;

import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.locks.LockSupport;

/** Threads that repeat an action until all are stopped. Not thread-safe. */
public final class ClientThreads {
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(60);

    private final List<Thread> threads = new ArrayList<>();
    private final Queue<Throwable> failures = new ConcurrentLinkedQueue<>();
    private volatile boolean stopped;
    private volatile boolean paused;

    /** Starts a thread that repeats the action with a pause between the repetitions. */
    public void add(String name, Duration pause, Runnable action) {
        Thread thread = new Thread(
                () -> {
                    while (!stopped) {
                        if (!paused) {
                            action.run();
                        }
                        LockSupport.parkNanos(pause.toNanos());
                    }
                },
                name);
        thread.setDaemon(true);
        thread.setUncaughtExceptionHandler((dead, failure) -> failures.add(failure));
        threads.add(thread);
        thread.start();
    }

    /** Lets no thread begin a further action until {@link #resume}. */
    void pause() {
        paused = true;
    }

    void resume() {
        paused = false;
    }

    /** Returns whether the threads have been asked to stop. */
    public boolean isStopped() {
        return stopped;
    }

    /** Stops all threads and waits until they have finished their current action. */
    public void stop() {
        stopped = true;
        await("the clients end")
                .atMost(STOP_TIMEOUT)
                .until(() -> threads.stream().noneMatch(Thread::isAlive));
        failures.forEach(failure -> {
            throw new AssertionError("a client threw an unexpected exception", failure);
        });
    }
}
