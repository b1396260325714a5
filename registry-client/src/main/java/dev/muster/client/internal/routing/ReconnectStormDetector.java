// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal.routing;

import java.time.Duration;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Detects a reconnect storm, in which all clients reconnect at once. During a storm, the router delays opening additional connections,
 * because they would slow down the first connections of other clients.
 */
final class ReconnectStormDetector {
    /** This many fast keep-alives in a row show that the nodes are no longer overloaded. */
    static final int QUICK_KEEP_ALIVES = 3;

    private final RandomGenerator random;
    private @Nullable Long withoutStreamSince;
    /**
     * The earliest time at which the session may move again. Set after an outage, and cleared by the first fast keep-alive after
     * that time.
     */
    private @Nullable Long stayUntil;

    private int quickKeepAlives;

    ReconnectStormDetector(RandomGenerator random) {
        this.random = random;
    }

    void streamEnded(long now) {
        if (withoutStreamSince == null) {
            withoutStreamSince = now;
        }
    }

    void streamAccepted(long now) {
        if (lacksStreamFor(RoutingTimeouts.OUTAGE, now)) {
            stay(now);
        }
        withoutStreamSince = null;
    }

    void keepAliveAnswered(Duration roundTrip, long now) {
        if (stayUntil != null) {
            quickKeepAlives++;
            if (roundTrip.compareTo(RoutingTimeouts.SLOW_KEEP_ALIVE) >= 0) {
                stay(now);
            } else if (now - stayUntil >= 0) {
                stayUntil = null;
            }
        }
    }

    private void stay(long now) {
        quickKeepAlives = 0;
        stayUntil = now + random.nextLong(RoutingTimeouts.MIN_STAY.toNanos(), RoutingTimeouts.MAX_STAY.toNanos());
    }

    boolean lacksStreamFor(Duration time, long now) {
        return withoutStreamSince != null && now - withoutStreamSince >= time.toNanos();
    }

    /** Returns whether the cluster may still be recovering from a reconnect storm, so that a working session should stay at its node. */
    boolean isRecovering() {
        return stayUntil != null;
    }

    /** Returns whether a slow answer is more likely caused by a storm than by a node that hangs. */
    boolean expectsSlowAnswers(long now) {
        return lacksStreamFor(RoutingTimeouts.OUTAGE, now)
                || (stayUntil != null && quickKeepAlives < QUICK_KEEP_ALIVES);
    }
}
