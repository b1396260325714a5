// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.registration;

import java.io.IOException;
import java.net.DatagramSocket;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Finds the address at which other hosts reach this one: the source address of this host's packets to the registry
 * nodes. If all nodes are reached over loopback, the first address of a network interface is used. Sends no packets,
 * but may wait for a name server. Confined to one thread.
 *
 * <p>Among the addresses of the interfaces, IPv4 comes before IPv6.
 */
public final class HostAddress implements Supplier<String> {
    private final List<String> endpoints;
    private final Function<String, Optional<InetAddress>> sourceTowards;
    private final Supplier<List<InetAddress>> interfaces;

    /** The last source address found. It stays in use while the names of the nodes cannot be resolved. */
    private Optional<InetAddress> last = Optional.empty();

    /** Takes the nodes, each {@code host:port}. */
    public HostAddress(List<String> endpoints) {
        this(endpoints, HostAddress::sourceTowards, HostAddress::ofInterfaces);
    }

    HostAddress(
            List<String> endpoints,
            Function<String, Optional<InetAddress>> sourceTowards,
            Supplier<List<InetAddress>> interfaces) {
        this.endpoints = endpoints;
        this.sourceTowards = sourceTowards;
        this.interfaces = interfaces;
    }

    /** Returns a loopback address only if the host has no other one. */
    @Override
    public String get() {
        last = endpoints.stream()
                .map(endpoint -> endpoint.substring(0, Math.max(0, endpoint.lastIndexOf(':'))))
                .flatMap(host -> sourceTowards.apply(host).stream())
                .filter(HostAddress::isRoutable)
                .findFirst()
                .or(() -> last);
        InetAddress address = last.or(() -> interfaces.get().stream()
                        .filter(HostAddress::isRoutable)
                        .min(Comparator.comparing(each -> !(each instanceof Inet4Address))))
                .orElseGet(InetAddress::getLoopbackAddress);
        // Strip the IPv6 scope, because an interface name means nothing to other hosts.
        return address.getHostAddress().replaceFirst("%.*", "");
    }

    /** Returns the address of this host, and those names and addresses of the nodes that lead to this host. Omits loopback. */
    public List<String> aliases() {
        Stream<String> ownNodes = endpoints.stream().map(HostAddress::hostOf).filter(HostAddress::isOwn);
        return Stream.concat(Stream.of(get()).filter(HostAddress::isOwn), ownNodes)
                .distinct()
                .toList();
    }

    private static String hostOf(String endpoint) {
        return endpoint.substring(0, Math.max(0, endpoint.lastIndexOf(':'))).replaceAll("^\\[|]$", "");
    }

    private static boolean isOwn(String host) {
        try {
            InetAddress address = InetAddress.getByName(host);
            return isRoutable(address) && NetworkInterface.getByInetAddress(address) != null;
        } catch (IOException unknown) {
            return false;
        }
    }

    private static boolean isRoutable(InetAddress address) {
        return !address.isLoopbackAddress() && !address.isLinkLocalAddress() && !address.isAnyLocalAddress();
    }

    private static Optional<InetAddress> sourceTowards(String host) {
        try (DatagramSocket socket = new DatagramSocket()) {
            socket.connect(new InetSocketAddress(InetAddress.getByName(host), 1));
            return Optional.of(socket.getLocalAddress());
        } catch (IOException | RuntimeException unreachable) {
            return Optional.empty();
        }
    }

    /**
     * The addresses of all interfaces that are up. Ordered by index, so that container bridges come after physical
     * interfaces.
     */
    private static List<InetAddress> ofInterfaces() {
        List<InetAddress> addresses = new ArrayList<>();
        try {
            for (NetworkInterface each : NetworkInterface.networkInterfaces()
                    .sorted(Comparator.comparingInt(NetworkInterface::getIndex))
                    .toList()) {
                if (each.isUp()) {
                    each.inetAddresses().forEach(addresses::add);
                }
            }
            return addresses;
        } catch (SocketException noNetwork) {
            return addresses;
        }
    }
}
