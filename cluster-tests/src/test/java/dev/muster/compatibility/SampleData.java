// SPDX-License-Identifier: Apache-2.0
package dev.muster.compatibility;

import dev.muster.client.AccessAdmin;
import dev.muster.client.AccessRole;
import dev.muster.client.AccessRule;
import dev.muster.client.Change;
import dev.muster.client.Endpoint;
import dev.muster.client.EventPair;
import dev.muster.client.InstanceKey;
import dev.muster.client.InstanceStatus;
import dev.muster.client.InstanceUpdate;
import dev.muster.client.Key;
import dev.muster.client.Keyspace;
import dev.muster.client.KeyspaceSpec;
import dev.muster.client.MusterClient;
import dev.muster.client.ServiceInstance;
import dev.muster.v1.GrantLeaseRequest;
import dev.muster.v1.Instance;
import dev.muster.v1.LeasesGrpc;
import dev.muster.v1.RegisterRequest;
import dev.muster.v1.RegistryGrpc;
import dev.muster.v1.RevokeLeaseRequest;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.IntStream;

/**
 * Fills an empty registry with an example of each kind of data. The process ends without closing its clients, so that
 * their sessions and leases are still open in the recorded data.
 */
public final class SampleData {
    private static final Duration REQUEST_TIMEOUT = Duration.ofMinutes(2);
    private static final Duration LONG_TTL = Duration.ofHours(1);
    private static final Duration SHORT_TTL = Duration.ofSeconds(5);
    private static final int BATCH = 128;
    /** Each batch makes 256 events. A node keeps 10,000 events in memory and the older ones in files only. */
    private static final int BATCHES = 41;

    private final String endpoint;

    private SampleData(String endpoint) {
        this.endpoint = endpoint;
    }

    /** Arguments: the endpoint, and the folder for the disk cache of a client or {@code events} for many events. */
    public static void main(String[] arguments) throws InterruptedException {
        SampleData data = new SampleData(arguments[0]);
        if (arguments[1].equals("events")) {
            data.writeManyEvents();
        } else {
            data.write(Path.of(arguments[1]));
        }
        Runtime.getRuntime().halt(0);
    }

    private void write(Path diskCache) throws InterruptedException {
        MusterClient client = client("fixtures", LONG_TTL);
        writeWithoutLease(client);
        writeInSession(client);
        writeUnderLease();
        takeNumbers(client);
        appendEvents(client);
        writeWithKeysAndAccess(client);
        client.cluster().setNamespaceQuota("warehouse", 1 << 20);
        registerForHold();
        fillDiskCache(diskCache);
    }

    private static void writeWithoutLease(MusterClient client) {
        ServiceInstance orders = ServiceInstance.of("orders", "orders-1")
                .endpoint("grpc", "10.0.0.5", 8080)
                .endpoint(new Endpoint("admin", "https", "orders-1.example.org", 8443))
                .zone("eu-1a")
                .weight(50)
                .version("1.4.2")
                .metadata("city", "Zürich")
                .metadata("greeting", "こんにちは 👋")
                .metadata("empty", "");
        client.writeDirect(Change.register(orders));
        client.writeDirect(
                Change.register(ServiceInstance.of("orders", "orders-2").endpoint("grpc", "2001:db8::6", 8080)));
        client.writeDirect(Change.update(
                InstanceKey.of("orders", "orders-2"),
                InstanceUpdate.none().status(InstanceStatus.DRAINING).weight(0)));
        InstanceKey gone = InstanceKey.of("orders", "orders-3");
        client.writeDirect(Change.register(ServiceInstance.of(gone).endpoint("grpc", "10.0.0.7", 8080)));
        client.writeDirect(Change.deregister(gone));
        client.writeDirect(Change.register(
                ServiceInstance.of("stock", "stock-1").namespace("warehouse").endpoint("http", "10.0.1.1", 80)));
    }

    private static void writeInSession(MusterClient client) {
        client.register(ServiceInstance.of("payments", "payments-1")
                .endpoint("grpc", "10.0.0.8", 8080)
                .zone("eu-1b"));
        client.writeAll(List.of(
                Change.register(ServiceInstance.of("payments", "payments-2")
                        .endpoint("grpc", "10.0.0.9", 8080)
                        .status(InstanceStatus.STARTING)),
                Change.register(ServiceInstance.of("payments", "payments-3")
                        .endpoint("grpc", "10.0.0.10", 8080)
                        .status(InstanceStatus.DOWN))));
        // Replaces the instance, as a new process does.
        client.write(
                Change.register(ServiceInstance.of("payments", "payments-3").endpoint("grpc", "10.0.0.11", 8080)));
    }

    /** Uses leases without a session, as clients in other languages do. */
    private void writeUnderLease() {
        ManagedChannel channel =
                ManagedChannelBuilder.forTarget(endpoint).usePlaintext().build();
        LeasesGrpc.LeasesBlockingStub leases = LeasesGrpc.newBlockingStub(channel);
        GrantLeaseRequest request = GrantLeaseRequest.newBuilder()
                .setTtlMillis((int) LONG_TTL.toMillis())
                .build();
        Instance mail = Instance.newBuilder()
                .setKey(dev.muster.v1.InstanceKey.newBuilder()
                        .setService("mail")
                        .setId("mail-1"))
                .addEndpoints(dev.muster.v1.Endpoint.newBuilder()
                        .setName("smtp")
                        .setProtocol("smtp")
                        .setHost("10.0.2.1")
                        .setPort(25))
                .build();
        var _ = RegistryGrpc.newBlockingStub(channel)
                .register(RegisterRequest.newBuilder()
                        .setInstance(mail)
                        .setLease(leases.grant(request).getLease())
                        .build());
        var unusedToo = leases.revoke(RevokeLeaseRequest.newBuilder()
                .setLease(leases.grant(request).getLease())
                .build());
        channel.shutdownNow();
    }

    private void writeWithKeysAndAccess(MusterClient client) {
        client.writeDirect(Change.register(ServiceInstance.of("Billing", "10.0.0.12:Billing:8080")
                .endpoint("http", "10.0.0.12", 8080)
                .endpoint("metrics", "10.0.0.12", 9090)));
        KeyedWrite.send(endpoint);
        AccessAdmin access = client.access();
        access.setRole(new AccessRole(
                "payments",
                List.of(AccessRule.parse("read,register:default/payments*"), AccessRule.parse("numbers:*/invoice"))));
        access.setPrincipal("payments-api", List.of("payments", "reader"));
        access.addCertificate("payments-api", "payments");
        // The session, its lease and its instance belong to the principal.
        builder("payments-api", LONG_TTL)
                .token(access.createToken("payments-api", "deployment", Optional.empty()))
                .connect()
                .register(ServiceInstance.of("payments", "payments-4").endpoint("grpc", "10.0.0.13", 8080));
    }

    private static void takeNumbers(MusterClient client) {
        client.keyspaces().create(KeyspaceSpec.of("invoice").start(Key.of(1000)));
        client.keyspaces().create(KeyspaceSpec.of("ticket").width(96));
        client.keyspaces().create(KeyspaceSpec.of("coupon").max(Key.of(3)));
        client.keyspace("invoice").nextSet(5);
        client.keyspace("ticket").nextSet(7);
        client.keyspace("coupon").nextSet(3);
        try (Keyspace returned = client.keyspace("invoice")) {
            returned.next();
        }
        client.keyspace("ticket").next();
    }

    private static void appendEvents(MusterClient client) {
        Optional<InstanceKey> about = Optional.of(InstanceKey.of("orders", "orders-1"));
        EventPair.Name pair = new EventPair.Name("deployment", "orders-1.4.2");
        client.events().append("config_changed", "the limit is 500 € now", about);
        client.events().begin(pair, "deploy_before", "version 1.4.2", about);
        client.events().end(pair, "deploy_after", "version 1.4.2 serves", about);
        client.events()
                .begin(new EventPair.Name("deployment", "payments"), "deploy_before", "not over yet", Optional.empty());
    }

    /** Registers instances that expire at the same time: the registry removes half of them and holds the others. */
    private void registerForHold() {
        IntStream.rangeClosed(1, 4)
                .forEach(number -> client("search-" + number, SHORT_TTL)
                        .register(ServiceInstance.of("search", "search-" + number)
                                .endpoint("http", "10.0.3." + number, 80)));
    }

    private void fillDiskCache(Path folder) throws InterruptedException {
        MusterClient client =
                MusterClient.builder().endpoints(endpoint).diskCache(folder).connect();
        for (String service : List.of("orders", "payments")) {
            client.view(service).instances();
            while (Files.notExists(folder.resolve("default@" + service + ".list"))) {
                TimeUnit.MILLISECONDS.sleep(20);
            }
        }
    }

    private void writeManyEvents() {
        MusterClient client = client("fixtures", LONG_TTL);
        for (int i = 0; i < BATCHES; i++) {
            client.writeAll(
                    batch(id -> Change.register(ServiceInstance.of("batch", id).endpoint("http", "10.0.4.1", 80))));
        }
        client.writeAll(batch(id -> Change.deregister(InstanceKey.of("batch", id))));
    }

    private static List<Change> batch(Function<String, Change> change) {
        return IntStream.range(0, BATCH)
                .mapToObj(number -> change.apply("batch-" + number))
                .toList();
    }

    private MusterClient client(String name, Duration sessionTtl) {
        return builder(name, sessionTtl).connect();
    }

    private MusterClient.Builder builder(String name, Duration sessionTtl) {
        return MusterClient.builder()
                .endpoints(endpoint)
                .clientName(name)
                .sessionTtl(sessionTtl)
                .requestTimeout(REQUEST_TIMEOUT);
    }
}
