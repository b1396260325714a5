// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal.connection;

import dev.muster.client.MusterException;
import dev.muster.client.internal.mapping.ErrorMapper;
import dev.muster.client.internal.mapping.ErrorMapper.CallFailure;
import dev.muster.client.internal.routing.Route;
import dev.muster.client.internal.routing.RoutingTimeouts;
import io.grpc.Channel;
import java.time.Duration;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The policy for one RPC within a {@link HedgedCall}. The hedged call, not this class, selects the node and checks its cluster. The RPC
 * is retried only if the node limits the rate of requests. Cancelling its result also cancels it at the node. Confined to the event loop.
 */
final class HedgeStep implements CallPolicy {
    private final String address;
    private final boolean waits;
    private final boolean hasAlternative;
    private final BooleanSupplier isOutrun;
    private NodeChannels.@Nullable Lane lane;

    /**
     * Creates a step.
     *
     * @param waits whether the call may block at the node for a long time
     * @param hasAlternative whether the hedged call has a node left to try. If so, a refusal for lack of memory is reported as
     *     {@code UNAVAILABLE}, so that the hedged call continues at the next node
     * @param isOutrun whether another step has given the result
     */
    HedgeStep(String address, boolean waits, boolean hasAlternative, BooleanSupplier isOutrun) {
        this.address = address;
        this.waits = waits;
        this.hasAlternative = hasAlternative;
        this.isOutrun = isOutrun;
    }

    @Override
    public String address() {
        return address;
    }

    @Override
    public boolean selectsNode() {
        return false;
    }

    @Override
    public boolean isWrite() {
        return false;
    }

    @Override
    public Optional<Duration> retryAfter(String node, CallFailure failure, Duration backoff) {
        Duration requested = Duration.ofMillis(failure.error().getRetryAfterMillis());
        return requested.isZero() ? Optional.empty() : Optional.of(RoutingTimeouts.longer(requested, backoff));
    }

    @Override
    public Channel channel(NodePool nodePool, Route route) {
        if (!waits) {
            return nodePool.channel(route);
        }
        ended();
        lane = nodePool.channels(route).enter();
        return lane.channel();
    }

    @Override
    public boolean isOutrun() {
        return isOutrun.getAsBoolean();
    }

    @Override
    public Optional<MusterException> finalFailure(String node, CallFailure failure) {
        return hasAlternative && failure.error().getTryAnotherNode()
                ? Optional.of(ErrorMapper.unavailable(failure.describe(node)))
                : Optional.empty();
    }

    @Override
    public void ended() {
        if (lane != null) {
            lane.leave();
            lane = null;
        }
    }
}
