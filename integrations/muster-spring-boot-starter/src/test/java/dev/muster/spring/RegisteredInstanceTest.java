// SPDX-License-Identifier: Apache-2.0
package dev.muster.spring;

import static dev.muster.spring.Applications.port;
import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.client.ServiceInstance;
import dev.muster.junit.MusterExtension;
import dev.muster.spring.cloud.ApplicationInstance;
import java.net.URI;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;

/** Checks what the registry lists for an application. */
final class RegisteredInstanceTest {
    @RegisterExtension
    static final MusterExtension muster = new MusterExtension();

    /** For the tests that only read what an application has registered. */
    private static ConfigurableApplicationContext shared;

    @RegisterExtension
    final Applications applications = new Applications(muster);

    @Configuration(proxyBeanMethods = false)
    @Import(NamedAutoConfigurations.class)
    static class Application {}

    @BeforeAll
    static void start() {
        shared = new Applications(muster)
                .run(
                        Application.class,
                        "shared",
                        "--server.ssl.certificate=unused.pem",
                        "--server.ssl.enabled=false",
                        "--muster.discovery.hostname=2001:db8::1",
                        "--muster.discovery.version=1.2.3");
    }

    @AfterAll
    static void stop() {
        shared.close();
    }

    @Tag("system")
    @Test
    void aServerWithAPemCertificateIsRegisteredWithHttps(@TempDir Path folder) throws Exception {
        Path certificate = folder.resolve("orders.pem");
        Path key = folder.resolve("orders-key.pem");
        PemCertificate.create(certificate, key);

        run("--server.ssl.certificate=" + certificate, "--server.ssl.certificate-private-key=" + key);
        assertThat(registered("orders").endpoint("http").protocol()).isEqualTo("https");
    }

    @Test
    void aServerWhoseCertificateIsSwitchedOffIsRegisteredWithHttp() {
        assertThat(registered("shared").endpoint("http").protocol()).isEqualTo("http");
    }

    @Test
    void anApplicationIsRegisteredAgainWhenItsContextStartsAgain() {
        ConfigurableApplicationContext application = run();
        registered("orders");

        application.stop();
        muster.await("orders", 0);
        application.start();
        assertThat(registered("orders").endpoint("http").port()).isEqualTo(port(application));
    }

    @Test
    void urisContainIpv6AddressesInBrackets() {
        registered("shared");
        URI expected = URI.create("http://[2001:db8::1]:" + port(shared));

        assertThat(shared.getBean(ApplicationInstance.class).getUri()).isEqualTo(expected);
        assertThat(shared.getBean(DiscoveryClient.class).getInstances("shared"))
                .singleElement()
                .satisfies(instance -> assertThat(instance.getUri()).isEqualTo(expected));
    }

    @Test
    void theMetadataContainThePortOfTheManagementServer() {
        ConfigurableApplicationContext application = run("--management.server.port=0");
        assertThat(registered("orders").metadata())
                .containsEntry("management.port", application.getEnvironment().getProperty("local.management.port"));
    }

    @Tag("system")
    @ParameterizedTest
    @CsvSource({
        "--server.servlet.context-path=/shop, /shop/actuator",
        "--management.endpoints.web.base-path=/manage, /manage",
        "--management.server.port=0 --management.server.base-path=/admin, /admin/actuator",
    })
    void theMetadataContainThePathOfActuator(String arguments, String path) {
        run(arguments.split(" ", -1));
        assertThat(registered("orders").metadata()).containsEntry("management.context-path", path);
    }

    @Test
    @ExtendWith(OutputCaptureExtension.class)
    void anApplicationWithoutAnEmbeddedServerIsWarned(CapturedOutput output) {
        run("--spring.main.web-application-type=none");
        assertThat(output).containsPattern("WARN.*not registered.*muster.discovery.port");
    }

    @Tag("system")
    @ParameterizedTest
    @CsvSource({
        "--muster.discovery.drain=70s, true",
        "--muster.discovery.drain=29s, false",
        "--muster.discovery.drain=70s --spring.lifecycle.timeout-per-shutdown-phase=2m, false",
        "--muster.discovery.drain=2s --spring.lifecycle.timeout-per-shutdown-phase=2s, true",
        "--muster.discovery.drain=70s --muster.discovery.register=false, false",
    })
    @ExtendWith(OutputCaptureExtension.class)
    void aDrainThatSpringWouldCutIsWarnedOf(String arguments, boolean isWarned, CapturedOutput output) {
        // Without a server, the application has nothing to drain at the end of the test.
        run((arguments + " --spring.main.web-application-type=none").split(" ", -1));
        assertThat(output.getAll().lines())
                .filteredOn(line -> line.matches(".*WARN.*muster.discovery.drain.*timeout-per-shutdown-phase.*"))
                .hasSize(isWarned ? 1 : 0);
    }

    @Test
    void theVersionIsRegistered() {
        assertThat(registered("shared").version()).isEqualTo("1.2.3");
    }

    private ConfigurableApplicationContext run(String... arguments) {
        return applications.run(Application.class, "orders", arguments);
    }

    private static ServiceInstance registered(String service) {
        return muster.await(service, 1).get(0);
    }
}
