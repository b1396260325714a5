// SPDX-License-Identifier: Apache-2.0
package dev.muster.sync.mirror;

import dev.muster.client.ServiceInstance;
import dev.muster.config.site.SiteReport;
import dev.muster.core.name.ServiceName;
import dev.muster.sync.reconcile.InstanceValidator;
import dev.muster.sync.sites.MirrorSettings;
import dev.muster.sync.sites.Site;
import dev.muster.sync.sites.SiteFailure;
import java.util.Collections;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Decides which instances of one other site the local registry should list as copies. All service names are the ones
 * used at that site. Not thread-safe.
 *
 * <p>An error is never treated as an empty list. If the mirror may not read a service, the site is reported as
 * incompletely copied until the copies of that service are removed. A mirror that starts while a site is unreachable
 * counts {@code stale} from its own start. While the site is unreachable, the mirror repairs only the owner and the
 * other {@code muster.*} entries of a changed copy.
 */
final class SiteCopyPolicy {
    /** The age of a list at which the site counts as out of contact. A client needs up to 12 s to leave a node that hangs. */
    static final long CONTACT_MILLIS = 15_000;

    /** How the copies of a service are maintained. */
    private enum Phase {
        /** The copies equal the list of the site. */
        CURRENT,
        /** The site was restored: the copies follow its list, but none is removed. */
        RESTORED,
        /** This process has no current list, but its predecessor just had one: the copies stay, and count as current. */
        INHERITED,
        /** There is no contact: the copies stay. */
        KEPT,
        /** There has been no contact for too long, or the file does not select the service: the copies are removed. */
        DROPPED
    }

    private static final class Tracked {
        /** When the site last confirmed the service's instance list, or else when the service was first seen. */
        long since;

        /** The phases in which copies may have been written since the last sweep. */
        final Set<Phase> seen = EnumSet.noneOf(Phase.class);

        Tracked(long since) {
            this.since = since;
        }
    }

    private final Site site;
    private final long staleMillis;
    private final RemoteSite remote;
    private final FollowedCluster local;
    private final Map<ServiceName, Tracked> services = new LinkedHashMap<>();

    private long lastContact = FollowedCluster.NEVER;
    private long inheritedContact = FollowedCluster.NEVER;
    private boolean predecessorHadContact;
    private boolean hasStaleCopies;

    SiteCopyPolicy(Site site, MirrorSettings sites, RemoteSite remote, FollowedCluster local) {
        this.site = site;
        this.staleMillis = sites.staleOf(site).toMillis();
        this.remote = remote;
        this.local = local;
    }

    Site site() {
        return site;
    }

    /** Returns the services that the site has, or of which there are copies. */
    Set<ServiceName> services() {
        return Collections.unmodifiableSet(services.keySet());
    }

    /** Reports each service that has changed at the site. */
    void poll(long now, Consumer<ServiceName> changed) {
        remote.poll(now, service -> {
            track(service, now);
            changed.accept(service);
        });
    }

    /** Follows a service at both sites, if one of them has instances or copies. */
    void track(ServiceName service, long now) {
        if (!services.containsKey(service) && (!remote.known(service).isEmpty() || hasCopies(service))) {
            services.put(service, new Tracked(now));
            pin(service);
        }
    }

    private void pin(ServiceName service) {
        local.follower().pin(site.copyOf(service));
        if (site.selects(service)) {
            remote.pin(service);
        }
    }

    /** Adopts the epoch and the contact state from the report of the active mirror, while this one stands by. */
    void inherit(SiteReport report, long now) {
        remote.restores().ifPresent(guard -> guard.inherit(report.epoch()));
        predecessorHadContact = report.hasContact();
        if (predecessorHadContact) {
            inheritedContact = now;
        }
    }

    /** Reports each service whose copies have to change because time has passed. */
    void sweep(long now, Consumer<ServiceName> changed) {
        remote.sweep(now);
        hasStaleCopies = false;
        lastContact = Math.max(lastContact, remote.answeredAt());
        for (var all = services.entrySet().iterator(); all.hasNext(); ) {
            var entry = all.next();
            ServiceName service = entry.getKey();
            lastContact = Math.max(lastContact, remote.confirmedAt(service, now));
            Phase phase = phase(service, now);
            if (phase == Phase.DROPPED && site.selects(service) && hasCopies(service)) {
                hasStaleCopies = true;
            }
            boolean hasChanged = entry.getValue().seen.removeIf(earlier -> earlier != phase);
            if (isGone(service, phase)) {
                all.remove();
                remote.forget(service);
                local.follower().unpin(site.copyOf(service));
                changed.accept(service);
            } else {
                pin(service);
                if (hasChanged) {
                    changed.accept(service);
                }
            }
        }
    }

    private boolean isGone(ServiceName service, Phase phase) {
        boolean isOffered = site.selects(service) && remote.wasListed(service);
        return !isOffered && (phase == Phase.DROPPED || remote.known(service).isEmpty()) && !hasCopies(service);
    }

    private Phase phase(ServiceName service, long now) {
        Tracked tracked = services.get(service);
        if (tracked == null || !site.selects(service)) {
            return Phase.DROPPED;
        }
        Phase phase = phaseByAge(service, tracked, now);
        tracked.seen.add(phase);
        return phase;
    }

    private Phase phaseByAge(ServiceName service, Tracked tracked, long now) {
        long confirmed = remote.confirmedAt(service, now);
        tracked.since = Math.max(tracked.since, confirmed);
        if (now - confirmed < CONTACT_MILLIS) {
            return remote.allowsRemovals(service) ? Phase.CURRENT : Phase.RESTORED;
        }
        if (hasInheritedContact(now)) {
            return Phase.INHERITED;
        }
        long keptSince = Math.max(tracked.since, inheritedContact);
        return now - keptSince < staleMillis ? Phase.KEPT : Phase.DROPPED;
    }

    /**
     * Returns the copies that a service should have. Without contact, these are the copies that the local registry
     * already lists, which may be newer than the last list that this process has received from the site.
     */
    List<ServiceInstance> wanted(ServiceName service, long now) {
        return switch (phase(service, now)) {
            case CURRENT, RESTORED -> following(service);
            case INHERITED, KEPT -> listedCopies(service).toList();
            case DROPPED -> List.of();
        };
    }

    private List<ServiceInstance> following(ServiceName service) {
        List<ServiceInstance> copies = InstanceCopier.of(site, remote.known(service));
        // Check this after reading the list, because a list from after a restore can arrive in between.
        if (remote.allowsRemovals(service)) {
            return copies;
        }
        Set<String> ids = copies.stream().map(ServiceInstance::id).collect(Collectors.toSet());
        return Stream.concat(copies.stream(), listedCopies(service).filter(copy -> !ids.contains(copy.id())))
                .toList();
    }

    /** Returns what the site can contribute to the local service of the same name, which has these own instances. */
    SiteContribution offer(ServiceName service, List<ServiceInstance> own, long now) {
        Set<String> taken = own.stream().map(ServiceInstance::id).collect(Collectors.toSet());
        List<ServiceInstance> usable = remote.takingRequests(service, wanted(service, now)).stream()
                .filter(remote.duplicates(own).negate())
                .map(copy -> InstanceCopier.inService(service, site.name(), copy))
                .filter(copy -> !taken.contains(copy.id())
                        && InstanceValidator.problem(copy).isEmpty())
                .toList();
        return new SiteContribution(
                site.name(), phase(service, now) != Phase.KEPT || remote.servesWithoutContact(), usable);
    }

    /** Returns why a local service that still has too few instances has lost its failover copies from this site. */
    String whyWithdrawn(ServiceName service, long now) {
        long confirmed = services.containsKey(service) ? remote.confirmedAt(service, now) : lastContact;
        if (now - confirmed >= CONTACT_MILLIS) {
            return site.name() + " sends no current list";
        }
        return remote.takingRequests(service, wanted(service, now)).isEmpty()
                ? site.name() + " has none that takes requests"
                : "those of " + site.name() + " were removed or replaced here";
    }

    /** Whether the last sweep has found copies that are due for removal because of their age. */
    boolean hasStaleCopies() {
        return hasStaleCopies;
    }

    /** Whether removals wait, because the site was restored. */
    boolean isRestored() {
        return remote.restores().filter(RestoreGuard::isWaiting).isPresent();
    }

    private Stream<ServiceInstance> listedCopies(ServiceName service) {
        return local.known(site.copyOf(service)).stream()
                .filter(InstanceCopier::isCopy)
                .map(copy -> InstanceCopier.ownedBy(site, copy));
    }

    boolean hasCopies(ServiceName service) {
        return listedCopies(service).findAny().isPresent();
    }

    /** Returns when this process has last had a current list of the site. */
    long lastContact() {
        return lastContact;
    }

    boolean hasInheritedContact(long now) {
        return predecessorHadContact && now - inheritedContact < CONTACT_MILLIS;
    }

    String epoch() {
        return remote.restores().map(RestoreGuard::trusted).orElse("");
    }

    /** Whether there are copies that get calls as usual while there is no contact. */
    boolean servesWithoutContact() {
        return remote.servesWithoutContact() && services.keySet().stream().anyMatch(this::hasCopies);
    }

    /** Returns why the site does not answer, if that is known. */
    Optional<SiteFailure> failure(long now) {
        return remote.failure(services(), now);
    }

    /** Returns why no listing has succeeded for a long time. */
    Optional<SiteFailure> lastingListingFailure(long now) {
        return remote.lastingListingFailure(now);
    }

    /** Describes what is not copied although there is contact. */
    Optional<String> omission(long now) {
        return remote.omission(services(), now)
                .or(() -> local.omission(
                        "the local registry",
                        services().stream().flatMap(service -> Stream.of(site.copyOf(service), service))));
    }
}
