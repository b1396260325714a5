// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal.connection;

import dev.muster.client.MusterException;
import dev.muster.client.internal.mapping.ErrorMapper.CallFailure;
import dev.muster.client.internal.mapping.RetryRule;
import dev.muster.client.internal.routing.RoutingTimeouts;
import dev.muster.v1.Reason;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;

/** A read that is tried at one node after the other. Confined to the event loop. */
final class AnyNodeRead implements CallPolicy {
    private final AttemptNodeSelector nodes;
    private final Supplier<Duration> attemptTimeout;
    private final boolean isQuick;
    private int tooOldAnswers;
    private int unsupportedAnswers;

    /**
     * Creates a read. {@code isQuick} means that a healthy node always answers at once, so the router may cancel a slow attempt and retry
     * it at another node.
     */
    AnyNodeRead(AttemptNodeSelector nodes, Supplier<Duration> attemptTimeout, boolean isQuick) {
        this.nodes = nodes;
        this.attemptTimeout = attemptTimeout;
        this.isQuick = isQuick;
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
        return false;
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
            // During an upgrade, another node may have a method that this one lacks.
            return reason == Reason.REASON_UNAVAILABLE
                    || (reason == Reason.REASON_UNSUPPORTED && ++unsupportedAnswers < nodes.nodeCount());
        }
        return reason == Reason.REASON_TOO_OLD
                ? ++tooOldAnswers < nodes.nodeCount()
                : RetryRule.READ.isRetryable(reason);
    }

    @Override
    public boolean isMovable() {
        return isQuick;
    }

    /**
     * Limits an attempt to a fraction of the request timeout. Once a large response has begun to arrive, later attempts get all the
     * remaining time, because the transfer may never fit into that fraction.
     */
    @Override
    public Duration timeLimit(Duration remaining, boolean hasLongAnswer) {
        return hasLongAnswer ? remaining : RoutingTimeouts.shorter(attemptTimeout.get(), remaining);
    }
}
