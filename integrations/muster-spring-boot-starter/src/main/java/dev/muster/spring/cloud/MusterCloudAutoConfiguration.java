// SPDX-License-Identifier: Apache-2.0
package dev.muster.spring.cloud;

import dev.muster.client.MusterClient;
import dev.muster.spring.ApplicationRegistration;
import dev.muster.spring.MusterAutoConfiguration;
import dev.muster.spring.MusterProperties;
import dev.muster.spring.MusterRoutingProperties;
import dev.muster.spring.OwnInstance;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.cloud.client.ConditionalOnBlockingDiscoveryEnabled;
import org.springframework.cloud.client.ConditionalOnDiscoveryEnabled;
import org.springframework.cloud.client.discovery.DiscoveryClient;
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
    /** Follows the work of a gateway, if the application is one. */
    @Bean
    RouteRebuilds musterRouteRebuilds() {
        return new RouteRebuilds();
    }

    /** Tells Spring Cloud about changes. */
    @Bean(destroyMethod = "close")
    Heartbeats musterHeartbeats(ApplicationEventPublisher publisher, RouteRebuilds rebuilds) {
        return new Heartbeats(publisher, rebuilds::isRunning);
    }

    /** Keeps the lists of the services that the application calls. */
    @Bean(destroyMethod = "close")
    ServiceLists musterServiceLists(MusterClient client, MusterRoutingProperties routing, Heartbeats heartbeats) {
        return new ServiceLists(client, routing::selectorOf, ServiceLists.MAX_LISTS, heartbeats::changed);
    }

    /** Knows the names of all services. */
    @Bean(destroyMethod = "close")
    ServiceNames musterServiceNames(
            MusterClient client, MusterProperties properties, ServiceLists lists, Heartbeats heartbeats) {
        return new ServiceNames(
                client, properties.namespace(), ServiceNames.PAUSE, lists::missesChanges, heartbeats::changed);
    }

    /** This application as an instance. If the application uses another registry as well, Spring Cloud manages that one. */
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
    RegistrationEvents musterRegistrationEvents(ApplicationEventPublisher publisher) {
        return new RegistrationEvents(publisher);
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

    /** The beans for the load balancers of all services. */
    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(ServiceInstanceListSupplier.class)
    @LoadBalancerClients(defaultConfiguration = LoadBalancerConfiguration.class)
    static class LoadBalancing {
        @Bean
        RefusedConnections musterRefusedConnections() {
            return new RefusedConnections(System::nanoTime);
        }

        /** The zone of the application is that of its load balancers, unless the property of Spring Cloud names another. */
        @Bean
        @ConditionalOnMissingBean
        LoadBalancerZoneConfig musterLoadBalancerZone(Environment environment, MusterProperties properties) {
            String zone = environment.getProperty("spring.cloud.loadbalancer.zone", properties.zone());
            return new LoadBalancerZoneConfig(zone.isEmpty() ? null : zone);
        }
    }
}
