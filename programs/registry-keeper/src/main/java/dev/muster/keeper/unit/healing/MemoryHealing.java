// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.unit.healing;

import dev.muster.keeper.manifest.Manifest;
import dev.muster.keeper.manifest.OverlapCheck;
import dev.muster.keeper.memory.ErrorCounts;
import dev.muster.keeper.memory.MemoryError;
import dev.muster.keeper.memory.MemoryErrorKind;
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
import java.util.EnumMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a memory error leads to a replacement, and with which size. Each memory option has its own budget of
 * replacements. The budget and the size cap limit only the growth: a leak that is detected before its error, and an
 * exceeded memory limit, still get a new process of the same size. No I/O; not thread-safe.
 *
 * <p>A successor that runs beside the old process needs free memory. It can use the available memory of the host, but
 * at most what the keeper's cgroup and its ancestors have left, minus a reserve of 64 MiB. A new JVM needs its heap
 * size, plus what the old JVM uses beyond its heap. After an exceeded limit, a successor needs as much as the old
 * process used at its peak in its first minute.
 *
 * <p>An error that the JVM has already thrown starts no replacement at the same size, because a single large request
 * can cause it. After a stack overflow, a ready process keeps running if no successor can run beside it; the larger
 * stack applies at its next start. A JVM that is not ready 10 s after an error in its start is stopped.
 */
public final class MemoryHealing {
    private static final Duration QUIET_PERIOD = Duration.ofHours(1);
    private static final int BASE_36 = 36;
    private static final String NO_ROOM = "the host has no room for two processes";
    private static final MemoryGrowth.Refused NO_REGISTRY = new MemoryGrowth.Refused(
            MemoryGrowth.Reason.NO_REGISTRY,
            "no node of the registry serves, so callers would not find a successor; the replacement waits for the registry");

    /** The number of replacements used for one memory option, and the time of the last one. */
    private record Budget(int used, Instant last) {}

    private final Supplier<Manifest> inForce;
    private final HostFacts host;
    private final Consumer<Action> actions;

    private final GrownSizes grown;
    private final Map<MemoryOption, Budget> budgets = new EnumMap<>(MemoryOption.class);
    private final UnhealedMemoryErrors refusals;
    private final ReplacementBackoff distance = new ReplacementBackoff();
    private @Nullable LimitWatch limit;
    /** The last process with a detected heap leak for which no overlapping successor could be started. */
    private @Nullable UnitProcess leaking;

    public MemoryHealing(
            Supplier<Manifest> inForce,
            MemoryRecord stored,
            UnhealedMemoryErrors refusals,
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

    public MemoryRecord toRecord() {
        Map<MemoryOption, Integer> counts = new EnumMap<>(MemoryOption.class);
        budgets.forEach((option, budget) -> counts.put(option, budget.used()));
        return new MemoryRecord(grown.sizes(), 0, ErrorCounts.NONE, grown.bases(), counts, refusals.toRecord());
    }

    public GrownSizes grown() {
        return grown;
    }

    /** Resets the replacement budget of each memory option that has needed no replacement for {@link #QUIET_PERIOD}. */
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

    /** Takes a measurement of the resident memory, and returns an error if the process has stayed above its limit. */
    public Optional<MemoryError> measured(UnitProcess process, long bytes, Instant now) {
        LimitWatch watch = limit != null && limit.watches(process) ? limit : new LimitWatch(process, now);
        limit = watch;
        return process.manifest().memoryLimit().flatMap(most -> watch.measured(bytes, most, now));
    }

    /** Announces a replacement, if possible with a larger size, or reports why there is none. */
    public Optional<Replacement> decide(UnitProcess process, MemoryError error, Instant now) {
        Optional<String> obstacle = obstacle(process);
        if (error.kind() == MemoryErrorKind.LIMIT) {
            return decideAtLimit(process, error, obstacle, now);
        }
        boolean isOptional = error.early() && inForce.get().memory().early().isEmpty();
        if ((error.early() && !inForce.get().replacesEarly()) || (isOptional && obstacle.isPresent())) {
            return Optional.empty();
        }
        if (error.early() && obstacle.isEmpty() && lacksRegistry()) {
            return refuse(process, error, NO_REGISTRY, now);
        }
        // Replace a leaking process whose heap is now full. It will not recover, and waiting for a hang would only
        // prolong the outage.
        boolean hasLeakedFull = process == leaking && error.kind() == MemoryErrorKind.HEAP && !error.early();
        if (hasLeakedFull && lacksRegistry()) {
            obstacle =
                    obstacle.or(() -> Optional.of("callers find only its port while no node of the registry serves"));
        }
        boolean servesOn =
                error.kind() == MemoryErrorKind.STACK && process.phase() == Phase.READY && obstacle.isPresent();
        int used = MemoryOption.forError(error.kind())
                .map(budgets::get)
                .map(Budget::used)
                .orElse(0);
        if (servesOn && hasLargerStackWaiting(process)) {
            return Optional.empty();
        }
        MemoryGrowth growth = growth(process, error, used, obstacle.isEmpty());
        boolean isLost = process.phase() == Phase.HUNG || hasLeakedFull;
        if (isLost && obstacle.isEmpty() && growth instanceof MemoryGrowth.Refused) {
            // Try again without overlap: the process has to end in any case, which frees its memory.
            obstacle = Optional.of(NO_ROOM);
            growth = growth(process, error, used, false);
        }
        if (growth instanceof MemoryGrowth.Refused refusal) {
            Optional<Long> heap = process.size(MemoryOption.HEAP);
            boolean keepsSize = error.early() ? obstacle.isEmpty() : hasLeakedFull && process.isServing();
            return keepsSize && heap.isPresent()
                    ? replaceAtSameSize(process, error, heap.get(), obstacle, now)
                    : refuse(process, error, refusal, now);
        }
        MemoryGrowth.Grown next = (MemoryGrowth.Grown) growth;
        budgets.put(next.option(), new Budget(used + 1, now));
        grown.yieldTo(process);
        grown.grow(next.option(), next.toBytes(), process);
        grown.yieldTo(inForce.get());
        String change = next.option().option(next.toBytes()) + " instead of "
                + next.option().option(next.fromBytes()) + ", " + (used + 1) + " of "
                + inForce.get().memory().restarts();
        if (servesOn) {
            String text = obstacle.orElseThrow() + ", and passes its probes; its next start gets " + change;
            return refuse(process, error, new MemoryGrowth.Refused(MemoryGrowth.Reason.NO_OVERLAP, text), now);
        }
        return Optional.of(announce(process, error, Optional.of(next), change, obstacle, now));
    }

    private boolean hasLargerStackWaiting(UnitProcess process) {
        return grown.sizes().getOrDefault(MemoryOption.STACK, 0L)
                > process.size(MemoryOption.STACK).orElse(Long.MAX_VALUE);
    }

    private Optional<Replacement> decideAtLimit(
            UnitProcess process, MemoryError error, Optional<String> obstacle, Instant now) {
        LimitWatch watch = limit;
        if (watch == null || !watch.watches(process)) {
            return Optional.empty();
        }
        Optional<MemoryGrowth.Refused> refusal =
                inForce.get().memory().restarts() == 0 ? Optional.of(MemorySizing.SWITCHED_OFF) : watch.futility();
        if (refusal.isPresent()) {
            return refuse(process, error, refusal.get(), now);
        }
        // Without room for two processes, replace without overlap. Otherwise the program would grow until the kernel
        // kills it or another process.
        Optional<String> hindrance =
                obstacle.or(() -> lackOfRoom(watch.startBytes()).map(lack -> NO_ROOM));
        return hindrance.isEmpty() && lacksRegistry()
                ? refuse(process, error, NO_REGISTRY, now)
                : replaceAtSameSize(process, error, watch.startBytes(), hindrance, now);
    }

    private boolean lacksRegistry() {
        return inForce.get().listing().isPresent() && host.lacksRegistry().getAsBoolean();
    }

    /**
     * Announces a replacement without growth, or reports why there is none. {@code neededBytes} is the memory of the
     * new process.
     */
    private Optional<Replacement> replaceAtSameSize(
            UnitProcess process, MemoryError error, long neededBytes, Optional<String> obstacle, Instant now) {
        long overhead = error.kind() == MemoryErrorKind.LIMIT ? 0 : overhead(process);
        Optional<MemoryGrowth.Refused> refusal = distance.refusal(now)
                .or(() -> obstacle.isPresent() ? Optional.empty() : lackOfRoom(neededBytes + overhead));
        if (refusal.isPresent()) {
            return refuse(process, error, refusal.get(), now);
        }
        distance.replacing(process, now);
        // Restart the quiet period. Otherwise a persistent leak would get a new budget, and a larger heap, each hour.
        MemoryOption.forError(error.kind())
                .ifPresent(
                        option -> budgets.computeIfPresent(option, (same, budget) -> new Budget(budget.used(), now)));
        String change = error.kind() == MemoryErrorKind.LIMIT ? "the limit stays" : "the size stays";
        return Optional.of(announce(process, error, Optional.empty(), change, obstacle, now));
    }

    private Optional<MemoryGrowth.Refused> lackOfRoom(long neededBytes) {
        return sizing(0).lackOfRoom(neededBytes, host.availableMemory().getAsLong());
    }

    /** The resident bytes that the JVM of this process uses beyond its heap size. Its successor will need the same. */
    private long overhead(UnitProcess process) {
        long resident = process.jvm()
                .process()
                .map(jvm -> host.privateMemory().applyAsLong(jvm.pid()))
                .orElse(0L);
        return Math.max(0, resident - process.size(MemoryOption.HEAP).orElse(resident));
    }

    private Optional<Replacement> refuse(
            UnitProcess process, MemoryError error, MemoryGrowth.Refused refusal, Instant now) {
        boolean lacksSuccessor = refusal.reason() == MemoryGrowth.Reason.NO_HOST_MEMORY || refusal.equals(NO_REGISTRY);
        if (lacksSuccessor && error.early() && error.kind() == MemoryErrorKind.HEAP) {
            leaking = process;
        }
        refusals.add(process, error, refusal, () -> newName(now), now);
        return Optional.empty();
    }

    private MemoryGrowth growth(UnitProcess process, MemoryError error, int used, boolean overlaps) {
        long freed = overlaps || process.phase() == Phase.DOWN
                ? 0
                : process.size(MemoryOption.HEAP).orElse(0L);
        return sizing(overlaps ? overhead(process) : 0)
                .next(
                        error.kind(),
                        process.options(),
                        process.jvm().sizes(),
                        used,
                        host.availableMemory().getAsLong() + freed);
    }

    private MemorySizing sizing(long overheadBytes) {
        Manifest.Memory policy = inForce.get().memory();
        Map<MemoryOption, Long> caps = new EnumMap<>(MemoryOption.class);
        policy.capBytes().ifPresent(cap -> Stream.of(MemoryOption.values()).forEach(option -> caps.put(option, cap)));
        return new MemorySizing(
                new MemoryPolicy(policy.growthPercent(), caps, policy.restarts(), MemoryPolicy.RESERVE_BYTES),
                overheadBytes);
    }

    private Replacement announce(
            UnitProcess process,
            MemoryError error,
            Optional<MemoryGrowth.Grown> growth,
            String change,
            Optional<String> obstacle,
            Instant now) {
        refusals.replaced(error.kind());
        MemoryIncident incident = MemoryIncident.of(newName(now), error, growth);
        String beside =
                growth.isPresent() ? "a larger instance is started beside it" : "a new instance is started beside it";
        String method = process.phase() == Phase.DOWN
                ? "it has ended, and its next start gets the new size"
                : obstacle.map(why -> why + ", so it is stopped before it is started again")
                        .orElse(beside + (incident.isTentative() ? ", and gets the calls if the data grows on" : ""));
        Map<String, String> fields = error.fields(process.exhaustedSize(error.kind()));
        growth.ifPresent(next -> fields.put("next", Long.toString(next.toBytes())));
        actions.accept(incident.begun(
                error.describe() + " (pid " + process.pid() + "); " + change + "; " + method + error.evidenceClause(),
                fields));
        return new Replacement(incident, process, obstacle.isEmpty());
    }

    private Optional<String> obstacle(UnitProcess process) {
        return process.phase() == Phase.DOWN || !process.wasReady()
                ? Optional.of("it does not serve")
                : OverlapCheck.obstacle(process.manifest()).or(() -> OverlapCheck.obstacle(inForce.get()));
    }

    /**
     * Returns a name for an incident and its bundle. The random suffix distinguishes units that fail at the same time.
     */
    private String newName(Instant now) {
        int ends = BASE_36 * BASE_36;
        return "m" + Long.toString(now.toEpochMilli() * ends + host.random().nextInt(ends), BASE_36);
    }
}
