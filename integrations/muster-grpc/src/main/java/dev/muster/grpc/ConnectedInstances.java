// SPDX-License-Identifier: Apache-2.0
package dev.muster.grpc;

import io.grpc.Attributes;
import io.grpc.ConnectivityState;
import io.grpc.EquivalentAddressGroup;
import io.grpc.LoadBalancer;
import io.grpc.LoadBalancer.Helper;
import io.grpc.LoadBalancer.ResolvedAddresses;
import io.grpc.LoadBalancer.SubchannelPicker;
import io.grpc.LoadBalancerProvider;
import io.grpc.LoadBalancerRegistry;
import io.grpc.util.ForwardingLoadBalancerHelper;
import java.net.SocketAddress;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The connections to the instances of one list. Each instance has a policy {@code round_robin} of its own, which connects to it and, with
 * {@code grpc-services}, watches its health. Confined to the synchronization context of the channel.
 */
final class ConnectedInstances {
    /** The positive weight of an instance. Addresses of other name resolvers have none, and get equal shares. */
    static final Attributes.Key<Integer> WEIGHT = Attributes.Key.create("dev.muster.weight");

    /** The incarnation of an instance. It rises when another process has registered at the same address. */
    static final Attributes.Key<Long> INCARNATION = Attributes.Key.create("dev.muster.incarnation");

    private static final String INSTANCE_POLICY = "round_robin";

    private final Helper channel;
    private final Runnable onChange;
    private Map<Set<SocketAddress>, Instance> instances = Map.of();
    private boolean isUpdating;

    /** {@code onChange} runs when the state of a connection has changed, but not during {@link #update} or {@link #clear}. */
    ConnectedInstances(Helper channel, Runnable onChange) {
        this.channel = channel;
        this.onChange = onChange;
    }

    /** Connects to these instances, and closes the other connections when their calls have ended. */
    void update(List<EquivalentAddressGroup> groups, ResolvedAddresses list) {
        Map<Set<SocketAddress>, Instance> gone = new HashMap<>(instances);
        Map<Set<SocketAddress>, Instance> listed = new LinkedHashMap<>();
        isUpdating = true;
        byAddresses(groups).forEach((addresses, sharing) -> {
            long incarnation = sharing.stream()
                    .mapToLong(ConnectedInstances::incarnation)
                    .max()
                    .orElseThrow();
            Instance known = gone.get(addresses);
            Instance instance = known != null && known.continuesWith(incarnation) ? known : new Instance();
            gone.remove(addresses, instance);
            listed.put(addresses, instance);
            // Of several instances at the same addresses, the first one gives the weight.
            instance.update(sharing.get(0), incarnation, list);
        });
        instances = listed;
        gone.values().forEach(Instance::close);
        isUpdating = false;
    }

    private static Map<Set<SocketAddress>, List<EquivalentAddressGroup>> byAddresses(
            List<EquivalentAddressGroup> groups) {
        return groups.stream()
                .collect(Collectors.groupingBy(
                        group -> Set.copyOf(group.getAddresses()), LinkedHashMap::new, Collectors.toList()));
    }

    private static long incarnation(EquivalentAddressGroup group) {
        return Objects.requireNonNullElse(group.getAttributes().get(INCARNATION), 0L);
    }

    /** Closes all connections when their calls have ended. */
    void clear() {
        instances.values().forEach(Instance::close);
        instances = Map.of();
    }

    boolean isEmpty() {
        return instances.isEmpty();
    }

    /** Returns the instances that can take calls. */
    List<WeightedPicker.Share> ready() {
        return instances.values().stream()
                .filter(instance -> instance.state == ConnectivityState.READY)
                .map(instance -> new WeightedPicker.Share(instance.picker, instance.weight))
                .toList();
    }

    /** Returns a picker that fails calls with the error of the first instance. Empty unless there are instances, and all have failed. */
    Optional<SubchannelPicker> failure() {
        return instances.values().stream().allMatch(each -> each.state == ConnectivityState.TRANSIENT_FAILURE)
                ? instances.values().stream().findFirst().map(first -> first.picker)
                : Optional.empty();
    }

    /** One instance. It acts as the channel helper for its own {@code round_robin} policy. */
    private final class Instance extends ForwardingLoadBalancerHelper {
        private ConnectivityState state = ConnectivityState.CONNECTING;
        private SubchannelPicker picker = FixedPicker.WAIT;
        private int weight = 1;
        private long incarnation;
        private boolean isClosed;
        private final LoadBalancer policy = instancePolicy().newLoadBalancer(this);

        /**
         * Returns whether to keep the current connection. If a new process has registered at the address and the connection is not ready,
         * the connection is replaced, because gRPC's reconnect backoff grows to two minutes.
         */
        boolean continuesWith(long newestIncarnation) {
            return state == ConnectivityState.READY || newestIncarnation <= incarnation;
        }

        void update(EquivalentAddressGroup group, long newestIncarnation, ResolvedAddresses list) {
            weight = Objects.requireNonNullElse(group.getAttributes().get(WEIGHT), 1);
            incarnation = newestIncarnation;
            // The result can be ignored, because the policy only refuses an empty list.
            var unused = policy.acceptResolvedAddresses(list.toBuilder()
                    .setAddresses(GrpcVersion.failsWithGroups() ? split(group) : List.of(group))
                    .setLoadBalancingPolicyConfig(null)
                    .build());
        }

        void close() {
            isClosed = true;
            policy.shutdown();
        }

        @Override
        public void updateBalancingState(ConnectivityState newState, SubchannelPicker newPicker) {
            state = newState;
            picker = newPicker;
            if (!isUpdating && !isClosed) {
                onChange.run();
            }
        }

        @Override
        protected Helper delegate() {
            return channel;
        }
    }

    /**
     * Splits a group into one group per address. The instance then gets a connection at each of its addresses, and still the same
     * share of calls.
     */
    private static List<EquivalentAddressGroup> split(EquivalentAddressGroup group) {
        return group.getAddresses().stream()
                .map(address -> new EquivalentAddressGroup(address, group.getAttributes()))
                .toList();
    }

    private static LoadBalancerProvider instancePolicy() {
        LoadBalancerProvider found = LoadBalancerRegistry.getDefaultRegistry().getProvider(INSTANCE_POLICY);
        return Objects.requireNonNull(
                found,
                "gRPC has no policy " + INSTANCE_POLICY + "; in a packed JAR, merge the files in META-INF/services");
    }
}
