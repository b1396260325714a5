// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal.connection;

import dev.muster.client.MusterException;
import dev.muster.client.internal.mapping.ErrorMapper.CallFailure;
import dev.muster.client.internal.routing.Route;
import io.grpc.Channel;
import java.time.Duration;
import java.util.Optional;

/**
 * The policy of a {@link UnaryCall}: where an attempt goes, how long it may take, and whether it is retried. An instance belongs to
 * one call. Confined to the event loop.
 */
sealed interface CallPolicy permits AnyNodeRead, AnyNodeWrite, OneNodeCall, HedgeStep {
    /** Returns the address for the next attempt. */
    String address();

    /** Returns whether the client selects the node. Such a call accepts answers only from the {@link HomeCluster}. */
    boolean selectsNode();

    /** Returns whether a request that was sent may have changed something. */
    boolean isWrite();

    /**
     * Decides whether another attempt follows this failure.
     *
     * @param backoff the least pause
     * @return the pause before that attempt; empty if there is none
     */
    Optional<Duration> retryAfter(String address, CallFailure failure, Duration backoff);

    /** Returns whether the router may end an attempt early, and move the call to another node. */
    default boolean isMovable() {
        return false;
    }

    /** Returns the time limit of the next attempt, at most {@code remaining}. */
    default Duration timeLimit(Duration remaining, boolean hasLongAnswer) {
        return remaining;
    }

    /** Returns the channel for the next attempt. */
    default Channel channel(NodePool nodePool, Route route) {
        return nodePool.channel(route);
    }

    /**
     * Returns whether another attempt of the same hedged call has already delivered the result, so that a failure of this attempt does
     * not necessarily mark its node as failed.
     */
    default boolean isOutrun() {
        return false;
    }

    /** Returns an exception that ends the call in place of this failure; empty in the usual case. */
    default Optional<MusterException> finalFailure(String address, CallFailure failure) {
        return Optional.empty();
    }

    /** Records the failure of an attempt that may have been sent. */
    default void failedAfterSending(String address, CallFailure failure) {}

    /** Releases the resources of the call. */
    default void ended() {}
}
