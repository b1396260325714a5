// SPDX-License-Identifier: Apache-2.0
package dev.muster.sync.reconcile;

import dev.muster.client.InstanceKey;
import dev.muster.client.ServiceInstance;
import dev.muster.core.name.ServiceName;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Compares the wanted instances with those in the registry, and plans the changes. It changes only instances that belong to the given
 * owners, and never one that a program has registered for itself. A changed instance keeps its incarnation, so that no registration is
 * fenced. Immutable.
 */
public final class Reconciler {
    private final Set<Owner> owners;
    private final Map<InstanceKey, DeclaredInstance> wanted = new LinkedHashMap<>();
    private final Set<ReconcileOption> modes;
    private final long lease;

    /** Creates a reconciler for direct writes. {@code wanted} has all instances that these owners should have, with distinct keys. */
    public Reconciler(Set<Owner> owners, List<? extends DeclaredInstance> wanted, Set<ReconcileOption> modes) {
        this(owners, wanted, modes, 0);
    }

    /**
     * Creates a reconciler whose changes are written in a session.
     *
     * @param lease the lease of that session, or 0 for direct writes. Instances of the owners that have another lease are moved to it
     */
    public Reconciler(
            Set<Owner> owners, List<? extends DeclaredInstance> wanted, Set<ReconcileOption> modes, long lease) {
        this.lease = lease;
        this.owners = Set.copyOf(owners);
        this.modes = Set.copyOf(modes);
        for (DeclaredInstance each : wanted) {
            this.wanted.put(each.key(), each);
        }
    }

    /**
     * Returns the changes that turn the listed instances into the wanted ones. The listed instances must have distinct keys. Unchanged
     * instances are not kept in memory.
     */
    public Plan plan(Stream<ServiceInstance> listed) {
        return plan(listed, service -> true);
    }

    /**
     * Like {@link #plan(Stream)}, and also warns of services whose remaining instances all have held leases (expired, but kept by the
     * expiry budget). A listed instance does not show whether its lease is held, so {@code hasLiveLease} has to tell; see
     * {@link CatalogReader#hasLiveLease}.
     */
    Plan plan(Stream<ServiceInstance> listed, Predicate<ServiceName> hasLiveLease) {
        Differences differences = new Differences(new RemovalGuard(modes, hasLiveLease));
        listed.forEachOrdered(differences::compare);
        return differences.plan();
    }

    /**
     * Whether unwanted instances are removed. If so, {@link #plan} needs the owners' instances of all services, and not only those of
     * {@link #services}.
     */
    boolean prunes() {
        return modes.contains(ReconcileOption.PRUNE);
    }

    boolean has(ReconcileOption mode) {
        return modes.contains(mode);
    }

    Stream<ServiceName> services() {
        return wanted.keySet().stream().map(key -> new ServiceName(key.namespace(), key.service()));
    }

    private boolean isOwn(ServiceInstance listed) {
        return !belongsToItsProgram(listed)
                && Owner.of(listed).filter(owners::contains).isPresent();
    }

    private Optional<String> obstacle(ServiceInstance before, ServiceInstance after) {
        if (belongsToItsProgram(before)) {
            return Optional.of(
                    "its program has registered it with a lease or as a client of Consul; choose another id");
        }
        if (!Owner.of(before).equals(Owner.of(after)) && !modes.contains(ReconcileOption.ADOPT)) {
            return Optional.of(
                    Owner.of(before).map(owner -> "belongs to " + owner).orElse("has no owner") + " (expected: "
                            + Owner.of(after).orElseThrow() + "); take it over with --adopt");
        }
        return InstanceValidator.problem(needsRegistration(before, after) ? ZeroWeightEncoding.encode(after) : after);
    }

    private boolean belongsToItsProgram(ServiceInstance listed) {
        return Owner.isItsProgram(listed) && (lease == 0 || Owner.of(listed).isEmpty());
    }

    private boolean changesLease(ServiceInstance before) {
        return lease != 0 && before.listing().lease() != lease;
    }

    private boolean needsRegistration(ServiceInstance before, ServiceInstance after) {
        return changesLease(before)
                || !before.endpoints().equals(after.endpoints())
                || !before.zone().equals(after.zone())
                || !before.version().equals(after.version());
    }

    /** Collects the result of one comparison. */
    private final class Differences {
        private final Set<InstanceKey> missing = new HashSet<>(wanted.keySet());
        private final Map<InstanceKey, Step> changes = new HashMap<>();
        private final Map<InstanceKey, String> conflicts = new HashMap<>();
        private final List<Step> removals = new ArrayList<>();
        private final RemovalGuard guard;

        Differences(RemovalGuard guard) {
            this.guard = guard;
        }

        void compare(ServiceInstance before) {
            Optional<Owner> owner = Owner.of(before).filter(any -> isOwn(before));
            owner.ifPresent(guard::owns);
            DeclaredInstance each = wanted.get(before.key());
            if (each != null) {
                missing.remove(each.key());
                ServiceInstance after =
                        each.over(ZeroWeightEncoding.decode(before)).listing(before.listing());
                guard.keeps(after);
                obstacle(before, after).ifPresent(text -> conflicts.put(each.key(), each.key() + ": " + text));
                if (!after.equals(before) || changesLease(before)) {
                    changes.put(each.key(), Step.replace(before, after, !needsRegistration(before, after)));
                    guard.changes(before, after);
                }
            } else if (owner.isEmpty()) {
                guard.ignores(before);
            } else {
                removals.add(Step.remove(before));
                if (prunes()) {
                    guard.removes(owner.get(), before);
                }
            }
        }

        private Step add(ServiceInstance fresh) {
            guard.keeps(fresh);
            return Step.add(fresh);
        }

        Plan plan() {
            List<Step> steps = new ArrayList<>();
            List<String> obstacles = new ArrayList<>();
            wanted.forEach((key, each) -> {
                Step step = missing.contains(key) ? add(each.fresh()) : changes.get(key);
                Optional.ofNullable(step).ifPresent(steps::add);
                Optional.ofNullable(conflicts.get(key)).ifPresent(obstacles::add);
            });
            int unchanged = wanted.size() - steps.size();
            steps.sort(Comparator.comparing(Step::kind));
            List<InstanceKey> surplus = List.of();
            if (prunes()) {
                steps.addAll(removals);
            } else {
                surplus = removals.stream().map(Step::key).toList();
            }
            RemovalGuard.Findings findings = guard.findings();
            obstacles.addAll(findings.obstacles());
            return new Plan(steps, unchanged, surplus, obstacles, findings.warnings());
        }
    }
}
