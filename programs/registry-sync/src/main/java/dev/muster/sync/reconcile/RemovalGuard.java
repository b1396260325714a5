// SPDX-License-Identifier: Apache-2.0
package dev.muster.sync.reconcile;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.LinkedHashMultiset;
import com.google.common.collect.Multiset;
import dev.muster.client.InstanceKey;
import dev.muster.client.InstanceStatus;
import dev.muster.client.ServiceInstance;
import dev.muster.config.check.Check;
import dev.muster.config.check.CheckResult;
import dev.muster.config.site.MirrorNames;
import dev.muster.core.name.ServiceName;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Finds planned removals that could be caused by incomplete input. These are the removal of most instances of an owner, of a whole
 * service, and of a failing health check that keeps calls away from an instance. Not thread-safe.
 *
 * <p>A service counts as removed if no instance of any owner or program remains. An instance in maintenance does not count as up. With
 * {@code --yes}, most refusals become warnings; the removal of most instances of an owner then passes without even a warning.
 */
final class RemovalGuard {
    /** The minimum number of an owner's instances at which removing more than half is refused. With fewer, that is routine. */
    private static final int MIN_GUARDED_INSTANCES = 4;

    /** One line for each removal that is refused, and for each that is only reported. */
    record Findings(List<String> obstacles, List<String> warnings) {}

    private final Set<ReconcileOption> modes;
    private final Predicate<ServiceName> hasLiveLease;
    private final Multiset<Owner> own = HashMultiset.create();
    private final Multiset<Owner> removedOfOwner = LinkedHashMultiset.create();
    private final Multiset<ServiceName> removedOfService = LinkedHashMultiset.create();
    private final Set<ServiceName> remaining = new HashSet<>();
    private final Set<ServiceName> losingServers = new HashSet<>();
    private final Set<ServiceName> served = new HashSet<>();
    private final Set<ServiceName> losingCallees = new HashSet<>();
    private final Set<ServiceName> calledWithoutLease = new HashSet<>();
    private final Set<ServiceName> calledWithLease = new HashSet<>();
    private final Findings findings = new Findings(new ArrayList<>(), new ArrayList<>());

    /**
     * Creates a guard. {@code hasLiveLease} tells whether a service has an instance that takes calls under an unexpired lease; see
     * {@link CatalogReader#hasLiveLease}. It is called only if a warning depends on the answer.
     */
    RemovalGuard(Set<ReconcileOption> modes, Predicate<ServiceName> hasLiveLease) {
        this.modes = modes;
        this.hasLiveLease = hasLiveLease;
    }

    /** Records a listed instance of one of the owners. */
    void owns(Owner owner) {
        own.add(owner);
    }

    /**
     * Records a listed instance that belongs to none of the owners. It counts as a remaining instance of its service, unless it is a copy
     * from another site: a copy is no substitute for local instances.
     */
    void ignores(ServiceInstance foreign) {
        if (MirrorNames.origin(foreign.metadata()).isEmpty()) {
            keeps(foreign);
        }
    }

    /** Records an instance as it will be listed after the run. */
    void keeps(ServiceInstance after) {
        if (modes.contains(ReconcileOption.PRUNE)) {
            remaining.add(serviceOf(after.key()));
            if (isUp(after)) {
                served.add(serviceOf(after.key()));
            }
            if (after.takesCalls()) {
                (after.listing().lease() == 0 ? calledWithoutLease : calledWithLease).add(serviceOf(after.key()));
            }
        }
    }

    void removes(Owner owner, ServiceInstance before) {
        removedOfOwner.add(owner);
        removedOfService.add(serviceOf(before.key()));
        if (before.status() == InstanceStatus.UP) {
            losingServers.add(serviceOf(before.key()));
        }
        if (before.takesCalls()) {
            losingCallees.add(serviceOf(before.key()));
        }
    }

    void changes(ServiceInstance before, ServiceInstance after) {
        if (!before.metadata().containsKey(Check.METADATA_KEY)
                || after.metadata().containsKey(Check.METADATA_KEY)) {
            return;
        }
        Optional<CheckResult> failure = CheckResult.in(before.metadata())
                .filter(result -> result.reachedBy().isEmpty());
        if (failure.isPresent() || before.status() == InstanceStatus.DOWN) {
            String removal = before.key() + ": this removes a check that fails"
                    + failure.map(result -> " (" + result.text() + ")").orElse("") + ", so nothing keeps calls away";
            if (modes.contains(ReconcileOption.PRUNE) && !modes.contains(ReconcileOption.CONFIRMED)) {
                findings.obstacles().add(removal + "; if the file is complete, add --yes");
            } else {
                findings.warnings().add(removal);
            }
        } else if (before.status() == InstanceStatus.STARTING) {
            findings.warnings()
                    .add(before.key() + ": this removes a check that has not passed yet, so the instance is up");
        } else {
            findings.warnings().add(before.key() + ": this removes its check, so it stays listed if it fails");
        }
    }

    /** Returns the obstacles and warnings. Call it once, after all instances. */
    Findings findings() {
        removedOfOwner.forEachEntry(this::judgeOwner);
        removedOfService.forEachEntry(this::judgeService);
        return findings;
    }

    private void judgeOwner(Owner owner, int removed) {
        int all = own.count(owner);
        if (all >= MIN_GUARDED_INSTANCES && removed * 2 > all && !modes.contains(ReconcileOption.CONFIRMED)) {
            findings.obstacles()
                    .add(owner + ": this removes " + removed + " of its " + all
                            + " instances (expected: at most half); if no file is missing, add --yes");
        }
    }

    private void judgeService(ServiceName service, int removed) {
        if (remaining.contains(service)) {
            judgePart(service, removed);
            return;
        }
        String removal = service + ": this removes the service, with its "
                + (removed == 1 ? "only instance" : removed + " instances");
        if (modes.contains(ReconcileOption.KEEP_SERVICES)) {
            findings.obstacles().add(removal + "; if no file is missing or cut, omit --keep-services");
        } else if (modes.contains(ReconcileOption.INPUT_SKIPPED) && !modes.contains(ReconcileOption.CONFIRMED)) {
            findings.obstacles().add(removal + "; if no skipped entry declares it, add --yes");
        } else {
            findings.warnings().add(removal);
        }
    }

    /** Adds obstacles or warnings for the removals from a service that keeps at least one instance. */
    private void judgePart(ServiceName service, int removed) {
        if (losingServers.contains(service) && !served.contains(service)) {
            doubt(service + ": this removes all instances that are up; no other one is up yet", "if that is intended");
            return;
        }
        if (losingCallees.contains(service) && !keepsReliable(service)) {
            // Only a warning, because existing command lines must keep their exit codes.
            findings.warnings()
                    .add(service + ": this leaves no reliable instance: each remaining one that is up has the weight 0"
                            + " or a held lease; 'muster explain' shows which");
        }
        if (modes.contains(ReconcileOption.INPUT_SKIPPED)) {
            doubt(
                    service + ": this removes " + removed + " of its instances, and an entry was skipped",
                    "if no skipped entry declares them");
        }
    }

    private boolean keepsReliable(ServiceName service) {
        return calledWithoutLease.contains(service)
                || (calledWithLease.contains(service) && hasLiveLease.test(service));
    }

    private void doubt(String removal, String condition) {
        if (modes.contains(ReconcileOption.KEEP_SERVICES) && !modes.contains(ReconcileOption.CONFIRMED)) {
            findings.obstacles().add(removal + "; " + condition + ", add --yes");
        } else {
            findings.warnings().add(removal);
        }
    }

    /**
     * Whether the instance is up and not in maintenance. This test is weaker than {@link ServiceInstance#takesCalls}, because it ignores
     * the weight. It has to stay so, because it decides which removals are refused. Maintenance is tested separately, because a
     * {@link CatalogReader} returns the status that the instance would have without maintenance.
     */
    static boolean isUp(ServiceInstance instance) {
        return instance.status() == InstanceStatus.UP && !instance.listing().inMaintenance();
    }

    static ServiceName serviceOf(InstanceKey key) {
        return new ServiceName(key.namespace(), key.service());
    }
}
