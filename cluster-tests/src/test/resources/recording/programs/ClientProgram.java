// SPDX-License-Identifier: Apache-2.0
import dev.muster.client.Change;
import dev.muster.client.InstanceStatus;
import dev.muster.client.InstanceUpdate;
import dev.muster.client.Key;
import dev.muster.client.KeyspaceSpec;
import dev.muster.client.LookupQuery;
import dev.muster.client.MusterClient;
import dev.muster.client.MusterException;
import dev.muster.client.Registration;
import dev.muster.client.ServiceInstance;
import dev.muster.client.ServiceView;
import dev.muster.v1.InstanceKey;
import dev.muster.v1.LookupRequest;
import dev.muster.v1.RegistryGrpc;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/** Uses the client and the generated classes. Returns what it found in an empty registry. */
public final class ClientProgram implements Function<String, List<String>> {
    private final List<String> found = new ArrayList<>();

    @Override
    public List<String> apply(String endpoint) {
        MusterClient.Builder builder = MusterClient.builder()
                .endpoints(endpoint)
                .clientName("program")
                .sessionTtl(Duration.ofSeconds(10))
                .requestTimeout(Duration.ofSeconds(10));
        try (MusterClient muster = builder.connect()) {
            callTheRegistry(muster);
            takeNumbers(muster);
            muster.events().append("deployed", "version 1", Optional.empty());
            found.add("problem: " + problem(muster));
            found.add("generated classes: " + idsWithGeneratedClasses(endpoint));
        }
        return found;
    }

    private void callTheRegistry(MusterClient muster) {
        ServiceInstance orders = ServiceInstance.of("orders", "o1")
                .endpoint("grpc", "10.0.0.5", 8080)
                .zone("eu-1")
                .weight(50)
                .metadata("team", "sales");
        Registration registration = muster.register(orders);
        found.add("state: " + registration.state());
        registration.update(InstanceUpdate.none().status(InstanceStatus.DRAINING));
        muster.writeDirect(Change.register(ServiceInstance.of("orders", "o2").endpoint("grpc", "10.0.0.6", 8080)));

        for (ServiceInstance instance : muster.lookup(LookupQuery.of("orders").withNotServing()).instances()) {
            found.add("listed: " + instance.id() + " " + instance.status() + " " + instance.metadata());
        }
        try (ServiceView view = muster.view("orders")) {
            for (ServiceInstance instance : view.instances()) {
                found.add("serving: " + instance.id() + " at " + instance.endpoint("grpc").address());
            }
        }
    }

    private void takeNumbers(MusterClient muster) {
        muster.keyspaces().create(KeyspaceSpec.of("invoice").start(Key.of(1000)));
        found.add("number: " + muster.keyspace("invoice").nextLong());
    }

    private static MusterException.Reason problem(MusterClient muster) {
        try {
            muster.keyspace("unknown").next();
            throw new IllegalStateException("there is a keyspace that nobody has created");
        } catch (MusterException e) {
            return e.reason();
        }
    }

    private static List<String> idsWithGeneratedClasses(String endpoint) {
        ManagedChannel channel =
                ManagedChannelBuilder.forTarget(endpoint).usePlaintext().build();
        try {
            return RegistryGrpc.newBlockingStub(channel)
                    .withDeadlineAfter(10, TimeUnit.SECONDS)
                    .lookup(LookupRequest.newBuilder().setService("orders").build())
                    .getInstancesList()
                    .stream()
                    .map(instance -> instance.getKey())
                    .map(InstanceKey::getId)
                    .toList();
        } finally {
            channel.shutdownNow();
        }
    }
}
