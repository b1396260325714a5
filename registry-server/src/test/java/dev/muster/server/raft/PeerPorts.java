// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.raft;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;

/**
 * Ports for the replicas of tests. Each is returned once. They are below those that the kernel assigns, so the port of a
 * stopped replica stays free. The first port of a block stays open, and keeps the other JVMs of the tests away from the block.
 */
public final class PeerPorts {
    private static final int FIRST_PORT = 11_000;
    private static final int LAST_PORT = 19_999;
    private static final int BLOCK_SIZE = 100;
    private static final List<ServerSocket> GUARDS = new ArrayList<>();

    private static int next = FIRST_PORT;

    private PeerPorts() {}

    /** Returns the first of this number of consecutive ports. */
    public static synchronized int consecutive(int count) throws IOException {
        int first = next();
        int last = first;
        while (last - first + 1 < count) {
            int port = next();
            if (port != last + 1) {
                first = port;
            }
            last = port;
        }
        return first;
    }

    static synchronized int next() throws IOException {
        while (next <= LAST_PORT) {
            int port = next++;
            boolean isGuard = port % BLOCK_SIZE == 0;
            try {
                ServerSocket socket = new ServerSocket(port, 1, InetAddress.getLoopbackAddress());
                if (!isGuard) {
                    socket.close();
                    return port;
                }
                GUARDS.add(socket);
            } catch (IOException inUse) {
                next = isGuard ? port + BLOCK_SIZE : next;
            }
        }
        throw new IOException("no free port from " + FIRST_PORT + " to " + LAST_PORT);
    }
}
