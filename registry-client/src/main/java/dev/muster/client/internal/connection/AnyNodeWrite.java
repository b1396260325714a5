// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal.connection;

import dev.muster.client.MusterException;
import dev.muster.client.internal.mapping.ErrorMapper.CallFailure;
import dev.muster.client.internal.mapping.RetryRule;
import dev.muster.client.internal.routing.Route;
import dev.muster.v1.Reason;
import io.grpc.Channel;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * A write through any node. It is retried if it is safe to repeat, or if the last attempt was certainly not executed. Confined to
 * the event loop.
 */
final class AnyNodeWrite implements CallPolicy {
    private final AttemptNodeSelector nodes;
    private final Supplier<Duration> attemptTimeout;
    private final WriteAttempts attempts;

    AnyNodeWrite(AttemptNodeSelector nodes, Supplier<Duration> attemptTimeout, WriteAttempts attempts) {
        this.nodes = nodes;
        this.attemptTimeout = attemptTimeout;
        this.attempts = attempts;
    }

    @Override
    public String address() {
        return nodes.address();
    }

    @Override
    public boolean selectsNode() {
        return true;
    }

    @Override
    public boolean isWrite() {
        return true;
    }

    @Override
    public Optional<MusterException> finalFailure(String address, CallFailure failure) {
        return nodes.tlsMismatch(failure);
    }

    @Override
    public Optional<Duration> retryAfter(String address, CallFailure failure, Duration backoff) {
        Duration pause = nodes.moveOn(address, failure, backoff);
        return failure.error().getRetryAfterMillis() > 0 || isRetryable(failure)
                ? Optional.of(pause)
                : Optional.empty();
    }

    private boolean isRetryable(CallFailure failure) {
        Reason reason = failure.error().getReason();
        if (!failure.answered()) {
            return reason == Reason.REASON_UNAVAILABLE && (attempts.isRepeatable() || !failure.delivered());
        }
        return reason != Reason.REASON_TOO_OLD
                && (attempts.isRepeatable() ? RetryRule.READ : RetryRule.ANY_CALL).isRetryable(reason);
    }

    @Override
    public boolean isMovable() {
        return attempts.isRepeatable();
    }

    @Override
    public Duration timeLimit(Duration remaining, boolean hasLongAnswer) {
        return attempts.timeLimit(attemptTimeout.get(), remaining);
    }

    @Override
    public Channel channel(NodePool nodePool, Route route) {
        return attempts.withKey(nodePool.channel(route));
    }

    @Override
    public void failedAfterSending(String address, CallFailure failure) {
        attempts.failed(address, failure);
    }
}
