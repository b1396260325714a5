// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.probe;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.channels.SocketChannel;

/** Opens the connections of probes. Stateless. */
final class Sockets {
    private Sockets() {}

    /** Returns a connection that an interrupt of the waiting thread closes. A socket without a channel ignores interrupts. */
    static Socket connect(String host, int port) throws IOException {
        return SocketChannel.open(new InetSocketAddress(InetAddress.getByName(host), port))
                .socket();
    }
}
