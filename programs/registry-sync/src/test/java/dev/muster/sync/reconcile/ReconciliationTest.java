// SPDX-License-Identifier: Apache-2.0
package dev.muster.sync.reconcile;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.muster.client.Change;
import dev.muster.client.InstanceKey;
import dev.muster.client.InstanceStatus;
import dev.muster.client.InstanceUpdate;
import dev.muster.client.Listing;
import dev.muster.client.LookupQuery;
import dev.muster.client.MaintenanceScope;
import dev.muster.client.MusterClient;
import dev.muster.client.MusterException;
import dev.muster.client.MusterException.Fate;
import dev.muster.client.MusterException.Reason;
import dev.muster.client.Registration;
import dev.muster.client.ServiceInstance;
import dev.muster.config.check.CheckProblem;
import dev.muster.config.check.CheckResult;
import dev.muster.server.testing.MusterTestServer;
import dev.muster.sync.file.InstanceFiles;
import dev.muster.v1.GrantLeaseRequest;
import dev.muster.v1.Instance;
import dev.muster.v1.LeasesGrpc;
import dev.muster.v1.RegisterRequest;
import dev.muster.v1.RegistryGrpc;
import dev.muster.v1.Status;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import java.io.ByteArrayInputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs against a real registry, with other writers and faults between the batches. */
@Tag("system")
final class ReconciliationTest {
    private static final MusterTestServer SERVER = MusterTestServer.start();
    private static final MusterClient CLIENT = MusterClient.builder()
            .endpoints(SERVER.endpoint())
            .requestTimeout(Duration.ofSeconds(30))
            .connect();
    private static final InstanceUpdate DRAIN = InstanceUpdate.none().status(InstanceStatus.DRAINING);

    /** The service and the owner of one test. */
    private final String name = UUID.randomUUID().toString();

    private Consumer<List<Change>> writer = CLIENT::writeAllDirect;
    private Set<ReconcileOption> modes = Set.of(ReconcileOption.PRUNE, ReconcileOption.CONFIRMED);

    @AfterAll
    static void close() {
        CLIENT.close();
        SERVER.close();
    }

    @Test
    void serviceIsNeverEmptyWhileAllIdsAreReplaced() {
        file("old", 128, "").run();
        List<Integer> sizes = new ArrayList<>();
        writer = writer.andThen(
                batch -> sizes.add(CLIENT.lookup(name).instances().size()));

        file("new", 128, "").run();

        assertThat(sizes).as("serving instances at each revision").containsExactly(256, 128);
        assertThat(listed()).allMatch(instance -> instance.id().startsWith("new"));
    }

    @Test
    void largeMetadataIsSplitBySize() {
        for (String letter : List.of("ä", "ö")) {
            String text = letter.repeat(2_000);
            file("i", 20, "metadata: {a: " + text + "}").run();

            assertThat(listed()).hasSize(20).allMatch(each -> each.metadata().containsValue(text));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"version: 2", "weight: 2"})
    void drainDuringTheRunStays(String change) {
        file("i", 129, "").run();
        writer = writer.andThen(once(() -> update("i128", DRAIN)));

        assertThat(file("i", 129, change).run().steps()).hasSize(129);

        assertThat(listed())
                .filteredOn(each -> each.status() == InstanceStatus.DRAINING)
                .hasSize(1);
        assertThat(file("i", 129, change).compare().steps()).isEmpty();
    }

    @ParameterizedTest
    @EnumSource(InstanceStatus.class)
    void maintenanceThatEndsJustBeforeTheWriteLeavesNoDrain(InstanceStatus own) {
        file("i", 1, "").run();
        update("i0", InstanceUpdate.none().status(own));
        endMaintenanceBeforeTheNextWrite();

        file("i", 1, "version: 2").run();

        assertThat(listed().get(0).version()).isEqualTo("2");
        assertThat(listed().get(0).status()).isEqualTo(own);
    }

    @Test
    void maintenanceThatEndsJustBeforeTheWriteKeepsTheWeightZero() {
        file("i", 1, "").run();
        update("i0", InstanceUpdate.none().weight(0));
        ServiceInstance before = listed().get(0).listing(Listing.NONE);
        endMaintenanceBeforeTheNextWrite();

        file("i", 1, "version: 2").run();

        assertThat(listed().get(0).listing(Listing.NONE)).isEqualTo(before.version("2"));
    }

    @Test
    void checkThatHasFailedDuringMaintenanceIsProbedBeforeItServes() {
        file("i", 1, "check: {tcp: tcp}").run();
        update("i0", InstanceUpdate.none().status(InstanceStatus.UP));
        endMaintenanceBeforeTheNextWrite();
        String result = CheckResult.of(CheckProblem.TIMEOUT, "alpha").toJson();
        update("i0", InstanceUpdate.none().metadata(Map.of(CheckResult.METADATA_KEY, result)));

        file("i", 1, "check: {tcp: tcp}, version: 2").run();

        assertThat(listed().get(0).status()).isEqualTo(InstanceStatus.STARTING);
    }

    @Test
    void instanceThatAppearsAfterTheComparisonIsNotReplaced() {
        writer = once(() -> CLIENT.writeDirect(
                        Change.register(ServiceInstance.of(name, "i0").endpoint("tcp", "other", 1))))
                .andThen(writer);

        assertThat(file("i", 2, "").run().obstacles())
                .singleElement()
                .asString()
                .contains("has no owner");

        assertThat(listed()).extracting(each -> each.endpoint("tcp").host()).containsExactly("other");
    }

    @Test
    void lostAnswerLeadsToAComparisonAndNoSecondWrite() {
        List<List<Change>> sent = new ArrayList<>();
        writer = writer.andThen(sent::add).andThen(once(() -> fail(Reason.UNKNOWN_OUTCOME)));

        Plan done = file("i", 3, "").run();

        assertThat(sent).hasSize(1);
        assertThat(done.steps()).hasSize(3);
        assertThat(done.unchanged()).isZero();
    }

    @Test
    void runWithoutAnswersEndsInDoubt() {
        writer = batch -> fail(Reason.UNKNOWN_OUTCOME);
        Reconciliation run = file("i", 1, "");

        assertThatThrownBy(run::run).isInstanceOf(MusterException.class);

        assertThat(run.isInDoubt()).isTrue();
        assertThat(run.confirmed()).isZero();
    }

    @Test
    void weightZeroSurvivesANewVersionAndAnInterruptedRun() {
        file("i", 1, "").run();
        update("i0", InstanceUpdate.none().weight(0));
        ServiceInstance before = listed().get(0).listing(Listing.NONE);
        writer = writer.andThen(once(() -> fail(Reason.INTERNAL)));

        assertThatThrownBy(file("i", 1, "version: 2")::run).isInstanceOf(MusterException.class);
        assertThat(CLIENT.lookup(name).instances()).isEmpty();
        file("i", 1, "version: 3").run();

        assertThat(listed().get(0).listing(Listing.NONE)).isEqualTo(before.version("3"));
    }

    @Test
    void instanceInMaintenanceDoesNotKeepAService() {
        modes = Set.of(ReconcileOption.PRUNE, ReconcileOption.KEEP_SERVICES);
        file("i", 2, "").run();
        CLIENT.maintenance().start(MaintenanceScope.instance(InstanceKey.of(name, "i0")), "");
        CLIENT.maintenance().start(MaintenanceScope.instance(InstanceKey.of(name, "new0")), "");

        for (String prefix : List.of("i", "new")) {
            assertThat(file(prefix, 1, "").run().obstacles())
                    .singleElement()
                    .asString()
                    .contains("all instances that are up");
        }
        assertThat(CLIENT.lookup(name).instances()).hasSize(1);
    }

    @Test
    void removalFailsIfTheRemainingInstanceDrainsJustBeforeTheWrite() {
        modes = Set.of(ReconcileOption.PRUNE, ReconcileOption.KEEP_SERVICES);
        file("i", 3, "").run();
        List<ServiceInstance> staying = listed().subList(0, 2);
        file("i", 2, "").run();
        assertThat(listed()).isEqualTo(staying);
        writer = once(() -> update("i0", DRAIN)).andThen(writer);

        assertThat(file("i", 1, "").run().obstacles()).hasSize(1);
        assertThat(CLIENT.lookup(name).instances()).hasSize(1);
    }

    @Test
    void survivorWithoutWeightIsAWarningButNoObstacle() {
        modes = Set.of(ReconcileOption.PRUNE, ReconcileOption.KEEP_SERVICES);
        file("i", 1, "").run();
        CLIENT.writeDirect(Change.register(ServiceInstance.of(name, "other").endpoint("tcp", "db", 1)));
        assertThat(file("i", 0, "").compare().warnings()).isEmpty();
        update("other", InstanceUpdate.none().weight(0));

        Plan plan = file("i", 0, "").run();

        assertThat(plan.warnings()).singleElement().asString().contains("no reliable instance");
        assertThat(listed()).extracting(ServiceInstance::id).containsExactly("other");
        file("i", 1, "").run();
        update("i0", InstanceUpdate.none().weight(0));
        assertThat(file("i", 0, "").run().warnings())
                .as("no instance took calls before")
                .isEmpty();
    }

    @Test
    void survivorsWithAHeldLeaseAreAWarningButNoObstacle() {
        modes = Set.of(ReconcileOption.PRUNE, ReconcileOption.KEEP_SERVICES);
        file("i", 1, "").run();
        registerWithoutKeepAlives(4);
        await().until(() -> CLIENT.lookup(name).held() == 4);

        ServiceInstance alive = ServiceInstance.of(name, "z").endpoint("tcp", "db", 1);
        Registration registration = CLIENT.register(alive);
        assertThat(file("i", 0, "").compare().warnings()).isEmpty();
        update("h0", InstanceUpdate.none().weight(0));
        assertThat(file("i", 0, "").compare().warnings())
                .as("as many held as candidates")
                .isEmpty();
        registration.close();
        Plan plan = file("i", 0, "").run();

        assertThat(plan.warnings()).singleElement().asString().contains("no reliable instance");
        assertThat(listed()).extracting(ServiceInstance::id).doesNotContain("i0");
    }

    /** The instances share a lease, so its expiry exceeds the expiry budget. */
    private void registerWithoutKeepAlives(int count) {
        ManagedChannel channel = Grpc.newChannelBuilder(SERVER.endpoint(), InsecureChannelCredentials.create())
                .build();
        try {
            long lease = LeasesGrpc.newBlockingStub(channel)
                    .grant(GrantLeaseRequest.newBuilder().setTtlMillis(3_000).build())
                    .getLease();
            for (int i = 0; i < count; i++) {
                RegisterRequest.Builder request = RegisterRequest.newBuilder().setLease(lease);
                Instance.Builder instance = request.getInstanceBuilder().setStatus(Status.STATUS_UP);
                instance.getKeyBuilder().setService(name).setId("h" + i);
                instance.addEndpointsBuilder()
                        .setName("tcp")
                        .setProtocol("tcp")
                        .setHost("db")
                        .setPort(1);
                var _ = RegistryGrpc.newBlockingStub(channel).register(request.build());
            }
        } finally {
            channel.shutdownNow();
        }
    }

    private Reconciliation file(String prefix, int count, String more) {
        String items = IntStream.range(0, count)
                .mapToObj(i -> "{service: %s, id: %s, endpoints: {tcp: {host: db, port: 1}}, %s}"
                        .formatted(name, prefix + i, more))
                .collect(Collectors.joining(", ", "[", "]"));
        InstanceFiles files = new InstanceFiles("default");
        files.add("file", new ByteArrayInputStream(("owner: " + name + "\ninstances: " + items).getBytes(UTF_8)));
        return new Reconciliation(files.reconciler(modes), new CatalogReader(CLIENT), writer);
    }

    private void endMaintenanceBeforeTheNextWrite() {
        MaintenanceScope scope = MaintenanceScope.service(name);
        CLIENT.maintenance().start(scope, "");
        writer = once(() -> CLIENT.maintenance().end(scope)).andThen(writer);
    }

    private List<ServiceInstance> listed() {
        return CLIENT.lookup(LookupQuery.of(name).withNotServing()).instances();
    }

    private void update(String id, InstanceUpdate update) {
        CLIENT.writeDirect(Change.update(InstanceKey.of(name, id), update));
    }

    private static Consumer<List<Change>> once(Runnable event) {
        AtomicBoolean done = new AtomicBoolean();
        return batch -> {
            if (!done.getAndSet(true)) {
                event.run();
            }
        };
    }

    private static void fail(Reason reason) {
        throw new MusterException(reason, Fate.UNKNOWN, "no answer");
    }
}
