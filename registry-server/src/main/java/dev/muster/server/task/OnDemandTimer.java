// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.task;

import java.time.Duration;
import java.util.function.BooleanSupplier;

/** Repeats a task only while there is work for it, so that the thread of an idle node sleeps. Confined to its event loop. */
public final class OnDemandTimer {
    private final EventLoop loop;
    private final Duration period;
    private final Runnable task;
    private final BooleanSupplier hasWork;
    private boolean running;

    /** Creates a stopped timer. Whoever makes {@code hasWork} true has to call {@link #start}. */
    public OnDemandTimer(EventLoop loop, Duration period, Runnable task, BooleanSupplier hasWork) {
        this.loop = loop;
        this.period = period;
        this.task = task;
        this.hasWork = hasWork;
    }

    /** Runs the task after each period, until a run ends normally and leaves no work. Returns false if the timer runs already. */
    public boolean start() {
        if (running) {
            return false;
        }
        running = true;
        loop.schedule(period, this::run);
        return true;
    }

    private void run() {
        try {
            task.run();
            running = hasWork.getAsBoolean();
        } finally {
            if (running) {
                loop.schedule(period, this::run);
            }
        }
    }
}
