// SPDX-License-Identifier: Apache-2.0
import dev.muster.client.LoadBalancer;
import dev.muster.client.MusterClient;
import dev.muster.client.Registration;
import dev.muster.client.ServiceInstance;
import dev.muster.grpc.MusterNameResolverProvider;
import dev.muster.v1.LookupRequest;
import dev.muster.v1.RegistryGrpc;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.NameResolverRegistry;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Uses load balancing, and gRPC channels to services. The service that it calls is the
 * registry. Returns what it found.
 */
public final class ChannelProgram implements Function<String, List<String>> {
    @Override
    public List<String> apply(String endpoint) {
        String[] address = endpoint.split(":");
        try (MusterClient muster = MusterClient.connect(endpoint)) {
            Registration registration = muster.register(ServiceInstance.of("registry", "r1")
                    .endpoint("grpc", address[0], Integer.parseInt(address[1])));
            String chosen = LoadBalancer.of(muster.view("registry"), "eu-1")
                    .choose()
                    .orElseThrow()
                    .id();
            int called = call(new MusterNameResolverProvider(muster));
            registration.drain(Duration.ZERO);
            return List.of("chosen: " + chosen, "called: " + called);
        }
    }

    private static int call(MusterNameResolverProvider names) {
        NameResolverRegistry.getDefaultRegistry().register(names);
        ManagedChannel channel = ManagedChannelBuilder.forTarget("muster:///registry")
                .usePlaintext()
                .build();
        try {
            return RegistryGrpc.newBlockingStub(channel)
                    .withDeadlineAfter(10, TimeUnit.SECONDS)
                    .lookup(LookupRequest.newBuilder().setService("registry").build())
                    .getInstancesCount();
        } finally {
            channel.shutdownNow();
            NameResolverRegistry.getDefaultRegistry().deregister(names);
        }
    }
}
