// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal.routing;

import org.jspecify.annotations.Nullable;

/**
 * A stream or call that the router can move to another node: the session's stream, the stream of the views, or one call that is safe to
 * repeat.
 */
public final class RoutedTraffic {
    final Runnable restart;

    @Nullable
    Route route;
    /** The leader when the traffic got its route; empty if unknown. */
    String leader = "";
    /**
     * When the wait for an answer began. {@code urgentNanos} is the earliest time at which that wait may start a
     * {@link SlowNodeSearch}.
     */
    long sinceNanos;

    long urgentNanos;

    /** Creates traffic. {@code restart} aborts the current attempt, and starts a new one on the route that the router then selects. */
    public RoutedTraffic(Runnable restart) {
        this.restart = restart;
    }
}
