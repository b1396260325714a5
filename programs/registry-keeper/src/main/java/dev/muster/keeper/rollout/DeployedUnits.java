// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.rollout;

import dev.muster.keeper.manifest.Manifest;
import dev.muster.keeper.unit.Unit;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Tracks the units to which a rollout has given a new process, so that the rollout can stop if one of them fails after
 * its trial period. Such a version must not reach the remaining copies. Confined to the keeper's event loop.
 */
final class DeployedUnits {
    private final Map<Unit, Long> starts = new LinkedHashMap<>();

    void add(Unit unit) {
        starts.put(unit, generation(unit));
    }

    /** Whether one of the deployed units is a copy of this manifest. */
    boolean hasCopyOf(Manifest manifest) {
        return starts.keySet().stream().anyMatch(unit -> unit.manifest().name().equals(manifest.name()));
    }

    /**
     * A message about the first deployed unit whose new process has exited, ignoring units that an operator has
     * stopped.
     */
    Optional<String> setback() {
        return starts.entrySet().stream()
                .filter(start -> start.getKey().isWanted() && generation(start.getKey()) != start.getValue())
                .findFirst()
                .map(start -> "the new process of " + start.getKey().unit() + " has not lasted");
    }

    Optional<Unit> firstUnready() {
        return starts.keySet().stream()
                .filter(unit -> unit.isWanted() && !unit.isReady())
                .findFirst();
    }

    private static long generation(Unit unit) {
        return unit.deployer().orElseThrow().generation();
    }

    void clear() {
        starts.clear();
    }
}
