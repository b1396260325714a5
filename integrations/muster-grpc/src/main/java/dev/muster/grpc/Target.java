// SPDX-License-Identifier: Apache-2.0
package dev.muster.grpc;

import dev.muster.client.Endpoint;
import dev.muster.client.InstanceSelector;
import dev.muster.client.ServiceInstance;
import dev.muster.client.ServiceSnapshot;
import io.grpc.Attributes;
import io.grpc.EquivalentAddressGroup;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.URI;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The service and the instances that a channel connects to. Immutable.
 *
 * @param namespace empty for the default namespace of the client
 * @param service the name of the service
 * @param endpoint the name of the endpoint to use; empty for the first one with the protocol {@code grpc}
 * @param zone the preferred zone; empty for none
 * @param hostAuthority whether each instance has its own host and port as authority, in place of the name of the service
 * @param selector the instances that may get calls
 */
record Target(
        String namespace,
        String service,
        String endpoint,
        String zone,
        boolean hostAuthority,
        InstanceSelector selector) {
    private static final String PROTOCOL = "grpc";

    /** An instance that may get calls, and its endpoint for them. */
    record Destination(ServiceInstance instance, Endpoint endpoint) {
        String host() {
            return endpoint.host();
        }
    }

    /** Parses a target URI. {@code selectors} returns the selector of a service, for a target that names none. */
    static Target parse(URI uri, Function<String, InstanceSelector> selectors) {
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
        List<String> conditions = new ArrayList<>();
        for (String encoded :
                uri.getRawQuery() == null ? new String[0] : uri.getRawQuery().split("&", -1)) {
            // Do not decode "+" as a space, because versions contain it.
            String option = URLDecoder.decode(encoded.replace("+", "%2B"), StandardCharsets.UTF_8);
            String[] sides = option.split("=", 2);
            if (sides.length == 2 && sides[0].equals("endpoint")) {
                endpoint = sides[1];
            } else if (sides.length == 2 && sides[0].equals("zone")) {
                zone = sides[1];
            } else if (sides.length == 2 && sides[0].equals("selector")) {
                conditions.add(sides[1]);
            } else if (option.equals("authority=host")) {
                hostAuthority = true;
            } else {
                throw invalid(uri);
            }
        }
        String service = names[names.length - 1];
        InstanceSelector selector =
                conditions.isEmpty() ? selectors.apply(service) : InstanceSelector.parse(String.join(",", conditions));
        return new Target(names.length == 3 ? names[1] : "", service, endpoint, zone, hostAuthority, selector);
    }

    private static IllegalArgumentException invalid(URI uri) {
        return new IllegalArgumentException(uri + " (expected: muster:///SERVICE or muster:///NAMESPACE/SERVICE,"
                + " with ?endpoint=NAME&zone=NAME&selector=CONDITIONS&authority=host if needed)");
    }

    /** Returns the serving instances, in any zone, that have a positive weight and the endpoint that this target asks for. */
    Stream<Destination> destinations(ServiceSnapshot list) {
        return list.serving().stream()
                .filter(instance -> instance.weight() > 0)
                .flatMap(instance -> endpointOf(instance).map(found -> new Destination(instance, found)).stream());
    }

    /** Returns whether the destination is in the preferred zone. Without one, all destinations are preferred. */
    boolean prefers(Destination destination) {
        return zone.isEmpty() || destination.instance().zone().equals(zone);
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
        Attributes.Builder attributes = Attributes.newBuilder()
                .set(ConnectedInstances.WEIGHT, of.instance().weight())
                .set(ConnectedInstances.INCARNATION, of.instance().listing().incarnation());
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
