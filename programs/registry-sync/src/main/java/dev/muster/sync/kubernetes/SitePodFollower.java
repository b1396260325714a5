// SPDX-License-Identifier: Apache-2.0
package dev.muster.sync.kubernetes;

import com.google.common.net.InetAddresses;
import dev.muster.client.Endpoint;
import dev.muster.client.ServiceInstance;
import dev.muster.config.site.MirrorNames;
import dev.muster.core.name.ServiceName;
import dev.muster.sync.sites.Site;
import dev.muster.sync.sites.SiteFailure;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The pods of one site. Each namespace is followed on its own, so one that fails stops no other. Confined to the thread
 * that polls; never blocks.
 *
 * <p>While the API server or its etcd is unavailable, the pods stay served as last seen, even if a mirror restarts or
 * takes over. Of a Service with more than 16 ports, 16 are copied. Slices of the type {@code FQDN} are ignored. A
 * Service that a failover rule names and that has no ready pod is reported as a problem of the site only while that
 * Service exists in Kubernetes.
 */
public final class SitePodFollower {
    private final Map<String, NamespaceFollower> followers = new LinkedHashMap<>();
    private final SliceBudget budget;

    public SitePodFollower(Site site, KubernetesApi api, SliceBudget budget) {
        this.budget = budget;
        namespaces(site)
                .forEach(namespace -> followers.put(namespace, new NamespaceFollower(site, namespace, api, budget)));
    }

    /** Returns the namespaces to list. A pattern requires all namespaces, because the API has no patterns for them. */
    static List<String> namespaces(Site site) {
        List<String> named = site.services().patterns().stream()
                .map(pattern -> pattern.substring(0, pattern.indexOf('/')))
                .distinct()
                .toList();
        return named.stream().anyMatch(namespace -> namespace.endsWith("*"))
                ? List.of(KubernetesApi.EVERYWHERE)
                : named;
    }

    /** Returns host and port in canonical form. Java and Kubernetes format IPv6 addresses differently. */
    public static String address(Endpoint endpoint) {
        String host = endpoint.host();
        boolean isIpv6 = host.contains(":") && !host.contains("%") && InetAddresses.isInetAddress(host);
        return (isIpv6 ? InetAddresses.toAddrString(InetAddresses.forString(host)) : host) + ":" + endpoint.port();
    }

    /** Returns a warning if the pods share no endpoint name with the own instances in the list of the local service. */
    public static Optional<String> portMismatch(
            ServiceName service, List<ServiceInstance> pods, List<ServiceInstance> listed) {
        Set<String> ofPods = endpointNames(pods);
        Set<String> own = endpointNames(listed);
        if (ofPods.isEmpty() || own.isEmpty() || !Collections.disjoint(ofPods, own)) {
            return Optional.empty();
        }
        return Optional.of("the pods of " + service + " have the endpoints " + ofPods + " and its own instances " + own
                + ", so a caller that names one gets only a part of the service; rename the port of the Service");
    }

    private static Set<String> endpointNames(List<ServiceInstance> instances) {
        return instances.stream()
                .filter(instance -> MirrorNames.origin(instance.metadata()).isEmpty())
                .flatMap(instance -> instance.endpoints().stream())
                .map(Endpoint::name)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    public SliceBudget budget() {
        return budget;
    }

    /** Reports each changed Service to {@code changed}. The time is in milliseconds, and begins at 0. */
    public void poll(long now, Consumer<ServiceName> changed) {
        followers.values().forEach(follower -> follower.poll(now, changed));
    }

    /** Returns the pods as they were last seen. An empty list proves nothing without {@link #confirmedAt}. */
    public List<ServiceInstance> of(ServiceName service) {
        return follower(service)
                .map(follower -> follower.services().get(service))
                .orElse(ServicePods.NONE)
                .instances();
    }

    /** Whether the Service had a slice when it was last seen. A Service without pods still has one. */
    public boolean hasService(ServiceName service) {
        return follower(service)
                .filter(follower -> follower.services().containsKey(service))
                .isPresent();
    }

    /** Returns when the pods of this Service, or its absence, were last known to be current. */
    public OptionalLong confirmedAt(ServiceName service) {
        return follower(service).map(NamespaceFollower::confirmedAt).orElse(OptionalLong.empty());
    }

    /** Returns the last time at which the pods of any namespace were known to be current. */
    public OptionalLong lastContact() {
        return followers.values().stream()
                .flatMapToLong(follower -> follower.confirmedAt().stream())
                .max();
    }

    public Optional<SiteFailure> failure() {
        return followers.values().stream()
                .flatMap(follower -> follower.failure().stream())
                .findFirst();
    }

    /** Describes the first namespace or Service that is not copied completely, or was not confirmed after {@code due}. */
    public Optional<String> omission(long due) {
        Collection<NamespaceFollower> all = followers.values();
        boolean isEmpty = all.stream()
                .allMatch(each ->
                        each.confirmedAt().isPresent() && each.services().isEmpty());
        return Stream.concat(
                        all.stream().map(each -> each.delay(due)),
                        all.stream()
                                .flatMap(each -> each.services().values().stream())
                                .map(ServicePods::omission))
                .flatMap(Optional::stream)
                .findFirst()
                .or(() -> isEmpty
                        ? Optional.of("it has no Service that 'services' and 'labels' select")
                        : Optional.empty());
    }

    private Optional<NamespaceFollower> follower(ServiceName service) {
        return Optional.ofNullable(followers.get(
                followers.containsKey(KubernetesApi.EVERYWHERE) ? KubernetesApi.EVERYWHERE : service.namespace()));
    }
}
