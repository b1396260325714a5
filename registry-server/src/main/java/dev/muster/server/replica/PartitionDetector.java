// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.replica;

import java.time.Duration;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/**
 * Decides whether this node is cut off: it has not been ready for {@link #LIMIT}. Its state is then old, and its clients should
 * try other nodes. The node cannot know whether these have a majority, so it still has to serve the clients that come back. A node
 * has one instance for all its ports. Thread-safe.
 */
public final class PartitionDetector {
    /**
     * How long a node must be unready to count as cut off. It is longer than an election takes, even with a split vote.
     */
    public static final Duration LIMIT = Duration.ofSeconds(5);

    private final LongSupplier nanos;
    private volatile BooleanSupplier isReady = () -> false;
    private volatile long lastReady;

    /** Creates the detector of a node that is starting. {@code nanos} is a monotonic clock. */
    public PartitionDetector(LongSupplier nanos) {
        this.nanos = nanos;
        this.lastReady = nanos.getAsLong();
    }

    /**
     * Sets the source of this node's readiness. The detector has no timer, and reads the source only when it is
     * queried, so {@link #isCutOff} has to be called several times a second.
     *
     * @param source whether a majority confirms this node as the leader, or this node has caught up with such a leader
     */
    public void follow(BooleanSupplier source) {
        isReady = source;
    }

    /** The time since this node was last ready, or since its start; zero only while it is ready. */
    public Duration silence() {
        long now = nanos.getAsLong();
        if (isReady.getAsBoolean()) {
            lastReady = now;
            return Duration.ZERO;
        }
        return Duration.ofNanos(Math.max(1, now - lastReady));
    }

    /** Whether clients should try other nodes. */
    public boolean isCutOff() {
        return isCutOffAfter(silence());
    }

    /** Whether a node with this {@link #silence} is cut off. */
    public static boolean isCutOffAfter(Duration silence) {
        return silence.compareTo(LIMIT) >= 0;
    }
}
