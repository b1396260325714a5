// SPDX-License-Identifier: Apache-2.0
package dev.muster.bench.system;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** The ports of the nodes of a cluster, ten for each node, from a base of {@link dev.muster.support.FreePorts}. Stateless. */
public final class Ports {
    /** The default number of nodes. */
    public static final int NODES = 3;

    private Ports() {}

    /** The client port of a node. Nodes are numbered from 0. */
    public static int of(int base, int node) {
        return base + 10 * node;
    }

    /**
     * Checks that no process listens on the port. Otherwise clients could connect to a server of an earlier
     * measurement.
     *
     * @throws IOException if the port is in use
     */
    public static void requireFree(String host, int port) throws IOException {
        try (ServerSocket socket = new ServerSocket()) {
            socket.bind(new InetSocketAddress(host, port));
        } catch (IOException e) {
            throw new IOException(
                    "port " + port + " of " + host
                            + " is in use, perhaps by a server that an earlier measurement has left;"
                            + " end that process",
                    e);
        }
    }

    /** The numbers of all nodes. */
    public static List<Integer> nodes() {
        return IntStream.range(0, NODES).boxed().toList();
    }

    /** Applies the function to each node and joins the results with commas. */
    public static String joined(java.util.function.IntFunction<String> function) {
        return nodes().stream().map(function::apply).collect(Collectors.joining(","));
    }
}
