// SPDX-License-Identifier: Apache-2.0
package dev.muster.spring;

import static dev.muster.spring.Applications.port;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.awaitility.Awaitility.await;

import dev.muster.client.Registration;
import dev.muster.client.ServiceInstance;
import dev.muster.junit.MusterExtension;
import jakarta.servlet.http.HttpServletRequest;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.cloud.client.discovery.event.HeartbeatEvent;
import org.springframework.cloud.context.refresh.ContextRefresher;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Configuration;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;

/** Runs an application whose configuration comes from a server that it finds in the registry. */
@Tag("system")
final class ConfigServerTest {
    @RegisterExtension
    static final MusterExtension muster = new MusterExtension();

    @TempDir
    private static Path cache;

    @RegisterExtension
    final Applications applications = new Applications(muster);

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    static class Application {}

    /** Answers as Spring Cloud Config Server. */
    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    @RestController
    static class ConfigServer {
        @GetMapping("/orders/default")
        Map<String, Object> configuration(HttpServletRequest request) {
            return Map.of(
                    "name",
                    "orders",
                    "profiles",
                    List.of("default"),
                    "propertySources",
                    List.of(Map.of("name", "orders", "source", Map.of("origin", request.getLocalPort()))));
        }
    }

    @Test
    void anApplicationFindsItsConfigServersAndFollowsThem() {
        int first = startServer();
        Registration registration = register(first);

        ConfigurableApplicationContext application = runClient();
        assertThat(origin(application)).isEqualTo(first);

        int second = startServer();
        register(second);
        registration.close();
        await().until(() -> {
            application.getBean(ContextRefresher.class).refreshEnvironment();
            return origin(application) == second;
        });

        muster.stop();
        assertThatNoException()
                .as("a heartbeat needs no call of the registry")
                .isThrownBy(() -> application.publishEvent(new HeartbeatEvent(this, "during an outage")));
    }

    @Test
    void underAKeeperAnApplicationFindsItsConfigServerWhileNoNodeAnswers() {
        int server = startServer();
        register(server);
        applications.variable("MUSTER_UNIT_CACHE", cache);
        runClient().close();

        muster.stop();
        assertThat(origin(runClient("--muster.discovery.register=false"))).isEqualTo(server);
    }

    private ConfigurableApplicationContext runClient(String... arguments) {
        Stream<String> config = Stream.of(
                "--spring.config.import=configserver:",
                "--spring.cloud.config.enabled=true",
                "--spring.cloud.config.fail-fast=true",
                "--spring.cloud.config.retry.max-attempts=1",
                "--spring.cloud.config.discovery.enabled=true",
                "--spring.cloud.config.discovery.service-id=settings");
        return applications.run(
                Application.class,
                "orders",
                Stream.concat(config, Stream.of(arguments)).toArray(String[]::new));
    }

    private int startServer() {
        return port(applications.run(ConfigServer.class, "server", "--muster.discovery.register=false"));
    }

    private static Registration register(int port) {
        return muster.client()
                .register(ServiceInstance.of("settings", "s" + port).endpoint("http", "127.0.0.1", port));
    }

    /** Returns the port of the server that the configuration is from. */
    private static int origin(ConfigurableApplicationContext application) {
        return application.getEnvironment().getRequiredProperty("origin", Integer.class);
    }
}
