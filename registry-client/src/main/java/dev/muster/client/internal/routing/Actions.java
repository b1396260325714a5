// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal.routing;

import java.time.Duration;
import java.util.function.Consumer;

/** The I/O that a {@link Router} asks for. No method calls the router before it has returned. */
public interface Actions {
    /** Asks the node for its status. */
    void probe(Route route, Consumer<Report> result);

    /** Opens an empty watch stream. The node serves if it admits the stream and is current. */
    void probeCapacity(Route route, Consumer<Report> result);

    /** Closes the connection when its calls have ended. */
    void close(Route route);

    /** Calls {@link Router#tick} after the delay, in place of an earlier request. */
    void wakeAfter(Duration delay);

    /** Asks for the members soon, because the known nodes may not be enough. */
    void refreshMembers();
}
