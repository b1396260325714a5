// SPDX-License-Identifier: Apache-2.0
package dev.muster.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.muster.client.InstanceStatus;
import dev.muster.client.LookupQuery;
import dev.muster.client.ServiceInstance;
import dev.muster.junit.MusterExtension;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Configuration;

/** Checks that the health of an application decides whether callers find it. */
@ExtendWith(OutputCaptureExtension.class)
final class HealthTest {
    @RegisterExtension
    static final MusterExtension muster = new MusterExtension();

    @RegisterExtension
    final Applications applications = new Applications(muster);

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    static class Application {}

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

        try (HealthReports frequent = new HealthReports(
                application, application.getBean(ApplicationRegistration.class), Duration.ofMillis(100))) {
            frequent.afterSingletonsInstantiated();
            Files.createDirectory(data);
            muster.await("orders", 1);

            Files.delete(data);
            muster.await("orders", 0);
        }
    }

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
