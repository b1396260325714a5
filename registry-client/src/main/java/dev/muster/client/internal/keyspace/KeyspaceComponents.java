// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal.keyspace;

import dev.muster.client.internal.connection.ConnectionComponents;
import dev.muster.client.internal.loop.BlockingCalls;
import dev.muster.client.internal.loop.RestartingLoop;
import dev.muster.client.internal.session.ClientSession;
import java.time.Duration;
import java.util.function.Supplier;

/**
 * The components that all keyspaces of a client share. The session and the connections come from suppliers, because a restart of the
 * event loop replaces them.
 */
record KeyspaceComponents(
        RestartingLoop loop,
        BlockingCalls blocking,
        Supplier<ClientSession> currentSession,
        Supplier<ConnectionComponents> connections,
        KeySetRequests requests,
        LeaderSilenceTracker contact,
        Duration timeout) {
    ClientSession session() {
        return currentSession.get();
    }
}
