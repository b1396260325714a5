// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal.session;

import dev.muster.client.internal.mapping.ErrorMapper.CallFailure;
import dev.muster.v1.Reason;
import java.util.List;
import java.util.function.Supplier;

/**
 * The failures of the streams of a session since its last success. Decides whether they mean that the session is lost.
 * Confined to the event loop, except for {@link #suffix}.
 */
final class StreamFailures {
    private final Supplier<List<String>> nodes;
    /** Whether the last stream ended because the registry found a gap in the sequence numbers of the writes. */
    private boolean sequenceMissed;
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
    }

    /** Records that a hello was refused. Returns whether there have been as many refusals as there are nodes. */
    boolean isRefusedEverywhere() {
        return ++refusals >= nodes.get().size();
    }

    /** Records that a node has accepted the hello. */
    void accepted() {
        refusals = 0;
    }

    /** Clears the failures, because the registry has executed a request of the session. */
    void clear() {
        last = "";
        sessionLost();
    }

    /** Forgets that the registry has reported a gap in the sequence numbers, because the next failures concern another session. */
    void sessionLost() {
        sequenceMissed = false;
    }

    /**
     * Records why a stream ended, and returns whether the session is lost. It is lost if the registry does not know it, or reports a
     * gap in the sequence numbers twice in a row although all writes were sent again.
     */
    boolean endSession(Reason cause) {
        boolean missedTwice = cause == Reason.REASON_OUT_OF_SEQUENCE && sequenceMissed;
        sequenceMissed = cause == Reason.REASON_OUT_OF_SEQUENCE;
        return missedTwice || cause == Reason.REASON_SESSION_UNKNOWN;
    }

    /** Returns the last failure in parentheses, to append to a message; empty after a success. Thread-safe. */
    String suffix() {
        String known = last;
        return known.isEmpty() ? "" : " (" + known + ")";
    }
}
