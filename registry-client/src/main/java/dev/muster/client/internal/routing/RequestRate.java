// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal.routing;

import java.util.function.LongSupplier;

/**
 * Decides whether a session is busy: whether its request rate is so high that it should connect directly to the leader, because the
 * extra hop through a follower costs more than that connection. Not thread-safe.
 */
final class RequestRate {
    /** Requests per {@link RoutingTimeouts#BUSY_WINDOW} that make a session busy. A process that only registers its instances sends fewer. */
    static final int BUSY_REQUESTS = 20;

    private final LongSupplier nanos;
    private long windowEnd;
    private int requests;
    private long busyUntil;

    RequestRate(LongSupplier nanos) {
        this.nanos = nanos;
        this.windowEnd = nanos.getAsLong();
        this.busyUntil = windowEnd;
    }

    /** Counts answered requests. Returns whether they have just raised the rate to the threshold at which the session counts as busy. */
    boolean add(int count) {
        long now = nanos.getAsLong();
        if (now - windowEnd >= 0) {
            windowEnd = now + RoutingTimeouts.BUSY_WINDOW.toNanos();
            requests = 0;
        }
        requests += count;
        if (requests < BUSY_REQUESTS) {
            return false;
        }
        boolean wasBusy = isBusy();
        busyUntil = now + RoutingTimeouts.BUSY_AFTERMATH.toNanos();
        return !wasBusy;
    }

    boolean isBusy() {
        return nanos.getAsLong() - busyUntil < 0;
    }
}
