// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal.session;

import dev.muster.client.internal.loop.EventLoop;
import dev.muster.client.internal.routing.RoutingTimeouts;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Optional;

/**
 * The lease of a session, as far as the client knows: until when it certainly exists, and which keep-alives the registry has not
 * acknowledged. Confined to the event loop, except for {@link #overdueNanos}.
 */
final class SessionLease {
    private final EventLoop loop;
    private volatile Duration ttl;
    private SessionValidity validity = new SessionValidity(0, Duration.ZERO);
    /** When the hello of the current stream was sent, by the loop's clock. */
    private long helloNanos;
    /** When the unacknowledged keep-alives of the current stream were sent, by the loop's clock. */
    private final ArrayDeque<Long> keepAlives = new ArrayDeque<>();

    private boolean silentSinceKeepAlive;
    /** When the last request was sent that has granted or renewed the lease. */
    private volatile long renewedNanos;

    /** {@code ttl} is the time to live that the client requests. */
    SessionLease(EventLoop loop, Duration ttl) {
        this.loop = loop;
        this.ttl = ttl;
        this.renewedNanos = loop.nanoTime();
    }

    Duration ttl() {
        return ttl;
    }

    /** Returns until when the lease certainly exists. */
    SessionValidity validity() {
        return validity;
    }

    /** Returns the time until a renewal becomes urgent. */
    Duration slack() {
        long now = loop.nanoTime();
        long reserve = Math.min(RoutingTimeouts.LEASE_RESERVE.toNanos(), ttl.toNanos() / 2);
        return validity.isValid(now) ? ttl.minusNanos(now - renewedNanos + reserve) : Duration.ZERO;
    }

    /**
     * Returns for how long no renewal has been acknowledged, if that is so long that the lease may have expired; 0 otherwise. Time
     * before {@code wantedNanos}, when the session was first needed, does not count, and at least the timeout of a first connection
     * must have passed since then. Thread-safe.
     */
    long overdueNanos(long wantedNanos) {
        long now = loop.nanoTime();
        long sinceRenewal = now - renewedNanos;
        long sinceWanted = now - wantedNanos;
        long limit = SessionValidity.certainNanos(ttl);
        return sinceRenewal >= limit && sinceWanted >= Math.max(limit, RoutingTimeouts.HELLO_TIMEOUT.toNanos())
                ? Math.min(sinceRenewal, sinceWanted)
                : 0;
    }

    /** Records that the client has sent the hello, the first frame of a stream. */
    void helloSent() {
        helloNanos = loop.nanoTime();
        keepAlives.clear();
        silentSinceKeepAlive = false;
    }

    /** Records that the registry has granted a new lease to the current stream. */
    void granted(Duration granted) {
        ttl = granted;
        renewedNanos = helloNanos;
        validity = new SessionValidity(helloNanos, ttl);
    }

    /** Records that the lease no longer exists. */
    void lost() {
        validity.invalidate();
    }

    void keepAliveSent() {
        keepAlives.add(loop.nanoTime());
        silentSinceKeepAlive = true;
    }

    /** Records that a frame has arrived. Any frame shows that the node is alive. */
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

    /**
     * Records that the registry has acknowledged a keep-alive and renewed the lease. Returns the round-trip time; empty if no
     * keep-alive was outstanding.
     */
    Optional<Duration> acknowledged() {
        Long sent = keepAlives.poll();
        if (sent == null) {
            return Optional.empty();
        }
        validity.extend(sent, ttl);
        renewedNanos = sent;
        return Optional.of(Duration.ofNanos(loop.nanoTime() - sent));
    }
}
