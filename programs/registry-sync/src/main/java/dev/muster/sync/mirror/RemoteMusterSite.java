// SPDX-License-Identifier: Apache-2.0
package dev.muster.sync.mirror;

import dev.muster.client.ServiceInstance;
import dev.muster.core.name.ServiceName;
import dev.muster.sync.sites.SiteFailure;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/** The {@link RemoteSite} for another Muster cluster. Not thread-safe. */
final class RemoteMusterSite implements RemoteSite {
    private static final long MAX_LISTING_AGE_MILLIS = 60_000;

    private final FollowedCluster remote;
    private final FollowedCluster local;
    private final RestoreGuard restores = new RestoreGuard();

    RemoteMusterSite(FollowedCluster remote, FollowedCluster local) {
        this.remote = remote;
        this.local = local;
    }

    @Override
    public void poll(long now, Consumer<ServiceName> changed) {
        remote.poll(now, service -> {
            remote.list(service).ifPresent(list -> restores.saw(list.position(), now));
            changed.accept(service);
        });
    }

    @Override
    public void sweep(long now) {
        restores.advance(now);
        if (!remote.wasListed(MirrorLeases.SERVICE)) {
            // The site has no mirror, or the role may not read its leases.
            remote.follower().forget(MirrorLeases.SERVICE);
        }
    }

    @Override
    public void pin(ServiceName service) {
        remote.follower().pin(service);
    }

    @Override
    public void forget(ServiceName service) {
        remote.follower().forget(service);
    }

    @Override
    public List<ServiceInstance> known(ServiceName service) {
        return remote.known(service);
    }

    @Override
    public boolean wasListed(ServiceName service) {
        return remote.wasListed(service);
    }

    @Override
    public long confirmedAt(ServiceName service, long now) {
        return remote.confirmedAt(service, now);
    }

    @Override
    public long answeredAt() {
        return remote.services().allMatch(remote::isDenied) ? remote.listedAt() : FollowedCluster.NEVER;
    }

    @Override
    public boolean allowsRemovals(ServiceName service) {
        return restores.allowsRemovals(remote.list(service).orElseThrow().position());
    }

    @Override
    public Optional<RestoreGuard> restores() {
        return Optional.of(restores);
    }

    @Override
    public boolean servesWithoutContact() {
        return false;
    }

    @Override
    public List<ServiceInstance> takingRequests(ServiceName service, List<ServiceInstance> copies) {
        return remote.takingRequests(service, copies);
    }

    @Override
    public Optional<SiteFailure> failure(Set<ServiceName> followed, long now) {
        return remote.listingFailure()
                .or(() -> followed.stream()
                        .flatMap(service -> remote.problem(service).stream())
                        .findFirst())
                .map(cause -> CallFailures.isRefusal(cause)
                        ? new SiteFailure(SiteFailure.of(cause).text(), true)
                        : SiteFailure.of(cause));
    }

    @Override
    public Optional<SiteFailure> lastingListingFailure(long now) {
        return remote.listingFailure()
                .filter(any -> now - remote.listedAt() > MAX_LISTING_AGE_MILLIS)
                .map(SiteFailure::of);
    }

    @Override
    public Optional<String> omission(Set<ServiceName> followed, long now) {
        if (local.list(SiteReporter.REPORTS)
                .filter(list -> restores.isNewest(list.position()))
                .isPresent()) {
            return Optional.of("its endpoints lead to the local cluster (expected: those of another site)");
        }
        if (followed.isEmpty() && remote.follower().hasReportedAll(view -> false)) {
            return Optional.of("it has no service that 'services' selects and that the role of the mirror may read");
        }
        return remote.omission("it", followed.stream());
    }
}
