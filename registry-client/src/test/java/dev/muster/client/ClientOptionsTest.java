// SPDX-License-Identifier: Apache-2.0
package dev.muster.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.muster.tls.TlsFiles;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ClientOptionsTest {
    @Test
    void defaultsAreThese() {
        assertThat(ClientOptions.DEFAULT_NAMESPACE).isEqualTo("default");
        assertThat(ClientOptions.DEFAULT_SESSION_TTL).isEqualTo(Duration.ofSeconds(10));
        assertThat(ClientOptions.DEFAULT_REQUEST_TIMEOUT).isEqualTo(Duration.ofSeconds(10));
    }

    @Test
    void variablesReplaceEarlierSettings() {
        ClientOptions options = MusterClient.builder()
                .endpoints("127.0.0.1:7440")
                .environment(Map.of(
                        "MUSTER_ENDPOINTS", "alpha:7440, beta:7440",
                        "MUSTER_CACERT", "ca.pem",
                        "MUSTER_CERT", "orders.pem",
                        "MUSTER_KEY", "orders-key.pem",
                        "MUSTER_NAMESPACE", "shop",
                        "MUSTER_UNIT_CACHE", "cache"))
                .options();

        assertThat(options.endpoints()).containsExactly("alpha:7440", "beta:7440");
        assertThat(options.tls())
                .contains(TlsFiles.of(Path.of("ca.pem"), Path.of("orders.pem"), Path.of("orders-key.pem")));
        assertThat(options.namespace()).isEqualTo("shop");
        assertThat(options.diskCache()).contains(Path.of("cache"));
    }

    @Test
    void settingsStayWithoutVariables() {
        MusterClient.Builder builder = MusterClient.builder()
                .endpoints("alpha:7440")
                .namespace("shop")
                .tls(TlsFiles.of(Path.of("ca.pem")))
                .diskCache(Path.of("own"));
        ClientOptions before = builder.options();

        assertThat(builder.environment(Map.of("MUSTER_ENDPOINTS", " ", "MUSTER_UNIT_CACHE", "cache"))
                        .options())
                .isEqualTo(before);
        assertThatThrownBy(() -> builder.environment(Map.of("MUSTER_CERT", "orders.pem")))
                .hasMessageStartingWith("MUSTER_CACERT, MUSTER_CERT, MUSTER_KEY: ");
    }

    @ParameterizedTest
    @ValueSource(strings = {"127.0.0.1:7440", "localhost:1", "[::1]:7440", "node_1.example:65535"})
    void endpointsAreHostAndPort(String endpoint) {
        assertThat(options(endpoint, 10_000, 10_000).endpoints()).containsExactly(endpoint);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "localhost",
                ":7440",
                "localhost:",
                "localhost:0",
                "localhost:65536",
                "http://h:7440",
                "::1:7440",
                "[]:7440",
                "a b:7440"
            })
    void otherEndpointsAreRefusedWithAnExample(String endpoint) {
        assertThatThrownBy(() -> options(endpoint, 10_000, 10_000))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessage(
                        "endpoint: " + endpoint + " (expected: host:port, for instance 127.0.0.1:7440 or [::1]:7440)");
    }

    @Test
    void endpointsOutOfAListMayHaveSpacesAroundThem() {
        List<String> split = List.of("127.0.0.1:7440, 127.0.0.1:7450 ".split(",", -1));

        assertThat(new ClientOptions(
                                split,
                                "test",
                                "default",
                                Duration.ofSeconds(5),
                                Duration.ofSeconds(5),
                                Optional.empty())
                        .endpoints())
                .containsExactly("127.0.0.1:7440", "127.0.0.1:7450");
    }

    @Test
    void listInOneStringIsRefused() {
        assertThatThrownBy(() -> options("a:1,b:2", 10_000, 10_000))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessage("endpoint: a:1,b:2 (expected: one host:port; pass the address of each node as a separate"
                        + " string)");
    }

    @Test
    void timesOutOfRangeAreRefusedWithTheRange() {
        assertThatThrownBy(() -> options("h:1", 999, 10_000))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessage("sessionTtl: 999 ms (expected: 1000 to 3600000 ms)");
        assertThatThrownBy(() -> options("h:1", 10_000, 3_600_001))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessage("requestTimeout: 3600001 ms (expected: 10 to 3600000 ms)");
    }

    @Test
    void someEndpointIsNeeded() {
        assertThatThrownBy(MusterClient::connect)
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("at least one node");
    }

    @Test
    void connectingDoesNotWaitForTheRegistry() {
        try (MusterClient muster = MusterClient.builder()
                .endpoints("127.0.0.1:1")
                .requestTimeout(Duration.ofMillis(50))
                .connect()) {
            MusterException failure = org.assertj.core.api.Assertions.catchThrowableOfType(
                    MusterException.class, () -> muster.lookup("orders"));
            assertThat(failure.reason()).isEqualTo(MusterException.Reason.UNAVAILABLE);
        }
    }

    private static ClientOptions options(String endpoint, long ttlMillis, long timeoutMillis) {
        return new ClientOptions(
                List.of(endpoint),
                "test",
                "default",
                Duration.ofMillis(ttlMillis),
                Duration.ofMillis(timeoutMillis),
                Optional.empty());
    }
}
