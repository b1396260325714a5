// SPDX-License-Identifier: Apache-2.0
package dev.muster.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpServer;
import dev.muster.client.Registration;
import dev.muster.client.ServiceInstance;
import dev.muster.junit.MusterExtension;
import dev.muster.spring.cloud.ServiceLists;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.cloud.client.loadbalancer.LoadBalanced;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.web.client.RestTemplate;

/** Restarts callers with the cache directory of a keeper while no node answers. A wait for a request timeout would fail a test. */
@Tag("system")
@Timeout(120)
final class RestartDuringOutageTest {
    @RegisterExtension
    static final MusterExtension muster = new MusterExtension();

    private static final String GATEWAY = "--spring.cloud.gateway.server.webflux.";
    private static final String LONG_TIMEOUT = "--muster.request-timeout=10m";
    /** Less than the client waits for silent nodes. */
    private static final Duration AT_ONCE = Duration.ofMillis(2_500);

    @RegisterExtension
    final Applications applications = new Applications(muster);

    private final List<AutoCloseable> servers = new ArrayList<>();

    @TempDir
    private Path cache;

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    static class Gateway {}

    @Configuration(proxyBeanMethods = false)
    @Import(NamedAutoConfigurations.class)
    static class Caller {
        @Bean
        @LoadBalanced
        RestTemplate http() {
            return new RestTemplate();
        }
    }

    @BeforeEach
    void keeper() {
        applications.variable("MUSTER_UNIT_CACHE", cache);
        applications.variable("MUSTER_LISTED_AS", "default/shop");
    }

    @AfterEach
    void close() throws Exception {
        for (AutoCloseable server : servers) {
            server.close();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void gatewayServesDeclaredRoutesThatWereNeverCalled(boolean nodesAreSilent) throws IOException {
        String[] route = {
            GATEWAY + "routes[0].id=orders",
            GATEWAY + "routes[0].uri=lb://orders",
            GATEWAY + "routes[0].predicates[0]=Path=/**"
        };
        serve("orders", "o1");
        ConfigurableApplicationContext idle = gateway(muster.endpoint(), route);
        awaitRemembered("orders");
        idle.close();

        try (ConfigurableApplicationContext gateway = gateway(absentNodes(nodesAreSilent), route)) {
            assertAnswersAtOnce(new RestTemplate(), url(gateway, "/"), "o1");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void gatewayHasItsRoutesByDiscovery(boolean nodesAreSilent) throws IOException {
        String locator = GATEWAY + "discovery.locator.enabled=true";
        serve("orders", "o1");
        serve("billing", "b1");
        ConfigurableApplicationContext idle = gateway(muster.endpoint(), locator);
        awaitRemembered("orders");
        awaitRemembered("billing");
        idle.close();
        // A killed process can leave a name without its list.
        Files.delete(cache.resolve("default@billing.list"));

        try (ConfigurableApplicationContext gateway = gateway(absentNodes(nodesAreSilent), locator)) {
            assertAnswersAtOnce(new RestTemplate(), url(gateway, "/orders/"), "o1");
        }
    }

    @Test
    void gatewayHasTheRouteOfAServiceThatHasReturnedJustBeforeTheOutage() throws IOException {
        Registration stopped = serve("stock", "s1");
        ConfigurableApplicationContext gateway = gateway(muster.endpoint(), GATEWAY + "discovery.locator.enabled=true");
        RestTemplate http = new RestTemplate();
        String url = url(gateway, "/stock/");
        await().ignoreExceptions().until(() -> "s1".equals(http.getForObject(url, String.class)));
        stopped.close();
        await().untilAsserted(() ->
                assertThatThrownBy(() -> http.getForObject(url, String.class)).hasMessageContaining("404"));

        serve("stock", "s2");
        await().pollInterval(Duration.ofMillis(5))
                .until(() ->
                        !gateway.getBean(ServiceLists.class).instances("stock").isEmpty());
        muster.stop();
        try {
            await().ignoreExceptions().until(() -> "s2".equals(http.getForObject(url, String.class)));
        } finally {
            muster.restart();
        }
    }

    @Test
    void gatewayFindsNewServicesWhenTheNodesAreBack() throws IOException {
        String locator = GATEWAY + "discovery.locator.enabled=true";
        serve("orders", "o1");
        ConfigurableApplicationContext idle = gateway(muster.endpoint(), locator);
        awaitRemembered("orders");
        idle.close();
        serve("billing", "b1");
        muster.stop();

        try (ConfigurableApplicationContext gateway = gateway(muster.endpoint(), locator)) {
            RestTemplate http = new RestTemplate();
            assertAnswersAtOnce(http, url(gateway, "/orders/"), "o1");
            muster.restart();
            await().atMost(Duration.ofMinutes(1))
                    .ignoreExceptions()
                    .until(() -> "b1".equals(http.getForObject(url(gateway, "/billing/"), String.class)));
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void callerHasTheListsOfTwoOverlappingProcesses(boolean nodesAreSilent) throws IOException {
        serve("orders", "o1");
        serve("billing", "b1");
        try (ConfigurableApplicationContext first = caller(muster.endpoint());
                ConfigurableApplicationContext second =
                        caller(muster.endpoint(), "--spring.cloud.loadbalancer.eager-load.clients=billing")) {
            assertThat(first.getBean(RestTemplate.class).getForObject("http://orders/", String.class))
                    .isEqualTo("o1");
            assertThat(second.isRunning()).isTrue();
            awaitRemembered("billing");
        }

        try (ConfigurableApplicationContext caller = caller(absentNodes(nodesAreSilent))) {
            assertAnswersAtOnce(caller.getBean(RestTemplate.class), "http://orders/", "o1");
            assertAnswersAtOnce(caller.getBean(RestTemplate.class), "http://billing/", "b1");
        }
    }

    @Test
    void idleProcessKeepsTheListsOfItsPredecessorCurrent() throws IOException {
        Registration replaced = serve("orders", "o1");
        try (ConfigurableApplicationContext first = caller(muster.endpoint())) {
            assertThat(first.getBean(ServiceLists.class).instances("orders")).hasSize(1);
            awaitRemembered("orders");
        }
        replaced.close();
        serve("orders", "o2");
        muster.await("orders", 1);
        caller(muster.endpoint()).close();

        try (ConfigurableApplicationContext caller = caller(absentNodes(false))) {
            assertAnswersAtOnce(caller.getBean(RestTemplate.class), "http://orders/", "o2");
        }
    }

    private ConfigurableApplicationContext caller(String nodes, String... arguments) {
        return applications.run(Caller.class, "shop", with(arguments, "--muster.endpoints=" + nodes, LONG_TIMEOUT));
    }

    private ConfigurableApplicationContext gateway(String nodes, String... arguments) {
        return applications.run(
                Gateway.class,
                "shop",
                with(
                        arguments,
                        "--muster.endpoints=" + nodes,
                        LONG_TIMEOUT,
                        "--spring.main.web-application-type=reactive",
                        GATEWAY + "enabled=true"));
    }

    private static String[] with(String[] arguments, String... more) {
        return Stream.concat(Stream.of(arguments), Stream.of(more)).toArray(String[]::new);
    }

    private static String url(ConfigurableApplicationContext gateway, String path) {
        return "http://127.0.0.1:" + Applications.port(gateway) + path;
    }

    private void awaitRemembered(String service) {
        await().until(() -> Files.exists(cache.resolve("default@shop.used").resolve(service)));
    }

    private static void assertAnswersAtOnce(RestTemplate http, String url, String answer) {
        long start = System.nanoTime();
        assertThat(http.getForObject(url, String.class)).isEqualTo(answer);
        assertThat(Duration.ofNanos(System.nanoTime() - start)).isLessThan(AT_ONCE);
    }

    /** Returns three addresses that refuse connections, or accept them and never answer. */
    private String absentNodes(boolean areSilent) throws IOException {
        List<String> nodes = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            int port;
            if (areSilent) {
                ServerSocket silent = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
                servers.add(silent);
                port = silent.getLocalPort();
            } else {
                Socket notListening = new Socket();
                servers.add(notListening);
                notListening.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
                port = notListening.getLocalPort();
            }
            nodes.add("127.0.0.1:" + port);
        }
        return String.join(",", nodes);
    }

    /** Starts and registers an instance that answers with its id. */
    private Registration serve(String service, String id) throws IOException {
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", call -> {
            call.sendResponseHeaders(200, id.length());
            call.getResponseBody().write(id.getBytes(StandardCharsets.UTF_8));
            call.close();
        });
        server.start();
        servers.add(() -> server.stop(0));
        return muster.client()
                .register(ServiceInstance.of(service, id)
                        .endpoint("http", "127.0.0.1", server.getAddress().getPort()));
    }
}
