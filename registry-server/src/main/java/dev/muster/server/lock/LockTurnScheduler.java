// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.lock;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Lets clients that do not use the queue compete for a lock. Clients of release 0.3.0 watch a lock and try to take it when they see it
 * free, but a lock that is handed over directly is never free. So a watched lock periodically stays free for a moment, called a turn.
 * Confined to the event loop.
 */
final class LockTurnScheduler {
    /** How long a watched lock stays free. Covers the watch notification, the random delay of a 0.3.0 client and its two writes. */
    static final Duration TURN = Duration.ofMillis(500);

    /** The shortest time between the beginnings of two turns. */
    static final Duration TURN_INTERVAL = Duration.ofSeconds(3);

    /** A lock counts as watched for this time after a report. */
    private static final Duration REPORT_LIFETIME = WatchReporter.INTERVAL.multipliedBy(3);

    private static final class Watched {
        private long reported;
        private long turnEnd;
        private long nextTurn;

        private Watched(long now) {
            turnEnd = now;
            nextTurn = now;
        }
    }

    private final Map<String, Watched> locks = new HashMap<>();

    void report(List<String> names, long now) {
        for (String name : names) {
            locks.computeIfAbsent(name, missing -> new Watched(now)).reported = now;
        }
    }

    void forgetOld(long now) {
        locks.values().removeIf(lock -> now - lock.reported > REPORT_LIFETIME.toNanos());
    }

    /** Begins a turn if one is due, and returns whether it has. */
    boolean beginTurn(String name, long now) {
        Watched lock = locks.get(name);
        if (lock == null || now < lock.nextTurn) {
            return false;
        }
        lock.turnEnd = now + TURN.toNanos();
        lock.nextTurn = now + TURN_INTERVAL.toNanos();
        return true;
    }

    boolean isTurn(String name, long now) {
        Watched lock = locks.get(name);
        return lock != null && now < lock.turnEnd;
    }

    void endTurn(String name, long now) {
        Watched lock = locks.get(name);
        if (lock != null) {
            lock.turnEnd = now;
        }
    }
}
