// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal;

import dev.muster.client.MusterException;
import dev.muster.client.internal.connection.ConnectionComponents;
import dev.muster.client.internal.session.ClientSession;
import dev.muster.client.internal.view.WatchStream;
import java.util.Optional;

/**
 * The components of a client that are replaced when its event loop restarts after a failure: connections, session and watch stream.
 * Confined to the event loop, except for {@link #problem}.
 */
record ClientParts(ConnectionComponents connections, ClientSession session, WatchStream watchStream) {
    /** Copies the state that must survive a restart from the previous parts. */
    void continueFrom(ClientParts previous) {
        connections.continueFrom(previous.connections);
        session.continueFrom(previous.session);
    }

    /** Returns why a stream does not work, or has not succeeded for too long. Thread-safe. */
    Optional<MusterException> problem() {
        return connections.monitor().problem().or(session::problem).or(watchStream::problem);
    }

    /** Fails all pending operations, and closes all channels. */
    void close() {
        watchStream.close();
        session.close();
        connections.close();
    }
}
