// SPDX-License-Identifier: Apache-2.0
package dev.muster.bench.system;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Makes a node vanish as if its host had lost power: nftables drops all packets of its connections and its ports, also
 * those of TCP handshakes. The rules exist only in the network namespace that {@code compare.sh} has created.
 */
public final class LostHost {
    /** The state, the own port and the remote port in a line of {@code ss}. */
    private static final Pattern SOCKET = Pattern.compile("^(\\S+) +\\d+ +\\d+ +\\S+:(\\d+) +\\S+:(\\S+)");

    private static final int HANDSHAKE_TIMEOUT_MILLIS = 100;

    private final List<Integer> ports;

    private LostHost(List<Integer> ports) {
        this.ports = ports;
    }

    /** Null if this process can drop packets, otherwise the reason why not. */
    public static @Nullable String missing() {
        if (!Boolean.getBoolean("bench.own-network")) {
            return "it needs the option --lost-host, and root";
        }
        return Node.program("nft").isPresent() ? null : "there is no nft on the PATH (Debian package nftables)";
    }

    /** Drops the packets of the node, and stops its process, so that it opens no further connection. */
    public static LostHost of(Node node) throws IOException, InterruptedException {
        List<Integer> ports = new ArrayList<>();
        StringBuilder rules = new StringBuilder(
                "add table inet lost; add chain inet lost host { type filter hook input priority 0; }");
        for (String line : Node.run(List.of("ss", "-Hatnp")).lines().toList()) {
            Matcher socket = SOCKET.matcher(line);
            if (line.contains("pid=" + node.pid() + ",") && socket.find()) {
                boolean listens = socket.group(1).equals("LISTEN");
                String own = socket.group(2);
                String remote = listens ? "1-65535" : socket.group(3);
                rules.append(dropping(own, remote)).append(dropping(remote, own));
                if (listens) {
                    ports.add(Integer.parseInt(own));
                }
            }
        }
        if (ports.isEmpty()) {
            throw new IOException("ss shows no port of " + node.name());
        }
        Node.run(List.of("nft", rules.toString()));
        node.pause();
        return new LostHost(ports);
    }

    private static String dropping(String sourcePort, String targetPort) {
        return "; add rule inet lost host tcp sport " + sourcePort + " tcp dport " + targetPort + " drop";
    }

    /** Throws if a port of the node accepts or refuses a connection. */
    public void requireSilent() throws IOException {
        for (int port : ports) {
            try (Socket socket = new Socket()) {
                socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), HANDSHAKE_TIMEOUT_MILLIS);
                throw new IOException("port " + port + " of the lost host has answered (expected: silence)");
            } catch (SocketTimeoutException expected) {
                // The port is silent.
            }
        }
    }

    /** Removes the rules. The process stays stopped. */
    public void reconnect() throws IOException, InterruptedException {
        Node.run(List.of("nft", "delete table inet lost"));
    }
}
