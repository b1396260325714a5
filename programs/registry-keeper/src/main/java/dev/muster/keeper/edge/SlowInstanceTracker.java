// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.edge;

import dev.muster.client.InstanceKey;
import dev.muster.client.InstanceStatus;
import dev.muster.client.ServiceInstance;
import dev.muster.client.ServiceSnapshot;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Tracks the busy instances of this keeper: those that are DOWN only because their readiness probes time out. A route
 * that has no other instance uses them, so that calls wait instead of failing. No I/O; not thread-safe.
 *
 * <p>A busy unit leaves the route when another instance is up, when its probe fails in another way, and when it exits,
 * is stopped, is drained, has the weight 0 or is in maintenance. A restarted keeper does not know why a unit was not
 * ready. So until a probe fails for another reason than a timeout, the unit counts as busy unless the route is already
 * empty.
 */
final class SlowInstanceTracker {
    private Set<InstanceKey> busy = Set.of();

    /** Recomputes the busy instances. {@code hasUpstreams} says whether the route's current file has any upstream. */
    void update(ServiceSnapshot list, Map<InstanceKey, Readiness> own, boolean hasUpstreams) {
        busy = list.all().stream()
                .filter(listed -> isBusy(listed, own.getOrDefault(listed.key(), Readiness.UNAVAILABLE), hasUpstreams))
                .map(ServiceInstance::key)
                .collect(Collectors.toSet());
    }

    /**
     * Returns the instances that are UP, and those that are DOWN only because their probes time out. An instance that
     * is drained or in maintenance has the status DRAINING, and so is never included.
     */
    List<ServiceInstance> withServing(ServiceSnapshot list) {
        return list.all().stream()
                .filter(listed -> listed.status() == InstanceStatus.UP
                        || (listed.status() == InstanceStatus.DOWN && busy.contains(listed.key())))
                .toList();
    }

    private boolean isBusy(ServiceInstance listed, Readiness readiness, boolean hasUpstreams) {
        return switch (readiness) {
            case BUSY -> true;
            case POSSIBLY_BUSY -> hasUpstreams;
            // An instance that was slow and is ready again stays in the set until the registry lists its recovery or
            // its successor. If a ready unit is DOWN and was not in the set, an operator has set that status.
            case READY -> listed.status() == InstanceStatus.DOWN && busy.contains(listed.key());
            case UNAVAILABLE -> false;
        };
    }
}
