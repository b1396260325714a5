// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.health;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;

/**
 * The newest round-trip times to one port, from which this class estimates packet loss. Java cannot read TCP's count of
 * lost packets. But TCP retransmits a lost packet after 200 ms at the earliest, so the response to it is late.
 * Thread-safe.
 */
final class PacketLossEstimator {
    /** The number of round trips that are kept. */
    static final int CAPACITY = 20;
    /** The number of late responses that indicates packet loss: a quarter, more than a busy machine causes. */
    static final int LOSS_THRESHOLD = CAPACITY / 4;

    private static final Duration LATE = Duration.ofMillis(150);

    private final Deque<Duration> newest = new ArrayDeque<>();

    synchronized void add(Duration roundTrip) {
        if (newest.size() == CAPACITY) {
            newest.remove();
        }
        newest.add(roundTrip);
    }

    /** The number of round trips that took at least {@link #LATE} longer than the fastest one. */
    synchronized int late() {
        if (newest.isEmpty()) {
            return 0;
        }
        Duration limit = Collections.min(newest).plus(LATE);
        return (int) newest.stream()
                .filter(roundTrip -> roundTrip.compareTo(limit) >= 0)
                .count();
    }
}
