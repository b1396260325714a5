// SPDX-License-Identifier: Apache-2.0
package dev.muster.spring;

import dev.muster.grpc.MusterNameResolverProvider;
import io.grpc.ManagedChannelBuilder;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.context.annotation.Bean;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;
import org.springframework.core.env.Environment;
import org.springframework.grpc.client.GrpcChannelBuilderCustomizer;
import org.springframework.grpc.client.VirtualTargets;

/** Adjusts the gRPC channels that Spring creates, if muster-grpc is on the class path. */
@AutoConfiguration(
        after = MusterAutoConfiguration.class,
        afterName = {
            "org.springframework.grpc.autoconfigure.client.GrpcClientAutoConfiguration",
            "org.springframework.boot.grpc.client.autoconfigure.GrpcClientAutoConfiguration"
        })
@ConditionalOnClass({MusterNameResolverProvider.class, GrpcChannelBuilderCustomizer.class})
@ConditionalOnBean(name = "musterChannelNames")
class ChannelsAutoConfiguration {
    /**
     * The bean name of the customizer with which Spring gRPC applies its channel properties. Spring Boot needs no such bean: it
     * applies its properties before all customizers.
     */
    private static final String PROPERTIES_CUSTOMIZER = "clientPropertiesChannelCustomizer";

    /**
     * An order that runs after Spring gRPC's customizer for properties. That customizer has the order 0 since Spring gRPC 1.0.2, and
     * no order in earlier versions.
     */
    private static final int AFTER_PROPERTIES = 1;

    /**
     * Creates the customizer that sets the load balancing policy. It runs after Spring has set its default policy, and if possible
     * before the customizers of the application, which may set another policy.
     */
    @Bean
    <T extends ManagedChannelBuilder<T>> ServiceConfigCustomizer<T> musterChannelServiceConfig(
            Environment environment, ObjectProvider<VirtualTargets> targets, ListableBeanFactory beans) {
        boolean propertiesComeLast = beans.containsBean(PROPERTIES_CUSTOMIZER)
                && beans.findAnnotationOnBean(PROPERTIES_CUSTOMIZER, Order.class) == null;
        return new ServiceConfigCustomizer<>(
                new ChannelPropertyReader(environment, targets.getIfUnique()),
                propertiesComeLast ? Ordered.LOWEST_PRECEDENCE : AFTER_PROPERTIES);
    }
}
