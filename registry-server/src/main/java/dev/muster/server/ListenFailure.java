// SPDX-License-Identifier: Apache-2.0
package dev.muster.server;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.UnknownHostException;

/**
 * Determines why a node could not listen on an address. The message of the operating system is often not sufficient.
 * Stateless.
 */
final class ListenFailure {
    private ListenFailure() {}

    /**
     * Returns the cause of the failure and its correction, as text for the operator.
     *
     * @param message the error message of the operating system
     * @param isDev whether the node runs with {@code --dev}; it then has no peers, so the text does not mention that setting
     */
    static String reason(String host, String message, boolean isDev) {
        String settings = isDev ? "`listen`" : "`peers` or `listen`";
        InetAddress address;
        try {
            address = InetAddress.getByName(host);
        } catch (UnknownHostException e) {
            return "the host name " + host + " cannot be resolved; correct " + (isDev ? "" : "`peers`, ")
                    + "`listen` or the name service";
        }
        if (!isLocal(address)) {
            return address.getHostAddress() + " is not an address of this host; correct " + settings
                    + ", or wait until the network is up";
        }
        return message.contains("in use")
                ? "another process uses the port; end it, or change " + (isDev ? "`listen`" : "`peers`")
                : "the address is one of this host, but the port cannot be used: " + message;
    }

    /** Whether the address belongs to this host: a server can then listen on a free port of it. */
    private static boolean isLocal(InetAddress address) {
        try {
            new ServerSocket(0, 1, address).close();
            return true;
        } catch (IOException e) {
            return false;
        }
    }
}
