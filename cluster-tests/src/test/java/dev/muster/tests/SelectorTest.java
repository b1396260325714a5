// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;
import static org.awaitility.Awaitility.await;

import dev.muster.cli.InProcessCli;
import dev.muster.client.Change;
import dev.muster.client.Consistency;
import dev.muster.client.InstanceStatus;
import dev.muster.client.LoadBalancer;
import dev.muster.client.LookupQuery;
import dev.muster.client.LookupResult;
import dev.muster.client.Moment;
import dev.muster.client.MusterClient;
import dev.muster.client.ServiceInstance;
import dev.muster.client.ServiceQuery;
import dev.muster.client.ServiceSummary;
import dev.muster.client.ServiceView;
import dev.muster.testing.ClusterTest;
import dev.muster.testing.TestCluster;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Java and the command line select instances by their fields and metadata. */
@ClusterTest(embedded = true, nodes = 1)
@Tag("integration")
final class SelectorTest {
    @Test
    void lookupsListsViewsAndCommandsSelect(TestCluster cluster) {
        MusterClient client = cluster.client();
        register(client, "mail", "m-test", "test", InstanceStatus.UP);
        register(client, "mail", "m-prod", "prod", InstanceStatus.UP);
        register(client, "orders", "o-prod", "prod", InstanceStatus.UP);
        register(client, "orders", "o-prod-down", "prod", InstanceStatus.DOWN);
        register(client, "orders", "o-test", "test", InstanceStatus.UP);
        Moment before = Moment.of(register(client, "orders", "o-test-down", "test", InstanceStatus.DOWN));
        register(client, "mail", "m-prod", "test", InstanceStatus.UP);

        checkLookups(client, before);
        checkLists(client, before);
        checkFields(client);
        checkView(client);
        checkCommands(Map.of("MUSTER_ENDPOINTS", String.join(",", cluster.endpoints()), "MUSTER_TIMEOUT", "30s"));
    }

    private static void checkLookups(MusterClient client, Moment before) {
        LookupQuery orders = LookupQuery.of("orders").selector("env=prod");
        for (Consistency consistency : new Consistency[] {Consistency.LINEARIZABLE, Consistency.LOCAL}) {
            LookupResult found = client.lookup(orders.consistency(consistency));
            assertThat(found.instances()).extracting(ServiceInstance::id).containsExactly("o-prod");
            assertThat(found.notServing()).isOne();
        }
        assertThat(client.lookup(orders.withNotServing()).instances())
                .extracting(ServiceInstance::id)
                .containsExactly("o-prod", "o-prod-down");

        LookupQuery mail = LookupQuery.of("mail").selector("env=prod");
        assertThat(client.lookup(mail).instances()).isEmpty();
        assertThat(client.lookup(mail).known()).isTrue();
        assertThat(client.lookup(mail.at(before)).instances())
                .extracting(ServiceInstance::id)
                .containsExactly("m-prod");

        assertThatThrownBy(() -> client.lookup(mail.selector("env==prod"))).hasMessageStartingWith("INVALID: selector");
        assertThatThrownBy(() -> client.lookup(mail.id("m-test"))).hasMessageStartingWith("INVALID: selector");
        assertThatThrownBy(() -> client.explain(mail)).hasMessageStartingWith("INVALID: selector");
    }

    private static void checkLists(MusterClient client, Moment before) {
        ServiceQuery prod = ServiceQuery.all().selector("env=prod");
        assertThat(client.services(prod))
                .extracting(ServiceSummary::service, ServiceSummary::instances, ServiceSummary::serving)
                .containsExactly(tuple("orders", 2, 1));
        assertThat(client.services(prod.at(before)))
                .extracting(ServiceSummary::service)
                .containsExactly("mail", "orders");
    }

    private static void checkFields(MusterClient client) {
        for (Consistency consistency : List.of(Consistency.LINEARIZABLE, Consistency.LOCAL)) {
            LookupResult found = client.lookup(
                    LookupQuery.of("orders").selector("zone!==eu-test").consistency(consistency));
            assertThat(found.instances()).extracting(ServiceInstance::id).containsExactly("o-prod");
            assertThat(found.notServing()).isOne();
        }
        assertThat(client.services(ServiceQuery.all().selector("version==2-orders,env=test")))
                .extracting(ServiceSummary::service, ServiceSummary::instances, ServiceSummary::serving)
                .containsExactly(tuple("orders", 2, 1));
        assertThatThrownBy(() -> client.lookup(LookupQuery.of("no name").selector("zone==a")))
                .hasMessageStartingWith("INVALID: service");
    }

    private static void checkView(MusterClient client) {
        register(client, "pay", "a", "stable", InstanceStatus.UP);
        register(client, "pay", "b", "canary", InstanceStatus.UP);
        try (ServiceView view = client.view("pay").select("env!=canary,version==2-pay")) {
            LoadBalancer balancer = LoadBalancer.of(view.ready().join(), "eu-canary");
            AtomicReference<List<ServiceInstance>> reported = new AtomicReference<>(List.of());
            view.onChange(list -> reported.set(list.serving()));
            assertThat(balancer.choose().map(ServiceInstance::id)).contains("a");

            register(client, "pay", "a", "canary", InstanceStatus.UP);
            await().until(() -> balancer.choose().isEmpty());

            register(client, "pay", "b", "stable", InstanceStatus.UP);
            await().untilAsserted(() ->
                    assertThat(reported.get()).extracting(ServiceInstance::id).containsExactly("b"));
            assertThat(view.instances()).as("selected once").isSameAs(view.instances());
        }
    }

    private static void checkCommands(Map<String, String> environment) {
        assertThat(InProcessCli.run(environment, "services", "get", "orders", "-l", "version!=2")
                        .err())
                .contains("version!==VALUE");
        InProcessCli.Result get = InProcessCli.run(environment, "services", "get", "orders", "-l", "env=prod");
        assertThat(get.out()).contains("o-prod ").doesNotContain("o-test");
        assertThat(get.err()).contains("1 more do not serve");

        assertThat(InProcessCli.run(environment, "services", "get", "mail", "--selector=!env")
                        .err())
                .contains("no instance matches the selector");
        assertThat(InProcessCli.run(environment, "services", "ls", "--selector", "env=prod")
                        .out())
                .contains("orders")
                .doesNotContain("mail");
        assertThat(InProcessCli.run(environment, "services", "ls", "-l", "env=prod,")
                        .exitCode())
                .isEqualTo(3);
        assertThat(InProcessCli.run(environment, "services", "ls", "--health", "-l", "env")
                        .exitCode())
                .isEqualTo(3);
    }

    /** Returns the revision. */
    private static long register(MusterClient client, String service, String id, String env, InstanceStatus status) {
        return client.writeDirect(Change.register(ServiceInstance.of(service, id)
                        .endpoint("http", "127.0.0.1", 80)
                        .metadata("env", env)
                        .zone("eu-" + env)
                        .version("2-" + service)
                        .status(status)))
                .position()
                .revision();
    }
}
