// SPDX-License-Identifier: Apache-2.0
package dev.muster.spring.cloud;

import org.jspecify.annotations.Nullable;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.cloud.client.discovery.ReactiveDiscoveryClient;
import org.springframework.cloud.client.discovery.composite.reactive.ReactiveCompositeDiscoveryClient;
import org.springframework.cloud.loadbalancer.cache.LoadBalancerCacheManager;
import org.springframework.cloud.loadbalancer.core.ServiceInstanceListSupplier;
import org.springframework.cloud.loadbalancer.core.ServiceInstanceListSupplierBuilder;
import org.springframework.cloud.loadbalancer.support.LoadBalancerClientFactory;
import org.springframework.cloud.loadbalancer.support.LoadBalancerEnvironmentPropertyUtils;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Condition;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Fallback;
import org.springframework.core.env.Environment;
import org.springframework.core.type.AnnotatedTypeMetadata;

/**
 * The beans for the load balancer of one service. Spring Cloud creates a child context with these beans for each service, and builds
 * its chain of instance list suppliers from them. The discovery clients defined here hide those of the application, so the chain gets
 * its lists from them.
 */
public class LoadBalancerConfiguration {
    /** The source of the lists, if the reactive interface is switched on. */
    @Bean
    @ConditionalOnBean(ReactiveDiscoveryClient.class)
    ReactiveDiscoveryClient musterReactiveInstances(
            ApplicationContext context, ServiceLists lists, RefusedConnections refused) {
        return new ReachableInstances.Reactive(parent(context).getBean(ReactiveDiscoveryClient.class), lists, refused);
    }

    /** The source of the lists, if the blocking interface is switched on. */
    @Bean
    @ConditionalOnBean(DiscoveryClient.class)
    DiscoveryClient musterInstances(ApplicationContext context, ServiceLists lists, RefusedConnections refused) {
        return new ReachableInstances.Blocking(parent(context).getBean(DiscoveryClient.class), lists, refused);
    }

    /**
     * Wraps the application's load balancer cache, so that it is used only for the lists of other registries. Returns null if the
     * application has disabled that cache.
     */
    @Bean
    @Nullable
    LoadBalancerCacheManager musterCache(ApplicationContext context, Environment environment, ServiceLists lists) {
        LoadBalancerCacheManager caches =
                parent(context).getBeanProvider(LoadBalancerCacheManager.class).getIfAvailable();
        return caches == null
                ? null
                : new OtherRegistriesCache(LoadBalancerClientFactory.getName(environment), lists, caches);
    }

    /**
     * Spring Cloud's default chain of instance list suppliers, plus a preference for instances in the same zone. It is a fallback
     * bean, so that a chain in the application's own default configuration wins even if Spring Cloud reads that configuration later.
     */
    @Bean
    @Fallback
    @ConditionalOnMissingBean
    @Conditional(OnDefaultChain.class)
    ServiceInstanceListSupplier musterNearInstances(ConfigurableApplicationContext context) {
        ServiceInstanceListSupplierBuilder chain = ServiceInstanceListSupplier.builder();
        // Without WebFlux, there is no reactive composite discovery client, and only the blocking composite client asks
        // other registries.
        boolean isReactive =
                has(context, ReactiveCompositeDiscoveryClient.class) || !has(context, DiscoveryClient.class);
        return (isReactive ? chain.withDiscoveryClient() : chain.withBlockingDiscoveryClient())
                .withCaching()
                .withZonePreference()
                .build(context);
    }

    private static boolean has(ApplicationContext context, Class<?> bean) {
        return context.getBeanProvider(bean).getIfAvailable() != null;
    }

    private static ApplicationContext parent(ApplicationContext context) {
        ApplicationContext parent = context.getParent();
        if (parent == null) {
            throw new IllegalStateException("the load balancer has no application");
        }
        return parent;
    }

    /** Matches unless the application's properties select another chain of instance list suppliers than the default for the service. */
    static final class OnDefaultChain implements Condition {
        @Override
        public boolean matches(ConditionContext context, AnnotatedTypeMetadata metadata) {
            return LoadBalancerEnvironmentPropertyUtils.equalToOrMissingForClientOrDefault(
                    context.getEnvironment(), "configurations", "default");
        }
    }
}
