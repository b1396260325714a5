// SPDX-License-Identifier: Apache-2.0
package dev.muster.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.muster.client.AccessAdmin;
import dev.muster.client.AccessRole;
import dev.muster.client.AccessRule;
import dev.muster.client.MusterException;
import dev.muster.client.ServiceInstance;
import dev.muster.junit.MusterExtension;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.cloud.client.discovery.composite.reactive.ReactiveCompositeDiscoveryClient;
import org.springframework.cloud.client.loadbalancer.LoadBalancerClient;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;

/** Runs applications without WebFlux whose service {@code legacy} is in another registry, at port 81. */
final class OtherRegistriesTest {
    @RegisterExtension
    final MusterExtension muster = new MusterExtension();

    @RegisterExtension
    final Applications applications =
            new Applications(muster, new FilteredClassLoader("org.springframework.web.reactive"));

    @Configuration(proxyBeanMethods = false)
    @Import(NamedAutoConfigurations.class)
    static class Application {}

    @Test
    void theLoadBalancerAsksOtherRegistriesUntilMusterListsTheService() {
        ConfigurableApplicationContext application = run("10s");
        assertThat(application.getBeanNamesForType(ReactiveCompositeDiscoveryClient.class))
                .isEmpty();
        assertThat(chosenPort(application)).isEqualTo(81);

        muster.client().register(ServiceInstance.of("legacy", "l1").endpoint("http", "127.0.0.1", 82));
        await().until(() -> chosenPort(application) == 82);
    }

    @Tag("system")
    @Test
    void anOutageDoesNotHideOtherRegistries() {
        muster.client().register(ServiceInstance.of("legacy", "l1").endpoint("http", "127.0.0.1", 82));
        muster.stop();
        ConfigurableApplicationContext application = run("1m");

        await().atMost(Duration.ofSeconds(20)).until(() -> chosenPort(application) == 81);

        muster.restart();
        await().atMost(Duration.ofSeconds(20)).until(() -> chosenPort(application) == 82);
    }

    @Tag("system")
    @Test
    void aMissingPermissionHidesNoOtherRegistryAndIsNoEmptyList() {
        AccessAdmin access = muster.client().access();
        access.setPrincipal("alice", List.of("operator"));
        assertThat(access.createToken("alice", "test", Optional.empty())).isNotEmpty();
        access.setRole(new AccessRole("service", List.of(AccessRule.parse("register"))));
        access.setPrincipal(AccessAdmin.ANONYMOUS, List.of("service"));
        DiscoveryClient discovery = run("500ms").getBean(DiscoveryClient.class);

        assertThat(discovery.getInstances("legacy")).hasSize(1);
        assertThat(discovery.getServices()).containsExactly("legacy");
        assertThatThrownBy(() -> discovery.getInstances("orders")).isInstanceOf(MusterException.class);
    }

    private ConfigurableApplicationContext run(String requestTimeout) {
        return applications.run(
                Application.class,
                "shop",
                "--muster.discovery.register=false",
                "--muster.request-timeout=" + requestTimeout,
                "--spring.cloud.discovery.client.simple.instances.legacy[0].uri=http://127.0.0.1:81");
    }

    /** Returns 0 if the load balancer finds no instance. */
    private static int chosenPort(ConfigurableApplicationContext application) {
        var instance = application.getBean(LoadBalancerClient.class).choose("legacy");
        return instance == null ? 0 : instance.getPort();
    }
}
