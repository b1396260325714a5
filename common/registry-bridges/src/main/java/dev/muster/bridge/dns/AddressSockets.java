// SPDX-License-Identifier: Apache-2.0
package dev.muster.bridge.dns;

import io.netty.bootstrap.Bootstrap;
import io.netty.channel.ChannelFuture;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Binds a UDP socket to each address of the host, in addition to the wildcard socket. Clients accept a response only from the address
 * that they have asked (RFC 2181, section 4.1), and Java cannot get the destination address of a packet on the wildcard socket. A packet
 * that still arrives on the wildcard socket shows that the host may have a new address, and triggers a rescan of the addresses. Confined
 * to the thread of the sockets.
 *
 * <p>The alternatives are worse. A native transport could report the destination address, but needs a library for each platform. A
 * periodic rescan would cause work on each idle node, and would find a floating IP address later.
 *
 * <p>The first query by UDP to a new address, such as a floating one, has to be retried. Link-local addresses of IPv6
 * get no socket, and cause a warning.
 */
final class AddressSockets {
    private static final Logger LOG = LoggerFactory.getLogger(AddressSockets.class);

    private static final int MAX_ADDRESSES = 64;
    private static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final Bootstrap sockets;
    private final int port;
    private final Supplier<List<InetAddress>> addresses;
    private final Map<InetAddress, ChannelFuture> bound = new HashMap<>();
    private long nextLook = System.nanoTime();
    private boolean hasWarned;

    /**
     * Creates an object without sockets. The bootstrap {@code sockets} has to create sockets that can share {@code port}.
     * {@code addresses} returns the current IP addresses of the host.
     */
    AddressSockets(Bootstrap sockets, int port, Supplier<List<InetAddress>> addresses) {
        this.sockets = sockets;
        this.port = port;
        this.addresses = addresses;
    }

    /** Returns the addresses of all interfaces, except link-local IPv6 addresses, because a host has one of those for each container. */
    static List<InetAddress> ofThisHost() {
        try {
            return NetworkInterface.networkInterfaces()
                    .flatMap(NetworkInterface::inetAddresses)
                    .filter(address -> !(address instanceof Inet6Address && address.isLinkLocalAddress()))
                    .toList();
        } catch (SocketException e) {
            LOG.debug("the addresses of this host are not known", e);
            return List.of();
        }
    }

    /** Opens sockets for new addresses, and closes those of addresses that are gone. Returns whether there were new ones. */
    boolean update() {
        List<InetAddress> current = addresses.get();
        // Forget failed sockets, which are closed, and retry them: an IPv6 address cannot be bound in its first
        // seconds.
        bound.values().removeIf(socket -> socket.cause() != null);
        bound.forEach((address, socket) -> {
            if (!current.contains(address)) {
                var _ = socket.channel().close();
            }
        });
        bound.keySet().retainAll(current);
        int before = bound.size();
        for (InetAddress address : current) {
            if (bound.size() < MAX_ADDRESSES && !bound.containsKey(address)) {
                bound.put(address, sockets.bind(new InetSocketAddress(address, port)));
            }
        }
        return bound.size() > before;
    }

    /**
     * Rescans the host's addresses, at most once a second, after the wildcard socket has received a query. If the address is new, the
     * client's retry succeeds.
     */
    void onOtherAddress(InetAddress client) {
        if (System.nanoTime() - nextLook < 0) {
            return;
        }
        boolean hasNew = update();
        nextLook = System.nanoTime() + PAUSE_NANOS;
        if (!hasNew && !hasWarned) {
            hasWarned = true;
            LOG.warn(
                    "{} sent a DNS query to an address that is not among the first {} of the interfaces of this host, and may ignore"
                            + " the answer, which comes from another address; name that address in dns.listen",
                    client.getHostAddress(),
                    MAX_ADDRESSES);
        }
    }
}
