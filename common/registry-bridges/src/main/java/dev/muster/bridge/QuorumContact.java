// SPDX-License-Identifier: Apache-2.0
package dev.muster.bridge;

import dev.muster.core.Rejection;
import dev.muster.v1.Reason;
import java.time.Duration;

/**
 * Whether a node is in contact with a majority of its cluster, at one moment. Immutable.
 *
 * @param silence the time since the state of the node was last known to be current; zero while the state is current
 * @param isCutOff whether the contact has been lost for so long that clients should try other nodes. Those may have no majority either,
 *     so a client must still be able to get a list of instances from this node.
 */
public record QuorumContact(Duration silence, boolean isCutOff) {
    /** The contact of a node whose state is current. */
    public static final QuorumContact CURRENT = new QuorumContact(Duration.ZERO, false);

    /** Fails with UNAVAILABLE if the node is cut off. */
    public void check() {
        if (isCutOff) {
            throw Rejection.of(Reason.REASON_UNAVAILABLE, problem());
        }
    }

    /** Returns the error message for a request that is refused because the node is cut off from the majority. */
    public String problem() {
        return "this node has had no contact with a majority for " + silence.toSeconds()
                + " s, so its state may be old; ask another one";
    }
}
