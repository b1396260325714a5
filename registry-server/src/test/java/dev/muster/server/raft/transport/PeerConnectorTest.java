// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.raft.transport;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Streams;
import dev.muster.server.Hang;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

final class PeerConnectorTest {
    private final AtomicInteger handshakes = new AtomicInteger();
    private final PeerSecurity counting = new PeerSecurity() {
        @Override
        public Streams connect(Socket connected) throws IOException {
            handshakes.incrementAndGet();
            return Streams.of(connected);
        }

        @Override
        public Streams accept(Socket accepted) throws IOException {
            return Streams.of(accepted);
        }
    };

    @Test
    void theLinksOfANewLeaderNeedNoHandshakeButAReplacementDoes() throws IOException {
        InetSocketAddress anyPort = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
        try (PeerServer server = new PeerServer(anyPort, counting, request -> new CompletableFuture<>());
                PeerConnector connector = new PeerConnector(counting)) {
            server.start();
            int timeout = (int) Hang.LIMIT.toMillis();
            for (int pings = 0; pings < 10; pings++) {
                connector.replenish(server.address(), timeout);
            }
            assertThat(handshakes.getAndSet(0)).isEqualTo(PeerConnector.IDLE_CONNECTIONS);

            try (PeerLink heartbeats = new PeerLink(server.address(), connector, timeout, timeout);
                    PeerLink entries = new PeerLink(server.address(), connector, timeout, timeout)) {
                heartbeats.connect();
                entries.connect();
                assertThat(handshakes).hasValue(0);

                entries.replace();
                entries.connect();
                assertThat(handshakes).hasValue(1);
            }
        }
    }
}
