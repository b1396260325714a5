// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal.routing;

import java.time.Duration;
import java.util.function.Consumer;

/** The I/O that a {@link Router} asks for. No method calls back into the router synchronously. */
public interface RouterEffects {
    /** Asks the node for its status. */
    void probe(Route route, Consumer<ProbeResult> result);

    /**
     * Probes whether the node has memory for views, by opening an empty watch stream. The probe succeeds if the node admits the
     * stream and its state is current.
     */
    void probeCapacity(Route route, Consumer<ProbeResult> result);

    /** Closes the connection when its calls have ended. */
    void close(Route route);

    /** Schedules {@link Router#tick} after the delay, replacing any earlier timer. */
    void wakeAfter(Duration delay);

    /** Requests the cluster's member list soon, because the known addresses may not be enough to reach a working node. */
    void refreshMembers();
}
