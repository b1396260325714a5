// SPDX-License-Identifier: Apache-2.0
package dev.muster.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpServer;
import dev.muster.client.ServiceInstance;
import dev.muster.junit.MusterExtension;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.cloud.context.refresh.ContextRefresher;
import org.springframework.cloud.gateway.event.RefreshRoutesResultEvent;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Configuration;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.client.HttpClientErrorException;
import org.springframework.web.client.RestTemplate;

/** Runs Spring Cloud Gateway in front of a service. */
@Tag("system")
final class GatewayTest {
    @RegisterExtension
    static final MusterExtension muster = new MusterExtension();

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    @RestController
    static class Gateway {
        @GetMapping("/name")
        String name() {
            return "the instance";
        }
    }

    @Test
    void aGatewayWithoutGrpcNettyForwardsToTheInstances() {
        try (ConfigurableApplicationContext gateway = run()) {
            String port = gateway.getEnvironment().getProperty("local.server.port");
            muster.client()
                    .register(ServiceInstance.of("orders", "o1").endpoint("http", "127.0.0.1", Integer.parseInt(port)));

            // The route leads to the gateway itself, at another path.
            assertThat(new RestTemplate().getForObject("http://127.0.0.1:" + port + "/orders", String.class))
                    .isEqualTo("the instance");
        }
    }

    @Test
    void withTheRetryFilterAnInstanceThatRefusesCostsNoRequest() throws IOException {
        try (ConfigurableApplicationContext gateway =
                        run("--spring.cloud.gateway.server.webflux.default-filters[0]=Retry=3");
                Socket notListening = new Socket()) {
            notListening.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
            int port = Applications.port(gateway);
            muster.client().register(ServiceInstance.of("orders", "o1").endpoint("http", "127.0.0.1", port));
            muster.client()
                    .register(ServiceInstance.of("orders", "dead")
                            .endpoint("http", "127.0.0.1", notListening.getLocalPort()));

            for (int i = 0; i < 4; i++) {
                assertThat(new RestTemplate().getForObject("http://127.0.0.1:" + port + "/orders", String.class))
                        .isEqualTo("the instance");
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"'', /billing/name", "filters[0]=SetPath='/name', /billing/other"})
    void routesByDiscoveryKeepPathAndFilterAtARefresh(String own, String path) throws IOException {
        String locator = "--spring.cloud.gateway.server.webflux.discovery.locator.";
        HttpServer billing = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        billing.createContext("/name", call -> {
            call.sendResponseHeaders(204, -1);
            call.close();
        });
        billing.start();
        muster.client()
                .register(ServiceInstance.of("billing", "b1")
                        .endpoint("http", "127.0.0.1", billing.getAddress().getPort()));
        try (ConfigurableApplicationContext gateway = run(
                locator + "enabled=true",
                own.isEmpty() ? locator + "lower-case-service-id=true" : locator + own,
                "--muster.discovery.register=false")) {
            AtomicInteger rebuilds = new AtomicInteger();
            gateway.addApplicationListener(event -> {
                if (event instanceof RefreshRoutesResultEvent) {
                    rebuilds.incrementAndGet();
                }
            });
            String url = "http://127.0.0.1:" + Applications.port(gateway);
            RestTemplate http = new RestTemplate();
            await().ignoreExceptions().untilAsserted(() -> http.getForEntity(url + path, Void.class));

            int before = rebuilds.get();
            gateway.getBean(ContextRefresher.class).refresh();
            await().until(() -> rebuilds.get() > before);

            assertThat(http.getForEntity(url + path, Void.class).getStatusCode().value())
                    .isEqualTo(204);
            assertThatThrownBy(() -> http.getForEntity(url + "/unknown", Void.class))
                    .isInstanceOf(HttpClientErrorException.NotFound.class);
        } finally {
            billing.stop(0);
        }
    }

    private static ConfigurableApplicationContext run(String... arguments) {
        SpringApplication application = new SpringApplication(Gateway.class);
        application.setWebApplicationType(WebApplicationType.REACTIVE);
        application.setDefaultProperties(Map.of(
                "server.port", "0",
                "spring.application.name", "gateway",
                "spring.main.banner-mode", "off",
                "muster.endpoints", muster.endpoint(),
                "muster.discovery.drain", "0s",
                "spring.cloud.gateway.server.webflux.routes[0].id", "orders",
                "spring.cloud.gateway.server.webflux.routes[0].uri", "lb://orders",
                "spring.cloud.gateway.server.webflux.routes[0].predicates[0]", "Path=/orders",
                "spring.cloud.gateway.server.webflux.routes[0].filters[0]", "SetPath=/name"));
        return application.run(arguments);
    }
}
