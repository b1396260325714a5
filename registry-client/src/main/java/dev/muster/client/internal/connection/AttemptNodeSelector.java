// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal.connection;

import dev.muster.client.MusterException;
import dev.muster.client.internal.loop.EventLoop;
import dev.muster.client.internal.mapping.ErrorMapper.CallFailure;
import dev.muster.client.internal.routing.RoutingTimeouts;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Selects the node for each attempt of one call. Attempts go to the client's preferred node (its home) until a node refuses the call for
 * lack of memory. The call then tries the nodes in turn. Such a refusal does not change the preferred node, because that node still
 * serves the streams that it has already accepted. Confined to the event loop.
 */
final class AttemptNodeSelector {
    private final EventLoop loop;
    private final NodePool nodePool;
    /** When each node that had no memory may be asked again, by the loop's clock. */
    private final Map<String, Long> fullUntil = new HashMap<>();
    /** The node of the next attempt; null for the client's preferred node. */
    private @Nullable String detour;

    AttemptNodeSelector(EventLoop loop, NodePool nodePool) {
        this.loop = loop;
        this.nodePool = nodePool;
    }

    String address() {
        return Objects.requireNonNullElse(detour, nodePool.home());
    }

    int nodeCount() {
        return nodePool.addresses().size();
    }

    /**
     * Selects the node for the next attempt after a failure at this address. Returns the retry delay that the selected node has
     * asked for, at least {@code backoff}.
     */
    Duration moveOn(String address, CallFailure failure, Duration backoff) {
        Duration requested = Duration.ofMillis(failure.error().getRetryAfterMillis());
        if (failure.error().getTryAnotherNode() || (detour != null && requested.isZero())) {
            long now = loop.nanoTime();
            fullUntil.put(address, now + requested.toNanos());
            detour = nodePool.router().nodes().nextAfter(address);
            requested = Duration.ofNanos(fullUntil.getOrDefault(detour, now) - now);
        }
        return RoutingTimeouts.longer(requested, backoff);
    }

    /**
     * Returns the error that ends the call if the request was not sent and the client's TLS settings do not match the cluster
     * ({@link TlsMismatchDetector}); otherwise empty.
     */
    Optional<MusterException> tlsMismatch(CallFailure failure) {
        return failure.delivered() ? Optional.empty() : nodePool.tlsMismatch();
    }
}
