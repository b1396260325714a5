// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.fleet;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Iterables;
import com.google.common.collect.Multiset;
import dev.muster.core.name.ServiceName;
import dev.muster.server.check.CheckState;
import dev.muster.status.HealthRank;
import dev.muster.v1.Condition;
import dev.muster.v1.ConditionCounts;
import dev.muster.v1.FleetOrder;
import dev.muster.v1.InstanceCounts;
import dev.muster.v1.MaintenanceRecord;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The registered and the lost instances of one service or one host, with their counts. Immutable.
 *
 * @param losses the lost instances, including those that are not counted because maintenance covers them
 * @param maintenance the maintenance of the service or the host as a whole; null if there is none
 * @param ofMinorService whether this is a host with a single instance, such as a pod, whose service is degraded only slightly
 * @param isUnconfirmed whether this is a service that maintenance has left without a serving instance, although no operator has
 *     confirmed that
 */
record InstanceGroupStatus<N>(
        N name,
        List<DecodedInstanceCache.Item> items,
        List<Loss> losses,
        InstanceCounts counts,
        @Nullable MaintenanceRecord maintenance,
        boolean ofMinorService,
        boolean isUnconfirmed) {
    static <N> InstanceGroupStatus<N> of(
            VisibleFleet view,
            N name,
            List<DecodedInstanceCache.Item> items,
            List<Loss> losses,
            @Nullable MaintenanceRecord maintenance) {
        return new InstanceGroupStatus<>(name, items, losses, count(view, items, losses), maintenance, false, false);
    }

    static InstanceCounts count(VisibleFleet view, List<DecodedInstanceCache.Item> items, List<Loss> losses) {
        InstanceCounts.Builder counts = InstanceCounts.newBuilder().setInstances(items.size());
        for (DecodedInstanceCache.Item item : items) {
            switch (item.instance().status()) {
                case STATUS_UP ->
                    counts.setServing(counts.getServing() + 1)
                            .setZeroWeight(counts.getZeroWeight() + (item.getsCalls() ? 0 : 1));
                case STATUS_STARTING -> counts.setStarting(counts.getStarting() + 1);
                case STATUS_DRAINING -> counts.setDraining(counts.getDraining() + 1);
                case STATUS_DOWN, STATUS_UNSPECIFIED, UNRECOGNIZED -> counts.setDown(counts.getDown() + 1);
            }
            if (item.instance().inMaintenance()) {
                counts.setInMaintenance(counts.getInMaintenance() + 1);
            }
            if (view.heldSince(item) != 0) {
                counts.setHeld(counts.getHeld() + 1);
            }
            CheckState check = view.check(item);
            if (check != null) {
                addCheck(counts, check);
            }
        }
        for (Loss loss : losses) {
            if (view.counts(loss)) {
                counts.setLost(counts.getLost() + 1)
                        .setLastLossMillis(Math.max(counts.getLastLossMillis(), loss.timeMillis()));
            }
        }
        return counts.build();
    }

    private static void addCheck(InstanceCounts.Builder counts, CheckState check) {
        counts.setChecks(counts.getChecks() + 1);
        switch (check) {
            case FAILING, DISPUTED -> counts.setFailingChecks(counts.getFailingChecks() + 1);
            case REJECTED, UNATTENDED -> counts.setIdleChecks(counts.getIdleChecks() + 1);
            case PASSING, PENDING, MAINTENANCE -> {}
        }
    }

    static <N> ConditionCounts conditions(Iterable<InstanceGroupStatus<N>> all) {
        Multiset<Condition> conditions = HashMultiset.create();
        Multiset<Condition> minor = HashMultiset.create();
        for (InstanceGroupStatus<N> each : all) {
            conditions.add(each.condition());
            if (each.isMinor()) {
                minor.add(each.condition());
            }
        }
        return ConditionCounts.newBuilder()
                .setTotal(conditions.size())
                .setDown(conditions.count(Condition.CONDITION_DOWN))
                .setDegraded(conditions.count(Condition.CONDITION_DEGRADED))
                .setHealthy(conditions.count(Condition.CONDITION_HEALTHY))
                .setMaintenance(conditions.count(Condition.CONDITION_MAINTENANCE))
                .setMinor(minor.count(Condition.CONDITION_DEGRADED))
                .setMinorDown(minor.count(Condition.CONDITION_DOWN))
                .build();
    }

    /** Returns the tallies that are in one of the conditions; all of them if the list is empty. */
    static <N> Iterable<InstanceGroupStatus<N>> select(
            Iterable<InstanceGroupStatus<N>> all, List<Condition> conditions) {
        Set<Condition> wanted = Set.copyOf(conditions);
        return wanted.isEmpty() ? all : Iterables.filter(all, each -> wanted.contains(each.condition()));
    }

    Condition condition() {
        int expected = counts.getInstances() - counts.getInMaintenance();
        if (maintenance != null || (expected + counts.getLost() == 0 && !isUnconfirmed)) {
            return Condition.CONDITION_MAINTENANCE;
        }
        int called = counts.getServing() - counts.getZeroWeight();
        if (called == 0) {
            return Condition.CONDITION_DOWN;
        }
        int doubts = counts.getLost() + counts.getHeld() + counts.getFailingChecks() + counts.getIdleChecks();
        return doubts > 0 || called < expected ? Condition.CONDITION_DEGRADED : Condition.CONDITION_HEALTHY;
    }

    InstanceGroupStatus<N> unconfirmed() {
        return new InstanceGroupStatus<>(name, items, losses, counts, maintenance, ofMinorService, true);
    }

    HealthRank trouble() {
        return new HealthRank(condition(), counts);
    }

    boolean isMinor() {
        return trouble().isMinor() || (ofMinorService && condition() == Condition.CONDITION_DOWN);
    }

    /**
     * Returns the tally of this host, marked as a minor problem if the host has a single instance and its service is one of
     * {@code minorServices}, which are degraded only slightly. The end of a single instance does not show that its host has
     * failed.
     */
    InstanceGroupStatus<N> among(Set<ServiceName> minorServices) {
        boolean isSingle = items.size() + losses.size() == 1;
        return isSingle && minorServices.containsAll(services())
                ? new InstanceGroupStatus<>(name, items, losses, counts, maintenance, true, false)
                : this;
    }

    /** The services of the instances and losses. */
    Set<ServiceName> services() {
        return Stream.concat(
                        items.stream().map(item -> item.instance().key().service()),
                        losses.stream().map(loss -> loss.name().service()))
                .collect(Collectors.toSet());
    }

    SortKey place(FleetOrder order) {
        return new SortKey(order == FleetOrder.FLEET_ORDER_NAME ? 0 : trouble().rank(), name.toString());
    }

    /** The hosts, zone and version of each registered and each lost instance. */
    Stream<InstancePlacement> profiles() {
        return Stream.concat(
                items.stream().map(DecodedInstanceCache.Item::profile),
                losses.stream().map(Loss::profile));
    }
}
