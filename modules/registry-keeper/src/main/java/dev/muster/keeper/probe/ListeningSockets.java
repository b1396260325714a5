// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.probe;

import java.io.IOException;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;

/** Reads the listening TCP sockets of this host from {@code /proc}. Stateless. */
final class ListeningSockets {
    private static final List<Path> TABLES = List.of(Path.of("/proc/net/tcp"), Path.of("/proc/net/tcp6"));
    private static final String LISTEN_STATE = "0A";
    /** Column indexes of the tables. */
    private static final int LOCAL_ADDRESS = 1;

    private static final int STATE = 3;

    private ListeningSockets() {}

    /**
     * The local address of the socket that listens on a port.
     *
     * @throws IOException if no socket listens on the port
     */
    static InetAddress addressOf(int port) throws IOException {
        String ending = ":%04X".formatted(port);
        for (Path table : TABLES) {
            // Hosts without IPv6 have only the first table.
            for (String line : Files.exists(table) ? Files.readAllLines(table) : List.<String>of()) {
                String[] columns = line.strip().split(" +", -1);
                if (columns[STATE].equals(LISTEN_STATE) && columns[LOCAL_ADDRESS].endsWith(ending)) {
                    return address(columns[LOCAL_ADDRESS].substring(0, columns[LOCAL_ADDRESS].length() - 5));
                }
            }
        }
        throw new IOException("no process listens on port " + port);
    }

    /** The kernel prints each group of four bytes as a number in the host's byte order. */
    private static InetAddress address(String hex) throws IOException {
        ByteBuffer numbers = ByteBuffer.wrap(HexFormat.of().parseHex(hex));
        ByteBuffer address = ByteBuffer.allocate(numbers.capacity()).order(ByteOrder.nativeOrder());
        while (numbers.hasRemaining()) {
            address.putInt(numbers.getInt());
        }
        return InetAddress.getByAddress(address.array());
    }
}
