// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal.connection;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.muster.address.HostResolver;
import dev.muster.client.Consistency;
import dev.muster.client.LookupResult;
import dev.muster.client.MusterClient;
import dev.muster.client.internal.FakeNode;
import dev.muster.v1.LookupResponse;
import java.net.InetAddress;
import java.net.UnknownHostException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(60)
class HostResolverTest {
    private static final byte[] LOOPBACK_OF_IPV6 = {0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 1};

    @Test
    void nodeIsReachedByItsIpv6Address() throws UnknownHostException {
        try (FakeNode node = new FakeNode(InetAddress.getByAddress(LOOPBACK_OF_IPV6))) {
            assertThat(node.address()).startsWith("[::1]:");
            assertIsReached(node, node.address());
        }
    }

    @Test
    void nodeIsReachedByTheNameOfItsHost() {
        try (FakeNode node = new FakeNode()) {
            assertIsReached(node, node.address().replace("127.0.0.1", "localhost"));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "n1", ":7440", "::1:7440", "[::1]", "n1:port", "[n1:7440"})
    void invalidAddressIsRefused(String address) {
        assertThatThrownBy(() -> HostResolver.target(address, 0))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessage("address: " + address + " (expected: host:port)");
    }

    private static void assertIsReached(FakeNode node, String address) {
        node.lookup = request -> LookupResponse.newBuilder().setKnown(true).build();
        try (MusterClient muster = MusterClient.connect(address)) {
            LookupResult answer = muster.lookup("orders", Consistency.LOCAL);

            assertThat(answer.known()).isTrue();
        }
    }
}
