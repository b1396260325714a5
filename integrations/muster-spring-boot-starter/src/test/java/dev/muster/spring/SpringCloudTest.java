// SPDX-License-Identifier: Apache-2.0
package dev.muster.spring;

import static dev.muster.spring.Applications.port;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.muster.client.InstanceStatus;
import dev.muster.client.LookupQuery;
import dev.muster.client.ServiceInstance;
import dev.muster.junit.MusterExtension;
import java.net.URI;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.cloud.client.DefaultServiceInstance;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.cloud.client.discovery.event.HeartbeatEvent;
import org.springframework.cloud.client.discovery.event.InstanceRegisteredEvent;
import org.springframework.cloud.client.loadbalancer.LoadBalancerClient;
import org.springframework.cloud.client.serviceregistry.AutoServiceRegistration;
import org.springframework.cloud.client.serviceregistry.Registration;
import org.springframework.cloud.client.serviceregistry.ServiceRegistry;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.context.event.EventListener;
import org.springframework.web.client.HttpClientErrorException;
import org.springframework.web.client.RestTemplate;

/** Checks that the parts of Spring Cloud work with the registry as they do with others. */
final class SpringCloudTest {
    @RegisterExtension
    static final MusterExtension muster = new MusterExtension();

    /** For the tests that need no settings of their own. Only one of them changes its status. */
    private static ConfigurableApplicationContext shared;

    @RegisterExtension
    final Applications applications = new Applications(muster);

    @Configuration(proxyBeanMethods = false)
    @Import(NamedAutoConfigurations.class)
    static class Application {
        final AtomicInteger registrations = new AtomicInteger();
        final AtomicInteger heartbeats = new AtomicInteger();

        @EventListener
        void onRegistration(InstanceRegisteredEvent<?> event) {
            registrations.incrementAndGet();
        }

        @EventListener
        void onHeartbeat(HeartbeatEvent event) {
            heartbeats.incrementAndGet();
        }
    }

    /** The beans of the client for another registry. */
    @Configuration(proxyBeanMethods = false)
    @Import(NamedAutoConfigurations.class)
    static class ApplicationInTwoRegistries {
        @Bean
        OtherRegistration otherRegistration() {
            return new OtherRegistration();
        }

        @Bean
        OtherRegistry otherRegistry() {
            return new OtherRegistry();
        }

        @Bean
        AutoServiceRegistration otherAutoRegistration() {
            return new AutoServiceRegistration() {};
        }
    }

    static final class OtherRegistration extends DefaultServiceInstance implements Registration {
        OtherRegistration() {
            super("o1", "orders", "127.0.0.1", 80, false);
        }
    }

    static final class OtherRegistry implements ServiceRegistry<OtherRegistration> {
        private String status = "UP";

        @Override
        public void register(OtherRegistration registration) {}

        @Override
        public void deregister(OtherRegistration registration) {}

        @Override
        public void setStatus(OtherRegistration registration, String newStatus) {
            status = newStatus;
        }

        @Override
        @SuppressWarnings({"unchecked", "TypeParameterUnusedInFormals"})
        public <T> T getStatus(OtherRegistration registration) {
            return (T) status;
        }

        @Override
        public void close() {}
    }

    @BeforeAll
    static void start() {
        shared = new Applications(muster)
                .run(
                        Application.class,
                        "shared",
                        "--management.endpoints.web.exposure.include=*",
                        "--spring.cloud.service-registry.auto-registration.fail-fast=true",
                        "--spring.cloud.discovery.client.simple.instances.legacy[0].uri=http://127.0.0.1:81");
    }

    @AfterAll
    static void stop() {
        shared.close();
    }

    @Tag("integration")
    @Test
    void anApplicationUsesAnotherRegistryAsWell() {
        ConfigurableApplicationContext application = applications.run(
                ApplicationInTwoRegistries.class, "orders", "--management.endpoints.web.exposure.include=*");
        muster.await("orders", 1);

        setStatus(application, "OUT_OF_SERVICE");
        assertThat(application.getBean(OtherRegistry.class).<String>getStatus(new OtherRegistration()))
                .isEqualTo("OUT_OF_SERVICE");
    }

    @Tag("integration")
    @Test
    void outOfServiceMeansDraining() {
        muster.await("shared", 1);

        setStatus(shared, "OUT_OF_SERVICE");
        muster.await("shared", 0);
        assertThat(muster.client()
                        .lookup(LookupQuery.of("shared").withNotServing())
                        .instances())
                .extracting(ServiceInstance::status)
                .containsExactly(InstanceStatus.DRAINING);
    }

    @Tag("integration")
    @Test
    void anUnknownStatusIsABadRequest() {
        assertThatThrownBy(() -> setStatus(shared, "ASLEEP")).isInstanceOf(HttpClientErrorException.BadRequest.class);
    }

    @Tag("integration")
    @ParameterizedTest
    @ValueSource(
            strings = {"spring.cloud.discovery.enabled", "spring.cloud.service-registry.auto-registration.enabled"})
    void theSwitchesOfSpringCloudPreventTheRegistration(String name) {
        ConfigurableApplicationContext application = run("--" + name + "=false");
        assertThat(application.getBean(ApplicationRegistration.class).current()).isEmpty();
    }

    @Tag("integration")
    @Test
    void springCloudLearnsOfTheRegistration() {
        Application application = shared.getBean(Application.class);
        await().untilAsserted(() -> assertThat(application.registrations).hasValue(1));
    }

    @Tag("system")
    @Test
    void aNewServiceIsAHeartbeat() {
        ConfigurableApplicationContext gateway = run("--muster.discovery.register=false");
        DiscoveryClient discovery = gateway.getBean(DiscoveryClient.class);
        AtomicInteger heartbeats = gateway.getBean(Application.class).heartbeats;
        muster.client().register(ServiceInstance.of("old-service", "o1").endpoint("http", "127.0.0.1", 80));
        assertThat(discovery.getServices()).contains("old-service");

        muster.client().register(ServiceInstance.of("new-service", "n1").endpoint("http", "127.0.0.1", 80));
        await().untilAsserted(() -> assertThat(heartbeats).hasValue(1));
        assertThat(discovery.getServices()).contains("new-service");
    }

    @Tag("integration")
    @Test
    void theLastKnownServicesAreListedDuringAnOutage() {
        DiscoveryClient discovery = run().getBean(DiscoveryClient.class);
        muster.await("orders", 1);
        assertThat(discovery.getServices()).contains("orders");

        muster.stop();
        await().until(() -> discovery.getServices().contains("orders"));
        // Only the first call waits for the registry. Otherwise, each one would take a second.
        await().atMost(Duration.ofSeconds(20))
                .until(() ->
                        Stream.generate(discovery::getServices).limit(80).allMatch(names -> names.contains("orders")));
    }

    @Tag("integration")
    @Test
    void theLoadBalancerAsksOtherDiscoveryClientsForOtherServices() {
        assertThat(shared.getBean(LoadBalancerClient.class).choose("legacy").getUri())
                .isEqualTo(URI.create("http://127.0.0.1:81"));
    }

    private ConfigurableApplicationContext run(String... arguments) {
        return applications.run(Application.class, "orders", arguments);
    }

    private static void setStatus(ConfigurableApplicationContext application, String status) {
        new RestTemplate()
                .postForObject(
                        "http://127.0.0.1:" + port(application) + "/actuator/serviceregistry",
                        Map.of("status", status),
                        String.class);
    }
}
