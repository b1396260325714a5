// SPDX-License-Identifier: Apache-2.0
package dev.muster.support;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/**
 * A block of free ports on loopback, ten for each node. Blocks do not overlap. The holder of a block listens on its first
 * port, so that no other process on the host reserves the same block. All blocks are below the ports that keepers and the
 * operating system assign. The ports of a stopped node therefore stay free. Thread-safe.
 */
public final class PortBlock implements AutoCloseable {
    /** The distance between the client ports of two nodes. */
    static final int PORTS_PER_NODE = 10;

    static final int MAX_NODES = 9;

    private static final int BLOCK_SIZE = PORTS_PER_NODE * (MAX_NODES + 1);
    private static final int FIRST_PORT = 10_000;
    private static final int BLOCKS = 100;

    private final ServerSocket guard;
    private final int nodes;

    private PortBlock(ServerSocket guard, int nodes) {
        this.guard = guard;
        this.nodes = nodes;
    }

    /** Reserves a block for this number of nodes, until it is closed. */
    public static PortBlock reserve(int nodes) {
        if (nodes < 1 || nodes > MAX_NODES) {
            throw new IllegalArgumentException("nodes: " + nodes + " (expected: 1 to " + MAX_NODES + ")");
        }
        // A random start makes it rare that a client of an earlier test still calls one of the ports.
        int start = ThreadLocalRandom.current().nextInt(BLOCKS);
        for (int attempt = 0; attempt < BLOCKS; attempt++) {
            ServerSocket guard = listen(FIRST_PORT + BLOCK_SIZE * ((start + attempt) % BLOCKS));
            if (guard == null) {
                continue;
            }
            PortBlock ports = new PortBlock(guard, nodes);
            if (ports.isFree()) {
                return ports;
            }
            ports.close();
        }
        throw new IllegalStateException("no free block of " + BLOCK_SIZE + " ports between " + FIRST_PORT + " and "
                + (FIRST_PORT + BLOCK_SIZE * BLOCKS) + " on loopback; end the processes that earlier tests have left");
    }

    /**
     * Returns the client port of a node. The following ports are its other ports.
     *
     * @param index the index of the node, from 0
     */
    public int port(int index) {
        if (index < 0 || index >= nodes) {
            throw new IllegalArgumentException("index: " + index + " (expected: 0 to " + (nodes - 1) + ")");
        }
        return guard.getLocalPort() + PORTS_PER_NODE * (index + 1);
    }

    @Override
    public void close() {
        release(guard);
    }

    private boolean isFree() {
        for (int offset = 0; offset < PORTS_PER_NODE * nodes; offset++) {
            ServerSocket probe = listen(port(0) + offset);
            if (probe == null) {
                return false;
            }
            release(probe);
        }
        return true;
    }

    private static @Nullable ServerSocket listen(int port) {
        try {
            return new ServerSocket(port, 1, InetAddress.getLoopbackAddress());
        } catch (IOException inUse) {
            return null;
        }
    }

    private static void release(ServerSocket socket) {
        try {
            socket.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
