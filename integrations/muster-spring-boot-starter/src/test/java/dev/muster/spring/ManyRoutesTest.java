// SPDX-License-Identifier: Apache-2.0
package dev.muster.spring;

import static dev.muster.spring.Applications.port;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.muster.client.InstanceStatus;
import dev.muster.client.InstanceUpdate;
import dev.muster.client.Registration;
import dev.muster.client.ServiceInstance;
import dev.muster.junit.MusterExtension;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.cloud.gateway.event.RefreshRoutesEvent;
import org.springframework.cloud.gateway.event.RefreshRoutesResultEvent;
import org.springframework.cloud.gateway.route.RouteLocator;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.event.EventListener;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.client.RestTemplate;

/** Runs Spring Cloud Gateway with a route for each of many services. It rebuilds all of them after each heartbeat event. */
@Tag("system")
final class ManyRoutesTest {
    private static final int SERVICES = 1_100;
    /** Longer than the time in which the starter notices and announces a new service. */
    private static final Duration QUIET = Duration.ofSeconds(7);

    @RegisterExtension
    static final MusterExtension muster = new MusterExtension();

    @RegisterExtension
    final Applications applications = new Applications(muster);

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    @RestController
    static class Gateway {
        /** When each rebuild began. */
        final List<Long> rebuilds = new CopyOnWriteArrayList<>();

        final AtomicInteger running = new AtomicInteger();
        final AtomicInteger mostAtOnce = new AtomicInteger();

        @EventListener
        @Order(Ordered.HIGHEST_PRECEDENCE)
        void onRebuild(RefreshRoutesEvent event) {
            rebuilds.add(System.nanoTime());
            mostAtOnce.accumulateAndGet(running.incrementAndGet(), Math::max);
        }

        @EventListener
        @Order(Ordered.HIGHEST_PRECEDENCE)
        void onResult(RefreshRoutesResultEvent event) {
            running.decrementAndGet();
        }

        boolean isQuiet() {
            return running.get() == 0 && System.nanoTime() - rebuilds.get(rebuilds.size() - 1) > QUIET.toNanos();
        }

        @GetMapping("/name")
        String name() {
            return "the instance";
        }
    }

    @Test
    void routesAreRebuiltAtMostOnceASecondAndOnlyAfterChanges() {
        List<Registration> services = IntStream.range(0, SERVICES)
                .mapToObj(i -> muster.client().announce(instance("service-" + i, 1)))
                .toList();
        patiently().until(() -> services.stream().allMatch(each -> each.state() == Registration.State.REGISTERED));
        ConfigurableApplicationContext application = applications.run(
                Gateway.class,
                "gateway",
                "--muster.discovery.register=false",
                "--spring.main.web-application-type=reactive",
                "--spring.cloud.gateway.server.webflux.enabled=true",
                "--spring.cloud.gateway.server.webflux.discovery.locator.enabled=true");
        Gateway gateway = application.getBean(Gateway.class);
        int atStart = gateway.rebuilds.size();
        awaitRoutes(application, SERVICES);
        await().during(QUIET)
                .atMost(QUIET.multipliedBy(2))
                .untilAsserted(() -> assertThat(gateway.rebuilds).hasSize(atStart));

        // A burst, and then changes without a pause.
        CompletableFuture.allOf(services.stream()
                        .limit(100)
                        .map(each -> each.updateAsync(InstanceUpdate.none().status(InstanceStatus.DRAINING)))
                        .toArray(CompletableFuture[]::new))
                .join();
        AtomicInteger weight = new AtomicInteger();
        patiently().until(() -> {
            services.get(SERVICES - 1).update(InstanceUpdate.none().weight(weight.incrementAndGet()));
            return gateway.rebuilds.size() >= atStart + 3;
        });
        awaitRoutes(application, SERVICES - 100);

        // These routes lead to the gateway itself.
        muster.client().register(instance("service-0", port(application)));
        awaitAnswer(application, "service-0");
        muster.client().register(instance("new-service", port(application)));
        awaitAnswer(application, "new-service");

        // A rebuild may have found the new service before its own event.
        int atLastChange = gateway.rebuilds.size();
        patiently().until(gateway::isQuiet);
        assertThat(gateway.rebuilds).hasSizeLessThanOrEqualTo(atLastChange + 1);
        assertThat(gateway.mostAtOnce).hasValue(1);
        for (int i = atStart + 1; i < gateway.rebuilds.size(); i++) {
            assertThat(Duration.ofNanos(gateway.rebuilds.get(i) - gateway.rebuilds.get(i - 1)))
                    .isGreaterThanOrEqualTo(Duration.ofSeconds(1));
        }
    }

    private static ServiceInstance instance(String service, int port) {
        return ServiceInstance.of(service, "at-" + port).endpoint("http", "127.0.0.1", port);
    }

    private static void awaitRoutes(ConfigurableApplicationContext application, long count) {
        RouteLocator routes = application.getBean(RouteLocator.class);
        patiently()
                .untilAsserted(
                        () -> assertThat(routes.getRoutes().count().block()).isEqualTo(count));
    }

    private static void awaitAnswer(ConfigurableApplicationContext application, String service) {
        String address = "http://127.0.0.1:" + port(application) + "/" + service + "/name";
        patiently()
                .ignoreExceptions()
                .untilAsserted(() -> assertThat(new RestTemplate().getForObject(address, String.class))
                        .isEqualTo("the instance"));
    }

    private static ConditionFactory patiently() {
        return await().pollInterval(Duration.ofMillis(100)).atMost(Duration.ofMinutes(1));
    }
}
