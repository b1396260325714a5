// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.unit.state;

import dev.muster.keeper.manifest.Manifest;
import dev.muster.keeper.unit.deployment.Deployment;
import dev.muster.keeper.unit.deployment.Deployments;
import dev.muster.keeper.unit.lifecycle.BeforeCommandRun;
import dev.muster.keeper.unit.lifecycle.RestartPolicy;
import dev.muster.keeper.unit.lifecycle.UnitManifests;
import dev.muster.keeper.unit.replacement.Replacement;
import dev.muster.keeper.unit.replacement.UnitProcesses;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Predicate;

/** The preconditions for starting the next process of a unit that has none running. No I/O; not thread-safe. */
public final class StartConditions {
    private static final Duration MAX_ROUTES_WAIT = Duration.ofSeconds(10);

    private final UnitManifests manifests;
    private final UnitProcesses processes;
    private final RestartPolicy restarts;
    private final Deployments deployments;
    private Optional<BeforeCommandRun> preparation = Optional.empty();
    private Predicate<Manifest> hasRouteFiles = manifest -> true;

    StartConditions(UnitManifests manifests, UnitProcesses processes, RestartPolicy restarts, Deployments deployments) {
        this.manifests = manifests;
        this.processes = processes;
        this.restarts = restarts;
        this.deployments = deployments;
    }

    /** The command {@code before} that should be running. */
    public Optional<BeforeCommandRun> preparation() {
        return deployments.running().isPresent() ? deployments.running().flatMap(Deployment::preparation) : preparation;
    }

    void cancelPreparation() {
        preparation = Optional.empty();
    }

    /**
     * Sets the test for whether the route files of a manifest exist. A deployment waits for these files before it
     * starts its process, because a proxy may be unable to start without them, and a deployment tries only one start.
     */
    public void requireRouteFiles(Predicate<Manifest> exist) {
        hasRouteFiles = exist;
    }

    /**
     * If a start is due, requests a run of the manifest's {@code before} command, or evaluates the result of a finished
     * run. During a deployment it cancels the run instead, because a deployment runs its own {@code before} command.
     */
    void tick(boolean isDue, Instant now) {
        if (deployments.running().isPresent()) {
            cancelPreparation();
        } else if (isDue && !processes.areStartsBlocked()) {
            prepare(now);
        }
    }

    /**
     * Whether the process may start now. {@code isDue} tells whether the restart policy and the unit's dependencies
     * allow a start.
     */
    boolean areMet(boolean isDue, Instant now) {
        if (processes.areStartsBlocked()) {
            return false;
        }
        if (!deployments.isChangingProcesses()) {
            return isDue && manifests.isPrepared();
        }
        boolean isTarget =
                processes.replacement().filter(Replacement::isDeployment).isPresent();
        return (isTarget || manifests.isPrepared())
                && (hasRouteFiles.test(processes.nextManifest())
                        || now.isAfter(processes.current().since().plus(MAX_ROUTES_WAIT)));
    }

    private void retry(BeforeCommandRun failed, String reason, Instant now) {
        if (failed.hasRun()) {
            restarts.launched();
            restarts.schedule(reason, processes.nextStart(), false, now);
        } else {
            restarts.launchFailed(reason, processes.nextStart(), now);
        }
    }

    private void prepare(Instant now) {
        Optional<BeforeCommandRun> finished = preparation.filter(BeforeCommandRun::isOver);
        if (finished.isPresent()) {
            cancelPreparation();
            finished.get()
                    .failure()
                    .ifPresentOrElse(
                            reason -> retry(finished.get(), reason, now),
                            () -> manifests.prepared(finished.get().manifest()));
        } else if (manifests.isPrepared()) {
            cancelPreparation();
        } else if (preparation.isEmpty()) {
            preparation = Optional.of(new BeforeCommandRun(manifests.inForce()));
        }
    }
}
