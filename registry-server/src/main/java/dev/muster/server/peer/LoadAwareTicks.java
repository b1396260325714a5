// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.peer;

import dev.muster.server.task.Platform;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Runs a check periodically for as long as the check has work, and tells it whether this node is overloaded. The check needs to
 * know that, because missing answers do not indicate a network fault while this node is too slow to send or read messages.
 * Thread-safe; the ticks run one after the other.
 */
final class LoadAwareTicks {
    private static final Duration MAX_LAG = Duration.ofMillis(200);

    /** The work of one tick. */
    interface Check {
        /** Returns whether a further tick is needed. */
        boolean tick(boolean isOverloaded);
    }

    private final Platform platform;
    private final Duration interval;
    private final Check check;
    private final AtomicBoolean isRunning = new AtomicBoolean();
    private volatile boolean isWanted;

    LoadAwareTicks(Platform platform, Duration interval, Check check) {
        this.platform = platform;
        this.interval = interval;
        this.check = check;
    }

    /** Schedules a tick unless one is already pending. */
    void start() {
        // Reads before it writes: this runs for each forwarded message, and a volatile read is cheaper than a write.
        if (!isWanted) {
            isWanted = true;
        }
        if (!isRunning.get() && isRunning.compareAndSet(false, true)) {
            long due = platform.nanos() + interval.toNanos();
            platform.scheduleBehindConnections(interval, () -> tick(due));
        }
    }

    private void tick(long due) {
        isWanted = false;
        boolean hasWork;
        try {
            hasWork = check.tick(platform.nanos() - due > MAX_LAG.toNanos() || platform.hasWaitingConnections());
        } finally {
            isRunning.set(false);
        }
        if (hasWork || isWanted) {
            start();
        }
    }
}
