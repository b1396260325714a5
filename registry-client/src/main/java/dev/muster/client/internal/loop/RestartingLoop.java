// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal.loop;

import dev.muster.client.MusterException;
import io.grpc.Deadline;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An event loop that survives any failure of its tasks, such as an {@link OutOfMemoryError}. Thread-safe, except for {@link #add},
 * {@link #remove} and {@link #scheduleAcrossRestarts}, which are confined to the loop.
 *
 * <p>A failure can stop a task between any two statements, so the state that tasks have built is not repaired but replaced. Tasks,
 * timers and listeners of futures belong to the current {@link LoopGeneration}, and end with it. After a pause, a restart does this:
 *
 * <ol>
 *   <li>The {@link Parts} are built anew.
 *   <li>The {@linkplain #call calls} for which the application waits end.
 *   <li>Each {@link Resumable} continues.
 *   <li>The waiting {@linkplain #submit commands} run.
 * </ol>
 */
public final class RestartingLoop implements EventLoop {
    /** The pause before a restart. It doubles while restarts follow each other. */
    static final Duration FIRST_PAUSE = Duration.ofMillis(50);

    static final Duration LONGEST_PAUSE = Duration.ofSeconds(1);
    /** A command that fails this often has a defect, and is dropped. */
    static final int MAX_COMMAND_ATTEMPTS = 10;
    /** A generation that runs for this long without a failure resets the restart delay. */
    private static final Duration STABLE_TIME = Duration.ofSeconds(10);

    private static final Logger LOG = LoggerFactory.getLogger(RestartingLoop.class);

    /** The state that a restart replaces. Called on the event loop. */
    public interface Parts {
        /** Closes the connections of the current parts. */
        void release();

        /** Creates the parts for this loop, and makes them the current ones. Starts no task. */
        void rebuild(EventLoop generation);
    }

    private final EventLoop base;
    private final Parts parts;
    private final Restarts restarts = new Restarts();
    private final PendingCalls calls = new PendingCalls();
    private final Queue<Runnable> commands = new ConcurrentLinkedQueue<>();
    private final Runnable nextCommand = this::runNextCommand;
    private final Set<Resumable> resumables = new LinkedHashSet<>();

    private volatile LoopGeneration current;
    /** What has ended the last generation; null before the first failure. */
    private volatile @Nullable Throwable lastFailure;
    /** Whether the current generation is still resuming. */
    private volatile boolean resuming;

    private volatile boolean closed;
    private volatile long pauseNanos = FIRST_PAUSE.toNanos();
    private int commandAttempts;

    /**
     * Creates a loop that runs its tasks on {@code base}. The caller builds the initial {@link Parts} itself, on the loop that
     * {@link #generation} returns.
     */
    public RestartingLoop(EventLoop base, Parts parts) {
        this.base = base;
        this.parts = parts;
        this.current = newGeneration();
        base.superviseBy(restarts);
    }

    /** Returns the current generation. */
    public EventLoop generation() {
        return current;
    }

    /** Returns the failure from which the loop is restarting; empty while it works. */
    public Optional<MusterException> problem() {
        return current.hasEnded() || resuming ? Optional.of(cause()) : Optional.empty();
    }

    private MusterException cause() {
        Throwable failure = lastFailure;
        return new MusterException(
                MusterException.Reason.UNAVAILABLE,
                MusterException.Fate.NOT_APPLIED,
                "the client restarts its connections after " + failure,
                0,
                failure);
    }

    // ---- what outlasts a restart ------------------------------------------------------------------------------------

    /**
     * Runs a command of the application on the loop, in order. A restart keeps the commands that wait, and repeats one that has failed.
     * So a command has to be idempotent.
     */
    public void submit(Runnable command) {
        commands.add(command);
        current.execute(nextCommand);
    }

    private void runNextCommand() {
        Runnable command = commands.peek();
        if (command != null) {
            if (++commandAttempts <= MAX_COMMAND_ATTEMPTS) {
                command.run();
            }
            commandAttempts = 0;
            commands.remove();
        }
    }

    /** Resumes this object after each restart, until it is removed. */
    public void add(Resumable resumable) {
        resumables.add(resumable);
    }

    public void remove(Resumable resumable) {
        resumables.remove(resumable);
    }

    /** Like {@link #schedule}, but a restart keeps the timer, and the task runs as a {@linkplain #submit command}. */
    public Timer scheduleAcrossRestarts(Duration delay, Runnable task) {
        LastingTimer timer = new LastingTimer(delay, task);
        add(timer);
        timer.start();
        return timer;
    }

    /**
     * Starts a call of the application, and tracks its future so that a restart of the loop completes it. During a restart, returns a
     * failed future without starting the call.
     */
    public <T> CompletableFuture<T> call(PendingCalls.Kind kind, Supplier<CompletableFuture<T>> start) {
        LoopGeneration generation = current;
        return generation.hasEnded() ? CompletableFuture.failedFuture(cause()) : track(generation, kind, start.get());
    }

    /** Returns a future for {@link #submit}ted work that closes something. A restart completes it. */
    public CompletableFuture<Void> newClosing() {
        return track(current, PendingCalls.Kind.CLOSE, new CompletableFuture<>());
    }

    private <T> CompletableFuture<T> track(
            LoopGeneration generation, PendingCalls.Kind kind, CompletableFuture<T> result) {
        calls.add(generation, kind, result);
        if (generation != current) {
            // A restart has happened meanwhile and has missed this call, so end it now.
            current.execute(() -> calls.endInterrupted(cause()));
        }
        return result;
    }

    // ---- the current generation -------------------------------------------------------------------------------------

    @Override
    public void execute(Runnable task) {
        current.execute(task);
    }

    @Override
    public Timer schedule(Duration delay, Runnable task) {
        return current.schedule(delay, task);
    }

    @Override
    public <T> void whenDone(
            CompletableFuture<T> future, BiConsumer<? super @Nullable T, ? super @Nullable Throwable> listener) {
        current.whenDone(future, listener);
    }

    @Override
    public void fail(Throwable failure) {
        current.fail(failure);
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

    /** Ends the loop. Later commands still run, and their failures are only logged. */
    @Override
    public void close() {
        closed = true;
        base.close();
        if (current.hasEnded()) {
            current = newGeneration();
            commands.forEach(command -> current.execute(nextCommand));
        }
    }

    @Override
    public void awaitTermination(Duration limit) {
        base.awaitTermination(limit);
    }

    // ---- restarts ---------------------------------------------------------------------------------------------------

    private LoopGeneration newGeneration() {
        return new LoopGeneration(base, restarts);
    }

    private final class Restarts implements Supervisor, LoopGeneration.Owner {
        @Override
        public boolean endsWith(Throwable failure) {
            if (closed) {
                FailureLog.unexpected(failure);
                return false;
            }
            lastFailure = failure;
            return true;
        }

        @Override
        public void restart() {
            base.restart(this);
        }

        @Override
        public void fail(Throwable failure) {
            current.fail(failure);
        }

        @Override
        public @Nullable Throwable failure() {
            return lastFailure;
        }

        @Override
        public long pauseNanos() {
            return pauseNanos;
        }

        @Override
        public void release() {
            try {
                parts.release();
            } catch (Throwable e) {
                // Ignored: the base loop closes the remaining sockets.
            }
        }

        @Override
        public void rebuild() {
            if (closed || !current.hasEnded()) {
                return;
            }
            try {
                MusterException cause = cause();
                recordRestart();
                LoopGeneration next = newGeneration();
                parts.rebuild(next);
                resuming = true;
                current = next;
                resumeAll(next, cause);
            } catch (Throwable e) {
                lastFailure = e;
                restart();
            } finally {
                resuming = false;
            }
        }

        /** Logs the first restart of a series, and lengthens the pause. */
        private void recordRestart() {
            Throwable failure = Objects.requireNonNull(lastFailure);
            if (pauseNanos == FIRST_PAUSE.toNanos()) {
                FailureLog.warn(
                        LOG,
                        "the client restarts its connections after {}",
                        failure instanceof VirtualMachineError
                                ? "an error of the JVM"
                                : "an unexpected failure; please report it",
                        failure);
            }
            pauseNanos = Math.min(2 * pauseNanos, LONGEST_PAUSE.toNanos());
        }

        private void resumeAll(LoopGeneration next, MusterException cause) {
            try {
                calls.endInterrupted(cause);
                for (Resumable resumable : List.copyOf(resumables)) {
                    // Catch each failure separately: a component that always fails must not prevent a distributed lock
                    // from resuming and telling the application that it was lost.
                    try {
                        if (!closed) {
                            resumable.resume(cause);
                        }
                    } catch (Throwable e) {
                        next.fail(e);
                    }
                }
                while (!next.hasEnded() && !commands.isEmpty()) {
                    runNextCommand();
                }
                next.schedule(STABLE_TIME, () -> pauseNanos = FIRST_PAUSE.toNanos());
            } catch (Throwable e) {
                next.fail(e);
            }
        }
    }

    private final class LastingTimer implements Timer, Resumable {
        private final long startNanos = nanoTime();
        private final Duration delay;
        private final Runnable task;
        private Timer timer = Timer.NONE;

        LastingTimer(Duration delay, Runnable task) {
            this.delay = delay;
            this.task = task;
        }

        void start() {
            timer = schedule(delay.minusNanos(nanoTime() - startNanos), () -> {
                submit(task);
                remove(this);
            });
        }

        @Override
        public void resume(MusterException cause) {
            if (resumables.contains(this)) {
                start();
            }
        }

        @Override
        public void cancel() {
            remove(this);
            timer.cancel();
        }
    }
}
