// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal.routing;

/** One connection. Two routes with the same address may lead to different nodes, as behind a load balancer. */
public final class Route {
    private final String address;
    final long createdNanos;
    /** When the node last sent something; before that, when the route was created. */
    long heardNanos;

    boolean isHeard;
    /** When the node last answered a write that was sent outside the session. */
    long writtenNanos;
    /** Whether the node has accepted the session, or a probe has shown that it would. */
    boolean isProven;
    /** Whether the client certificate has been replaced since the route was created. */
    boolean hasOldCertificate;
    /** The address of the leader that the node has last reported on this connection; empty if none. */
    String leader = "";

    Route(String address, long now) {
        this.address = address;
        this.createdNanos = now;
        this.heardNanos = now;
        this.writtenNanos = now;
    }

    public String address() {
        return address;
    }

    public boolean wasHeardAfter(long nanos) {
        return isHeard && heardNanos - nanos > 0;
    }

    /** Returns whether the connection was used recently enough to be still open, so that a call needs no handshake. */
    boolean isEstablished(long now) {
        return isHeard && now - heardNanos < RoutingTimeouts.IDLE_CONNECTION.toNanos();
    }
}
