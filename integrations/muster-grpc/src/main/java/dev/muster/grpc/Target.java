// SPDX-License-Identifier: Apache-2.0
package dev.muster.grpc;

import dev.muster.client.Endpoint;
import dev.muster.client.ServiceInstance;
import dev.muster.client.ServiceSnapshot;
import io.grpc.Attributes;
import io.grpc.EquivalentAddressGroup;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.URI;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The service and the instances that a channel connects to. Immutable.
 *
 * @param namespace empty for the default namespace of the client
 * @param service the name of the service
 * @param endpoint the name of the endpoint to use; empty for the first one with the protocol {@code grpc}
 * @param zone the preferred zone; empty for none
 * @param hostAuthority whether each instance has its own host and port as authority, in place of the name of the service
 */
record Target(String namespace, String service, String endpoint, String zone, boolean hostAuthority) {
    private static final String PROTOCOL = "grpc";

    /** The endpoint of an instance that gets calls, and the weight of that instance. */
    record Destination(Endpoint endpoint, int weight) {
        String host() {
            return endpoint.host();
        }
    }

    static Target parse(URI uri) {
        String[] names = uri.getPath() == null ? new String[0] : uri.getPath().split("/", -1);
        boolean valid = uri.getAuthority() == null
                && (names.length == 2 || names.length == 3)
                && !names[names.length - 1].isEmpty();
        if (!valid) {
            throw invalid(uri);
        }
        String endpoint = "";
        String zone = "";
        boolean hostAuthority = false;
        for (String option :
                uri.getQuery() == null ? new String[0] : uri.getQuery().split("&", -1)) {
            String[] sides = option.split("=", 2);
            if (sides.length == 2 && sides[0].equals("endpoint")) {
                endpoint = sides[1];
            } else if (sides.length == 2 && sides[0].equals("zone")) {
                zone = sides[1];
            } else if (option.equals("authority=host")) {
                hostAuthority = true;
            } else {
                throw invalid(uri);
            }
        }
        return new Target(names.length == 3 ? names[1] : "", names[names.length - 1], endpoint, zone, hostAuthority);
    }

    private static IllegalArgumentException invalid(URI uri) {
        return new IllegalArgumentException(uri + " (expected: muster:///SERVICE or muster:///NAMESPACE/SERVICE,"
                + " with ?endpoint=NAME&zone=NAME&authority=host if needed)");
    }

    /** Returns the serving instances with a weight: of the preferred zone, or of all if none of them is there. */
    Stream<Destination> destinations(ServiceSnapshot list) {
        List<ServiceInstance> all = list.serving().stream()
                .filter(instance -> instance.weight() > 0)
                .toList();
        List<ServiceInstance> near =
                all.stream().filter(instance -> instance.zone().equals(zone)).toList();
        return (zone.isEmpty() || near.isEmpty() ? all : near)
                .stream()
                        .flatMap(instance ->
                                endpointOf(instance).map(found -> new Destination(found, instance.weight())).stream());
    }

    private Optional<Endpoint> endpointOf(ServiceInstance instance) {
        return instance.endpoints().stream()
                .filter(each -> endpoint.isEmpty()
                        ? each.protocol().equals(PROTOCOL)
                        : each.name().equals(endpoint))
                .findFirst();
    }

    /** Describes an instance to gRPC, which connects to one of the addresses. */
    EquivalentAddressGroup group(Destination of, List<InetAddress> addresses) {
        Attributes.Builder attributes = Attributes.newBuilder().set(WeightedBalancer.WEIGHT, of.weight());
        if (hostAuthority) {
            attributes.set(
                    EquivalentAddressGroup.ATTR_AUTHORITY_OVERRIDE,
                    of.endpoint().address());
        }
        return new EquivalentAddressGroup(
                addresses.stream()
                        .<SocketAddress>map(address ->
                                new InetSocketAddress(address, of.endpoint().port()))
                        .toList(),
                attributes.build());
    }

    /** Describes the missing endpoint for an error message. */
    String missingEndpoint() {
        return endpoint.isEmpty()
                ? "an endpoint with the protocol grpc; name another one with ?endpoint=NAME"
                : "an endpoint named " + endpoint;
    }

    @Override
    public String toString() {
        return (namespace.isEmpty() ? "" : namespace + "/") + service;
    }
}
