// SPDX-License-Identifier: Apache-2.0
package dev.muster.platform;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.muster.client.Endpoint;
import dev.muster.client.ServiceInstance;
import dev.muster.junit.MusterExtension;
import dev.muster.platform.orders.FindRequest;
import dev.muster.platform.orders.OrdersGrpc;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Runs an application of Quarkus that has a gRPC service and registers itself. */
final class QuarkusIT {
    @RegisterExtension
    static final MusterExtension muster = new MusterExtension();

    @Test
    void theApplicationIsRegisteredFoundAndCalled() throws IOException {
        Process application = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Dmuster.endpoints=" + muster.endpoint(),
                        "-jar",
                        "target/quarkus-app/quarkus-run.jar")
                .inheritIO()
                .start();
        try {
            Awaitility.await().atMost(60, TimeUnit.SECONDS).ignoreExceptions().until(() -> !orders().isEmpty());
            assertEquals("42", find("42", orders().get(0).endpoint("grpc")));
        } finally {
            application.destroyForcibly();
        }
    }

    private static List<ServiceInstance> orders() {
        return muster.client().lookup("orders").instances();
    }

    private static String find(String id, Endpoint endpoint) {
        ManagedChannel channel = ManagedChannelBuilder.forAddress(endpoint.host(), endpoint.port())
                .usePlaintext()
                .build();
        try {
            return OrdersGrpc.newBlockingStub(channel)
                    .withDeadlineAfter(60, TimeUnit.SECONDS)
                    .find(FindRequest.newBuilder().setId(id).build())
                    .getId();
        } finally {
            channel.shutdownNow();
        }
    }
}
