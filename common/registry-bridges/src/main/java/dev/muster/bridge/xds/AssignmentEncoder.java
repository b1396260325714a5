// SPDX-License-Identifier: Apache-2.0
package dev.muster.bridge.xds;

import com.google.common.net.InetAddresses;
import com.google.protobuf.ByteString;
import dev.muster.bridge.BridgeInstances;
import dev.muster.bridge.xds.v3.Address;
import dev.muster.bridge.xds.v3.ClusterLoadAssignment;
import dev.muster.bridge.xds.v3.LbEndpoint;
import dev.muster.bridge.xds.v3.Locality;
import dev.muster.bridge.xds.v3.LocalityLbEndpoints;
import dev.muster.bridge.xds.v3.SocketAddress;
import dev.muster.bridge.xds.v3.Weight;
import dev.muster.core.Limits;
import dev.muster.core.catalog.InstanceRecord;
import dev.muster.core.catalog.ServiceEntry;
import dev.muster.v1.Endpoint;
import dev.muster.v1.Instance;
import java.net.InetSocketAddress;
import java.util.Comparator;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Creates the assignment of a service: the addresses of the instances that take requests, grouped by locality. Clients reject an
 * assignment in which two endpoints have the same address, or one has a host name in place of an address; such instances are left out.
 * Confined to one thread.
 *
 * <p>Draining instances are left out, too. That is safe because gRPC does not cancel running calls when an endpoint disappears. If they
 * were listed with the health status DRAINING instead, a zone in which all instances drain would still get its share of calls.
 *
 * <p>gRPC knows weights only for localities, so for its clients the instances with one zone and weight are a locality.
 */
final class AssignmentEncoder {
    /**
     * The maximum number of endpoints in an assignment. An assignment of this size has 2 MB, within the 4 MB that clients accept, and the
     * sum of its weights stays below 2^31, as Java clients require.
     */
    static final int MAX_ENDPOINTS = 32_000;

    /**
     * An assignment with one unreachable endpoint, sent to gRPC for Java instead of an empty one. That client drops its connections
     * only in favor of other healthy endpoints. No server can listen on port 0, so calls fail at once, or wait if they are
     * wait-for-ready. The endpoint has its own locality, so that the client shares no state between it and instances.
     */
    static final ByteString NOWHERE = ClusterLoadAssignment.newBuilder()
            .addEndpoints(LocalityLbEndpoints.newBuilder()
                    .setLocality(Locality.newBuilder().setSubZone("no-instance"))
                    .setLoadBalancingWeight(Weight.newBuilder().setValue(1))
                    .addLbEndpoints(encode("127.0.0.1", 0, 1)))
            .build()
            .toByteString();

    private static final String GRPC = "grpc";

    private final ClientKind client;
    private final Consumer<String> onHostName;
    private final Map<Locality, LocalityLbEndpoints.Builder> localities =
            new TreeMap<>(Comparator.comparing(Locality::getZone).thenComparing(Locality::getSubZone));
    private final Set<InetSocketAddress> addresses = new HashSet<>();

    private AssignmentEncoder(ClientKind client, Consumer<String> onHostName) {
        this.client = client;
        this.onHostName = onHostName;
    }

    /**
     * Returns the encoded assignment without its cluster name, because clients use different names for the same service. The result is
     * empty if the service has no instances.
     *
     * @param onHostName receives the host of each instance that is left out because it has no address
     */
    static ByteString endpoints(@Nullable ServiceEntry service, ClientKind client, Consumer<String> onHostName) {
        AssignmentEncoder assignment = new AssignmentEncoder(client, onHostName);
        if (service != null) {
            assignment.addInstances(service);
        }
        ClusterLoadAssignment.Builder encoded = ClusterLoadAssignment.newBuilder();
        assignment.localities.values().forEach(encoded::addEndpoints);
        return encoded.build().toByteString();
    }

    /** Returns the resource with these {@link #endpoints}, for a client that has asked by this name. */
    static ByteString named(String name, ByteString endpoints) {
        // Concatenating encoded Protobuf messages merges their fields.
        return ResourceType.ASSIGNMENT.encode(ClusterLoadAssignment.newBuilder()
                .setClusterName(name)
                .build()
                .toByteString()
                .concat(endpoints));
    }

    private void addInstances(ServiceEntry service) {
        for (InstanceRecord record : service.unordered()) {
            if (record.serving()) {
                Instance instance = record.toInstance();
                if (BridgeInstances.takesRequests(instance) && addresses.size() < MAX_ENDPOINTS) {
                    add(instance);
                }
            }
        }
    }

    private void add(Instance instance) {
        Endpoint endpoint = endpoint(instance);
        if (!InetAddresses.isInetAddress(endpoint.getHost())) {
            onHostName.accept(endpoint.getHost());
        } else if (addresses.add(
                new InetSocketAddress(InetAddresses.forString(endpoint.getHost()), endpoint.getPort()))) {
            LocalityLbEndpoints.Builder group = localities.computeIfAbsent(
                    locality(instance), name -> LocalityLbEndpoints.newBuilder().setLocality(name));
            group.getLoadBalancingWeightBuilder()
                    .setValue(group.getLoadBalancingWeight().getValue() + instance.getWeight());
            group.addLbEndpoints(encode(endpoint.getHost(), endpoint.getPort(), instance.getWeight()));
        }
    }

    private static LbEndpoint encode(String address, int port, int weight) {
        return LbEndpoint.newBuilder()
                .setEndpoint(dev.muster.bridge.xds.v3.Endpoint.newBuilder()
                        .setAddress(Address.newBuilder()
                                .setSocketAddress(SocketAddress.newBuilder()
                                        .setAddress(address)
                                        .setPortValue(port))))
                .setLoadBalancingWeight(Weight.newBuilder().setValue(weight))
                .build();
    }

    /**
     * Returns the locality of an instance: its zone, and for gRPC a sub-zone per weight, because gRPC calls all endpoints of a locality
     * equally often (gRFC A27). It depends on no other instance, because gRPC reconnects to an endpoint that moves to another locality.
     */
    private Locality locality(Instance instance) {
        Locality.Builder locality = Locality.newBuilder().setZone(instance.getZone());
        if (client == ClientKind.GRPC && instance.getWeight() != Limits.DEFAULT_WEIGHT) {
            locality.setSubZone("weight-" + instance.getWeight());
        }
        return locality.build();
    }

    /** Returns the first gRPC endpoint, or else the main endpoint. */
    private static Endpoint endpoint(Instance instance) {
        return instance.getEndpointsList().stream()
                .filter(endpoint -> endpoint.getProtocol().equals(GRPC))
                .findFirst()
                .orElseGet(() -> BridgeInstances.mainEndpoint(instance));
    }
}
