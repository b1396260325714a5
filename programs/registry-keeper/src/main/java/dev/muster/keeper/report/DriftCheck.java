// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.report;

import dev.muster.config.VariableParser;
import dev.muster.config.system.UnitReport.Drift;
import dev.muster.keeper.manifest.EnvironmentFile;
import dev.muster.keeper.manifest.Manifest;
import dev.muster.keeper.manifest.ManifestDifference;
import dev.muster.keeper.manifest.Manifests;
import dev.muster.keeper.unit.Unit;
import dev.muster.keeper.unit.UnitDeployer;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;

/**
 * Checks whether the manifest file or the environment files of a unit differ from those that it runs with. It is
 * created on the event loop, and can run on any thread. Immutable.
 *
 * @param knownTexts the contents of the manifest file that do not count as a change
 * @param variables the digest of the variables of the running process; empty if there is none, or it is unknown
 */
record DriftCheck(Manifest manifest, Set<String> knownTexts, Optional<String> variables) {
    static DriftCheck of(Unit unit) {
        return new DriftCheck(
                unit.manifest(),
                unit.deployer()
                        .map(UnitDeployer::knownTexts)
                        .orElseGet(() -> Set.of(unit.manifest().source().text())),
                unit.deployer().filter(deployer -> unit.isReady()).flatMap(UnitDeployer::variables));
    }

    /**
     * Reads the files, and returns which kind has changed. A missing or unreadable file counts as changed, because the
     * next start would fail.
     */
    Drift run(Path manifests) {
        if (Manifests.textOf(manifests, manifest.name())
                .filter(text -> knownTexts.stream().anyMatch(known -> ManifestDifference.areEquivalent(known, text)))
                .isEmpty()) {
            return Drift.MANIFEST;
        }
        try {
            return variables.isEmpty()
                            || variables.get().equals(VariableParser.digest(EnvironmentFile.read(manifest.launch())))
                    ? Drift.NONE
                    : Drift.VARIABLES;
        } catch (IOException unreadable) {
            return Drift.VARIABLES;
        }
    }
}
