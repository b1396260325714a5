// SPDX-License-Identifier: Apache-2.0
package dev.muster.spring;

import static dev.muster.spring.Applications.health;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.muster.client.InstanceStatus;
import dev.muster.client.InstanceUpdate;
import dev.muster.client.Key;
import dev.muster.client.KeyspaceSpec;
import dev.muster.client.LookupQuery;
import dev.muster.client.MusterClient;
import dev.muster.client.ServiceInstance;
import dev.muster.junit.MusterExtension;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.web.client.RestTemplate;

/** Checks that the health of an application shows its registration, and decides whether callers find it. */
@ExtendWith(OutputCaptureExtension.class)
final class HealthTest {
    @RegisterExtension
    static final MusterExtension muster = new MusterExtension();

    @RegisterExtension
    final Applications applications = new Applications(muster);

    @Configuration(proxyBeanMethods = false)
    @Import(NamedAutoConfigurations.class)
    static class Application {}

    @Tag("integration")
    @Test
    void anApplicationIsListedWhileItIsHealthy(@TempDir Path folder) throws Exception {
        // The disk of a missing folder is full for Actuator.
        Path data = folder.resolve("data");
        ConfigurableApplicationContext application = applications.run(
                Application.class,
                "orders",
                "--muster.discovery.health=true",
                "--management.health.diskspace.path=" + data);
        await().untilAsserted(() -> assertThat(statuses()).containsExactly(InstanceStatus.DOWN));

        try (HealthStatusPoller frequent = new HealthStatusPoller(
                application, application.getBean(ApplicationRegistration.class), Duration.ofMillis(100))) {
            frequent.afterSingletonsInstantiated();
            Files.createDirectory(data);
            muster.await("orders", 1);

            Files.delete(data);
            muster.await("orders", 0);
        }
    }

    @Tag("integration")
    @Test
    void theDetailsNameTheOwnKeyspacesWithAProblem() {
        ConfigurableApplicationContext application =
                applications.run(Application.class, "orders", "--management.endpoint.health.show-details=always");
        MusterClient client = application.getBean(MusterClient.class);
        for (String name : List.of("ample", "scarce", "spent", "ended", "foreign")) {
            client.keyspaces().create(KeyspaceSpec.of(name).start(Key.of(1_001)).max(Key.of(1_100)));
        }
        client.keyspace("ample").nextSet(89);
        client.keyspace("scarce").nextSet(90);
        client.keyspace("spent").nextSet(100);
        client.keyspace("ended").nextSet(1);
        client.keyspace("missing");
        client.keyspaces().retire("ended");
        client.keyspaces().retire("foreign");
        application.getBean(KeyspaceWarnings.class).refresh();

        await().untilAsserted(() -> assertThat(health(application))
                .contains("scarce has used 90 %", "spent is exhausted", "ended is retired", "missing cannot be read")
                .containsPattern("\"muster\":\\{(\"details\":\\{[^}]*},)?\"status\":\"UP\"")
                .doesNotContain("keyspace ample", "keyspace foreign"));
    }

    @Tag("integration")
    @Test
    void theLastOfTwoQuickChangesOfTheHealthStays() {
        ApplicationRegistration application =
                applications.run(Application.class, "orders").getBean(ApplicationRegistration.class);
        muster.await("orders", 1);

        for (int i = 1; i <= 20; i++) {
            application.setHealth(InstanceStatus.DOWN);
            application.setHealth(InstanceStatus.UP);
            // The registry applies updates in their order.
            application.current().orElseThrow().update(InstanceUpdate.none().weight(i));

            assertThat(statuses()).containsExactly(InstanceStatus.UP);
        }
    }

    @Tag("integration")
    @Test
    void anApplicationServesOnlyIfBothItsHealthAndItsOperatorSaySo() {
        ApplicationRegistration application =
                applications.run(Application.class, "orders").getBean(ApplicationRegistration.class);
        muster.await("orders", 1);
        application.setHealth(InstanceStatus.DOWN);
        application.report(InstanceStatus.DRAINING);
        await().untilAsserted(() -> assertThat(statuses()).containsExactly(InstanceStatus.DRAINING));

        application.report(InstanceStatus.UP);
        await().untilAsserted(() -> assertThat(statuses()).containsExactly(InstanceStatus.DOWN));

        application.report(InstanceStatus.DOWN);
        application.setHealth(InstanceStatus.UP);
        // The registry applies updates in their order.
        application.current().orElseThrow().update(InstanceUpdate.none().weight(1));
        assertThat(statuses()).containsExactly(InstanceStatus.DOWN);

        application.report(InstanceStatus.UP);
        muster.await("orders", 1);
    }

    @Tag("integration")
    @Tag("timed")
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void anOutageIsVisibleAndLeavesTheApplicationHealthy(boolean listsServices) {
        ConfigurableApplicationContext application = applications.run(
                Application.class,
                "orders",
                "--management.endpoint.health.show-details=always",
                "--spring.cloud.discovery.client.health-indicator.use-services-query=" + listsServices);
        muster.await("orders", 1);
        // The first request initializes the servlet, which must not count as time of the health check.
        String links = "http://127.0.0.1:" + Applications.port(application) + "/actuator";
        assertThat(new RestTemplate().getForObject(links, String.class)).contains("health");
        muster.stop();
        await().until(() -> application.getBean(MusterClient.class).problem().isPresent());

        await().atMost(Duration.ofSeconds(8))
                .untilAsserted(
                        () -> assertThat(health(application)).contains("\"muster\":", "\"problem\":\"UNAVAILABLE"));

        muster.restart();
        await().untilAsserted(() -> assertThat(health(application))
                .contains("\"registration\":\"REGISTERED\"")
                .doesNotContain("\"problem\""));
    }

    @Tag("integration")
    @Test
    void aRefusedRegistrationIsVisible() {
        ConfigurableApplicationContext application =
                applications.run(Application.class, "my orders", "--management.endpoint.health.show-details=always");
        await().untilAsserted(() ->
                assertThat(health(application)).contains("\"registration\":\"REFUSED\"", "\"problem\":\"INVALID"));
    }

    @Tag("integration")
    @Test
    void withoutActuatorTheStartFailsAndNamesTheProperty(CapturedOutput output) {
        assertThatThrownBy(() -> applications.run(
                        Application.class,
                        "orders",
                        "--muster.discovery.health=true",
                        "--management.endpoints.web.exposure.exclude=health"))
                .isInstanceOf(RuntimeException.class);
        assertThat(output).contains("muster.discovery.health", "has no health endpoint");
    }

    private static List<InstanceStatus> statuses() {
        return muster.client().lookup(LookupQuery.of("orders").withNotServing()).instances().stream()
                .map(ServiceInstance::status)
                .toList();
    }
}
