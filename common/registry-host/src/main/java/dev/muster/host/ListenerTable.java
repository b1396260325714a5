// SPDX-License-Identifier: Apache-2.0
package dev.muster.host;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The TCP sockets that listen on one port of this host. Immutable. */
public final class ListenerTable {
    private static final List<Path> FILES = List.of(Path.of("/proc/net/tcp"), Path.of("/proc/net/tcp6"));
    private static final String LISTEN_STATE = "0A";
    private static final int ADDRESS_FIELD = 1;
    private static final int STATE_FIELD = 3;
    private static final int INODE_FIELD = 9;
    private static final int DIGITS_OF_A_WORD = 8;

    private record Listener(InetAddress address, String socket) {}

    private final List<Listener> listeners;

    /** Parses lines of {@code /proc/net/tcp} and {@code /proc/net/tcp6}. */
    ListenerTable(List<String> lines, int port) {
        String suffix = String.format(":%04X", port);
        this.listeners = lines.stream()
                .map(line -> line.strip().split("\\s+"))
                .filter(fields -> fields.length > INODE_FIELD
                        && fields[ADDRESS_FIELD].endsWith(suffix)
                        && fields[STATE_FIELD].equals(LISTEN_STATE))
                .map(fields -> new Listener(
                        address(fields[ADDRESS_FIELD].replace(suffix, "")), "socket:[" + fields[INODE_FIELD] + "]"))
                .toList();
    }

    /** Reads the tables of the kernel. The result is empty on other systems than Linux. */
    public static ListenerTable read(int port) throws IOException {
        return new ListenerTable(listeningLines(), port);
    }

    /** Reads the tables once for several ports. */
    public static Map<Integer, ListenerTable> read(Set<Integer> ports) throws IOException {
        List<String> lines = ports.isEmpty() ? List.of() : listeningLines();
        return ports.stream().collect(Collectors.toMap(port -> port, port -> new ListenerTable(lines, port)));
    }

    /** Returns the ports on which any of these sockets listens, in ascending order. Each socket is given as {@code socket:[INODE]}. */
    static List<Integer> portsOf(Set<String> sockets) throws IOException {
        return listeningLines().stream()
                .map(line -> line.strip().split("\\s+"))
                .filter(fields -> fields.length > INODE_FIELD
                        && fields[STATE_FIELD].equals(LISTEN_STATE)
                        && sockets.contains("socket:[" + fields[INODE_FIELD] + "]"))
                .map(fields ->
                        Integer.parseInt(fields[ADDRESS_FIELD].substring(fields[ADDRESS_FIELD].indexOf(':') + 1), 16))
                .distinct()
                .sorted()
                .toList();
    }

    /** Reads only the lines of listening sockets. All connections of a busy host could fill a small heap. */
    private static List<String> listeningLines() throws IOException {
        List<String> lines = new ArrayList<>();
        for (Path file : FILES) {
            if (Files.isReadable(file)) {
                try (Stream<String> all = Files.lines(file)) {
                    all.filter(line -> line.contains(" " + LISTEN_STATE + " ")).forEach(lines::add);
                } catch (UncheckedIOException e) {
                    throw new IOException(file + ": " + e.getMessage(), e);
                }
            }
        }
        return lines;
    }

    /** Returns the local addresses of the sockets, those of IPv4 first. */
    public List<InetAddress> addresses() {
        return listeners.stream().map(Listener::address).toList();
    }

    /** Returns the sockets that get the connections to these addresses of this host, as the kernel names them: {@code socket:[INODE]}. */
    public Set<String> socketsAt(List<InetAddress> addresses) {
        return addresses.stream()
                .flatMap(address -> socketsAt(address).stream())
                .collect(Collectors.toSet());
    }

    /**
     * Returns the sockets that receive connections to the address. The kernel prefers the exact address to a wildcard, and
     * {@code 0.0.0.0} to {@code ::}. The latter also accepts IPv4.
     */
    private Set<String> socketsAt(InetAddress address) {
        Set<String> sockets = sockets(address::equals);
        if (sockets.isEmpty() && address instanceof Inet4Address) {
            sockets = sockets(each -> each.isAnyLocalAddress() && each instanceof Inet4Address);
        }
        return sockets.isEmpty()
                ? sockets(each -> each.isAnyLocalAddress() && !(each instanceof Inet4Address))
                : sockets;
    }

    private Set<String> sockets(Predicate<InetAddress> isWanted) {
        return listeners.stream()
                .filter(listener -> isWanted.test(listener.address()))
                .map(Listener::socket)
                .collect(Collectors.toSet());
    }

    /**
     * Parses a hexadecimal address, which the kernel prints as 32-bit words in host byte order. An IPv4-mapped address becomes an
     * IPv4 address.
     */
    private static InetAddress address(String digits) {
        ByteBuffer bytes = ByteBuffer.allocate(digits.length() / 2).order(ByteOrder.nativeOrder());
        for (int start = 0; start < digits.length(); start += DIGITS_OF_A_WORD) {
            bytes.putInt(HexFormat.fromHexDigits(digits, start, start + DIGITS_OF_A_WORD));
        }
        try {
            return InetAddress.getByAddress(bytes.array());
        } catch (UnknownHostException e) {
            throw new UncheckedIOException(e);
        }
    }
}
