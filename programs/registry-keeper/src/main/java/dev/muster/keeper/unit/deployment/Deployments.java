// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.unit.deployment;

import dev.muster.keeper.manifest.Manifest;
import dev.muster.keeper.unit.healing.MemoryHealing;
import dev.muster.keeper.unit.lifecycle.Action;
import dev.muster.keeper.unit.lifecycle.RestartPolicy;
import dev.muster.keeper.unit.lifecycle.UnitManifests;
import dev.muster.keeper.unit.lifecycle.UnitProcess;
import dev.muster.keeper.unit.replacement.UnitProcesses;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Consumer;

/** Changes the manifest of a unit while the keeper runs: at once, or by one {@link Deployment} at a time. No I/O; not thread-safe. */
public final class Deployments {
    private final UnitManifests manifests;
    private final UnitProcesses processes;
    private final RestartPolicy restarts;
    private final MemoryHealing memory;
    private final Consumer<Action> actions;
    private final DrainGate unlisting;
    private Optional<Deployment> running = Optional.empty();
    private boolean isRemoved;

    public Deployments(
            UnitManifests manifests,
            UnitProcesses processes,
            RestartPolicy restarts,
            MemoryHealing memory,
            Consumer<Action> actions) {
        this.manifests = manifests;
        this.processes = processes;
        this.restarts = restarts;
        this.memory = memory;
        this.actions = actions;
        this.unlisting = new DrainGate(processes);
    }

    /** Resumes the deployment that the previous keeper stored. */
    public void resume(Deployment.Stored stored, Manifest target) {
        running = Optional.of(new Deployment(stored, target, processes, actions));
        unlisting.force(stored.options().isForced());
    }

    public Optional<Deployment> running() {
        return running;
    }

    /** Whether the keeper forgets the unit when its process has ended. */
    public boolean isRemoved() {
        return isRemoved;
    }

    public boolean isChangingProcesses() {
        return running.filter(Deployment::isChangingProcesses).isPresent();
    }

    /** Whether the running deployment has started this process from its new manifest. */
    public boolean isTrying(UnitProcess process) {
        return running.filter(deployment -> deployment.isTrying(process)).isPresent();
    }

    /**
     * Whether a drain or a deployment depends on the confirmation of the unit's registration by the registry and the
     * proxies. If so, the caller has to report that state with {@link #published}.
     */
    public boolean awaitsPublication() {
        return unlisting.isPending() || isChangingProcesses();
    }

    /**
     * Reports whether the registry and the proxies have confirmed the unit's registration. The argument must reflect
     * all actions that have been emitted so far.
     */
    public void published(RegistrationPropagation publication, Instant now) {
        running.ifPresent(deployment -> deployment.published(publication));
        unlisting.published(publication, now);
    }

    /** Applies the policies of a manifest at once, and its other keys at the next start. */
    public void load(Manifest manifest) {
        manifests.load(manifest);
        memory.manifestChanged();
        processes.all().forEach(process -> process.reload(manifest));
    }

    /** Counts the command {@code before} of a manifest as done. */
    public void skipBefore(Manifest manifest) {
        manifests.prepared(manifest);
    }

    /** Prevents a manifest from taking effect until its deployment has succeeded. */
    public void withhold(Manifest target) {
        UnitProcess serving = processes.serving();
        manifests.withhold(target, serving.isServing() ? serving.manifest() : manifests.inForce());
    }

    /** Begins a deployment. No other deployment may be running. */
    public Deployment begin(Manifest target, DeploymentOptions options, Instant now) {
        withhold(target);
        unlisting.force(options.isForced());
        Deployment deployment = Deployment.begin(target, options, processes, actions, now);
        running = Optional.of(deployment);
        return deployment;
    }

    /** Lets the running deployment or removal go on without the registry. */
    public void force() {
        unlisting.force(running.isPresent() || isRemoved);
    }

    /** Stops the unit permanently, once the registry and the routes no longer send calls to it. */
    public void remove(Instant now) {
        isRemoved = true;
        interrupt("the unit was removed");
        restarts.abandon("the unit was removed");
        processes.interrupt();
        processes.all().forEach(process -> process.retireWhenUnlisted(true, now));
        processes.serving().publish();
    }

    /** Fails the running deployment, if there is one. The caller must stop the processes. */
    public void interrupt(String reason) {
        running.filter(deployment -> !deployment.isOver()).ifPresent(deployment -> deployment.interrupt(reason));
        running = Optional.empty();
        unlisting.force(false);
    }

    /**
     * Lets the running deployment begin to replace the process, once its command {@code before} has succeeded and no
     * other replacement runs. That resets the restart budget.
     */
    public void replaceIfDue(Instant now) {
        boolean wasChanging = isChangingProcesses();
        running.ifPresent(deployment -> deployment.replaceIfDue(now));
        if (!wasChanging && isChangingProcesses()) {
            restarts.abandon("replaced by a deployment");
            restarts.reset(now);
        }
    }

    /** Follows the running deployment, and applies its outcome. */
    public void evaluate(Instant now) {
        running.ifPresent(deployment -> evaluate(deployment, now));
    }

    private void evaluate(Deployment deployment, Instant now) {
        deployment.evaluate(unlisting.isForced(), now);
        if (deployment.isOver()) {
            running = Optional.empty();
            unlisting.force(false);
            if (deployment.stage() == Deployment.Stage.SUCCEEDED) {
                manifests.prepared(deployment.target());
                load(deployment.target());
            } else if (deployment.options().isNew()) {
                remove(now);
            }
        }
    }
}
