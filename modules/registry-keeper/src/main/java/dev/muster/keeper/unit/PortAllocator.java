// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.unit;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.HashSet;
import java.util.Set;

/**
 * Allocates ports from the keeper's range. Each port belongs to one unit, and no other process listens on it at the
 * time of the allocation. Not thread-safe.
 */
public final class PortAllocator {
    private final int first;
    private final int last;
    private final Set<Integer> reserved = new HashSet<>();

    public PortAllocator(int first, int last) {
        this.first = first;
        this.last = last;
    }

    /** Marks a port as used. */
    public void reserve(int port) {
        reserved.add(port);
    }

    /** Makes a port available again. */
    void release(int port) {
        reserved.remove(port);
    }

    /**
     * Allocates a port.
     *
     * @throws IOException if all ports are in use
     */
    int allocate() throws IOException {
        for (int port = first; port <= last; port++) {
            if (!reserved.contains(port) && isFree(port)) {
                reserved.add(port);
                return port;
            }
        }
        throw new IOException("no port is free from " + first + " to " + last);
    }

    /** Whether no process listens on the port. */
    static boolean isFree(int port) {
        try (ServerSocket socket = new ServerSocket()) {
            socket.setReuseAddress(true);
            socket.bind(new InetSocketAddress(port));
            return true;
        } catch (IOException e) {
            return false;
        }
    }
}
