// SPDX-License-Identifier: Apache-2.0
package dev.muster.core.apply;

import dev.muster.core.catalog.ExpiryBudget;
import dev.muster.core.catalog.InstanceRecord;
import dev.muster.core.catalog.ServiceEntry;
import dev.muster.core.lease.Lease;
import dev.muster.core.name.InstanceName;
import dev.muster.core.name.ServiceName;
import dev.muster.core.session.Session;
import dev.muster.internal.v1.Settings;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether an expired lease may end now.
 *
 * <p>If many leases of one service expire at the same time, a fault of the network or of the registry is more likely
 * than a fault of the instances. Therefore each service has an expiry budget: within a time window, only a percentage
 * of its leased instances may expire. The percentage refers to the number of leased instances at the first expiry of
 * the window. A lease that would exceed the budget is held: its instances stay registered, and operators can see that
 * the lease is held. Instances in maintenance are expected to end, and use up no budget.
 *
 * <p>Used for one lease and one {@link Draft}. Not thread-safe.
 */
final class ExpiryPolicy {
    private final Draft draft;
    private final Map<ServiceName, Integer> expiringInstances = new TreeMap<>();

    private ExpiryPolicy(Draft draft) {
        this.draft = draft;
    }

    /**
     * Creates the policy for an expired lease. If it is the lease of a session itself, the policy counts the instances under all leases
     * of that session, because they would end together.
     */
    static ExpiryPolicy forLease(Draft draft, Lease lease) {
        ExpiryPolicy policy = new ExpiryPolicy(draft);
        Session session = lease.isSessionLease() ? draft.sessions.get(lease.session()) : null;
        if (session == null) {
            policy.addInstances(lease.id());
        } else {
            session.leases().forEach(policy::addInstances);
        }
        return policy;
    }

    /** Describes the first budget that would be exceeded; empty if there is none. */
    String exceededBudget() {
        Settings settings = draft.settings();
        for (Map.Entry<ServiceName, Integer> expiring : expiringInstances.entrySet()) {
            ExpiryBudget budget = budget(expiring.getKey());
            if (budget != null && !budget.allows(expiring.getValue(), settings.getExpiryBudgetPercent())) {
                return "service " + expiring.getKey() + ": " + expiring.getValue() + " more of " + budget.sizeAtStart()
                        + " instances would expire after " + budget.expired() + ", above "
                        + settings.getExpiryBudgetPercent() + " % within " + settings.getExpiryWindowMillis() + " ms";
            }
        }
        return "";
    }

    /** Counts the expired instances in the budgets of their services. */
    void consumeBudgets() {
        expiringInstances.forEach((service, count) -> {
            ExpiryBudget budget = budget(service);
            if (budget != null) {
                draft.catalog = draft.catalog.with(service, budget.withExpired(count));
            }
        });
    }

    private void addInstances(long lease) {
        draft.catalog
                .servicesUnderLease(lease)
                .forEach((service, count) -> expiringInstances.merge(service, count, Integer::sum));
        for (InstanceName key :
                draft.maintenance.isEmpty() ? List.<InstanceName>of() : draft.catalog.underLease(lease)) {
            InstanceRecord instance = draft.catalog.instance(key);
            if (instance != null && instance.inMaintenance()) {
                expiringInstances.computeIfPresent(key.service(), (service, count) -> count == 1 ? null : count - 1);
            }
        }
    }

    /**
     * Returns the expiry budget of the service for the current time window, starting a new window if none is open. Returns null if the
     * service has too few leased instances for a budget.
     */
    private @Nullable ExpiryBudget budget(ServiceName name) {
        Settings settings = draft.settings();
        ServiceEntry service = draft.catalog.service(name);
        if (service == null) {
            return null;
        }
        ExpiryBudget current = service.budget();
        if (current != null && current.isOpen(draft.clockMillis(), settings.getExpiryWindowMillis())) {
            return current;
        }
        return service.leased() >= settings.getExpiryBudgetMinInstances()
                ? new ExpiryBudget(draft.clockMillis(), service.leased(), 0)
                : null;
    }
}
