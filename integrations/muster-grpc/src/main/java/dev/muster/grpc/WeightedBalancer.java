// SPDX-License-Identifier: Apache-2.0
package dev.muster.grpc;

import io.grpc.Attributes;
import io.grpc.ConnectivityState;
import io.grpc.EquivalentAddressGroup;
import io.grpc.LoadBalancer;
import io.grpc.LoadBalancerProvider;
import io.grpc.LoadBalancerRegistry;
import io.grpc.Status;
import io.grpc.SynchronizationContext.ScheduledHandle;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The load balancing policy {@code muster_weighted}: round robin with the weights of the registry. The resolved addresses are the
 * preferred instances. While none of them is connected, the policy falls back to the instances of the other zones: it connects to
 * those too, and calls them. Confined to the synchronization context of the channel.
 */
final class WeightedBalancer extends LoadBalancer {
    static final String POLICY = "muster_weighted";

    /**
     * The name of a variant of the policy that watches the health of instances even if the service config does not ask for that. The
     * Spring Boot starter selects this variant, because the starter uses the application's service config in place of the resolver's,
     * and cannot add the health check to it.
     */
    private static final String POLICY_WITH_HEALTH = "muster_weighted_with_health";

    /**
     * How long calls wait for a connection in the preferred zone before the fallback starts. A timer is needed because a host that
     * has vanished does not refuse connections.
     */
    private static final long FALLBACK_AFTER_MILLIS = 1_000;

    /**
     * The attribute with the instances of the other zones. They are kept out of the address list, because gRPC's own policies would
     * call them like the instances of the preferred zone.
     */
    private static final Attributes.Key<List<EquivalentAddressGroup>> FALLBACK =
            Attributes.Key.create("dev.muster.fallback");

    private static final Attributes.Key<Boolean> WITHDRAWN = Attributes.Key.create("dev.muster.withdrawn");

    /**
     * The attributes of an empty address list with which the resolver withdraws all instances. The previous instances get no new
     * calls, and calls wait for the resolver's next list or error.
     */
    static final Attributes WITHDRAWAL =
            Attributes.newBuilder().set(WITHDRAWN, true).build();

    private static final List<Provider> PROVIDERS = List.of(new Provider(false), new Provider(true));

    private final Helper channel;
    private final boolean alwaysWatchesHealth;
    private final ConnectedInstances preferred;
    /** The connections to the other zones; empty while the preferred instances work. */
    private final ConnectedInstances fallback;

    private @Nullable ResolvedAddresses newest;
    private @Nullable ScheduledHandle fallbackTimer;

    private WeightedBalancer(Helper channel, boolean alwaysWatchesHealth) {
        this.channel = channel;
        this.alwaysWatchesHealth = alwaysWatchesHealth;
        this.preferred = new ConnectedInstances(channel, this::publish);
        this.fallback = new ConnectedInstances(channel, this::publish);
    }

    /**
     * Registers the policies with gRPC; further calls change nothing. This is done in code because a file in
     * {@code META-INF/services} can get lost in a fat JAR.
     */
    static void register() {
        PROVIDERS.forEach(LoadBalancerRegistry.getDefaultRegistry()::register);
    }

    /** Returns the attributes for an address list whose fallback is these instances of other zones. */
    static Attributes withFallback(List<EquivalentAddressGroup> others) {
        return Attributes.newBuilder().set(FALLBACK, others).build();
    }

    @Override
    public Status acceptResolvedAddresses(ResolvedAddresses list) {
        if (list.getAttributes().get(WITHDRAWN) != null) {
            shutdown();
            channel.updateBalancingState(ConnectivityState.CONNECTING, FixedPicker.WAIT);
            return Status.OK;
        }
        if (list.getAddresses().isEmpty()) {
            Status problem = Status.UNAVAILABLE.withDescription("the name resolver has found no address");
            handleNameResolutionError(problem);
            return problem;
        }
        newest = alwaysWatchesHealth ? withHealthCheck(list) : list;
        preferred.update(list.getAddresses(), newest);
        if (!fallback.isEmpty()) {
            updateFallback();
        }
        publish();
        return Status.OK;
    }

    /** Adds the attribute that gRPC derives from {@code healthCheckConfig}, unless the service config has set it. */
    private static ResolvedAddresses withHealthCheck(ResolvedAddresses list) {
        if (list.getAttributes().get(ATTR_HEALTH_CHECKING_CONFIG) != null) {
            return list;
        }
        return list.toBuilder()
                .setAttributes(list.getAttributes().toBuilder()
                        .set(ATTR_HEALTH_CHECKING_CONFIG, Map.of("serviceName", ""))
                        .build())
                .build();
    }

    /** Fails calls only if no instance is connected, as {@code round_robin} does. */
    @Override
    public void handleNameResolutionError(Status error) {
        if (ready().isEmpty()) {
            channel.updateBalancingState(
                    ConnectivityState.TRANSIENT_FAILURE, new FixedPicker(PickResult.withError(error)));
        }
    }

    @Override
    public void shutdown() {
        newest = null;
        preferred.clear();
        endFallback();
    }

    /** Passes the state of the connections to the channel. */
    private void publish() {
        adjustFallback();
        List<WeightedPicker.Share> ready = ready();
        Optional<SubchannelPicker> failure = preferred
                .failure()
                .filter(picker -> fallback.isEmpty() || fallback.failure().isPresent());
        if (!ready.isEmpty()) {
            channel.updateBalancingState(
                    ConnectivityState.READY, new WeightedPicker(ready, ThreadLocalRandom.current()));
        } else if (failure.isPresent()) {
            channel.updateBalancingState(ConnectivityState.TRANSIENT_FAILURE, failure.get());
        } else {
            channel.updateBalancingState(ConnectivityState.CONNECTING, FixedPicker.WAIT);
        }
    }

    private List<WeightedPicker.Share> ready() {
        List<WeightedPicker.Share> near = preferred.ready();
        return near.isEmpty() ? fallback.ready() : near;
    }

    /** Begins the fallback when all preferred instances have failed or are late, and ends it when one of them is connected. */
    private void adjustFallback() {
        if (!preferred.ready().isEmpty() || otherZones().isEmpty()) {
            endFallback();
        } else if (fallback.isEmpty() && preferred.failure().isPresent()) {
            updateFallback();
        } else if (fallback.isEmpty() && fallbackTimer == null) {
            fallbackTimer = channel.getSynchronizationContext()
                    .schedule(
                            () -> {
                                updateFallback();
                                publish();
                            },
                            FALLBACK_AFTER_MILLIS,
                            TimeUnit.MILLISECONDS,
                            channel.getScheduledExecutorService());
        }
    }

    private void updateFallback() {
        fallback.update(otherZones(), Objects.requireNonNull(newest));
    }

    private void endFallback() {
        if (fallbackTimer != null) {
            fallbackTimer.cancel();
            fallbackTimer = null;
        }
        fallback.clear();
    }

    private List<EquivalentAddressGroup> otherZones() {
        return newest == null
                ? List.of()
                : Objects.requireNonNullElse(newest.getAttributes().get(FALLBACK), List.of());
    }

    private static final class Provider extends LoadBalancerProvider {
        /** The priority that gRPC recommends. */
        private static final int PRIORITY = 5;

        private final boolean alwaysWatchesHealth;

        Provider(boolean alwaysWatchesHealth) {
            this.alwaysWatchesHealth = alwaysWatchesHealth;
        }

        @Override
        public boolean isAvailable() {
            return true;
        }

        @Override
        public int getPriority() {
            return PRIORITY;
        }

        @Override
        public String getPolicyName() {
            return alwaysWatchesHealth ? POLICY_WITH_HEALTH : POLICY;
        }

        @Override
        public LoadBalancer newLoadBalancer(Helper channel) {
            return new WeightedBalancer(channel, alwaysWatchesHealth);
        }
    }
}
