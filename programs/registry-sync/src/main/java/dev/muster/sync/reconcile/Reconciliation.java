// SPDX-License-Identifier: Apache-2.0
package dev.muster.sync.reconcile;

import com.google.common.collect.Lists;
import dev.muster.client.Change;
import dev.muster.client.InstanceKey;
import dev.muster.client.MusterClient;
import dev.muster.client.MusterException;
import dev.muster.client.MusterException.Fate;
import dev.muster.client.MusterException.Reason;
import dev.muster.client.ServiceInstance;
import dev.muster.core.Limits;
import dev.muster.core.name.ServiceName;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * One run of a {@link Reconciler} against the registry. Each batch is atomic, the run is not. A batch is never sent twice: after a
 * conflict or a lost answer, the run reads and compares again. Not thread-safe.
 */
public final class Reconciliation {
    private static final int MAX_ROUNDS_WITHOUT_PROGRESS = 10;

    /**
     * The maximum number of removals in a batch that the {@link LastInstanceGuard} protects. It is half of the batch limit, because the
     * guard may add one update for each removal. Removals and these updates contain only an instance key, so the batch also stays within
     * the size limit.
     */
    private static final int MAX_GUARDED_REMOVALS = Limits.MAX_BATCH_CHANGES / 2;

    private static final Set<Reason> COMPARE_AGAIN =
            Set.of(Reason.CONFLICT, Reason.FENCED, Reason.NOT_FOUND, Reason.UNKNOWN_OUTCOME, Reason.UNAVAILABLE);

    private final Reconciler reconciler;
    private final CatalogReader catalog;
    private final Consumer<List<Change>> writer;

    private int confirmed;
    private boolean inDoubt;

    /** Creates a run. {@code writer} executes one batch, like {@link MusterClient#writeAllDirect}. */
    public Reconciliation(Reconciler reconciler, CatalogReader catalog, Consumer<List<Change>> writer) {
        this.reconciler = reconciler;
        this.catalog = catalog;
        this.writer = writer;
    }

    /** Reads and compares, and writes nothing. */
    public Plan compare() {
        Stream<ServiceName> services = reconciler.prunes()
                ? Stream.concat(reconciler.services(), catalog.services(""))
                : reconciler.services();
        return reconciler.plan(catalog.ofServices(services), catalog::hasLiveLease);
    }

    /**
     * Writes until the registry has what is wanted.
     *
     * @return the last plan if its obstacles have ended the run; otherwise a plan with all differences that the run has resolved
     * @throws MusterException if the registry refuses or does not answer, or if others keep changing the same instances
     */
    public Plan run() {
        Map<InstanceKey, Step> found = new LinkedHashMap<>();
        Set<String> warnings = new LinkedHashSet<>();
        int fewest = Integer.MAX_VALUE;
        int stalled = 0;
        while (true) {
            Plan plan = compare();
            if (!plan.obstacles().isEmpty()) {
                return plan;
            }
            plan.steps().forEach(step -> found.putIfAbsent(step.key(), step));
            warnings.addAll(plan.warnings());
            stalled = plan.steps().size() < fewest ? 0 : stalled + 1;
            fewest = Math.min(fewest, plan.steps().size());
            try {
                write(plan.steps());
                if (plan.steps().stream().noneMatch(Step::isPartial)) {
                    int unchanged = plan.unchanged() + kept(plan.steps()) - kept(found.values());
                    return new Plan(
                            List.copyOf(found.values()), unchanged, plan.surplus(), List.of(), List.copyOf(warnings));
                }
            } catch (MusterException e) {
                inDoubt |= e.fate() != Fate.NOT_APPLIED;
                if (!COMPARE_AGAIN.contains(e.reason()) || stalled >= MAX_ROUNDS_WITHOUT_PROGRESS) {
                    throw e;
                }
            }
        }
    }

    /** The number of changes that the registry has confirmed. */
    public int confirmed() {
        return confirmed;
    }

    /** Whether a write had an unknown outcome, so that more changes than {@link #confirmed()} may have been executed. */
    public boolean isInDoubt() {
        return inDoubt;
    }

    private static int kept(Collection<Step> steps) {
        return (int)
                steps.stream().filter(step -> step.kind() != Step.Kind.REMOVE).count();
    }

    private void write(List<Step> steps) {
        // Removals are the last steps. With KEEP_SERVICES they get batches of their own, after all other steps: a new
        // instance may turn out to be in maintenance, so the guard has to read it from the registry.
        int unguarded = reconciler.has(ReconcileOption.KEEP_SERVICES) ? kept(steps) : steps.size();
        writeBatches(steps.subList(0, unguarded));
        for (List<Step> removals : Lists.partition(steps.subList(unguarded, steps.size()), MAX_GUARDED_REMOVALS)) {
            requireCurrent(removals);
            List<Change> batch = new ArrayList<>(Lists.transform(removals, Step::change));
            batch.addAll(LastInstanceGuard.conditions(catalog, removals, reconciler.has(ReconcileOption.CONFIRMED)));
            writer.accept(batch);
            confirmed += removals.size();
        }
    }

    private void writeBatches(List<Step> steps) {
        int next = 0;
        while (next < steps.size()) {
            List<Change> batch = Batches.first(Lists.transform(steps.subList(next, steps.size()), Step::change));
            requireCurrent(steps.subList(next, next + batch.size()));
            writer.accept(batch);
            next += batch.size();
            confirmed += batch.size();
        }
    }

    /**
     * Reads the instances of the batch again, and fails with a conflict if one has changed. Registrations and removals
     * have no expected revision, so without this read a long run would undo a drain from seconds ago.
     */
    private void requireCurrent(List<Step> batch) {
        List<ServiceInstance> read = batch.stream()
                .filter(Step::ignoresUpdates)
                .flatMap(step -> step.before().stream())
                .toList();
        if (!catalog.isCurrent(read)) {
            throw new MusterException(Reason.CONFLICT, Fate.NOT_APPLIED, "another writer changes the same instances");
        }
    }
}
