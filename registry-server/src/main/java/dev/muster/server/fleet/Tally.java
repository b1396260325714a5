// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.fleet;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import dev.muster.server.check.CheckState;
import dev.muster.v1.Condition;
import dev.muster.v1.ConditionCounts;
import dev.muster.v1.FleetOrder;
import dev.muster.v1.InstanceCounts;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** The instances and losses of a service or a host, counted. Immutable. */
record Tally<N>(N name, List<Inventory.Item> items, List<Loss> losses, InstanceCounts counts) {
    static <N> Tally<N> of(VisibleFleet view, N name, List<Inventory.Item> items, List<Loss> losses) {
        return new Tally<>(name, items, losses, count(view, items, losses));
    }

    static InstanceCounts count(VisibleFleet view, List<Inventory.Item> items, List<Loss> losses) {
        InstanceCounts.Builder counts =
                InstanceCounts.newBuilder().setInstances(items.size()).setLost(losses.size());
        for (Inventory.Item item : items) {
            switch (item.instance().status()) {
                case STATUS_UP ->
                    counts.setServing(counts.getServing() + 1)
                            .setZeroWeight(counts.getZeroWeight() + (item.getsCalls() ? 0 : 1));
                case STATUS_STARTING -> counts.setStarting(counts.getStarting() + 1);
                case STATUS_DRAINING -> counts.setDraining(counts.getDraining() + 1);
                case STATUS_DOWN, STATUS_UNSPECIFIED, UNRECOGNIZED -> counts.setDown(counts.getDown() + 1);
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
            counts.setLastLossMillis(Math.max(counts.getLastLossMillis(), loss.timeMillis()));
        }
        return counts.build();
    }

    private static void addCheck(InstanceCounts.Builder counts, CheckState check) {
        counts.setChecks(counts.getChecks() + 1);
        switch (check) {
            case FAILING, DISPUTED -> counts.setFailingChecks(counts.getFailingChecks() + 1);
            case REJECTED, UNATTENDED -> counts.setIdleChecks(counts.getIdleChecks() + 1);
            case PASSING, PENDING -> {}
        }
    }

    static <N> ConditionCounts conditions(List<Tally<N>> all) {
        Multiset<Condition> conditions = HashMultiset.create();
        all.forEach(each -> conditions.add(each.condition()));
        return ConditionCounts.newBuilder()
                .setTotal(all.size())
                .setDown(conditions.count(Condition.CONDITION_DOWN))
                .setDegraded(conditions.count(Condition.CONDITION_DEGRADED))
                .setHealthy(conditions.count(Condition.CONDITION_HEALTHY))
                .build();
    }

    /** Returns those in one of the conditions; all if there is none. */
    static <N> List<Tally<N>> select(List<Tally<N>> all, List<Condition> conditions) {
        Set<Condition> wanted = Set.copyOf(conditions);
        return wanted.isEmpty()
                ? all
                : all.stream().filter(each -> wanted.contains(each.condition())).toList();
    }

    Condition condition() {
        int called = counts.getServing() - counts.getZeroWeight();
        if (called == 0) {
            return Condition.CONDITION_DOWN;
        }
        int doubts = counts.getLost() + counts.getHeld() + counts.getFailingChecks() + counts.getIdleChecks();
        return doubts > 0 || called < counts.getInstances()
                ? Condition.CONDITION_DEGRADED
                : Condition.CONDITION_HEALTHY;
    }

    Place place(FleetOrder order) {
        long rank = ((long) condition().getNumber() << Integer.SIZE) - counts.getLost() - counts.getHeld();
        return new Place(order == FleetOrder.FLEET_ORDER_NAME ? 0 : rank, name.toString());
    }

    /** Of instances and losses. */
    Stream<Profile> profiles() {
        return Stream.concat(
                items.stream().map(Inventory.Item::profile), losses.stream().map(Loss::profile));
    }
}
