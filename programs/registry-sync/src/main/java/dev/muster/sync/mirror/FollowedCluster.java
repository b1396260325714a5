// SPDX-License-Identifier: Apache-2.0
package dev.muster.sync.mirror;

import dev.muster.client.MusterException;
import dev.muster.client.ServiceInstance;
import dev.muster.client.ServiceSnapshot;
import dev.muster.client.ServiceSummary;
import dev.muster.client.ServiceView;
import dev.muster.config.check.CheckResult;
import dev.muster.core.name.ServiceName;
import dev.muster.sync.follow.ServiceFollower;
import dev.muster.sync.sites.MirrorSettings;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** What a mirror knows of one cluster, the local one or that of another site. Not thread-safe. */
final class FollowedCluster {
    /** A time long before the start of the mirror, which is time 0. Differences with it do not overflow. */
    static final long NEVER = Long.MIN_VALUE / 2;

    /**
     * The minimum pause between listings of all services. It is short because a failover may have to wait for a
     * listing: only listings show the instances whose expired lease the expiry budget holds.
     */
    private static final long LISTING_PAUSE_MILLIS = 1_000;

    private final ServiceFollower follower;
    private final HeldInstances held;
    private final Predicate<ServiceName> failsOver;
    private final MirrorLeases leases = new MirrorLeases();

    private @Nullable CompletableFuture<List<ServiceSummary>> listing;
    private Optional<MusterException> listingFailure = Optional.empty();
    private Set<ServiceName> listed = Set.of();
    private long listedAt = NEVER;

    FollowedCluster(Mirror.Connection cluster, Predicate<ServiceName> selection, MirrorSettings sites) {
        this.follower = new ServiceFollower(
                cluster.client(),
                () -> beginListing(cluster),
                selection.or(MirrorLeases.SERVICE::equals),
                LISTING_PAUSE_MILLIS);
        this.held = new HeldInstances(cluster.client(), this::list);
        this.failsOver = name -> sites.ruleOf(name).isPresent();
    }

    private CompletableFuture<List<ServiceSummary>> beginListing(Mirror.Connection cluster) {
        listing = cluster.lister().get();
        return listing;
    }

    /** Reports each service whose list or whose held instances have changed. */
    void poll(long now, Consumer<ServiceName> changed) {
        CompletableFuture<List<ServiceSummary>> running = listing;
        if (running != null && running.isDone()) {
            listing = null;
            listingFailure = CallFailures.of(running);
            if (listingFailure.isEmpty()) {
                listedAt = now;
                accept(running.join(), changed);
            }
        }
        pollLeases(changed);
        follower.poll(now, (view, list) -> {
            ServiceName service = new ServiceName(view.namespace(), view.service());
            if (!service.equals(MirrorLeases.SERVICE)) {
                changed.accept(service);
            }
        });
        held.poll(changed);
    }

    /**
     * Learns new mirror leases, and reports the services with copies that lack their owner entry. The list with a
     * changed copy can arrive before the list with its lease.
     */
    private void pollLeases(Consumer<ServiceName> changed) {
        if (list(MirrorLeases.SERVICE).map(leases::learn).orElse(false)) {
            services()
                    .filter(service -> list(service)
                            .filter(list -> !instances(list).equals(list.all()))
                            .isPresent())
                    .forEach(changed);
        }
    }

    private void accept(List<ServiceSummary> services, Consumer<ServiceName> changed) {
        Set<ServiceName> names = new HashSet<>();
        Map<ServiceName, ServiceSummary> withHeld = new LinkedHashMap<>();
        for (ServiceSummary summary : services) {
            ServiceName name = new ServiceName(summary.namespace(), summary.service());
            names.add(name);
            if (summary.held() > 0 && failsOver.test(name)) {
                withHeld.put(name, summary);
            }
        }
        listed = names;
        held.listed(withHeld, changed);
    }

    ServiceFollower follower() {
        return follower;
    }

    /** Returns the followed services, except the internal service that records the leases of mirrors. */
    Stream<ServiceName> services() {
        return follower.services().stream().filter(service -> !service.equals(MirrorLeases.SERVICE));
    }

    /** Returns the last list of a service, however old it is; empty if none has arrived. */
    Optional<ServiceSnapshot> list(ServiceName service) {
        return follower.view(service).flatMap(ServiceView::current);
    }

    /** Returns the known instances of a service. An empty list does not prove that the service is empty. */
    List<ServiceInstance> known(ServiceName service) {
        return list(service).map(this::instances).orElse(List.of());
    }

    /**
     * Returns the instances in a list from this cluster. The owner entry is restored in each one that a mirror has written and that
     * has lost it.
     */
    List<ServiceInstance> instances(ServiceSnapshot list) {
        return leases.mark(list);
    }

    /** Returns when a majority has last confirmed the list. */
    long confirmedAt(ServiceName service, long now) {
        return follower.view(service)
                .flatMap(ServiceView::knownAge)
                .map(age -> now - age.toMillis())
                .orElse(NEVER);
    }

    Optional<MusterException> problem(ServiceName service) {
        return follower.view(service).flatMap(ServiceView::problem);
    }

    /** Returns why one of these services cannot be followed. {@code subject} is the name for this cluster in the message. */
    Optional<String> omission(String subject, Stream<ServiceName> services) {
        if (follower.isFull()) {
            return Optional.of("too many services (expected: fewer than " + ServiceFollower.MAX_VIEWS
                    + " copied and failing over, from all sites together); select fewer");
        }
        return services.flatMap(service -> problem(service)
                        .filter(CallFailures::isRefusal)
                        .map(refusal -> subject + " does not send " + service + ": " + refusal.detail())
                        .stream())
                .findFirst();
    }

    boolean isDenied(ServiceName service) {
        return problem(service).filter(CallFailures::isDenial).isPresent();
    }

    /**
     * Selects from {@code instances}, which are instances of this service or copies of them, those that take requests.
     * An instance does not count if its lease has expired and is only held by the expiry budget, or if its check has
     * failed and a checker delays the status change.
     */
    List<ServiceInstance> takingRequests(ServiceName service, List<ServiceInstance> instances) {
        Set<String> doubtful = new HashSet<>(held.of(service));
        known(service).stream()
                .filter(each -> CheckResult.in(each.metadata())
                        .filter(CheckResult::waits)
                        .isPresent())
                .forEach(each -> doubtful.add(each.id()));
        return instances.stream()
                .filter(ServiceInstance::takesCalls)
                .filter(each -> !doubtful.contains(each.id()))
                .toList();
    }

    /** Whether the last listing that succeeded had this service. */
    boolean wasListed(ServiceName service) {
        return listed.contains(service);
    }

    long listedAt() {
        return listedAt;
    }

    Optional<MusterException> listingFailure() {
        return listingFailure;
    }
}
