// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper;

import dev.muster.keeper.history.ReleaseHistoryStore;
import dev.muster.keeper.manifest.Manifest;
import dev.muster.keeper.rollout.DeploymentOutcome;
import dev.muster.keeper.rollout.HostUnits;
import dev.muster.keeper.rollout.RolloutCoordinator;
import dev.muster.keeper.unit.Unit;
import dev.muster.keeper.unit.UnitDeployer;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Records in the release histories which manifests are serving. It watches the units, and so also sees a start without
 * a deployment, and a deployment that the previous keeper has begun. Confined to the keeper's event loop.
 */
final class HistoryRecorder {
    private final HostUnits units;
    private final RolloutCoordinator operations;
    private final ReleaseHistoryStore histories;

    /**
     * By manifest name: the text last reported to the history, and the text of a deployment that has succeeded since.
     */
    private final Map<String, String> reported = new HashMap<>();

    private final Map<String, String> deployed = new HashMap<>();

    HistoryRecorder(HostUnits units, RolloutCoordinator operations, ReleaseHistoryStore histories) {
        this.units = units;
        this.operations = operations;
        this.histories = histories;
    }

    /**
     * Records the outcomes of finished deployments, and the releases that have begun to serve. Must be called after each tick of the
     * {@link RolloutCoordinator}, before another rollout can begin.
     */
    void tick(Instant now) {
        for (DeploymentOutcome outcome : operations.takeOutcomes()) {
            Manifest manifest = outcome.manifest();
            outcome.failure()
                    .ifPresentOrElse(
                            reason -> histories.failed(manifest, reason, operations.requesterOf(manifest), now),
                            () -> deployed.put(
                                    manifest.name(), manifest.source().text()));
        }
        if (operations.isBusy()) {
            return;
        }
        Map<String, List<Unit>> byManifest = units.all().stream()
                .filter(unit -> unit.manifest().hasProcess())
                .collect(Collectors.groupingBy(unit -> unit.manifest().name()));
        reported.keySet().retainAll(byManifest.keySet());
        byManifest.forEach((name, copies) -> observe(name, copies, now));
        deployed.clear();
    }

    /** Returns for each copy of a unit the manifest of its serving process or, if none serves, of the process that it starts next. */
    static List<Manifest> inForce(List<Unit> copies) {
        return copies.stream()
                .flatMap(unit -> unit.deployer().stream())
                .map(UnitDeployer::deployed)
                .toList();
    }

    private void observe(String name, List<Unit> copies, Instant now) {
        List<Manifest> manifests = inForce(copies);
        String text = manifests.get(0).source().text();
        boolean isDeployed = text.equals(deployed.get(name));
        boolean isNew = !text.equals(reported.get(name)) && copies.stream().anyMatch(Unit::isReady);
        if ((isDeployed || isNew)
                && manifests.stream().allMatch(each -> each.source().text().equals(text))) {
            reported.put(name, text);
            histories.served(
                    manifests.get(0), filesAtLaunch(copies), isDeployed, operations.requesterOf(manifests.get(0)), now);
        }
    }

    private static Map<String, String> filesAtLaunch(List<Unit> copies) {
        return copies.stream()
                .filter(Unit::isReady)
                .flatMap(unit -> unit.deployer().stream())
                .findFirst()
                .map(UnitDeployer::programFiles)
                .orElse(Map.of());
    }
}
