// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.rollout;

import dev.muster.keeper.manifest.Manifest;
import dev.muster.keeper.manifest.ManifestDifference;
import dev.muster.keeper.manifest.OverlapCheck;
import dev.muster.keeper.manifest.RunningManifest;
import dev.muster.keeper.unit.Unit;
import dev.muster.keeper.unit.UnitDeployer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * What a rollout does with one unit. Immutable.
 *
 * @param target empty for a removal
 * @param way a description of the method, for the operator
 * @param differences one line for each changed manifest key
 */
public record PlannedChange(String unit, Verb verb, Optional<Target> target, String way, List<String> differences) {
    /** The kinds of changes. */
    public enum Verb {
        /** Nothing differs. */
        KEEP,
        /** The manifest is loaded, and no process is touched. */
        UPDATE,
        START,
        REPLACE,
        REMOVE
    }

    static PlannedChange removal(String unit, String reason) {
        return new PlannedChange(unit, Verb.REMOVE, Optional.empty(), reason, List.of());
    }

    static PlannedChange start(Target target, String way) {
        return new PlannedChange(target.manifest().unit(), Verb.START, Optional.of(target), way, List.of());
    }

    /**
     * The instance id of a manifest. A changed id needs a replacement of the process, because only a replacement can be
     * rolled back if the registry refuses the new id.
     */
    static Optional<String> id(Manifest manifest) {
        return manifest.listing().map(Manifest.Listing::id);
    }

    /** Compares a unit with its file. */
    static PlannedChange of(Unit unit, Target target) {
        Manifest next = target.manifest();
        Manifest present = unit.deployer().map(UnitDeployer::deployed).orElse(unit.manifest());
        List<String> differences = new ArrayList<>(ManifestDifference.between(present, next));
        boolean hasOtherVariables = unit.isWanted()
                && unit.deployer()
                        .filter(deployer -> deployer.hasOtherVariables(target.variables()))
                        .isPresent();
        if (hasOtherVariables) {
            differences.add(
                    unit.deployer().filter(UnitDeployer::hasDroppedManifest).isPresent()
                            ? "manifest: changed before the takeover"
                            : "environment-file: other variables");
        }
        boolean needsProcess = next.hasProcess()
                && (target.isAlwaysReplaced()
                        || hasOtherVariables
                        || unit.deployer()
                                .filter(UnitDeployer::hasFailedToLaunch)
                                .isPresent()
                        || !id(present).equals(id(next))
                        || RunningManifest.isOutdated(present, next));
        if (needsProcess && unit.isWanted()) {
            String way = unit.isDown()
                    ? "no process runs"
                    : OverlapCheck.obstacle(present, next)
                            .map(obstacle -> "stops the process first, because " + obstacle)
                            .orElse("overlaps with the old process");
            return new PlannedChange(unit.unit(), Verb.REPLACE, Optional.of(target), way, differences);
        }
        return new PlannedChange(
                unit.unit(),
                differences.isEmpty() && !needsProcess ? Verb.KEEP : Verb.UPDATE,
                Optional.of(target),
                unit.isWanted() ? "needs no new process" : "stays stopped",
                differences);
    }
}
