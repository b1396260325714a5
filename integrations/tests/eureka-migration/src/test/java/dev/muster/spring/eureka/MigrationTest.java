// SPDX-License-Identifier: Apache-2.0
package dev.muster.spring.eureka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.muster.junit.MusterExtension;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.WebApplicationType;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.http.client.ReactorResourceFactory;
import org.springframework.web.client.RestClient;

/** Moves applications from Eureka to Muster, one after the other, while a browser uses them. */
final class MigrationTest {
    private static final Duration MAX_WAIT = Duration.ofSeconds(60);
    /** Requests after each step, so that its effects are seen. */
    private static final int REQUESTS = 60;

    private static final String[] IN_EUREKA = {"muster.enabled=false"};
    private static final String[] IN_BOTH = {};
    private static final String[] IN_MUSTER = {"eureka.client.enabled=false"};

    @RegisterExtension
    static final MusterExtension muster = new MusterExtension();

    private final Map<Class<?>, Deque<ConfigurableApplicationContext>> running = new HashMap<>();
    /** The server takes an address with its own host for itself, so it has no peers. */
    private String eureka = "http://127.0.0.1/eureka/";

    @AfterEach
    void stop() {
        running.values().forEach(instances -> instances.forEach(ConfigurableApplicationContext::close));
    }

    @Test
    void noRequestFailsWhileTheApplicationsMoveOneByOne() {
        eureka = "http://127.0.0.1:" + port(start(Landscape.EurekaServer.class, IN_EUREKA)) + "/eureka/";
        start(Landscape.Orders.class, IN_EUREKA);
        start(Landscape.Orders.class, IN_EUREKA);
        start(Landscape.Shop.class, IN_EUREKA);
        start(Landscape.Shop.class, IN_EUREKA);
        start(Landscape.Gateway.class, IN_EUREKA);
        start(Landscape.Admin.class, IN_EUREKA);
        awaitCallersSee(Landscape.Orders.class);
        awaitCallersSee(Landscape.Shop.class);
        awaitGatewayAnswers();
        awaitAdminSeesAll();

        try (Browser browser = new Browser(address(Landscape.Gateway.class))) {
            check(browser, "everything is in Eureka");

            // The shop finds the orders in Eureka, and the gateway the shop.
            replaceAll(Landscape.Shop.class, IN_BOTH);
            check(browser, "the shop has moved");
            replaceAll(Landscape.Orders.class, IN_BOTH);
            check(browser, "the orders have moved");

            start(Landscape.Gateway.class, IN_MUSTER);
            awaitGatewayAnswers();
            browser.use(address(Landscape.Gateway.class));
            check(browser, "the gateway has moved");
            running.get(Landscape.Gateway.class).removeLast().close();

            start(Landscape.Admin.class, IN_MUSTER);
            running.get(Landscape.Admin.class).removeLast().close();
            awaitAdminSeesAll();

            // No caller looks for them in Eureka any more.
            replaceAll(Landscape.Orders.class, IN_MUSTER);
            replaceAll(Landscape.Shop.class, IN_MUSTER);
            running.get(Landscape.EurekaServer.class).pop().close();
            check(browser, "everything has moved, and Eureka is gone");
            awaitAdminSeesAll();
        }
    }

    private static void check(Browser browser, String step) {
        int before = browser.requests();
        await().atMost(MAX_WAIT).until(() -> browser.requests() >= before + REQUESTS);
        assertThat(browser.failures()).as(step).isEmpty();
    }

    /** Replaces each instance as a rolling update does: a new one has callers before an old one ends. */
    private void replaceAll(Class<?> application, String... registries) {
        for (int i = 0; i < 2; i++) {
            start(application, registries);
            awaitCallersSee(application);
            running.get(application).removeLast().close();
        }
    }

    /** Waits until all applications that call others find the newest instance. */
    private void awaitCallersSee(Class<?> application) {
        int port = port(running.get(application).getFirst());
        List<ConfigurableApplicationContext> callers = new ArrayList<>(running.get(Landscape.Gateway.class));
        callers.addAll(running.get(Landscape.Shop.class));
        await().pollInterval(Duration.ofMillis(200))
                .atMost(MAX_WAIT)
                .until(() -> callers.stream()
                        .allMatch(
                                caller -> caller.getBean(DiscoveryClient.class).getInstances(name(application)).stream()
                                        .map(ServiceInstance::getPort)
                                        .anyMatch(known -> known == port)));
    }

    private void awaitAdminSeesAll() {
        await().pollInterval(Duration.ofMillis(200))
                .atMost(MAX_WAIT)
                .ignoreExceptions()
                .untilAsserted(() -> assertThat(RestClient.create()
                                .get()
                                .uri(address(Landscape.Admin.class) + "/applications")
                                .header("Accept", "application/json")
                                .retrieve()
                                .body(String.class)
                                .toLowerCase(Locale.ROOT))
                        .contains("\"name\":\"shop\"", "\"name\":\"orders\""));
    }

    /** The route that it derives from the registry is the last one that works. */
    private void awaitGatewayAnswers() {
        await().pollInterval(Duration.ofMillis(200))
                .atMost(MAX_WAIT)
                .until(() -> RestClient.create()
                        .get()
                        .uri(address(Landscape.Gateway.class) + "/shop/rest")
                        .exchange(
                                (request, response) -> response.getStatusCode().is2xxSuccessful()));
    }

    private ConfigurableApplicationContext start(Class<?> configuration, String... registries) {
        SpringApplication application = new SpringApplication(configuration);
        boolean isGateway = configuration == Landscape.Gateway.class;
        application.setWebApplicationType(isGateway ? WebApplicationType.REACTIVE : WebApplicationType.SERVLET);
        Map<String, Object> properties = new HashMap<>(Map.of(
                "spring.application.name",
                name(configuration),
                "spring.cloud.gateway.server.webflux.enabled",
                isGateway,
                "eureka.client.service-url.defaultZone",
                eureka,
                "muster.endpoints",
                muster.endpoint()));
        if (configuration == Landscape.EurekaServer.class) {
            properties.put("eureka.client.register-with-eureka", false);
            properties.put("eureka.client.fetch-registry", false);
        }
        for (String property : registries) {
            properties.put(property.split("=", 2)[0], property.split("=", 2)[1]);
        }
        application.setDefaultProperties(properties);
        application.addInitializers(context -> ((GenericApplicationContext) context)
                .registerBean(ReactorResourceFactory.class, MigrationTest::ownThreads));
        ConfigurableApplicationContext started = application.run();
        running.computeIfAbsent(configuration, type -> new ArrayDeque<>()).push(started);
        return started;
    }

    /** By default, the applications of a process share these threads, and the first one that ends stops them. */
    private static ReactorResourceFactory ownThreads() {
        ReactorResourceFactory threads = new ReactorResourceFactory();
        threads.setUseGlobalResources(false);
        return threads;
    }

    private static String name(Class<?> configuration) {
        return configuration.getSimpleName().toLowerCase(Locale.ROOT);
    }

    /** The address of the newest instance. */
    private String address(Class<?> application) {
        return "http://127.0.0.1:" + port(running.get(application).getFirst());
    }

    private static int port(ConfigurableApplicationContext application) {
        return application.getEnvironment().getRequiredProperty("local.server.port", Integer.class);
    }
}
