// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal.session;

import dev.muster.client.internal.loop.EventLoop;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Optional;

/**
 * The lease of a session, as far as the client knows: until when it certainly exists, and which keep-alives the registry has not
 * acknowledged. Confined to the event loop.
 */
final class SessionLease {
    private final EventLoop loop;
    private Duration ttl;
    private SessionValidity validity = new SessionValidity(0, Duration.ZERO);
    /** When the hello of the current stream was sent, by the loop's clock. */
    private long helloNanos;
    /** When the unacknowledged keep-alives of the current stream were sent, by the loop's clock. */
    private final ArrayDeque<Long> keepAlives = new ArrayDeque<>();

    private boolean silentSinceKeepAlive;

    /** {@code ttl} is the time to live that the client requests. */
    SessionLease(EventLoop loop, Duration ttl) {
        this.loop = loop;
        this.ttl = ttl;
    }

    Duration ttl() {
        return ttl;
    }

    /** Returns until when the lease certainly exists. */
    SessionValidity validity() {
        return validity;
    }

    /** The client sends the first frame of a stream. */
    void helloSent() {
        helloNanos = loop.nanoTime();
        keepAlives.clear();
        silentSinceKeepAlive = false;
    }

    /** The registry has granted a new lease to the current stream. */
    void granted(Duration granted) {
        ttl = granted;
        validity = new SessionValidity(helloNanos, ttl);
    }

    /** The lease no longer exists. */
    void lost() {
        validity.invalidate();
    }

    void keepAliveSent() {
        keepAlives.add(loop.nanoTime());
        silentSinceKeepAlive = true;
    }

    /** Any frame shows that the node is alive. */
    void frameReceived() {
        silentSinceKeepAlive = false;
    }

    /** Returns whether nothing has arrived since the last keep-alive was sent. */
    boolean isSilent() {
        return silentSinceKeepAlive;
    }

    boolean isAcknowledged() {
        return keepAlives.isEmpty();
    }

    /** The registry has renewed the lease. Returns how long that took; empty if the client has sent no keep-alive for it. */
    Optional<Duration> acknowledged() {
        Long sent = keepAlives.poll();
        if (sent == null) {
            return Optional.empty();
        }
        validity.extend(sent, ttl);
        return Optional.of(Duration.ofNanos(loop.nanoTime() - sent));
    }
}
