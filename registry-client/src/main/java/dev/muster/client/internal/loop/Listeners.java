// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal.loop;

import dev.muster.client.Subscription;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The listeners of a value that changes.
 *
 * <p>Each listener receives one value at a time, in order. A slow listener misses intermediate values but always
 * receives the latest, so no queue grows. {@link #publish} and {@link #resume} are confined to the event loop; the rest is thread-safe.
 */
public final class Listeners<T> {
    private static final Logger LOG = LoggerFactory.getLogger(Listeners.class);

    /**
     * How often in a row a value is delivered again after the listener ran out of memory. A listener that fails more often is taken to
     * have a defect: its error is only logged, and no longer restarts the event loop.
     */
    static final int MAX_REPETITIONS = 3;

    private final int maxRepetitions;
    private final Executor commands;
    private final Executor executor;
    private final CopyOnWriteArrayList<Listener> all = new CopyOnWriteArrayList<>();

    /**
     * Creates a list of listeners for a state. A listener that runs out of memory gets the state again after the event loop has
     * restarted, because it would otherwise keep an outdated state until the next change. {@code commands} runs tasks on the event
     * loop, and {@code executor} runs the listeners.
     */
    public Listeners(Executor commands, Executor executor) {
        this(commands, executor, MAX_REPETITIONS);
    }

    /** Creates a list of listeners for an event. Each listener is called at most once for the event, even if it runs out of memory. */
    public static <T> Listeners<T> ofEvent(Executor commands, Executor executor) {
        return new Listeners<>(commands, executor, 0);
    }

    private Listeners(Executor commands, Executor executor, int maxRepetitions) {
        this.maxRepetitions = maxRepetitions;
        this.commands = commands;
        this.executor = executor;
    }

    /** Adds a listener. It first receives the current value, unless {@code now} returns null. */
    public Subscription add(Consumer<T> consumer, Supplier<? extends @Nullable T> now) {
        Objects.requireNonNull(consumer, "listener");
        Listener listener = new Listener(consumer);
        // Register on the event loop, where the value changes, so that the listener neither misses nor repeats a value.
        commands.execute(() -> register(listener, now.get()));
        return () -> {
            listener.closed = true;
            all.remove(listener);
        };
    }

    private void register(Listener listener, @Nullable T first) {
        if (!listener.closed) {
            all.addIfAbsent(listener);
            if (first != null) {
                listener.resume(first);
            }
        }
    }

    /** Passes a new value to all listeners. Called on the event loop. */
    public void publish(T value) {
        for (Listener listener : all) {
            listener.offer(value);
        }
    }

    /** Completes a {@link #publish} of this value that a restart may have interrupted. No listener receives it twice. */
    public void resume(T value) {
        for (Listener listener : all) {
            listener.resume(value);
        }
    }

    private final class Listener {
        private final Consumer<T> consumer;
        private final AtomicReference<@Nullable T> newest = new AtomicReference<>();
        private volatile boolean closed;
        private @Nullable T offered;
        /** The redeliveries in a row after an {@link OutOfMemoryError}. Confined to the executor. */
        private int repetitions;

        Listener(Consumer<T> consumer) {
            this.consumer = consumer;
        }

        void offer(T value) {
            T undelivered = newest.getAndSet(value);
            offered = value;
            if (undelivered == null) {
                executor.execute(this::deliver);
            }
        }

        @SuppressWarnings("ReferenceEquality") // Justification: an equal value that is published later is another one.
        void resume(T value) {
            if (offered != value) {
                newest.set(value);
                offered = value;
            }
            if (newest.get() != null) {
                executor.execute(this::deliver);
            }
        }

        private void deliver() {
            T value = newest.getAndSet(null);
            if (value == null || closed) {
                return;
            }
            try {
                consumer.accept(value);
                repetitions = 0;
            } catch (Throwable e) {
                if (e instanceof OutOfMemoryError error && repetitions < maxRepetitions) {
                    repetitions++;
                    newest.compareAndSet(null, value);
                    throw error;
                }
                FailureLog.warn(LOG, "the listener {} failed; it receives the next value", consumer, e);
            }
        }
    }
}
