// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal.session;

import dev.muster.client.MusterException;
import dev.muster.v1.InstanceKey;
import dev.muster.v1.ReplacedInstance;

/** A component that depends on the session. Called on the event loop. */
public interface SessionListener {
    /** The session was lost, with everything registered in it. */
    void sessionLost();

    /** The client has sent a hello or a keep-alive, and now expects the registry to acknowledge the renewal of the lease. */
    default void renewalSent() {}

    /** A node has ended the stream for another reason than the lack of a leader, such as a quota. */
    default void renewalRejected() {}

    /** The registry acknowledged a keep-alive. */
    default void keepAliveAcknowledged() {}

    /** Returns whether the registry holds an instance for this listener, as far as known. */
    default boolean isRegistered() {
        return false;
    }

    /** Every node that serves refuses the session of this client, whose lease will therefore expire. */
    default void sessionRefused(MusterException refusal) {}

    /** Another process replaced the given instance. */
    default void instanceReplaced(ReplacedInstance instance) {}

    /** Somebody else deregistered the given instance. */
    default void instanceRemoved(InstanceKey instance) {}

    /**
     * Asks the listener to check that its instance is still its own, because another process may have replaced it while the session had
     * no stream.
     */
    default void verifyNotReplaced() {}

    /** The client is closed, and there will be no further session. */
    void clientClosed();
}
