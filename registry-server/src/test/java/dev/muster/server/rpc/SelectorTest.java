// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.rpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import com.google.gson.Gson;
import dev.muster.server.replica.Replicas;
import dev.muster.v1.BatchRequest;
import dev.muster.v1.Instance;
import dev.muster.v1.ListInstancesRequest;
import dev.muster.v1.ListInstancesResponse;
import dev.muster.v1.ListServicesRequest;
import dev.muster.v1.ListServicesResponse;
import dev.muster.v1.LookupRequest;
import dev.muster.v1.LookupResponse;
import dev.muster.v1.Moment;
import dev.muster.v1.RegisterRequest;
import dev.muster.v1.ServiceSummary;
import dev.muster.v1.Status;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Selectors in lookups and lists by gRPC. */
final class SelectorTest {
    private final TestNode node = TestNode.leader();

    private record Sample(String id, String version, String zone, Map<String, String> metadata) {}

    private record Cases(List<Sample> instances, Map<String, List<String>> selected, Map<String, String> refused) {}

    @BeforeEach
    void fill() {
        register("mail", "a", "test", Status.STATUS_UP);
        register("orders", "a", "prod", Status.STATUS_UP);
        register("orders", "b", "prod", Status.STATUS_DOWN);
        register("orders", "c", "test", Status.STATUS_UP);
        register("orders", "d", "test", Status.STATUS_DOWN);
        register("pay", "a", "prod", Status.STATUS_UP);
    }

    @AfterEach
    void close() {
        node.close();
        assertThat(node.failures).isEmpty();
    }

    @Test
    void lookupReturnsAndCountsOnlySelectedInstancesAndConfirmsThat() {
        LookupResponse found = node.registry().lookup(orders("env=prod").build());

        assertThat(names(found.getInstancesList())).containsExactly("orders/a");
        assertThat(found.getNotServing()).isOne();
        assertThat(found.getSelector()).isEqualTo("env=prod");
        assertThat(node.registry().lookup(orders("env=none").build()).getKnown())
                .isTrue();
        assertThat(node.registry().lookup(orders("").build()).hasSelector()).isFalse();
    }

    @Test
    void lookupOfThePastSelectsByTheMetadataOfThePast() {
        Moment before =
                Moment.newBuilder().setRevision(node.replica.state().revision()).build();
        register("orders", "a", "test", Status.STATUS_UP);

        assertThat(node.registry().lookup(orders("env=prod").build()).getInstancesList())
                .isEmpty();
        assertThat(names(node.registry()
                        .lookup(orders("env=prod").setAt(before).build())
                        .getInstancesList()))
                .containsExactly("orders/a");
    }

    @Test
    void instancesOfAllServicesAreSelected() {
        ListInstancesResponse page = node.registry()
                .listInstances(ListInstancesRequest.newBuilder()
                        .setSelector("env!=test")
                        .build());

        assertThat(names(page.getInstancesList())).containsExactly("orders/a", "orders/b", "pay/a");
        assertThat(page.getSelector()).isEqualTo("env!=test");
    }

    @Test
    void servicesWithASelectedInstanceAreListedInPagesWithItsCounts() {
        List<ListServicesResponse> pages = pages("env=prod", 1);

        assertThat(pages).hasSize(2).allMatch(page -> page.getSelector().equals("env=prod") && !page.hasTotal());
        assertThat(pages.stream().flatMap(page -> page.getServicesList().stream()))
                .extracting(ServiceSummary::getService, ServiceSummary::getInstances, ServiceSummary::getServing)
                .containsExactly(tuple("orders", 2, 1), tuple("pay", 1, 1));
    }

    @Test
    void pageOfServicesEndsAfterManyExaminedInstances() {
        for (int first = 0; first < 10_000; first += 125) {
            BatchRequest.Builder batch = BatchRequest.newBuilder();
            for (int i = first; i < first + 125; i++) {
                batch.addChangesBuilder().setRegister(Replicas.register("large", "i" + i, 0));
            }
            node.registry().batch(batch.build());
        }

        assertThat(pages("env=prod", 100))
                .extracting(ListServicesResponse::getServicesCount)
                .containsExactly(0, 2);
    }

    @Test
    void nodePassesTheCasesOfAllClients() throws IOException {
        Cases cases = new Gson()
                .fromJson(Files.readString(Path.of("../proto/src/test/resources/selector-cases.json")), Cases.class);
        for (Sample each : cases.instances()) {
            node.registry()
                    .register(RegisterRequest.newBuilder()
                            .setInstance(Replicas.instance("cases", each.id()).toBuilder()
                                    .setVersion(each.version())
                                    .setZone(each.zone())
                                    .clearMetadata()
                                    .putAllMetadata(each.metadata()))
                            .build());
        }
        Function<String, List<Instance>> lookup = selector -> node.registry()
                .lookup(orders(selector).setService("cases").build())
                .getInstancesList();

        cases.selected()
                .forEach((selector, ids) -> assertThat(lookup.apply(selector))
                        .as(selector)
                        .extracting(instance -> instance.getKey().getId())
                        .isEqualTo(ids));
        cases.refused()
                .forEach((selector, reason) ->
                        assertThatThrownBy(() -> lookup.apply(selector)).hasMessageContaining(reason));
    }

    @Test
    void selectorIsNeverIgnored() {
        assertThat(List.<Runnable>of(
                        () -> node.registry().lookup(orders("env==prod").build()),
                        () -> node.registry()
                                .lookup(orders("env=prod").setId("c").build()),
                        () -> node.registry().explain(orders("env=prod").build()),
                        () -> pages("env==prod", 1),
                        () -> node.registry()
                                .listInstances(ListInstancesRequest.newBuilder()
                                        .setSelector("env==prod")
                                        .build())))
                .allSatisfy(call ->
                        assertThat(Refusals.error(call::run).getMessage()).startsWith("selector: \"env="));
    }

    private List<ListServicesResponse> pages(String selector, int size) {
        ListServicesRequest.Builder request =
                ListServicesRequest.newBuilder().setSelector(selector).setPageSize(size);
        List<ListServicesResponse> pages = new ArrayList<>();
        do {
            ListServicesResponse page = node.registry().listServices(request.build());
            pages.add(page);
            request.setPageToken(page.getNextPageToken());
        } while (!request.getPageToken().isEmpty());
        return pages;
    }

    private void register(String service, String id, String env, Status status) {
        node.registry()
                .register(RegisterRequest.newBuilder()
                        .setInstance(Replicas.instance(service, id).toBuilder()
                                .putMetadata("env", env)
                                .setStatus(status))
                        .build());
    }

    private static LookupRequest.Builder orders(String selector) {
        return LookupRequest.newBuilder().setService("orders").setSelector(selector);
    }

    private static List<String> names(List<Instance> instances) {
        return instances.stream()
                .map(instance ->
                        instance.getKey().getService() + "/" + instance.getKey().getId())
                .toList();
    }
}
