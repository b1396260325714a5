// SPDX-License-Identifier: Apache-2.0
package dev.muster.sync.mirror;

import dev.muster.client.ServiceInstance;
import dev.muster.core.name.ServiceName;
import dev.muster.sync.sites.SiteFailure;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Gives a mirror the services and instances of another site, which is a Muster or a Kubernetes cluster. All service
 * names are the ones used at that site, not those of the local copies. Not thread-safe.
 */
interface RemoteSite {
    /** Reports each changed service to {@code changed}. */
    void poll(long now, Consumer<ServiceName> changed);

    /** Runs periodic work that depends only on time. */
    default void sweep(long now) {}

    /** Follows a service until {@link #forget}, also if it is empty. */
    default void pin(ServiceName service) {}

    default void forget(ServiceName service) {}

    /**
     * Returns the instances of a service as they were last received. An empty result means that the service is empty
     * only if {@link #confirmedAt} is recent.
     */
    List<ServiceInstance> known(ServiceName service);

    /** Whether the last listing of the site's services contained this one. */
    boolean wasListed(ServiceName service);

    /** Returns when the list was last known to be current, or {@link FollowedCluster#NEVER}. */
    long confirmedAt(ServiceName service, long now);

    /**
     * Returns the last time at which the site is known to have answered, apart from the confirmations of single
     * services, or {@link FollowedCluster#NEVER}.
     */
    long answeredAt();

    /** Whether an instance that is missing from the confirmed list may be treated as removed. */
    default boolean allowsRemovals(ServiceName service) {
        return true;
    }

    /** Returns the guard that delays removals after a restore; empty for a site whose restores cannot be detected. */
    default Optional<RestoreGuard> restores() {
        return Optional.empty();
    }

    /** Whether the instances probably serve while there is no contact. */
    boolean servesWithoutContact();

    /** Selects the copies whose originals take requests. */
    List<ServiceInstance> takingRequests(ServiceName service, List<ServiceInstance> copies);

    /** Returns a test whether a copy stands for the same process as one of these local instances. */
    default Predicate<ServiceInstance> duplicates(List<ServiceInstance> own) {
        return copy -> false;
    }

    /** Returns why the site does not answer, if that is known. */
    Optional<SiteFailure> failure(Set<ServiceName> followed, long now);

    /** Returns why new services have not been found for a long time, while the known ones are current. */
    default Optional<SiteFailure> lastingListingFailure(long now) {
        return Optional.empty();
    }

    /** Describes what is not copied although there is contact. */
    Optional<String> omission(Set<ServiceName> followed, long now);
}
