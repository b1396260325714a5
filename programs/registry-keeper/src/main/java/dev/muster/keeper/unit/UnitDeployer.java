// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.unit;

import dev.muster.config.FileProblem;
import dev.muster.keeper.manifest.Manifest;
import dev.muster.keeper.manifest.PortPlaceholders;
import dev.muster.keeper.memory.LogExcerpt;
import dev.muster.keeper.unit.context.KeeperContext;
import dev.muster.keeper.unit.context.UnitSecrets;
import dev.muster.keeper.unit.deployment.Deployment;
import dev.muster.keeper.unit.deployment.DeploymentOptions;
import dev.muster.keeper.unit.deployment.DeploymentText;
import dev.muster.keeper.unit.deployment.Deployments;
import dev.muster.keeper.unit.lifecycle.ProcessRecord;
import dev.muster.keeper.unit.lifecycle.UnitProcess;
import dev.muster.keeper.unit.program.UnitPrograms;
import dev.muster.keeper.unit.state.UnitStateMachine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The operations that a rollout performs on a unit with a process. Confined to the keeper's event loop. */
public final class UnitDeployer {
    private static final Logger LOG = LoggerFactory.getLogger(UnitDeployer.class);
    private static final int QUOTED_LINES = 20;
    private static final int SAVED_BYTES = 1 << 20;

    private final UnitStateMachine machine;
    private final Deployments deployments;
    private final UnitRoutes routes;
    private final UnitSecrets secrets;
    private final KeeperContext context;
    private final InstantSource clock;
    private final Runnable act;
    private Optional<Deployment> last;
    private Optional<LogExcerpt> output = Optional.empty();
    private List<String> quoted = List.of();
    private Optional<Path> saved = Optional.empty();

    /** {@code act} stores and executes the decisions of the state machine. */
    UnitDeployer(
            UnitStateMachine machine, UnitRoutes routes, UnitSecrets secrets, KeeperContext context, Runnable act) {
        this.machine = machine;
        this.deployments = machine.deployments();
        this.routes = routes;
        this.secrets = secrets;
        this.context = context;
        this.clock = context.clock();
        this.act = act;
        this.last = deployments.running();
    }

    /** The manifest of the serving process, or else of the next one. */
    public Manifest deployed() {
        return machine.activeManifest();
    }

    /**
     * Whether the environment files of the last process had a digest other than this one. False if its digest is
     * unknown.
     */
    public boolean hasOtherVariables(String digest) {
        return !machine.serving().variables().orElse(digest).equals(digest);
    }

    /** The digest of the environment files with which the last process has started; empty if it is unknown. */
    public Optional<String> variables() {
        return machine.serving().variables();
    }

    /** The times of the restarts that count against the budget, in epoch milliseconds. */
    public List<Long> restarts() {
        return machine.summary().restarts();
    }

    /**
     * The contents of the manifest file that a restarted keeper would not treat as a change: the loaded text, and the
     * text whose deployment has not succeeded, if there is one.
     */
    public Set<String> knownTexts() {
        return machine.manifests().knownTexts();
    }

    /** The stamps of the files with which the serving process has started; empty if none runs, or if they are unknown. */
    public Map<String, String> programFiles() {
        return machine.serving().programFiles();
    }

    /**
     * Whether the last process was started from a manifest text that is no longer known, because a root keeper
     * discarded it when it took over the data directory.
     */
    public boolean hasDroppedManifest() {
        return machine.serving().variables().equals(Optional.of(ProcessRecord.OF_ANOTHER_FILE));
    }

    /**
     * A number that changes when the process exits or is replaced, but not after a planned exit under the restart
     * policy {@code recycle}.
     */
    public long generation() {
        return machine.wantedStart() - machine.recycles();
    }

    /** Whether the unit has no process because the host lacked something, such as the program, at the last start. */
    public boolean hasFailedToLaunch() {
        return machine.hasFailedToLaunch();
    }

    /** Applies the policies of a manifest at once, and its other keys at the next start. */
    public void load(Manifest manifest) {
        deployments.load(manifest);
        routes.refresh();
        act.run();
    }

    /** Marks the {@code before} command of a manifest as done, so that it is not run. Call it before {@link #load}. */
    public void skipBefore(Manifest manifest) {
        deployments.skipBefore(manifest);
    }

    /**
     * Prevents a manifest from taking effect until its deployment has succeeded, even across a restart of the keeper.
     */
    public void withhold(Manifest target) {
        deployments.withhold(target);
        act.run();
    }

    /**
     * Runs the command {@code check} of a manifest before its deployment, and returns the reason if it fails. The check
     * is skipped if it depends on something that only the deployment provides: ports, changed route files, or the
     * effect of the command {@code before}.
     */
    public CompletableFuture<Optional<String>> check(Manifest target) {
        if (target.check().isEmpty()
                || target.check().stream().anyMatch(PortPlaceholders::hasPort)
                || !target.launch().before().isEmpty()
                || !target.routes().equals(deployed().routes())) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
        return CompletableFuture.supplyAsync(
                        new UnitPrograms(target, machine.serving().slot(), secrets, context)::check, context.workers())
                .thenApply(check -> Optional.of(check.reason()).filter(reason -> check.exitCode() != 0));
    }

    /** Begins a deployment. No other one may be running. */
    public void deploy(Manifest target, DeploymentOptions options) {
        output = Optional.empty();
        quoted = List.of();
        saved = Optional.empty();
        routes.refresh();
        last = Optional.of(deployments.begin(target, options, clock.instant()));
        act.run();
    }

    /** Lets the running deployment or removal go on without the registry. */
    public void force() {
        deployments.force();
    }

    public void cancel(String reason) {
        deployments.running().ifPresent(deployment -> deployment.cancel(reason, clock.instant()));
        act.run();
    }

    /** Whether {@link #cancel} would still keep the old process. */
    public boolean canKeepOldProcess() {
        return deployments.running().filter(Deployment::canKeepOldProcess).isPresent();
    }

    public boolean isDeploying() {
        return deployments.running().isPresent();
    }

    /** Whether the last deployment has brought its manifest into force. */
    public boolean hasSucceeded() {
        return last.filter(deployment -> deployment.stage() == Deployment.Stage.SUCCEEDED)
                .isPresent();
    }

    /** The process that serves, or else the last one. */
    public UnitProcess serving() {
        return machine.serving();
    }

    /** The new process of the running deployment, if it has been started. */
    public Optional<UnitProcess> candidate() {
        return machine.processes().stream().filter(deployments::isTrying).findFirst();
    }

    /** The present step of the last deployment, or its outcome. */
    public String progress() {
        return last.map(deployment -> DeploymentText.of(deployment, machine.processes(), clock.instant()))
                .orElse("");
    }

    /**
     * How long a draining process has been waiting for confirmation by the registry or the routes; zero if none is
     * waiting.
     */
    public Duration stalledFor() {
        return machine.processes().stream()
                .filter(UnitProcess::isStillListed)
                .findFirst()
                .map(process -> Duration.between(process.since(), clock.instant()))
                .orElse(Duration.ZERO);
    }

    /** The last log lines of the program that made the last deployment fail. */
    public List<String> quotedLog() {
        return quoted;
    }

    /** The file with the saved output of the program that made the last deployment fail. */
    public Optional<Path> savedLog() {
        return saved;
    }

    /** The JVM options that a process of this manifest gets because of earlier memory errors. */
    public List<String> grownOptions(Manifest target) {
        return machine.grownSizesFor(target).entrySet().stream()
                .map(size -> size.getKey().option(size.getValue()))
                .sorted()
                .toList();
    }

    /** Records the current end of the log, because a program of the deployment is about to write to it. */
    void launching(Path log) {
        output = Optional.of(LogExcerpt.from(log));
    }

    void quoteLog() {
        output.ifPresent(this::save);
        quoted = output.stream()
                .flatMap(excerpt -> excerpt.lastLines(QUOTED_LINES).stream())
                .map(secrets::hideIn)
                .toList();
    }

    /**
     * Copies the output of the failed program to its own file, because the unit's log also has the output of other
     * processes.
     */
    private void save(LogExcerpt excerpt) {
        Path file = context.failedLog(deployed().unit());
        try {
            saved = Optional.of(Files.writeString(file, secrets.hideIn(excerpt.text(SAVED_BYTES))));
        } catch (IOException e) {
            LOG.warn("cannot copy the output of a failed deployment from {}: {}", excerpt.log(), FileProblem.text(e));
        }
    }
}
