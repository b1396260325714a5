// SPDX-License-Identifier: Apache-2.0
package dev.muster.sync.reconcile;

import dev.muster.client.Change;
import dev.muster.client.InstanceKey;
import dev.muster.client.InstanceUpdate;
import dev.muster.client.MusterException;
import dev.muster.client.MusterException.Fate;
import dev.muster.client.MusterException.Reason;
import dev.muster.config.site.MirrorNames;
import dev.muster.core.name.ServiceName;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Enforces {@link ReconcileOption#KEEP_SERVICES} atomically with a batch of removals. For each affected service, the batch gets an empty update of
 * an instance that stays. The update changes nothing, but it fails the whole batch if another writer has removed or drained that
 * instance. Stateless.
 */
final class LastInstanceGuard {

    private LastInstanceGuard() {}

    /**
     * Reads the services that the removals affect, and returns for each service an empty update of an instance that stays.
     *
     * @param mayStopServing whether a remaining instance of any status is enough. If false, a service that loses an instance that is up
     *     must keep one that is up
     * @throws MusterException with the reason {@code CONFLICT} if a service has no suitable remaining instance
     */
    static List<Change> conditions(CatalogReader catalog, List<Step> removals, boolean mayStopServing) {
        Set<InstanceKey> removed = new HashSet<>();
        Map<ServiceName, Boolean> mustServe = new LinkedHashMap<>();
        for (Step step : removals) {
            removed.add(step.key());
            mustServe.merge(
                    RemovalGuard.serviceOf(step.key()),
                    !mayStopServing && RemovalGuard.isUp(step.before().orElseThrow()),
                    Boolean::logicalOr);
        }
        Map<ServiceName, Change> conditions = new LinkedHashMap<>();
        catalog.ofServices(mustServe.keySet().stream())
                .filter(other -> !removed.contains(other.key())
                        && MirrorNames.origin(other.metadata()).isEmpty())
                .forEach(other -> {
                    ServiceName service = RemovalGuard.serviceOf(other.key());
                    boolean anyWillDo = !mustServe.getOrDefault(service, false);
                    if (anyWillDo || RemovalGuard.isUp(other)) {
                        long revision = anyWillDo ? 0 : other.listing().modifyRevision();
                        conditions.putIfAbsent(
                                service, new Change.Update(other.key(), InstanceUpdate.none(), 0, revision));
                    }
                });
        if (conditions.size() < mustServe.size()) {
            throw new MusterException(Reason.CONFLICT, Fate.NOT_APPLIED, "another writer changes the same services");
        }
        return List.copyOf(conditions.values());
    }
}
