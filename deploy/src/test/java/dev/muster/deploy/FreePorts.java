// SPDX-License-Identifier: Apache-2.0
package dev.muster.deploy;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;

/**
 * Ports for programs that tests start. They are below those that the kernel assigns, so no connection takes one of them.
 * The first port of a block stays open until the JVM ends, and keeps the other JVMs of the tests away from the block.
 */
final class FreePorts {
    private static final int FIRST_BLOCK = 11_000;
    private static final int LAST_BLOCK = 19_900;
    private static final int BLOCK_SIZE = 100;
    private static final int USABLE = 30;
    private static final List<ServerSocket> GUARDS = new ArrayList<>();

    private FreePorts() {}

    /** Returns the first of 30 free ports. */
    static synchronized int reserve() {
        for (int block = FIRST_BLOCK; block <= LAST_BLOCK; block += BLOCK_SIZE) {
            try {
                GUARDS.add(listen(block));
                for (int port = block + 1; port <= block + USABLE; port++) {
                    listen(port).close();
                }
                return block + 1;
            } catch (IOException inUse) {
                // The next block may be free.
            }
        }
        throw new IllegalStateException("no free block of ports from " + FIRST_BLOCK + " to " + LAST_BLOCK);
    }

    private static ServerSocket listen(int port) throws IOException {
        return new ServerSocket(port, 1, InetAddress.getLoopbackAddress());
    }
}
