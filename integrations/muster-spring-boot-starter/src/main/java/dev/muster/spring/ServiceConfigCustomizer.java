// SPDX-License-Identifier: Apache-2.0
package dev.muster.spring;

import io.grpc.ManagedChannelBuilder;
import org.springframework.core.Ordered;
import org.springframework.grpc.client.GrpcChannelBuilderCustomizer;

/**
 * Lets a Spring gRPC channel to {@code muster:///SERVICE} use the application's service config, with its timeouts and retries. gRPC
 * would otherwise use only the resolver's service config. Weights and health checks then come from the default load balancing
 * policy instead. Immutable.
 */
final class ServiceConfigCustomizer<T extends ManagedChannelBuilder<T>>
        implements GrpcChannelBuilderCustomizer<T>, Ordered {
    private static final String WEIGHTED = "muster_weighted_with_health";

    /**
     * Spring's default policy. It is replaced even if a property names it: with round robin, a canary of low weight would get an
     * equal share.
     */
    private static final String ROUND_ROBIN = "round_robin";

    private final ChannelPropertyReader channels;
    private final int order;

    ServiceConfigCustomizer(ChannelPropertyReader channels, int order) {
        this.channels = channels;
        this.order = order;
    }

    @Override
    public void customize(String name, T builder) {
        if (channels.target(name).startsWith("muster:/")) {
            builder.disableServiceConfigLookUp();
            String policy = channels.policy(name).orElse(ROUND_ROBIN);
            if (policy.equals(ROUND_ROBIN) || policy.equals("muster_weighted")) {
                builder.defaultLoadBalancingPolicy(WEIGHTED);
            }
        }
    }

    @Override
    public int getOrder() {
        return order;
    }
}
