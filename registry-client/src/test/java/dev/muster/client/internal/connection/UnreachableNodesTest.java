// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal.connection;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.muster.client.Change;
import dev.muster.client.InstanceKey;
import dev.muster.client.MusterClient;
import dev.muster.client.MusterException;
import dev.muster.client.ServiceInstance;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.logging.Handler;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Timeout(60)
@Tag("system")
class UnreachableNodesTest {
    private static final String NO_NAME = "registry.invalid:7440";

    @ParameterizedTest
    @CsvSource({
        NO_NAME + ", the host name cannot be resolved",
        "registry_1.invalid:7440, the host name cannot be resolved",
        "127.0.0.1:1, Connection refused",
        "[::1]:1, no connection",
    })
    void everyCallNamesTheNodeAndTheCause(String endpoint, String cause) {
        try (MusterClient muster = client(endpoint)) {
            List<ThrowingCallable> calls = List.of(
                    () -> muster.register(ServiceInstance.of("orders", "a").endpoint("http", "10.0.0.5", 80)),
                    () -> muster.lookup("orders"),
                    () -> muster.view("orders").instances(),
                    () -> muster.write(Change.deregister(InstanceKey.of("orders", "a"))),
                    () -> muster.writeDirect(Change.deregister(InstanceKey.of("orders", "a"))),
                    () -> muster.keyspace("invoice").next());
            // Repeated, because on a busy machine the call may end before the client has tried the node.
            assertThat(calls)
                    .allSatisfy(call -> await().untilAsserted(() -> assertThatThrownBy(call)
                            .isInstanceOf(MusterException.class)
                            .hasMessageContaining(endpoint + ": ")
                            .hasMessageContaining(cause)
                            .message()
                            .doesNotContain("\n")));
        }
    }

    @Test
    void nameThatIsNotFoundMakesGrpcLogNothing() {
        Queue<String> logged = new ConcurrentLinkedQueue<>();
        Logger grpc = Logger.getLogger("io.grpc");
        Handler handler = new Handler() {
            @Override
            public void publish(LogRecord line) {
                logged.add(line.getMessage());
            }

            @Override
            public void flush() {}

            @Override
            public void close() {}
        };
        grpc.addHandler(handler);
        try (MusterClient muster = client(NO_NAME)) {
            assertThatThrownBy(() -> muster.view("orders").instances()).isInstanceOf(MusterException.class);
            assertThatThrownBy(() -> muster.lookup("orders")).isInstanceOf(MusterException.class);
        } finally {
            grpc.removeHandler(handler);
        }

        assertThat(logged).isEmpty();
    }

    private static MusterClient client(String endpoint) {
        return MusterClient.builder()
                .endpoints(endpoint)
                .requestTimeout(Duration.ofMillis(700))
                .connect();
    }
}
