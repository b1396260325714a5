// SPDX-License-Identifier: Apache-2.0
package dev.muster.sync.mirror;

import dev.muster.client.Change;
import dev.muster.client.ServiceInstance;
import dev.muster.sync.reconcile.DeclaredInstance;
import dev.muster.sync.reconcile.InstanceValidator;
import dev.muster.sync.reconcile.Owner;
import dev.muster.sync.reconcile.Plan;
import dev.muster.sync.reconcile.ReconcileOption;
import dev.muster.sync.reconcile.Reconciler;
import dev.muster.sync.reconcile.Step;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The changes that a mirror has to write so that one local service has the wanted instances. An instance that cannot be
 * written is left out, and does not stop the others. Immutable.
 *
 * @param changes additions before removals
 * @param omissions a line for each instance that is left out
 */
record Comparison(List<Change> changes, List<String> omissions) {
    private static final Set<ReconcileOption> MODES =
            Set.of(ReconcileOption.ADOPT, ReconcileOption.PRUNE, ReconcileOption.CONFIRMED);

    /** A wanted instance that replaces all values of the listed one, because the mirror owns them all. */
    private record Exactly(ServiceInstance fresh) implements DeclaredInstance {
        @Override
        public ServiceInstance over(ServiceInstance listed) {
            return fresh;
        }
    }

    /** Compares the wanted instances with the listed ones. {@code lease} is the lease that they should have. */
    static Comparison of(List<ServiceInstance> wanted, List<ServiceInstance> listed, long lease) {
        // Skip unchanged instances first: they are most of a large service, and validating them would take most of the
        // time.
        Map<String, ServiceInstance> byId = new LinkedHashMap<>();
        listed.forEach(instance -> byId.put(instance.id(), instance));
        Map<String, ServiceInstance> unsettled = new LinkedHashMap<>(byId);
        List<ServiceInstance> differing = new ArrayList<>();
        for (ServiceInstance instance : wanted) {
            ServiceInstance before = byId.get(instance.id());
            if (before != null
                    && before.listing().lease() == lease
                    && instance.listing(before.listing()).equals(before)) {
                unsettled.remove(instance.id());
            } else {
                differing.add(instance);
            }
        }
        return ofDiffering(differing, unsettled.values(), lease);
    }

    private static Comparison ofDiffering(
            List<ServiceInstance> wanted, Collection<ServiceInstance> listed, long lease) {
        Set<Owner> owners = new HashSet<>();
        Set<String> foreign = new HashSet<>();
        for (ServiceInstance instance : listed) {
            if (InstanceCopier.isMaintained(instance)) {
                owners.add(Owner.of(instance).orElseThrow());
            } else {
                foreign.add(instance.id());
            }
        }
        List<Exactly> possible = new ArrayList<>();
        List<String> omissions = new ArrayList<>();
        for (ServiceInstance instance : wanted) {
            Optional<String> problem = foreign.contains(instance.id())
                    ? Optional.of("a local instance has this id; give that one another id")
                    : InstanceValidator.problem(instance).map(text -> text + "; this counts " + Owner.METADATA_KEY);
            problem.ifPresentOrElse(
                    text -> omissions.add(instance.key() + " is not written: " + text),
                    () -> possible.add(new Exactly(instance)));
        }
        Plan plan = new Reconciler(owners, possible, MODES, lease).plan(listed.stream());
        return plan.obstacles().isEmpty()
                ? new Comparison(plan.steps().stream().map(Step::change).toList(), omissions)
                : new Comparison(List.of(), plan.obstacles());
    }
}
