// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.rollout;

import dev.muster.host.control.RefusalException;
import dev.muster.keeper.manifest.Manifest;
import dev.muster.keeper.manifest.Manifests;
import dev.muster.keeper.manifest.ResourceConflictCheck;
import dev.muster.keeper.unit.Unit;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The changes of a rollout in their order. Removals come last, unless a new process needs a resource of the removed
 * unit. Immutable.
 *
 * <p>If a removal has to come first, because a new unit needs the fixed port or the id, and the new unit fails, the
 * same keeper process starts the removed unit again.
 *
 * @param remarks what the plan leaves as it is, although the operator may not expect that
 */
public record Plan(List<PlannedChange> changes, List<String> remarks) {
    /** Selects which units the plan removes, among those that no manifest defines any more. */
    public enum Removal {
        NONE,
        SURPLUS_COPIES,
        ALL
    }

    /**
     * Compares the units with their files, and changes nothing.
     *
     * @param defined all valid manifests of the folder
     * @throws RefusalException if a new process would collide with a unit that stays
     */
    public static Plan of(HostUnits units, List<Target> targets, Manifests defined, Removal removal) {
        List<String> remarks = new ArrayList<>();
        Map<Manifest, PlannedChange> removals = new LinkedHashMap<>();
        List<Manifest> kept = new ArrayList<>();
        for (Manifest undefined : undefined(units, defined)) {
            boolean isSurplus =
                    targets.stream().anyMatch(target -> target.manifest().name().equals(undefined.name()));
            if (removal == Removal.ALL || (isSurplus && removal == Removal.SURPLUS_COPIES)) {
                removals.put(
                        undefined,
                        PlannedChange.removal(
                                undefined.unit(),
                                isSurplus ? "its manifest has other copies now" : "it has no manifest"));
            } else {
                kept.add(undefined);
                remarks.add(undefined.unit() + " has no manifest and stays; 'muster keeper apply --prune' removes it");
            }
        }
        List<PlannedChange> changes = new ArrayList<>();
        List<String> files =
                targets.stream().map(target -> target.manifest().name()).toList();
        Comparator<Target> order = Comparator.<Target>comparingInt(
                        target -> files.indexOf(target.manifest().name()))
                .thenComparing(target -> turn(units, target, removals.keySet()));
        for (Target target : targets.stream().sorted(order).toList()) {
            Manifest manifest = target.manifest();
            List<PlannedChange> own = changesOf(units, target);
            if (own.get(0).verb() != PlannedChange.Verb.KEEP) {
                Stream.concat(kept.stream(), defined.units().stream())
                        .forEach(other -> checkNoConflict(units, manifest, other));
                units.all().stream()
                        .filter(other -> defined.units().stream()
                                        .anyMatch(file -> file.unit().equals(other.unit()))
                                && changes.stream()
                                        .noneMatch(earlier -> earlier.unit().equals(other.unit())))
                        .flatMap(other -> other.deployer().stream())
                        .forEach(other -> checkNoConflict(units, manifest, other.deployed()));
                for (Manifest other : List.copyOf(removals.keySet())) {
                    ResourceConflictCheck.between(manifest, other).ifPresent(shared -> {
                        removals.remove(other);
                        changes.add(PlannedChange.removal(other.unit(), manifest.unit() + " needs " + shared));
                    });
                }
            } else if (units.find(manifest.unit())
                    .filter(unit -> unit.isWanted() && !unit.isReady())
                    .isPresent()) {
                remarks.add(manifest.unit() + " is unchanged, and not ready; see 'muster keeper ps'");
            }
            changes.addAll(own);
        }
        changes.addAll(removals.values());
        return new Plan(changes, remarks);
    }

    /** Removes the units of one manifest. */
    public static Plan removing(HostUnits units, String manifest) {
        return new Plan(
                units.named(manifest).stream()
                        .map(unit -> PlannedChange.removal(unit.unit(), "it has no earlier release"))
                        .toList(),
                List.of());
    }

    /** The order of the copies of one manifest. Those that serve come last, so that others serve meanwhile. */
    private enum Turn {
        NO_NEW_PROCESS,
        NOT_SERVING,
        SERVING
    }

    private static Turn turn(HostUnits units, Target target, Set<Manifest> removed) {
        Optional<Unit> unit = units.find(target.manifest().unit());
        if (unit.filter(present -> PlannedChange.of(present, target).verb() != PlannedChange.Verb.REPLACE)
                .isPresent()) {
            return Turn.NO_NEW_PROCESS;
        }
        return unit.filter(Unit::isReady).isPresent()
                        || removed.stream()
                                .anyMatch(other -> ResourceConflictCheck.between(target.manifest(), other)
                                        .isPresent())
                ? Turn.SERVING
                : Turn.NOT_SERVING;
    }

    /** The units that no manifest defines any more, in reverse start order. */
    private static List<Manifest> undefined(HostUnits units, Manifests defined) {
        List<Manifest> all = Stream.concat(
                        units.all().stream().map(Unit::manifest),
                        units.leftovers().stream().map(units::lastManifest))
                .filter(known -> !defined.problems().containsKey(known.name())
                        && defined.units().stream()
                                .noneMatch(file -> file.unit().equals(known.unit())))
                .collect(Collectors.toCollection(ArrayList::new));
        Collections.reverse(all);
        return all;
    }

    private static List<PlannedChange> changesOf(HostUnits units, Target target) {
        String name = target.manifest().unit();
        Optional<Unit> unit = units.find(name);
        if (unit.isEmpty()) {
            return List.of(PlannedChange.start(
                    target,
                    units.leftovers().contains(name)
                            ? "it is supervised again, and replaced if it has changed"
                            : "it is new"));
        }
        return unit.get().manifest().hasProcess() == target.manifest().hasProcess()
                ? List.of(PlannedChange.of(unit.get(), target))
                : List.of(
                        PlannedChange.removal(name, "argv is added or removed"),
                        PlannedChange.start(target, "it is new"));
    }

    /**
     * Refuses the plan if two units would share a resource, because the other unit's process would answer the probes of
     * the new one. Units that already share one may continue to do so.
     */
    private static void checkNoConflict(HostUnits units, Manifest manifest, Manifest other) {
        boolean isHarmless = other.unit().equals(manifest.unit())
                || !manifest.hasProcess()
                || !other.hasProcess()
                || units.find(other.unit()).filter(unit -> !unit.isWanted()).isPresent()
                || units.find(manifest.unit())
                        .flatMap(unit -> ResourceConflictCheck.between(unit.manifest(), other))
                        .isPresent();
        Optional<String> shared = isHarmless ? Optional.empty() : ResourceConflictCheck.between(manifest, other);
        if (shared.isPresent()) {
            throw new RefusalException(manifest.unit() + " and " + other.unit() + " both have " + shared.get()
                    + " (expected: one unit for it; change and replace " + other.unit()
                    + " first, or remove it with --prune); nothing was changed");
        }
    }
}
