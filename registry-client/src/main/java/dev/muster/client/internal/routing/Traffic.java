// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal.routing;

import org.jspecify.annotations.Nullable;

/** What the router can move: the session, the views, or one call that is safe to repeat. */
public final class Traffic {
    final Runnable restart;

    @Nullable
    Route route;
    /** The leader when the traffic got its route; empty if unknown. */
    String leader = "";
    /** Since when an answer is due, and the earliest start of a search for it. */
    long sinceNanos;

    long urgentNanos;

    /** {@code restart} gives up the current attempt, and begins one on the route that the router selects then. */
    public Traffic(Runnable restart) {
        this.restart = restart;
    }
}
