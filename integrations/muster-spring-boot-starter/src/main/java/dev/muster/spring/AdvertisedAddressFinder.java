// SPDX-License-Identifier: Apache-2.0
package dev.muster.spring;

import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the address to advertise for this host: the source address from which it reaches the nodes of the registry. A node on this
 * host is reached from a loopback address, which is of no use to other hosts. Thread-safe.
 */
final class AdvertisedAddressFinder {
    private static final Logger LOG = LoggerFactory.getLogger(AdvertisedAddressFinder.class);

    private final List<String> endpoints;
    private final AtomicBoolean warned = new AtomicBoolean();

    AdvertisedAddressFinder(List<String> endpoints) {
        this.endpoints = endpoints;
    }

    /** Returns the address, which is a loopback address only if no other is known. Sends no packets to the nodes. */
    String find() {
        List<InetAddress> loopback = new ArrayList<>();
        for (String endpoint : endpoints) {
            Optional<InetAddress> source = sourceOfPacketsTo(endpoint);
            if (source.isPresent() && !source.get().isLoopbackAddress()) {
                return text(source.get());
            }
            source.ifPresent(loopback::add);
        }
        if (loopback.size() < endpoints.size() && !warned.getAndSet(true)) {
            LOG.warn(
                    "other hosts cannot call this application: its address is a loopback address, because no address of the"
                            + " other nodes in muster.endpoints {} is known; set muster.discovery.hostname",
                    endpoints);
        }
        return text(loopback.isEmpty() ? InetAddress.getLoopbackAddress() : loopback.get(0));
    }

    /**
     * Returns the local address that the kernel selects for packets to the endpoint; empty if its host is unknown, or there is no
     * route to it.
     */
    private static Optional<InetAddress> sourceOfPacketsTo(String endpoint) {
        String host =
                endpoint.substring(0, Math.max(0, endpoint.lastIndexOf(':'))).strip();
        try (DatagramSocket socket = new DatagramSocket()) {
            socket.connect(new InetSocketAddress(InetAddress.getByName(host), 1));
            return Optional.of(socket.getLocalAddress());
        } catch (IOException | RuntimeException unreachable) {
            return Optional.empty();
        }
    }

    /** Returns the address without the name of the interface, which means nothing to other hosts. */
    private static String text(InetAddress address) {
        return address.getHostAddress().replaceFirst("%.*", "");
    }
}
