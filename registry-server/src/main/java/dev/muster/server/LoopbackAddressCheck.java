// SPDX-License-Identifier: Apache-2.0
package dev.muster.server;

import dev.muster.config.HostPort;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Optional;

/**
 * Detects a node that listens on loopback by mistake while other members run on other hosts. The usual cause is that
 * the name of the own host resolves to loopback, as with the entry {@code 127.0.1.1} in /etc/hosts of Debian and
 * Ubuntu. Stateless.
 */
final class LoopbackAddressCheck {
    /** Resolves host names. */
    interface Resolver {
        InetAddress resolve(String host) throws UnknownHostException;
    }

    private LoopbackAddressCheck() {}

    /**
     * Returns the problem and its correction, as text for the operator; empty if there is no problem.
     *
     * @param listen the configured address
     * @param bound the address to which {@code listen} was resolved
     * @param peers the addresses of all members
     */
    static Optional<String> problem(HostPort listen, InetSocketAddress bound, List<HostPort> peers, Resolver resolver) {
        if (listen.isLoopback() || !bound.getAddress().isLoopbackAddress()) {
            return Optional.empty();
        }
        return peers.stream()
                .filter(peer -> isOnOtherHost(peer, resolver))
                .findFirst()
                .map(peer -> "other hosts cannot reach this node: " + listen.host() + " is "
                        + bound.getAddress().getHostAddress() + " here, a loopback address, while " + peer
                        + " is not on loopback; correct " + listen.host()
                        + " in /etc/hosts, or set `listen` to 0.0.0.0:"
                        + listen.port());
    }

    private static boolean isOnOtherHost(HostPort peer, Resolver resolver) {
        try {
            return !resolver.resolve(peer.host()).isLoopbackAddress();
        } catch (UnknownHostException e) {
            return false;
        }
    }
}
