// SPDX-License-Identifier: Apache-2.0
package dev.muster.spring;

import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.client.MusterClient;
import dev.muster.junit.MusterExtension;
import dev.muster.spring.cloud.ApplicationInstance;
import dev.muster.spring.cloud.MusterServiceRegistry;
import io.micrometer.core.instrument.MeterRegistry;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;

/** Runs applications with the environment variables of a keeper. */
@Tag("system")
@ExtendWith(OutputCaptureExtension.class)
final class UnderKeeperTest {
    @RegisterExtension
    static final MusterExtension muster = new MusterExtension();

    @RegisterExtension
    final Applications applications = new Applications(muster);

    @TempDir
    private Path folder;

    @Configuration(proxyBeanMethods = false)
    @Import(NamedAutoConfigurations.class)
    static class Application {}

    @ParameterizedTest
    @CsvSource({
        "muster.namespace=default, false, false",
        "muster.discovery.service-name=Orders, false, false",
        "muster.discovery.register=true, true, true",
        "muster.discovery.register=false, false, false",
        "muster.discovery.service-name=billing, true, false",
        "muster.namespace=shop, true, false"
    })
    void starterRegistersInTheServiceOfTheKeeperOnlyOnRequest(
            String property, boolean registers, boolean warns, CapturedOutput output) throws IOException {
        applications.variable("MUSTER_LISTED_AS", "default/orders");
        ConfigurableApplicationContext application = runWith(property);

        assertThat(application.getBean(ApplicationRegistration.class).current().isPresent())
                .isEqualTo(registers);
        assertThat(output.getAll().contains("both the keeper and the starter register this process"))
                .isEqualTo(warns);
    }

    @Test
    void actuatorShowsThatTheKeeperListsTheApplication(CapturedOutput output) throws IOException {
        applications.variable("MUSTER_LISTED_AS", "default/orders");
        ConfigurableApplicationContext application = runWith("""
                management.endpoint.health.show-details=always
                spring.cloud.service-registry.auto-registration.fail-fast=true
                """);
        MusterServiceRegistry registry = application.getBean(MusterServiceRegistry.class);
        ApplicationInstance self = application.getBean(ApplicationInstance.class);

        assertThat(Applications.health(application)).contains("\"registration\":\"BY_KEEPER\"");
        assertThat(gauge(application)).isEqualTo(1);
        registry.setStatus(self, "OUT_OF_SERVICE");
        assertThat(registry.<String>getStatus(self)).isEqualTo("BY_KEEPER");
        assertThat(output.getAll()).contains("has no effect, because the keeper lists this process");

        ApplicationRegistration registration = application.getBean(ApplicationRegistration.class);
        registration.stop();
        registration.start();
        assertThat(registration.current()).isEmpty();
        AvailabilityChangeEvent.publish(application, ReadinessState.REFUSING_TRAFFIC);
        assertThat(gauge(application)).isZero();
    }

    @ParameterizedTest
    @CsvSource({"'', unit", "muster.cache-folder=${own}, own", "muster.cache-folder=, ''"})
    void cacheOfTheUnitIsUsedUnlessTheApplicationSaysOtherwise(String property, String used) throws IOException {
        applications.variable("MUSTER_UNIT_CACHE", folder.resolve("unit"));
        applications.variable("OWN", folder.resolve("own"));
        try (ConfigurableApplicationContext application = runWith(property)) {
            application.getBean(MusterClient.class).view("billing").ready().join();
        }

        for (String cache : new String[] {"unit", "own"}) {
            assertThat(Files.exists(folder.resolve(cache).resolve("default@billing.list")))
                    .as(cache)
                    .isEqualTo(cache.equals(used));
        }
    }

    /** Environment variables override a file, so only a file shows that the application's value wins. */
    private ConfigurableApplicationContext runWith(String properties) throws IOException {
        Path file = Files.writeString(folder.resolve("application.properties"), properties);
        return applications.run(Application.class, "orders", "--spring.config.additional-location=" + file.toUri());
    }

    private static double gauge(ConfigurableApplicationContext application) {
        return application
                .getBean(MeterRegistry.class)
                .get("muster.registered")
                .gauge()
                .value();
    }
}
