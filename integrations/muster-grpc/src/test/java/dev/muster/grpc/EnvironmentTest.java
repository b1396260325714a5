// SPDX-License-Identifier: Apache-2.0
package dev.muster.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.muster.client.InstanceKey;
import dev.muster.client.ServiceInstance;
import dev.muster.junit.MusterExtension;
import dev.muster.support.Child;
import dev.muster.support.Jvm;
import io.grpc.ManagedChannelBuilder;
import io.grpc.health.v1.HealthGrpc;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** The resolver that gRPC finds by itself reads the environment like {@code MusterClient.Builder#environment}. */
@Tag("integration")
@Timeout(120)
final class EnvironmentTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(50);

    @RegisterExtension
    static final MusterExtension muster = new MusterExtension();

    @Test
    void channelUsesTheNamespaceAndTheCacheOfItsEnvironment(@TempDir Path directory) {
        Path cache = directory.resolve("cache");
        Child.Builder caller = Child.of(Jvm.command(List.of(), Caller.class))
                .without("MUSTER_.*")
                .with(Map.of(
                        "MUSTER_ENDPOINTS", muster.endpoint(),
                        "MUSTER_NAMESPACE", "staging",
                        "MUSTER_UNIT_CACHE", cache.toString()));
        try (NamedServer production = new NamedServer("production", "127.0.0.1", 0);
                NamedServer staging = new NamedServer("staging", "127.0.0.1", 0)) {
            register("default", production);
            register("staging", staging);

            try (Child first = caller.start(directory.resolve("first.log"))) {
                first.awaitOutput("answered by", TIMEOUT);
                assertThat(first.output()).contains("answered by [staging]");
                await().until(() -> Files.exists(cache.resolve("staging@orders.list")));
            }

            muster.stop();
            try (Child duringOutage = caller.start(directory.resolve("second.log"))) {
                duringOutage.awaitOutput("answered by", TIMEOUT);
                assertThat(duringOutage.output()).contains("answered by [staging]");
            }
        }
    }

    private static void register(String namespace, NamedServer server) {
        muster.client()
                .register(ServiceInstance.of(InstanceKey.of(namespace, "orders", "a"))
                        .endpoint("grpc", "127.0.0.1", server.port()));
    }

    /** Calls the service, prints who has answered, and runs until its input ends. */
    static final class Caller {
        private Caller() {}

        public static void main(String[] arguments) throws IOException {
            HealthGrpc.HealthBlockingStub orders =
                    HealthGrpc.newBlockingStub(ManagedChannelBuilder.forTarget("muster:///orders")
                            .usePlaintext()
                            .build());
            System.out.println("answered by " + NamedServer.answering(orders));
            System.in.readAllBytes();
        }
    }
}
