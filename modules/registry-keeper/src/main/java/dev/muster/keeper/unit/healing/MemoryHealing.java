// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.unit.healing;

import dev.muster.keeper.manifest.Manifest;
import dev.muster.keeper.manifest.Overlap;
import dev.muster.keeper.memory.ErrorCounts;
import dev.muster.keeper.memory.MemoryError;
import dev.muster.keeper.memory.MemoryGrowth;
import dev.muster.keeper.memory.MemoryOption;
import dev.muster.keeper.memory.MemoryPolicy;
import dev.muster.keeper.memory.MemorySizing;
import dev.muster.keeper.unit.lifecycle.Action;
import dev.muster.keeper.unit.lifecycle.HostFacts;
import dev.muster.keeper.unit.lifecycle.Phase;
import dev.muster.keeper.unit.lifecycle.UnitProcess;
import dev.muster.keeper.unit.replacement.MemoryIncident;
import dev.muster.keeper.unit.replacement.Replacement;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.EnumMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Decides whether a memory error leads to a replacement, and with which size. Each size has its own budget. No I/O; not thread-safe. */
public final class MemoryHealing {
    private static final Duration QUIET_PERIOD = Duration.ofHours(1);
    private static final int BASE_36 = 36;

    /** The replacements for one size, and the time of the last one. */
    private record Budget(int used, Instant last) {}

    private final Supplier<Manifest> inForce;
    private final HostFacts host;
    private final Consumer<Action> actions;

    private final GrownSizes grown;
    private final Map<MemoryOption, Budget> budgets = new EnumMap<>(MemoryOption.class);
    private final RefusedErrors refusals;

    public MemoryHealing(
            Supplier<Manifest> inForce,
            MemoryRecord stored,
            RefusedErrors refusals,
            HostFacts host,
            Consumer<Action> actions,
            Instant now) {
        this.inForce = inForce;
        this.host = host;
        this.actions = actions;
        this.refusals = refusals;
        this.grown = new GrownSizes(stored, host.totalMemory());

        Map<MemoryOption, Integer> counts = stored.replacements();
        if (counts != null) {
            counts.forEach((option, used) -> budgets.put(option, new Budget(used, now)));
        } else if (stored.sizes().size() == 1) {
            stored.sizes().keySet().forEach(option -> budgets.put(option, new Budget(stored.restarts(), now)));
        }
        manifestChanged();
    }

    public void manifestChanged() {
        grown.yieldTo(inForce.get());
        // A new size in the manifest gets a new budget.
        budgets.keySet().retainAll(grown.sizes().keySet());
    }

    public MemoryRecord toRecord(ErrorCounts reported) {
        Map<MemoryOption, Integer> counts = new EnumMap<>(MemoryOption.class);
        budgets.forEach((option, budget) -> counts.put(option, budget.used()));
        int most = counts.isEmpty() ? 0 : Collections.max(counts.values());
        return new MemoryRecord(grown.sizes(), most, reported, grown.bases(), counts, refusals.toRecord());
    }

    public GrownSizes grown() {
        return grown;
    }

    /** Renews the budgets of the sizes that have sufficed for the quiet period. */
    public void tick(Instant now) {
        boolean isRenewed =
                budgets.values().removeIf(budget -> now.isAfter(budget.last().plus(QUIET_PERIOD)));
        if (isRenewed) {
            refusals.renew();
        }
    }

    /** Forgets all growths, and renews all budgets. */
    public void reset() {
        grown.clear();
        budgets.clear();
        refusals.renew();
    }

    /** Raises the size and announces a replacement, or reports why there is none. */
    public Optional<Replacement> decide(UnitProcess process, MemoryError error, Instant now) {
        Optional<String> obstacle = obstacle(process);
        boolean isOptional = error.early() && inForce.get().memory().early().isEmpty();
        if ((error.early() && !inForce.get().replacesEarly()) || (isOptional && obstacle.isPresent())) {
            return Optional.empty();
        }
        int used = MemoryOption.forError(error.kind())
                .map(budgets::get)
                .map(Budget::used)
                .orElse(0);
        MemoryGrowth growth = growth(process, error, used, obstacle.isEmpty());
        if (process.phase() == Phase.HUNG && obstacle.isEmpty() && growth instanceof MemoryGrowth.Refused) {
            // The process is killed in any case, which frees its memory.
            obstacle = Optional.of("the host has no room for two processes");
            growth = growth(process, error, used, false);
        }
        if (growth instanceof MemoryGrowth.Refused refusal) {
            if (!isOptional) {
                refusals.add(process, error, refusal, () -> newName(now), now);
            }
            return Optional.empty();
        }
        MemoryGrowth.Grown next = (MemoryGrowth.Grown) growth;
        refusals.replaced(error.kind());
        budgets.put(next.option(), new Budget(used + 1, now));
        grown.yieldTo(process);
        grown.grow(next.option(), next.toBytes(), process);
        grown.yieldTo(inForce.get());
        return Optional.of(announce(process, error, next, used + 1, obstacle, now));
    }

    private MemoryGrowth growth(UnitProcess process, MemoryError error, int used, boolean overlaps) {
        long freed = overlaps || process.phase() == Phase.DOWN
                ? 0
                : process.size(MemoryOption.HEAP).orElse(0L);
        Manifest.Memory policy = inForce.get().memory();
        Map<MemoryOption, Long> caps = new EnumMap<>(MemoryOption.class);
        policy.capBytes().ifPresent(cap -> Stream.of(MemoryOption.values()).forEach(option -> caps.put(option, cap)));
        MemorySizing sizing = new MemorySizing(
                new MemoryPolicy(policy.growthPercent(), caps, policy.restarts(), MemoryPolicy.RESERVE_BYTES));
        return sizing.next(
                error.kind(),
                process.options(),
                process.jvm().sizes(),
                used,
                host.availableMemory().getAsLong() + freed);
    }

    private Replacement announce(
            UnitProcess process,
            MemoryError error,
            MemoryGrowth.Grown growth,
            int number,
            Optional<String> obstacle,
            Instant now) {
        String from = growth.option().option(growth.fromBytes());
        String to = growth.option().option(growth.toBytes());
        String method = process.phase() == Phase.DOWN
                ? "it has ended, and its next start gets the new size"
                : obstacle.map(why -> why + ", so it is stopped before it is started again")
                        .orElse("a larger instance is started beside it");
        Map<String, String> facts = new TreeMap<>(error.facts());
        facts.put("from", from);
        facts.put("to", to);
        MemoryIncident incident = new MemoryIncident(newName(now), growth.option(), facts);
        actions.accept(incident.begun(error.describe() + " (pid " + process.pid() + "); " + to + " instead of " + from
                + ", " + number + " of " + inForce.get().memory().restarts() + "; " + method + error.evidenceClause()));
        return new Replacement(incident, process, obstacle.isEmpty());
    }

    private Optional<String> obstacle(UnitProcess process) {
        return process.phase() == Phase.DOWN || !process.wasReady()
                ? Optional.of("it does not serve")
                : Overlap.obstacle(process.manifest()).or(() -> Overlap.obstacle(inForce.get()));
    }

    /** The random end distinguishes the bundles of units that fail at once. */
    private String newName(Instant now) {
        int ends = BASE_36 * BASE_36;
        return "m" + Long.toString(now.toEpochMilli() * ends + host.random().nextInt(ends), BASE_36);
    }
}
