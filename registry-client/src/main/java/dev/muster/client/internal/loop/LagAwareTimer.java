// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal.loop;

import java.time.Duration;

/**
 * A timer that extends its delay while the event loop lags. If a timer is late, the process was paused or lacks CPU time, and the
 * awaited answer may have arrived unread. Mistaking that for a silent node would cause more calls and connections, and more lag.
 * Never use it for times on which safety depends. Confined to the event loop.
 */
public final class LagAwareTimer implements EventLoop.Timer {
    /**
     * The maximum total extension of the delay, after which the task runs even if the loop still lags. The time by which timers fire
     * late does not count towards it: one iteration of a loop that lacks CPU time can take this long, and receiving an answer needs
     * many iterations.
     */
    static final Duration MAX_EXTENSION = Duration.ofSeconds(30);

    /**
     * A timer counts as late if it lags by more than its delay divided by this number. A request on a new connection passes through
     * the loop's queue about this many times.
     */
    private static final int PASSES = 20;

    /** The minimum lag that counts as late. Timers are late by less than this on a machine that is merely busy. */
    private static final Duration MIN_LAG = Duration.ofMillis(25);

    /** The maximum extension after a single pause. It is enough to read what has arrived meanwhile. */
    static final Duration GRACE = Duration.ofMillis(100);

    private final EventLoop loop;
    private final Duration delay;
    private final Runnable task;
    private long latestNanos;
    private EventLoop.Timer current = EventLoop.Timer.NONE;

    private LagAwareTimer(EventLoop loop, Duration delay, Runnable task) {
        this.loop = loop;
        this.delay = delay;
        this.task = task;
        this.latestNanos = loop.nanoTime() + delay.plus(MAX_EXTENSION).toNanos();
    }

    /**
     * Runs the task after the delay. If the timer fires late, it first waits up to {@link #GRACE} more. If it then fires late again,
     * the whole delay starts over.
     */
    public static EventLoop.Timer start(EventLoop loop, Duration delay, Runnable task) {
        LagAwareTimer timer = new LagAwareTimer(loop, delay, task);
        timer.schedule(delay, false);
        return timer;
    }

    private void schedule(Duration time, boolean wasLate) {
        long due = loop.nanoTime() + time.toNanos();
        current = loop.schedule(time, () -> {
            long now = loop.nanoTime();
            boolean lags = now - due > Math.max(MIN_LAG.toNanos(), time.toNanos() / PASSES);
            latestNanos += now - due;
            if (lags && now - latestNanos < 0) {
                schedule(wasLate ? delay : Duration.ofNanos(Math.min(now - due, GRACE.toNanos())), true);
            } else {
                task.run();
            }
        });
    }

    @Override
    public void cancel() {
        current.cancel();
    }
}
