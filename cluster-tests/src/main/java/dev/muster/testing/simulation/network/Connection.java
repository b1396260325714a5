// SPDX-License-Identifier: Apache-2.0
package dev.muster.testing.simulation.network;

import dev.muster.testing.simulation.kernel.Host;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** A connection from a channel to a port. Each end learns of its end by a message, so a cut hides it. */
final class Connection {
    private final SimulatedNetwork network;
    private final Host client;
    private final SimulatedNetwork.Port port;
    private final Pipe toServer;
    private final Pipe toClient;
    private final Runnable onLost;
    private final Set<ServerEnd<?, ?>> serverEnds = new LinkedHashSet<>();
    private boolean open = true;
    private boolean dead;
    private boolean closedByClient;

    /** {@code onLost} runs at the client when it learns that the connection has ended. */
    Connection(SimulatedNetwork network, Host client, SimulatedNetwork.Port port, Runnable onLost) {
        this.network = network;
        this.client = client;
        this.port = port;
        this.onLost = onLost;
        this.toServer = new Pipe(network, client, port.host(), this::dropsPackets);
        this.toClient = new Pipe(network, port.host(), client, this::dropsPackets);
        network.opened(this);
        client.onKill(this::close);
        port.host().onKill(this::close);
    }

    Host client() {
        return client;
    }

    SimulatedNetwork.Port port() {
        return port;
    }

    void setDead(boolean value) {
        dead = value;
    }

    private boolean dropsPackets() {
        return dead || network.isBlocked(client.name(), port.address());
    }

    /** Whether the server has learned of the end. A simulated server closes connections only by ending. */
    boolean isClosedByClient() {
        return closedByClient;
    }

    boolean isUsed() {
        return !serverEnds.isEmpty();
    }

    boolean concerns(String machine) {
        return client.name().equals(machine) || port.host().name().equals(machine);
    }

    void toServer(Runnable message) {
        if (open) {
            toServer.send(message);
        }
    }

    void toClient(Runnable message) {
        if (open) {
            toClient.send(message);
        }
    }

    void started(ServerEnd<?, ?> call) {
        serverEnds.add(call);
    }

    void ended(ServerEnd<?, ?> call) {
        serverEnds.remove(call);
    }

    /** Ends the connection after what is under way. Further calls have no effect. */
    void close() {
        toServer(() -> {
            closedByClient = true;
            List.copyOf(serverEnds).forEach(ServerEnd::cancelled);
        });
        toClient(onLost);
        open = false;
        network.closed(this);
    }

    /** Ends the connection, and loses what is under way. */
    void reset() {
        toServer.clear();
        toClient.clear();
        close();
    }
}
