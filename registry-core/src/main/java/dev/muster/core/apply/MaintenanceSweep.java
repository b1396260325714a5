// SPDX-License-Identifier: Apache-2.0
package dev.muster.core.apply;

import dev.muster.core.Limits;
import dev.muster.core.catalog.InstanceRecord;
import dev.muster.core.maintenance.CoverageRules;
import dev.muster.core.maintenance.MaintenanceCoverage;
import dev.muster.core.maintenance.Scope;
import dev.muster.core.name.InstanceName;
import dev.muster.internal.v1.MaintenanceEntry;
import java.util.List;

/**
 * Applies the start or the end of maintenance to the registered instances, a limited number in each command. The stored
 * instance is what readers get, so no reader needs to know about maintenance, and watches see an ordinary change.
 *
 * <p>An instance that is written in the meantime needs no sweep, because each write applies the maintenance of that moment. Used for
 * one {@link Draft}. Not thread-safe.
 *
 * <p>A command changes 50 instances, each with an event. So the start for a host with 1,000 instances delays other
 * writes by less than 150 ms. The first maintenance after a start of the nodes also loads classes, and has taken up to
 * 200 ms with three nodes on two CPUs. For a host, the sweep examines all instances of the registry, 5,000 at a time.
 */
final class MaintenanceSweep {
    private final Draft draft;
    private final Scope scope;
    private final MaintenanceCoverage extent;
    private final String cause;
    private InstanceName position;
    private int examined;
    private int changed;

    private MaintenanceSweep(Draft draft, MaintenanceEntry entry) {
        this.draft = draft;
        this.scope = Scope.of(entry.getRecord().getScope());
        this.extent = MaintenanceCoverage.of(scope, List.of(), entry.getCoversWorkers());
        this.cause = "maintenance of " + scope + (entry.getEnded() ? " has ended" : " has started");
        this.position =
                entry.getPosition().getId().isEmpty() ? CoverageRules.START : InstanceName.of(entry.getPosition());
    }

    /** Applies the start or the end of this maintenance to the next batch of instances. Does nothing if all instances were processed. */
    static void step(Draft draft, MaintenanceEntry entry) {
        if (entry.hasPosition()) {
            MaintenanceSweep sweep = new MaintenanceSweep(draft, entry);
            Scope searched = entry.getCoversWorkers() ? new Scope("", sweep.scope.service(), "") : sweep.scope;
            boolean done = CoverageRules.visit(draft.catalog, searched, sweep.position, sweep::visit);
            MaintenanceEntry.Builder next = entry.toBuilder();
            draft.maintenance = draft.maintenance.with(
                    (done ? next.clearPosition() : next.setPosition(sweep.position.toProto())).build());
            // Always create a revision, because callers wait for the revision of the last step.
            draft.changeWithoutEvent();
        }
    }

    private boolean visit(InstanceRecord instance) {
        position = instance.key();
        if (extent.covers(instance) && instance.inMaintenance() == (draft.maintenance.covering(instance) == null)) {
            CatalogChanges.replace(draft, instance, LayeredInstance.of(instance), cause);
            changed++;
        }
        examined++;
        return changed < Limits.MAX_MAINTENANCE_CHANGES && examined < Limits.MAX_MAINTENANCE_CANDIDATES;
    }
}
