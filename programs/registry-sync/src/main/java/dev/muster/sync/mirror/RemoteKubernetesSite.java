// SPDX-License-Identifier: Apache-2.0
package dev.muster.sync.mirror;

import dev.muster.client.InstanceStatus;
import dev.muster.client.ServiceInstance;
import dev.muster.config.check.ServicePatterns;
import dev.muster.core.name.ServiceName;
import dev.muster.sync.kubernetes.SitePodFollower;
import dev.muster.sync.sites.MirrorSettings;
import dev.muster.sync.sites.Site;
import dev.muster.sync.sites.SiteFailure;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The {@link RemoteSite} for a Kubernetes cluster. Not thread-safe. */
final class RemoteKubernetesSite implements RemoteSite {
    private static final SiteFailure SILENCE = new SiteFailure("the API server sends no current list", false);

    private static final long REVIEW_MILLIS = 5_000;
    private static final int MAX_NAMED = 5;

    private final Site site;
    private final MirrorSettings sites;
    private final SitePodFollower pods;
    private final FollowedCluster local;
    private final MirrorLog log;

    private long nextReview;

    RemoteKubernetesSite(Site site, MirrorSettings sites, SitePodFollower pods, FollowedCluster local, MirrorLog log) {
        this.site = site;
        this.sites = sites;
        this.pods = pods;
        this.local = local;
        this.log = log;
    }

    /** Periodically warns of problems that do not prevent copying: low memory and mismatched port names. */
    @Override
    public void sweep(long now) {
        if (now < nextReview) {
            return;
        }
        nextReview = now + REVIEW_MILLIS;
        pods.budget().warning().ifPresent(text -> log.warn("memory", text, now));
        local.services()
                .filter(service -> sites.ruleOf(service).isPresent())
                .flatMap(service ->
                        SitePodFollower.portMismatch(service, pods.of(service), local.known(service)).stream())
                .limit(MAX_NAMED)
                .reduce((one, other) -> one + "; " + other)
                .ifPresent(text -> log.warn("ports of the site " + site.name(), text, now));
    }

    @Override
    public void poll(long now, Consumer<ServiceName> changed) {
        pods.poll(now, changed);
    }

    @Override
    public List<ServiceInstance> known(ServiceName service) {
        return pods.of(service).stream().map(InstanceCopier::withFittingId).toList();
    }

    @Override
    public boolean wasListed(ServiceName service) {
        return !pods.of(service).isEmpty();
    }

    @Override
    public long confirmedAt(ServiceName service, long now) {
        return pods.confirmedAt(service).orElse(FollowedCluster.NEVER);
    }

    @Override
    public long answeredAt() {
        return pods.lastContact().orElse(FollowedCluster.NEVER);
    }

    /** Returns true, because pods keep serving while the Kubernetes control plane is unavailable. */
    @Override
    public boolean servesWithoutContact() {
        return true;
    }

    @Override
    public List<ServiceInstance> takingRequests(ServiceName service, List<ServiceInstance> copies) {
        return copies.stream()
                .filter(copy -> copy.status() == InstanceStatus.UP)
                .toList();
    }

    /**
     * Matches the pods that share an address with a local instance, because a pod can also register itself. That
     * instance counts with any status, so that its drain stays effective.
     */
    @Override
    public Predicate<ServiceInstance> duplicates(List<ServiceInstance> own) {
        Set<String> taken = own.stream()
                .flatMap(instance -> instance.endpoints().stream())
                .map(SitePodFollower::address)
                .collect(Collectors.toSet());
        return copy -> copy.endpoints().stream().map(SitePodFollower::address).anyMatch(taken::contains);
    }

    @Override
    public Optional<SiteFailure> failure(Set<ServiceName> followed, long now) {
        return pods.failure().or(() -> now < SiteCopyPolicy.CONTACT_MILLIS ? Optional.empty() : Optional.of(SILENCE));
    }

    @Override
    public Optional<String> omission(Set<ServiceName> followed, long now) {
        return pods.omission(now - SiteCopyPolicy.CONTACT_MILLIS).or(this::namedWithoutReadyPod);
    }

    /**
     * Returns a message about the Services without a ready pod, among those that the configuration file names without a
     * wildcard. A Service that only a pattern selects is not reported, because it may scale to zero. A name in a
     * failover rule counts only if the Service exists, because the rule can be meant for another site.
     */
    private Optional<String> namedWithoutReadyPod() {
        Stream<ServiceName> ofRules = sites.failover().stream()
                .flatMap(rule -> exactNames(rule.services()))
                .filter(pods::hasService);
        return Stream.concat(exactNames(site.services()), ofRules)
                .distinct()
                .filter(service -> pods.confirmedAt(service).isPresent()
                        && takingRequests(service, pods.of(service)).isEmpty())
                .map(ServiceName::toString)
                .reduce((one, other) -> one + ", " + other)
                .map(names -> "no pod is ready in " + names
                        + "; if that is intended, use a pattern in the file instead of the name");
    }

    private static Stream<ServiceName> exactNames(ServicePatterns services) {
        return services.patterns().stream()
                .filter(pattern -> !pattern.contains("*"))
                .map(pattern -> pattern.split("/", 2))
                .map(name -> new ServiceName(name[0], name[1]));
    }
}
