// SPDX-License-Identifier: Apache-2.0
package dev.muster.spring.cloud;

import java.time.Duration;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.cloud.client.discovery.event.HeartbeatEvent;
import org.springframework.context.ApplicationEventPublisher;

/**
 * Publishes Spring Cloud's {@code HeartbeatEvent} when something in the registry has changed. Gateways and monitoring tools read all
 * services after each event. To limit that work, the changes within a second are batched into one event, and an event is delayed until
 * the listeners have finished with the previous one. Load balancers do not need the event. Thread-safe.
 */
final class HeartbeatPublisher implements AutoCloseable {
    /** The time from a change to its event, and the least time from the end of an event to the next one. */
    private static final Duration PAUSE = Duration.ofSeconds(1);
    /** After this number of pauses, an event no longer waits for listeners that work in the background. */
    private static final int MAX_PAUSES = 30;

    private static final Logger LOG = LoggerFactory.getLogger(HeartbeatPublisher.class);

    private final ApplicationEventPublisher publisher;
    private final BooleanSupplier listenersWork;
    private final Timer timer;

    /** Whether there is a change for which no event has begun. */
    private boolean isDue;
    /** Whether an event is scheduled, or its listeners run. */
    private boolean isBusy;

    /** Runs tasks later. */
    interface Timer extends AutoCloseable {
        void schedule(Duration delay, Runnable task);

        @Override
        default void close() {}
    }

    /**
     * Creates an instance that publishes events on its own thread. {@code listenersWork} tells whether listeners are still processing
     * the previous event in the background.
     */
    HeartbeatPublisher(ApplicationEventPublisher publisher, BooleanSupplier listenersWork) {
        this(publisher, listenersWork, new OwnThread());
    }

    HeartbeatPublisher(ApplicationEventPublisher publisher, BooleanSupplier listenersWork, Timer timer) {
        this.publisher = publisher;
        this.listenersWork = listenersWork;
        this.timer = timer;
    }

    /** Makes sure that an event begins after this call. Does not block. */
    synchronized void changed() {
        isDue = true;
        if (!isBusy) {
            timer.schedule(PAUSE, () -> afterPause(1));
            isBusy = true;
        }
    }

    private void afterPause(int pauses) {
        if (pauses < MAX_PAUSES && listenersWork.getAsBoolean()) {
            timer.schedule(PAUSE, () -> afterPause(pauses + 1));
        } else {
            publish();
        }
    }

    private void publish() {
        begin();
        try {
            // Use a new object as the value. Listeners ignore an event with the value of the previous one, which can be
            // from another registry.
            publisher.publishEvent(new HeartbeatEvent(this, new Object()));
        } catch (RuntimeException e) {
            LOG.warn("a listener for changes of the registry has failed", e);
        } finally {
            end();
        }
    }

    private synchronized void begin() {
        isDue = false;
    }

    private synchronized void end() {
        isBusy = false;
        if (isDue) {
            changed();
        }
    }

    @Override
    public void close() {
        timer.close();
    }

    private static final class OwnThread implements Timer {
        private final ScheduledExecutorService executor = new ScheduledThreadPoolExecutor(
                1,
                task -> {
                    Thread thread = new Thread(task, "muster-heartbeats");
                    thread.setDaemon(true);
                    return thread;
                },
                new ThreadPoolExecutor.DiscardPolicy());

        @Override
        public void schedule(Duration delay, Runnable task) {
            var unused = executor.schedule(task, delay.toNanos(), TimeUnit.NANOSECONDS);
        }

        @Override
        public void close() {
            executor.shutdownNow();
        }
    }
}
