// SPDX-License-Identifier: Apache-2.0
package dev.muster.spring;

import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.bind.Name;
import org.springframework.core.env.Environment;
import org.springframework.grpc.client.VirtualTargets;

/**
 * Reads target and load balancing policy of a gRPC channel from the properties of Spring, because the builder of a channel reveals
 * neither. Spring gRPC has these properties up to Spring Boot 4.0; later versions of Spring Boot have their own. Immutable.
 */
final class ChannelPropertyReader {
    private static final String PREFIX = "spring.grpc.client.";
    private static final String DEFAULT = "default";

    private final Environment environment;
    private final @Nullable VirtualTargets targets;
    private final Map<String, SpringGrpcChannel> ofSpringGrpc;
    private final Optional<SpringGrpcChannel> defaultOfSpringGrpc;
    private final Map<String, BootChannel> ofBoot;

    /**
     * The properties of a Spring gRPC channel. The address is bound too, so that a channel without a policy has an entry, and does
     * not get the policy of the default channel.
     */
    record SpringGrpcChannel(
            @Nullable String address, @Nullable String defaultLoadBalancingPolicy) {}

    record BootChannel(
            @Nullable String target,
            @Name(DEFAULT) @Nullable BootDefaults defaults) {}

    record BootDefaults(@Nullable String loadBalancingPolicy) {}

    /**
     * Reads the channel properties. {@code targets} is the bean with which Spring gRPC maps a channel name to its target; it is null
     * with Spring Boot's own gRPC support, which has no such bean.
     */
    ChannelPropertyReader(Environment environment, @Nullable VirtualTargets targets) {
        Binder binder = Binder.get(environment);
        this.environment = environment;
        this.targets = targets;
        this.ofSpringGrpc = byName(binder, "channels", SpringGrpcChannel.class);
        this.defaultOfSpringGrpc = Optional.ofNullable(
                binder.bind(PREFIX + "default-channel", SpringGrpcChannel.class).orElse(null));
        this.ofBoot = byName(binder, "channel", BootChannel.class);
    }

    private static <T> Map<String, T> byName(Binder binder, String property, Class<T> type) {
        return binder.bind(PREFIX + property, Bindable.mapOf(String.class, type))
                .orElse(Map.of());
    }

    /** Returns the target for the name with which the application creates a channel. The name may be a target itself. */
    String target(String name) {
        if (targets != null) {
            return targets.getTarget(name);
        }
        return environment.resolvePlaceholders(
                Optional.ofNullable(ofBoot.get(name)).map(BootChannel::target).orElse(name));
    }

    /**
     * Returns the load balancing policy that the properties set for the channel with this name. As in Spring, a channel without
     * properties of its own uses those of the default channel.
     */
    Optional<String> policy(String name) {
        return Optional.ofNullable(ofSpringGrpc.get(name))
                .or(() -> defaultOfSpringGrpc)
                .map(SpringGrpcChannel::defaultLoadBalancingPolicy)
                .or(() -> Optional.ofNullable(ofBoot.getOrDefault(name, ofBoot.get(DEFAULT)))
                        .map(BootChannel::defaults)
                        .map(BootDefaults::loadBalancingPolicy));
    }
}
