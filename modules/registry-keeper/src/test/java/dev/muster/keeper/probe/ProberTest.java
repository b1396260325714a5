// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.probe;

import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.keeper.manifest.Manifest.Target;
import dev.muster.support.FreePorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.StandardProtocolFamily;
import java.nio.channels.ServerSocketChannel;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class ProberTest {
    private static final Duration LONG = Duration.ofSeconds(20);

    private final Prober prober = new Prober();

    @AfterEach
    void close() {
        prober.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"127.0.0.1", "127.0.7.1", "0.0.0.0"})
    void portIsFoundAtWhateverAddressItIsListenedOn(String address) throws IOException {
        try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getByName(address))) {
            assertThat(connects(socket.getLocalPort())).isTrue();
        }
    }

    @Test
    void portOfAnIpv4SocketIsFound() throws IOException {
        try (ServerSocketChannel socket = ServerSocketChannel.open(StandardProtocolFamily.INET)) {
            socket.bind(new InetSocketAddress("127.0.7.2", 0));
            assertThat(connects(socket.socket().getLocalPort())).isTrue();
        }
    }

    @Test
    void portThatNobodyListensOnIsANo() throws IOException {
        int port = FreePorts.next();
        assertThat(connects(port)).isFalse();
    }

    private boolean connects(int port) {
        return prober.probe(new Target.Tcp("*", "${port.client}"), Map.of("client", port), LONG)
                .join();
    }
}
