// SPDX-License-Identifier: Apache-2.0
package dev.muster.bench.system;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Renews leases after each third of their time to live, as the clients of all compared systems do. This period is
 * divided into slots, so that not all connections send at the same time. Thread-safe.
 */
public final class LeaseRenewer implements AutoCloseable {
    private static final int SLOTS = 20;

    private final AtomicLong renewed = new AtomicLong();
    private final AtomicLong lost = new AtomicLong();
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor(runnable -> {
        Thread thread = new Thread(runnable, "renewing");
        thread.setDaemon(true);
        return thread;
    });
    private final List<? extends Connection> connections;
    private volatile @Nullable Throwable failure;
    private volatile boolean paused;
    private int slot;

    /** A connection with its leases. */
    public interface Connection {
        /**
         * Sends the renewals of one slot, without waiting for the answers. Called once in each period for each slot.
         *
         * @param slot the number of the slot, from 0
         * @param slots the number of slots
         * @param counter counts the answers
         */
        void renew(int slot, int slots, LeaseRenewer counter);

        /** Closes the connection. */
        void close();
    }

    private LeaseRenewer(List<? extends Connection> connections) {
        this.connections = List.copyOf(connections);
    }

    /** Starts to renew the leases of these connections. */
    public static LeaseRenewer start(List<? extends Connection> connections, Duration ttl) {
        LeaseRenewer renewer = new LeaseRenewer(connections);
        long period = ttl.toNanos() / 3 / SLOTS;
        var unused = renewer.timer.scheduleAtFixedRate(renewer::renewSlot, period, period, TimeUnit.NANOSECONDS);
        return renewer;
    }

    private void renewSlot() {
        try {
            if (!paused) {
                connections.forEach(connection -> connection.renew(slot, SLOTS, this));
            }
        } catch (RuntimeException e) {
            addFailure(e);
        }
        slot = (slot + 1) % SLOTS;
    }

    /** While paused, the renewals of the current slots are skipped. */
    public void setPaused(boolean paused) {
        this.paused = paused;
    }

    /** Counts renewals that the system has confirmed. */
    public void addRenewed(long leases) {
        renewed.addAndGet(leases);
    }

    /** Counts leases that no longer exist. */
    public void addLost(long leases) {
        lost.addAndGet(leases);
    }

    /** Stores the failure of a renewal. */
    public void addFailure(Throwable cause) {
        failure = cause;
    }

    /** The number of confirmed renewals. */
    public long renewed() {
        return renewed.get();
    }

    /**
     * Checks that all leases exist.
     *
     * @throws IllegalStateException if a lease was lost or a renewal failed, so that the measurement is invalid
     */
    public void check() {
        Throwable cause = failure;
        if (lost.get() > 0 || cause != null) {
            throw new IllegalStateException(lost + " leases lost", cause);
        }
    }

    @Override
    public void close() {
        timer.shutdownNow();
        connections.forEach(Connection::close);
    }
}
