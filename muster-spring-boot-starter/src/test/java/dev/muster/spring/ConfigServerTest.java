// SPDX-License-Identifier: Apache-2.0
package dev.muster.spring;

import static dev.muster.spring.Applications.port;
import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.client.ServiceInstance;
import dev.muster.junit.MusterExtension;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Configuration;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;

/** Runs an application whose configuration comes from a server that it finds in the registry. */
final class ConfigServerTest {
    @RegisterExtension
    static final MusterExtension muster = new MusterExtension();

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
        Map<String, Object> configuration() {
            return Map.of(
                    "name",
                    "orders",
                    "profiles",
                    List.of("default"),
                    "propertySources",
                    List.of(Map.of("name", "orders", "source", Map.of("greeting", "hello"))));
        }
    }

    @Test
    void anApplicationFindsItsConfigServer() {
        int server = port(applications.run(ConfigServer.class, "server", "--muster.discovery.register=false"));
        muster.client().register(ServiceInstance.of("settings", "s1").endpoint("http", "127.0.0.1", server));

        ConfigurableApplicationContext application = applications.run(
                Application.class,
                "orders",
                "--spring.config.import=configserver:",
                "--spring.cloud.config.enabled=true",
                "--spring.cloud.config.fail-fast=true",
                "--spring.cloud.config.discovery.enabled=true",
                "--spring.cloud.config.discovery.service-id=settings");
        assertThat(application.getEnvironment().getProperty("greeting")).isEqualTo("hello");
    }
}
