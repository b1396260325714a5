// SPDX-License-Identifier: Apache-2.0
package dev.muster.bench.zookeeper;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Keeps sessions alive with a ping after each third of their timeout, as the client library does. This period is divided into slots, so that
 * not all sessions send at the same time.
 */
final class Pings implements AutoCloseable {
    private static final int SLOTS = 20;

    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private final RawSessions sessions;
    private final int count;
    private volatile @Nullable IOException failure;
    private int slot;

    Pings(RawSessions sessions, int count, Duration timeout) {
        this.sessions = sessions;
        this.count = count;
        long period = timeout.toNanos() / 3 / SLOTS;
        var _ = timer.scheduleAtFixedRate(this::pingSlot, period, period, TimeUnit.NANOSECONDS);
    }

    private void pingSlot() {
        try {
            for (int session = slot; session < count; session += SLOTS) {
                sessions.ping(session);
            }
        } catch (IOException e) {
            failure = e;
        }
        slot = (slot + 1) % SLOTS;
    }

    /** Closes the sessions. Throws if a connection or a ping has failed before. */
    @Override
    public void close() throws IOException {
        IOException earlier = failure;
        timer.shutdown();
        sessions.close();
        if (earlier != null) {
            throw earlier;
        }
    }
}
