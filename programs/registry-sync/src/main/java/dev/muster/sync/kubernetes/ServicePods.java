// SPDX-License-Identifier: Apache-2.0
package dev.muster.sync.kubernetes;

import com.google.common.base.Ascii;
import dev.muster.client.Endpoint;
import dev.muster.client.InstanceKey;
import dev.muster.client.InstanceStatus;
import dev.muster.client.ServiceInstance;
import dev.muster.core.Limits;
import dev.muster.core.name.ServiceName;
import dev.muster.sync.sites.KubernetesSettings;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The instances of one Service. Immutable.
 *
 * @param instances ordered by id, which can be longer than the registry permits
 * @param omission a message about the first pods or ports that cannot be copied; empty if all can
 */
record ServicePods(List<ServiceInstance> instances, Optional<String> omission) {
    static final ServicePods NONE = new ServicePods(List.of(), Optional.empty());

    private static final String NODE_KEY = "kubernetes.node";
    private static final Set<String> PROTOCOL_NAMES = Set.of("http", "https", "grpc");
    private static final Pattern PROTOCOL = Pattern.compile("(?!.*\\.\\.)[a-z0-9]([a-z0-9._-]{0,61}[a-z0-9])?");

    /** The precedence of statuses for two entries of the same pod. DRAINING wins, because no pod returns from terminating. */
    private static final List<InstanceStatus> SAME_POD =
            List.of(InstanceStatus.DRAINING, InstanceStatus.UP, InstanceStatus.STARTING);

    /** The precedence of statuses for a pod and its successor of the same name. The first one wins. */
    private static final List<InstanceStatus> SAME_NAME =
            List.of(InstanceStatus.UP, InstanceStatus.STARTING, InstanceStatus.DRAINING);

    private record Pod(String id, Slice.Target target, List<Slice.Port> ports) {
        Pod or(Pod other, List<InstanceStatus> order) {
            return order.indexOf(other.target.status()) < order.indexOf(target.status()) ? other : this;
        }

        Pod merge(Pod other) {
            return new Pod(id, or(other, SAME_POD).target, usable(Stream.concat(ports.stream(), other.ports.stream())));
        }
    }

    /** Converts all slices of the Service to instances. */
    static ServicePods of(ServiceName service, List<Slice> slices, KubernetesSettings.Family family) {
        List<Slice> ofFamily = slices.stream()
                .filter(slice -> slice.addressType().equalsIgnoreCase(family.name()))
                .toList();
        if (ofFamily.isEmpty()) {
            return new ServicePods(
                    List.of(),
                    slices.stream()
                            .filter(slice -> slice.addressType().matches("IPv[46]")
                                    && !slice.targets().isEmpty())
                            .findFirst()
                            .map(other -> service + " has only addresses of " + other.addressType()
                                    + "; change 'family', or do not select it"));
        }
        List<ServiceInstance> instances = new ArrayList<>();
        List<String> omissions = new ArrayList<>();
        for (Pod pod : pods(ofFamily)) {
            if (!pod.ports().isEmpty()) {
                instances.add(instance(service, pod));
            } else if (pod.target().status() == InstanceStatus.UP) {
                omissions.add(service + "/" + pod.id()
                        + " has no port, and is not copied; check the targetPort of the Service, or do not select it");
            }
            if (pod.ports().size() > Limits.MAX_ENDPOINTS) {
                omissions.add(service + " has " + pod.ports().size() + " ports, of which only " + Limits.MAX_ENDPOINTS
                        + " are copied; divide the Service");
            }
        }
        return new ServicePods(List.copyOf(instances), omissions.stream().findFirst());
    }

    private static Collection<Pod> pods(List<Slice> slices) {
        Map<String, Pod> byUid = new LinkedHashMap<>();
        for (Slice slice : slices) {
            List<Slice.Port> ports = usable(slice.ports().stream());
            String lowestPort = ports.stream()
                    .map(Slice.Port::number)
                    .min(Integer::compare)
                    .map(number -> ":" + number)
                    .orElse("");
            for (Slice.Target target : slice.targets()) {
                String id = target.pod().isEmpty() ? target.address() + lowestPort : target.pod();
                byUid.merge(id + "/" + target.uid(), new Pod(id, target, ports), Pod::merge);
            }
        }
        Map<String, Pod> byId = new TreeMap<>();
        byUid.values().forEach(pod -> byId.merge(pod.id(), pod, (one, other) -> one.or(other, SAME_NAME)));
        return byId.values();
    }

    /** Returns the ports that have a valid number; of several with the same name, only the first. */
    private static List<Slice.Port> usable(Stream<Slice.Port> ports) {
        Map<String, Slice.Port> byName = new LinkedHashMap<>();
        ports.filter(port -> port.number() > 0 && port.number() <= Limits.MAX_PORT)
                .forEach(port -> byName.putIfAbsent(name(port), port));
        return List.copyOf(byName.values());
    }

    private static ServiceInstance instance(ServiceName service, Pod pod) {
        Slice.Target target = pod.target();
        return ServiceInstance.of(InstanceKey.of(service.namespace(), service.service(), pod.id()))
                .endpoints(pod.ports().stream()
                        .limit(Limits.MAX_ENDPOINTS)
                        .map(port -> new Endpoint(name(port), protocol(port), target.address(), port.number()))
                        .toList())
                .zone(target.zone())
                .status(target.status())
                .metadata(target.node().isEmpty() ? Map.of() : Map.of(NODE_KEY, target.node()));
    }

    private static String name(Slice.Port port) {
        return port.name().isEmpty() ? "http" : port.name();
    }

    private static String protocol(Slice.Port port) {
        String declared = Ascii.toLowerCase(
                port.appProtocol().substring(port.appProtocol().lastIndexOf('/') + 1));
        if (PROTOCOL.matcher(declared).matches()) {
            return declared;
        }
        String transport = port.transport().isEmpty() ? "tcp" : Ascii.toLowerCase(port.transport());
        return transport.equals("tcp") && PROTOCOL_NAMES.contains(name(port)) ? name(port) : transport;
    }
}
