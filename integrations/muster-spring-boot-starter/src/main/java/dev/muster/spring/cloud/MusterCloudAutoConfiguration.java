// SPDX-License-Identifier: Apache-2.0
package dev.muster.spring.cloud;

import dev.muster.client.MusterClient;
import dev.muster.spring.ApplicationRegistration;
import dev.muster.spring.ConfiguredClient;
import dev.muster.spring.MusterAutoConfiguration;
import dev.muster.spring.MusterProperties;
import dev.muster.spring.MusterRoutingProperties;
import dev.muster.spring.OwnInstance;
import java.time.InstantSource;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.cloud.client.ConditionalOnBlockingDiscoveryEnabled;
import org.springframework.cloud.client.ConditionalOnDiscoveryEnabled;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.cloud.gateway.route.RouteLocator;
import org.springframework.cloud.loadbalancer.annotation.LoadBalancerClients;
import org.springframework.cloud.loadbalancer.config.LoadBalancerZoneConfig;
import org.springframework.cloud.loadbalancer.core.ServiceInstanceListSupplier;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Fallback;
import org.springframework.core.env.Environment;
import reactor.core.publisher.Flux;

/** Offers the registry through the interfaces of Spring Cloud, if it is on the class path. */
@AutoConfiguration(
        after = MusterAutoConfiguration.class,
        beforeName = "org.springframework.cloud.loadbalancer.config.LoadBalancerAutoConfiguration")
@ConditionalOnClass(DiscoveryClient.class)
@ConditionalOnBean(MusterClient.class)
@ConditionalOnDiscoveryEnabled
@EnableConfigurationProperties(MusterRoutingProperties.class)
public class MusterCloudAutoConfiguration {
    /** Tracks the route rebuilds of Spring Cloud Gateway, if the application is a gateway. */
    @Bean
    RouteRebuildTracker musterRouteRebuilds() {
        return new RouteRebuildTracker();
    }

    /** Tells Spring Cloud about changes. */
    @Bean(destroyMethod = "close")
    HeartbeatPublisher musterHeartbeats(ApplicationEventPublisher publisher, RouteRebuildTracker rebuilds) {
        return new HeartbeatPublisher(publisher, rebuilds::isRunning);
    }

    /** Remembers the services that the application calls, for its next process. */
    @Bean(destroyMethod = "close")
    RecentServices musterRecentServices(MusterProperties properties, OwnInstance self, Environment environment) {
        return new RecentServices(
                ConfiguredClient.cacheFolder(properties, Binder.get(environment)),
                properties.namespace(),
                self.service(),
                InstantSource.system());
    }

    /** Keeps the lists of the services that the application calls. */
    @Bean(destroyMethod = "close")
    ServiceLists musterServiceLists(
            MusterClient client,
            MusterRoutingProperties routing,
            HeartbeatPublisher heartbeats,
            RecentServices recent) {
        return new ServiceLists(client, routing::selectorOf, ServiceLists.MAX_LISTS, heartbeats::changed, recent::used);
    }

    /** Opens the lists that the application will probably need. */
    @Bean
    PreloadedLists musterPreloadedLists(ServiceLists lists, RecentServices recent, Environment environment) {
        PreloadedLists preloaded = new PreloadedLists(lists, recent);
        Binder.get(environment)
                .bind("spring.cloud.loadbalancer.eager-load.clients", Bindable.listOf(String.class))
                .ifBound(services -> services.forEach(preloaded::expect));
        return preloaded;
    }

    /** Knows the names of all services. */
    @Bean(destroyMethod = "close")
    ServiceNames musterServiceNames(
            MusterClient client,
            MusterProperties properties,
            ServiceLists lists,
            PreloadedLists preloaded,
            HeartbeatPublisher heartbeats) {
        return new ServiceNames(
                client,
                properties.namespace(),
                ServiceNames.PAUSE,
                preloaded,
                lists::missesChanges,
                heartbeats::changed);
    }

    /**
     * This application as a Spring Cloud registration. It is a fallback bean: if the application also uses another registry, Spring
     * Cloud manages the registration of that registry.
     */
    @Bean
    @Fallback
    public ApplicationInstance musterApplicationInstance(OwnInstance self) {
        return new ApplicationInstance(self);
    }

    /** Changes the status of this application. */
    @Bean
    @Fallback
    public MusterServiceRegistry musterServiceRegistry(ApplicationRegistration application) {
        return new MusterServiceRegistry(application);
    }

    /** Tells Spring Cloud about the registration. */
    @Bean
    @Fallback
    RegistrationEventPublisher musterRegistrationEvents(ApplicationEventPublisher publisher) {
        return new RegistrationEventPublisher(publisher);
    }

    /** The beans for blocking applications. */
    @Configuration(proxyBeanMethods = false)
    @ConditionalOnBlockingDiscoveryEnabled
    static class Blocking {
        @Bean
        MusterDiscoveryClient musterDiscoveryClient(
                ServiceLists lists, ServiceNames names, ObjectProvider<DiscoveryClient> allClients) {
            return new MusterDiscoveryClient(lists, names, allClients);
        }
    }

    /** The beans for reactive applications. */
    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(Flux.class)
    @ConditionalOnProperty(name = "spring.cloud.discovery.reactive.enabled", matchIfMissing = true)
    static class Reactive {
        @Bean
        MusterReactiveDiscoveryClient musterReactiveDiscoveryClient(ServiceLists lists, ServiceNames names) {
            return new MusterReactiveDiscoveryClient(lists, names);
        }
    }

    /** The beans for Spring Cloud Gateway. */
    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(RouteLocator.class)
    static class Gateway {
        @Bean
        static LocatorDefaultsRestorer musterLocatorDefaults() {
            return new LocatorDefaultsRestorer();
        }

        @Bean
        RouteTargetPreloader musterRouteTargets(PreloadedLists lists) {
            return new RouteTargetPreloader(lists);
        }
    }

    /** The beans for the load balancers of all services. */
    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(ServiceInstanceListSupplier.class)
    @LoadBalancerClients(defaultConfiguration = LoadBalancerConfiguration.class)
    static class LoadBalancing {
        @Bean
        RefusedConnections musterRefusedConnections() {
            return new RefusedConnections(System::nanoTime);
        }

        /** Makes the load balancers use the application's Muster zone, unless {@code spring.cloud.loadbalancer.zone} names another zone. */
        @Bean
        @ConditionalOnMissingBean
        LoadBalancerZoneConfig musterLoadBalancerZone(Environment environment, MusterProperties properties) {
            String zone = environment.getProperty("spring.cloud.loadbalancer.zone", properties.zone());
            return new LoadBalancerZoneConfig(zone.isEmpty() ? null : zone);
        }
    }
}
