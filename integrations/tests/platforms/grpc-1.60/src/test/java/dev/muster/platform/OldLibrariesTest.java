// SPDX-License-Identifier: Apache-2.0
package dev.muster.platform;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.muster.client.Endpoint;
import dev.muster.client.MusterClient;
import dev.muster.client.ServiceInstance;
import dev.muster.junit.MusterExtension;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.Server;
import io.grpc.ServerBuilder;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthCheckResponse;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.protobuf.services.HealthStatusManager;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Runs a program that has its own gRPC services, with libraries that are much older than those of the client. */
final class OldLibrariesTest {
    @RegisterExtension
    static final MusterExtension muster = new MusterExtension();

    @Test
    void aServerIsRegisteredFoundAndCalled() throws IOException {
        Server server = ServerBuilder.forPort(0)
                .addService(new HealthStatusManager().getHealthService())
                .build()
                .start();
        try (MusterClient client = MusterClient.connect(muster.endpoint())) {
            client.register(ServiceInstance.of("orders", "o1").endpoint("grpc", "127.0.0.1", server.getPort()));

            Endpoint found = client.lookup("orders").instances().get(0).endpoint("grpc");
            assertEquals(HealthCheckResponse.ServingStatus.SERVING, call(found));
        } finally {
            server.shutdownNow();
        }
    }

    private static HealthCheckResponse.ServingStatus call(Endpoint endpoint) {
        ManagedChannel channel = ManagedChannelBuilder.forAddress(endpoint.host(), endpoint.port())
                .usePlaintext()
                .build();
        try {
            return HealthGrpc.newBlockingStub(channel)
                    .withDeadlineAfter(10, TimeUnit.SECONDS)
                    .check(HealthCheckRequest.getDefaultInstance())
                    .getStatus();
        } finally {
            channel.shutdownNow();
        }
    }
}
