// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.lease;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;

/**
 * Detects that many sessions lose their connections together, which points to a proxy or a firewall rather than to crashes. Not
 * thread-safe.
 */
final class DisconnectBurstDetector {
    static final int SESSIONS = 4;

    private record Disconnect(long session, long nanos) {}

    private final long windowNanos;
    private final Queue<Disconnect> newest = new ArrayDeque<>();

    DisconnectBurstDetector(Duration window) {
        this.windowNanos = window.toNanos();
    }

    /** Records a disconnect, and returns whether it is part of a burst. */
    boolean add(long session, long now) {
        newest.removeIf(earlier -> earlier.session() == session || now - earlier.nanos() > windowNanos);
        newest.add(new Disconnect(session, now));
        if (newest.size() > SESSIONS) {
            newest.remove();
        }
        return newest.size() == SESSIONS;
    }
}
