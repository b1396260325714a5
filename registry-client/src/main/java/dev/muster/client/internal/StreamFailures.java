// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal;

import dev.muster.client.internal.ErrorMapper.CallFailure;
import dev.muster.v1.Reason;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;

/**
 * The failures of the streams of a session since its last success. Decides whether they mean that the session is lost.
 * Confined to the event loop, except for {@link #suffix}.
 */
final class StreamFailures {
    private final Supplier<List<String>> nodes;
    /** Whether the last stream ended because the registry was missing a sequence. */
    private boolean sequenceMissed;
    /** Nodes that reported that the session belongs to another cluster. */
    private final Set<String> foreignNodes = new HashSet<>();
    /** The number of hellos that were refused for lack of permission. */
    private int refusals;
    /** Why the last stream ended; empty after a success. */
    private volatile String last = "";

    /** {@code nodes} returns the addresses of all nodes that the client may use. */
    StreamFailures(Supplier<List<String>> nodes) {
        this.nodes = nodes;
    }

    /** Records why the stream to this node ended. */
    void add(String address, CallFailure failure) {
        last = failure.describe(address);
        if (failure.error().getReason() == Reason.REASON_WRONG_CLUSTER) {
            foreignNodes.add(address);
        }
    }

    /** Records that a hello was refused. Returns whether there have been as many refusals as there are nodes. */
    boolean isRefusedEverywhere() {
        return ++refusals >= nodes.get().size();
    }

    /** A node has accepted the hello. */
    void accepted() {
        refusals = 0;
    }

    /** The registry has executed a request of the session. */
    void clear() {
        last = "";
        sessionLost();
    }

    /** The next failures concern another session. */
    void sessionLost() {
        sequenceMissed = false;
        foreignNodes.clear();
    }

    /**
     * Returns whether the session is lost. If a sequence is missing twice in a row although all writes were sent again,
     * it cannot be recovered. Another cluster is accepted only if all nodes report it, because a single address may
     * belong to a node of another cluster.
     */
    boolean endSession(Reason cause) {
        boolean missedTwice = cause == Reason.REASON_OUT_OF_SEQUENCE && sequenceMissed;
        sequenceMissed = cause == Reason.REASON_OUT_OF_SEQUENCE;
        return missedTwice || cause == Reason.REASON_SESSION_UNKNOWN || foreignNodes.containsAll(nodes.get());
    }

    /** Returns the last failure in parentheses, to append to a message; empty after a success. Thread-safe. */
    String suffix() {
        String known = last;
        return known.isEmpty() ? "" : " (" + known + ")";
    }
}
