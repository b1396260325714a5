// SPDX-License-Identifier: Apache-2.0
package dev.muster.spring;

import static dev.muster.spring.Applications.port;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import dev.muster.client.InstanceStatus;
import dev.muster.client.LookupQuery;
import dev.muster.client.MusterClient;
import dev.muster.client.ServiceInstance;
import dev.muster.junit.MusterExtension;
import dev.muster.spring.cloud.ApplicationInstance;
import dev.muster.spring.cloud.MusterCloudAutoConfiguration;
import dev.muster.spring.cloud.MusterServiceRegistry;
import dev.muster.v1.LookupRequest;
import dev.muster.v1.RegistryGrpc;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.micrometer.core.instrument.MeterRegistry;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.cloud.client.discovery.ReactiveDiscoveryClient;
import org.springframework.cloud.client.loadbalancer.LoadBalanced;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.core.env.Environment;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.client.RestTemplate;

/** Runs Spring Boot applications that find each other in a registry. */
final class SpringApplicationsTest {
    @RegisterExtension
    static final MusterExtension muster = new MusterExtension();

    @RegisterExtension
    static final MusterExtension otherRegistry = new MusterExtension();

    @RegisterExtension
    final Applications applications = new Applications(muster);

    @Configuration(proxyBeanMethods = false)
    static class Beans {
        @Bean
        @LoadBalanced
        RestTemplate restTemplate() {
            return new RestTemplate();
        }

        @Bean
        Page page(Environment environment, MusterClient muster) {
            return new Page(environment.getProperty("muster.discovery.instance-id", ""), muster);
        }
    }

    @Configuration(proxyBeanMethods = false)
    @Import({Beans.class, NamedAutoConfigurations.class})
    static class Application {}

    /** With all auto-configurations on the class path, as a real application has them. */
    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    @Import(Beans.class)
    static class WholeApplication {}

    @RestController
    record Page(String name, MusterClient muster) {
        @GetMapping("/name")
        String get() {
            return name;
        }

        @GetMapping("/instances")
        List<ServiceInstance> instances() {
            return muster.lookup("payments").instances();
        }
    }

    @Tag("integration")
    @Test
    void applicationsCallEachOtherByName() {
        run("Orders", "--muster.discovery.instance-id=o1", "--muster.zone=b");
        muster.await("orders", 1);
        ConfigurableApplicationContext caller = applications.run(WholeApplication.class, "shop", "--muster.zone=a");
        assertThat(names(caller, 4)).containsOnly("o1");

        run("orders", "--muster.discovery.instance-id=o2", "--muster.zone=a");
        await().untilAsserted(() -> assertThat(names(caller, 4)).as("near").containsOnly("o2"));
    }

    @Tag("system")
    @Test
    void noCallFailsDuringARollingRestart() {
        List<ConfigurableApplicationContext> old = List.of(runDraining("orders"), runDraining("orders"));
        muster.await("orders", 2);
        ConfigurableApplicationContext caller = runDraining("shop");
        Collection<InstanceStatus> statuses = new ConcurrentLinkedQueue<>();
        muster.client()
                .view("orders")
                .onChange(snapshot -> snapshot.all().forEach(instance -> statuses.add(instance.status())));

        ScheduledExecutorService requests = Executors.newSingleThreadScheduledExecutor();
        try {
            // Ends only when a call fails.
            ScheduledFuture<?> calls =
                    requests.scheduleAtFixedRate(() -> names(caller, 1), 0, 5, TimeUnit.MILLISECONDS);
            old.forEach(application -> {
                runDraining("orders");
                application.close();
            });
            assertThat(calls.isDone()).isFalse();
        } finally {
            requests.shutdownNow();
        }

        assertThat(statuses).contains(InstanceStatus.DRAINING);
        muster.await("orders", 2);
    }

    @Tag("system")
    @Test
    void anApplicationThatStartsDuringAnOutageFindsTheOthers(@TempDir Path folder) {
        run("orders", "--muster.discovery.instance-id=o1");
        muster.await("orders", 1);
        ConfigurableApplicationContext earlier = run("shop", "--muster.cache-folder=" + folder);
        assertThat(names(earlier, 1)).containsExactly("o1");
        earlier.close();

        muster.stop();
        assertThat(names(run("shop", "--muster.cache-folder=" + folder), 1)).containsExactly("o1");
        muster.restart();
    }

    @Tag("integration")
    @Test
    void discoveryClientsListTheServices() {
        ConfigurableApplicationContext application = run("orders", "--muster.discovery.metadata.team=sales");
        DiscoveryClient blocking = application.getBean(DiscoveryClient.class);
        ReactiveDiscoveryClient reactive = application.getBean(ReactiveDiscoveryClient.class);

        await().untilAsserted(() -> assertThat(blocking.getServices()).contains("orders"));
        assertThat(reactive.getServices().collectList().block()).contains("orders");
        await().untilAsserted(() -> assertThat(blocking.getInstances("orders"))
                .singleElement()
                .satisfies(instance -> {
                    assertThat(instance.getPort()).isEqualTo(port(application));
                    assertThat(instance.getMetadata())
                            .containsEntry("team", "sales")
                            .containsEntry("weight", "100");
                }));
        assertThat(reactive.getInstances("orders").collectList().block()).hasSize(1);
        assertThat(blocking.getInstances("unknown")).isEmpty();
    }

    @Tag("integration")
    @Test
    void theStatusIsChangedAndMeasured() {
        ConfigurableApplicationContext application = run("orders");
        MusterServiceRegistry services = application.getBean(MusterServiceRegistry.class);
        ApplicationInstance self = application.getBean(ApplicationInstance.class);
        await().untilAsserted(() -> assertThat(application
                        .getBean(MeterRegistry.class)
                        .get("muster.registered")
                        .gauge()
                        .value())
                .isOne());

        services.setStatus(self, "down");
        await().untilAsserted(() ->
                assertThat(all("orders")).extracting(ServiceInstance::status).containsExactly(InstanceStatus.DOWN));
        assertThat(services.<String>getStatus(self)).isEqualTo("DOWN");
        assertThat(self.getPort()).isEqualTo(port(application));
    }

    @Tag("integration")
    @Test
    void instancesCanBeWrittenAsJson() {
        muster.client().register(ServiceInstance.of("payments", "p1").endpoint("http", "127.0.0.1", 80));
        int port = port(run("shop"));

        assertThat(new RestTemplate().getForObject("http://127.0.0.1:" + port + "/instances", String.class))
                .contains("\"id\":\"p1\"", "\"host\":\"127.0.0.1\"", "\"status\":\"UP\"");
    }

    @Tag("integration")
    @Test
    void grpcChannelsUseTheClientOfTheNewestApplication() {
        ServiceInstance http = ServiceInstance.of("prices", "p1").endpoint("http", "127.0.0.1", 80);
        otherRegistry.client().register(http);
        run("shop");
        assertThat(problemOfAChannel()).contains("no instance of prices is registered");

        ConfigurableApplicationContext newest = run("shop", "--muster.endpoints=" + otherRegistry.endpoint());
        assertThat(problemOfAChannel()).contains("no instance of prices has an endpoint with the protocol grpc");

        newest.close();
        assertThat(problemOfAChannel()).contains("no instance of prices is registered");
    }

    private static String problemOfAChannel() {
        ManagedChannel channel = ManagedChannelBuilder.forTarget("muster:///prices")
                .usePlaintext()
                .build();
        try {
            return catchThrowable(
                            () -> RegistryGrpc.newBlockingStub(channel).lookup(LookupRequest.getDefaultInstance()))
                    .getMessage();
        } finally {
            channel.shutdownNow();
        }
    }

    @Tag("integration")
    @Test
    void springCloudIsNotNeeded() {
        new ApplicationContextRunner()
                .withClassLoader(new FilteredClassLoader("org.springframework.cloud", "reactor", "io.micrometer"))
                .withConfiguration(
                        AutoConfigurations.of(MusterAutoConfiguration.class, MusterCloudAutoConfiguration.class))
                .withPropertyValues("muster.endpoints=" + muster.endpoint(), "muster.discovery.port=9000")
                .run(application -> {
                    application.getBean(ApplicationRegistration.class).register();
                    await().untilAsserted(() -> assertThat(all("application")).hasSize(1));
                });
        assertThat(all("application")).isEmpty();
    }

    @Tag("integration")
    @Test
    void anApplicationStartsWithoutTheRegistry() {
        ConfigurableApplicationContext application =
                run("orders", "--muster.endpoints=127.0.0.1:1", "--muster.discovery.instance-id=o1");
        assertThat(new RestTemplate().getForObject("http://127.0.0.1:" + port(application) + "/name", String.class))
                .isEqualTo("o1");
    }

    private ConfigurableApplicationContext run(String name, String... arguments) {
        return applications.run(Application.class, name, arguments);
    }

    private ConfigurableApplicationContext runDraining(String name) {
        return applications.run(WholeApplication.class, name, "--muster.discovery.drain=500ms");
    }

    private static List<String> names(ConfigurableApplicationContext caller, int count) {
        RestTemplate template = caller.getBean(RestTemplate.class);
        return Stream.generate(() -> String.valueOf(template.getForObject("http://orders/name", String.class)))
                .limit(count)
                .toList();
    }

    private List<ServiceInstance> all(String service) {
        return muster.client().lookup(LookupQuery.of(service).withNotServing()).instances();
    }
}
