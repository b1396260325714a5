// SPDX-License-Identifier: Apache-2.0
package dev.muster.core.apply;

import dev.muster.core.Rejection;
import dev.muster.core.catalog.InstanceRecord;
import dev.muster.core.catalog.ServiceEntry;
import dev.muster.core.catalog.Suspects;
import dev.muster.core.catalog.SystemMetadata;
import dev.muster.core.maintenance.CoverageRules;
import dev.muster.core.maintenance.InstanceReliability;
import dev.muster.core.name.InstanceName;
import dev.muster.core.name.ServiceName;
import dev.muster.core.session.Session;
import dev.muster.internal.v1.ClearSuspicion;
import dev.muster.internal.v1.SuspectSession;
import dev.muster.v1.Suspicion;
import java.util.Comparator;
import java.util.List;
import java.util.Set;

/**
 * Marks the instances of a client that has probably crashed as suspected, which shows them as DOWN, and clears that
 * mark again. The client's lease, locks and numbers are untouched. Stateless.
 *
 * <p>A suspicion can be wrong. So after each command, no service has more suspected instances than serving ones: at least half of the
 * instances that would serve without suspicions do serve. One of them has to be an instance that callers can rely on.
 *
 * <p>If a change would break this limit, suspicions are lifted in the same revision. The limit counts the whole service, whatever the
 * zones and selectors of callers are. A drain, maintenance, a status that somebody sets, and a new process with the same id also end a
 * suspicion. Checkers ignore instances with a lease, so the status DOWN does not make a checker remove the instance
 * ({@code remove-after}). An instance that is suspected in a backup stays so after the restore, until its client registers it again or
 * its lease ends.
 */
final class SuspicionChanges {
    /**
     * Maximum number of serving instances that are examined to find a reliable one, to keep commands short. If none of
     * them is reliable, the service counts as having none.
     */
    private static final int MAX_EXAMINED = 64;

    private SuspicionChanges() {}

    static CommandResult suspect(Draft draft, SuspectSession request) {
        draft.rules().rejectUnknownFields(request, "suspect_session");
        Session session = draft.sessions.get(request.getSession());
        if (session == null) {
            throw Rejection.sessionUnknown(request.getSession());
        }
        String cause = "its process has probably crashed: session " + session.id() + " of "
                + Rejection.quote(session.clientName()) + " closed its connection and did not resume in "
                + request.getGraceMillis() + " ms";
        for (InstanceName key : draft.catalog.underLease(session.id(), Suspects.MAX)) {
            InstanceRecord instance = draft.catalog.instance(key);
            if (instance != null && maySuspect(draft, instance)) {
                change(draft, instance, Suspicion.SUSPICION_RAISED, cause);
            }
        }
        return CommandResult.EMPTY;
    }

    private static boolean maySuspect(Draft draft, InstanceRecord instance) {
        Suspects suspects = draft.catalog.suspects();
        return instance.serving()
                && !CoverageRules.isExempt(instance)
                && suspects.size() < Suspects.MAX
                && suspects.of(instance.service()).size() + 1 <= serving(draft, instance.service()) - 1
                && hasReliableInstanceBesides(draft, instance);
    }

    static CommandResult clear(Draft draft, ClearSuspicion request) {
        draft.rules().rejectUnknownFields(request, "clear_suspicion");
        for (InstanceRecord instance : draft.catalog.suspects().all()) {
            if (instance.lease() == request.getSession()) {
                change(
                        draft,
                        instance,
                        Suspicion.SUSPICION_CLEARED,
                        "its process has not crashed: session " + request.getSession() + " has resumed");
            }
        }
        return CommandResult.EMPTY;
    }

    /**
     * Lifts the suspicions of services that an operation has left with too few serving instances. The newest go first,
     * because they are the likeliest to be wrong.
     */
    static void liftExcess(Draft draft) {
        if (draft.catalog.suspects().size() == 0) {
            return;
        }
        Set<ServiceName> services = draft.changedServices();
        if (draft.command().hasExpireLeases()) {
            // Check all services with suspected instances: the command may have held an expired lease, whose instances
            // then no longer count as reliable, and the event about a held lease names no service.
            draft.catalog.suspects().all().forEach(suspect -> services.add(suspect.service()));
        }
        for (ServiceName service : services) {
            List<InstanceRecord> suspects = draft.catalog.suspects().of(service);
            suspects.sort(Comparator.comparingLong(InstanceRecord::modifyRevision));
            while (!suspects.isEmpty()
                    && (suspects.size() > serving(draft, service)
                            || !hasReliableInstanceBesides(draft, suspects.get(0)))) {
                change(
                        draft,
                        suspects.remove(suspects.size() - 1),
                        Suspicion.SUSPICION_LIFTED,
                        "its process may have crashed, but too few other instances serve");
            }
        }
    }

    private static boolean hasReliableInstanceBesides(Draft draft, InstanceRecord suspect) {
        ServiceEntry service = draft.catalog.service(suspect.service());
        int examined = 0;
        for (InstanceRecord other : service == null ? List.<InstanceRecord>of() : service.unordered()) {
            if (other.serving() && !other.id().equals(suspect.id())) {
                // A mirrored copy does not count, because it is not offered to other sites.
                if (InstanceReliability.isReliable(other, draft.leases) && !SystemMetadata.isCopy(other.toInstance())) {
                    return true;
                }
                if (++examined == MAX_EXAMINED) {
                    break;
                }
            }
        }
        return false;
    }

    private static int serving(Draft draft, ServiceName name) {
        ServiceEntry service = draft.catalog.service(name);
        return service == null ? 0 : service.serving();
    }

    private static void change(Draft draft, InstanceRecord instance, Suspicion change, String cause) {
        LayeredInstance next = LayeredInstance.of(instance);
        next.setSuspected(change == Suspicion.SUSPICION_RAISED);
        CatalogChanges.replace(draft, instance, next, cause);
        draft.lastEvent()
                .setSuspicion(change)
                .setActor(draft.command().getStamp().getNode())
                .setSession(0);
    }
}
