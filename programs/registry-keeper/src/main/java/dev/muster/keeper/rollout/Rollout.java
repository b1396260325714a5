// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.rollout;

import dev.muster.config.FileProblem;
import dev.muster.host.control.Attribution;
import dev.muster.host.control.RolloutState;
import dev.muster.keeper.manifest.Manifest;
import dev.muster.keeper.manifest.Manifests;
import dev.muster.keeper.rollout.RolloutStep.Deploying;
import dev.muster.keeper.rollout.RolloutStep.Done;
import dev.muster.keeper.rollout.RolloutStep.Failed;
import dev.muster.keeper.rollout.RolloutStep.Guarded;
import dev.muster.keeper.rollout.RolloutStep.Pending;
import dev.muster.keeper.rollout.RolloutStep.Removing;
import dev.muster.keeper.rollout.RolloutStep.Renaming;
import dev.muster.keeper.unit.Unit;
import dev.muster.keeper.unit.UnitDeployer;
import dev.muster.keeper.unit.deployment.DeploymentOptions;
import dev.muster.keeper.unit.deployment.RegistrationPropagation;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Carries out a {@link Plan}, one unit after the other, until the first failure. It continues even if the command that
 * requested it ends. If the keeper ends, the next keeper resumes only the deployment that was running; the remaining
 * units keep their manifests until the next command. Confined to the keeper's event loop.
 *
 * <p>A second command waits for the first one, and then reads the directory of manifests.
 */
public final class Rollout {
    private static final Logger LOG = LoggerFactory.getLogger(Rollout.class);

    private static final Duration STALL = Duration.ofSeconds(30);
    private static final String UNTOUCHED =
            "; the process is untouched. See 'muster keeper ps'; --force goes on and " + "accepts failed calls";
    private static final int MAX_LINES = 10_000;

    private final HostUnits units;
    private final Attribution attribution;
    private final Deque<PlannedChange> remaining;
    private final List<String> lines = new ArrayList<>();

    /** The units that were removed to make room for the next change. They are started again if that change fails. */
    private final List<Manifest> displaced = new ArrayList<>();

    private final DeployedUnits deployed = new DeployedUnits();
    private final List<String> succeeded = new ArrayList<>();
    private final List<DeploymentOutcome> outcomes = new ArrayList<>();

    private Optional<String> setback = Optional.empty();
    private RolloutStep step = new Pending();
    private boolean isForced;
    private boolean isCancelled;
    private Instant since;

    /** Begins a rollout. No other one, and no deployment, may be running. */
    public Rollout(
            HostUnits units, Manifests defined, Plan plan, boolean isForced, Attribution attribution, Instant now) {
        this.units = units;
        this.attribution = attribution;
        this.remaining = new ArrayDeque<>(plan.changes());
        this.isForced = isForced;
        this.since = now;
        units.define(defined);
        for (PlannedChange change : remaining) {
            change.target().map(Target::manifest).ifPresent(file -> withhold(change.verb(), file));
        }
    }

    /**
     * Keeps a manifest file from taking effect before it is deployed, by marking it as withheld in the unit's state
     * file. A new copy has no state file yet, so the mark is stored in those of the copies that it supersedes.
     */
    private void withhold(PlannedChange.Verb verb, Manifest file) {
        units.named(file.name()).stream()
                .filter(unit -> verb == PlannedChange.Verb.START
                        ? units.isUndefined(unit)
                        : verb == PlannedChange.Verb.REPLACE && unit.unit().equals(file.unit()))
                .forEach(unit -> unit.deployer().ifPresent(deployer -> deployer.withhold(file)));
    }

    public RolloutState state() {
        if (isOver()) {
            return step instanceof Failed ? RolloutState.FAILED : RolloutState.DONE;
        }
        return changing().filter(Rollout::isStalled).isPresent() && !isForced
                ? RolloutState.STALLED
                : RolloutState.RUNNING;
    }

    public static boolean isStalled(Unit unit) {
        return unit.deployer()
                .filter(deployer -> deployer.stalledFor().compareTo(STALL) > 0)
                .isPresent();
    }

    public boolean isOver() {
        return remaining.isEmpty();
    }

    /** The units whose deployment has succeeded. */
    public List<String> deployedUnits() {
        return List.copyOf(succeeded);
    }

    /** The unit that is being deployed or removed. */
    public Optional<Unit> changing() {
        if (step instanceof Deploying deploying) {
            return Optional.of(deploying.unit());
        }
        return step instanceof Removing removing ? Optional.of(removing.unit()) : Optional.empty();
    }

    /** The progress messages so far. */
    public List<String> lines() {
        return Collections.unmodifiableList(lines);
    }

    public Optional<String> failure() {
        return step instanceof Failed failed ? Optional.of(failed.reason()) : Optional.empty();
    }

    /** The last log lines of the program that has failed. */
    public List<String> log() {
        return step instanceof Failed failed ? failed.log() : List.of();
    }

    /** A message that says where to find the full log of the program that has failed. */
    public Optional<String> logHint() {
        return step instanceof Failed failed ? failed.logHint() : Optional.empty();
    }

    void moveOutcomesTo(List<DeploymentOutcome> receiver) {
        receiver.addAll(outcomes);
        outcomes.clear();
    }

    public void force() {
        isForced = true;
    }

    /** Cancels the rollout without restarting displaced units, because the host shuts down. */
    public void abandon() {
        displaced.clear();
        cancel();
    }

    /** Begins no further change. */
    public void cancel() {
        isCancelled = true;
    }

    public void tick(Instant now) {
        if (isOver()) {
            return;
        }
        try {
            watchOtherUnits();
            RolloutStep next;
            do {
                next = advance(now);
                enter(next, now);
            } while (next instanceof Done && !isOver());
        } catch (IOException e) {
            enter(new Failed(FileProblem.text(e)), now);
        } catch (RuntimeException e) {
            LOG.error("cannot continue a rollout; please report this", e);
            enter(new Failed("a defect of the keeper; see its log and 'muster keeper ps'"), now);
        }
    }

    private void enter(RolloutStep next, Instant now) {
        step = next;
        if (next instanceof Failed failed) {
            fail(failed);
        } else if (next instanceof Done) {
            PlannedChange completed = remaining.removeFirst();
            if (completed.target().isPresent()) {
                displaced.clear();
            }
            since = now;
            step = isOver() ? setback.<RolloutStep>map(Failed::new).orElse(next) : new Pending();
        }
        if (isOver()) {
            deployed.clear();
        }
    }

    /** Executes the current step. Like the methods below, it returns the next step, or the same one to keep waiting. */
    private RolloutStep advance(Instant now) throws IOException {
        if (step instanceof Deploying deploying) {
            return awaitDeployment(deploying);
        }
        if (step instanceof Removing removing) {
            return isBeingRemoved(removing.unit()) ? step : done("removed");
        }
        if (step instanceof Renaming renaming) {
            return awaitRename(renaming.former(), now);
        }
        PlannedChange planned = remaining.getFirst();
        return planned.verb() == PlannedChange.Verb.KEEP ? begin(planned, now) : beginAfterEarlierUnits(planned, now);
    }

    private RolloutStep beginAfterEarlierUnits(PlannedChange planned, Instant now) throws IOException {
        if (isCancelled) {
            return new Failed("cancelled by an operator");
        }
        Optional<Unit> unready = deployed.firstUnready();
        Optional<String> reason = setback.or(() -> unready.filter(
                        unit -> now.isAfter(since.plus(unit.manifest().start())))
                .map(unit -> "the new process of " + unit.unit() + " has not stayed ready"));
        if (reason.isPresent()) {
            return new Failed("not changed, because " + reason.get());
        }
        if (unready.isPresent()) {
            say("waiting for " + unready.get().unit() + " to be ready again");
            return step;
        }
        return begin(planned, now);
    }

    private RolloutStep begin(PlannedChange planned, Instant now) throws IOException {
        if (planned.target().isEmpty()) {
            Optional<Unit> found = units.recover(planned.unit());
            return found.isPresent()
                    ? guard(found.get(), Optional.empty(), now, guard -> remove(found.get()))
                    : new Failed(units.invalid().getOrDefault(planned.unit(), "its state is unknown"));
        }
        Target target = planned.target().get();
        if (units.leftovers().contains(planned.unit())) {
            units.adopt(target.manifest());
        }
        Optional<Unit> unit = units.find(planned.unit());
        return unit.isPresent() ? change(unit.get(), target, now) : start(target.manifest(), now);
    }

    private RolloutStep change(Unit unit, Target target, Instant now) throws IOException {
        Manifest former = unit.manifest();
        Manifest next = target.manifest();
        if (former.hasProcess() != next.hasProcess()) {
            return new Failed("it is supervised again, and argv is added or removed; repeat the command");
        }
        // Plan the change again: an operator may have stopped or started the unit in the meantime.
        PlannedChange change = PlannedChange.of(unit, target);
        if (change.verb() == PlannedChange.Verb.REPLACE) {
            return guard(unit, Optional.of(next), now, guard -> deploy(unit, next, false, guard));
        }
        if (target.isPrepared()) {
            unit.deployer().ifPresent(deployer -> deployer.skipBefore(next));
        }
        units.load(unit, next);
        if (change.verb() == PlannedChange.Verb.UPDATE) {
            say("has the new manifest, and " + change.way());
        }
        return PlannedChange.id(former).equals(PlannedChange.id(next)) ? new Done() : new Renaming(former);
    }

    /**
     * Waits for the registry to confirm a new instance id, and restores the previous manifest if it is refused. A unit
     * without a process needs this step, because it has no replacement that would fail if another host holds the id.
     */
    private RolloutStep awaitRename(Manifest former, Instant now) throws IOException {
        Unit unit = units.find(former.unit()).orElseThrow();
        RegistrationPropagation publication = unit.publication();
        if (publication.isRefusedByRegistry() && !isForced) {
            units.load(unit, former);
            return new Failed(publication.text() + "; the unit keeps its former manifest");
        }
        if (!publication.isPending()) {
            return new Done();
        }
        return now.isBefore(since.plus(StopGuard.REGISTRY_TIMEOUT))
                ? step
                : done("its new id is not confirmed by " + publication.text());
    }

    private RolloutStep start(Manifest manifest, Instant now) throws IOException {
        Optional<Unit> awaited = units.awaitedBy(manifest)
                .filter(unit -> !unit.manifest().name().equals(manifest.name()))
                .findFirst();
        if (awaited.isPresent()) {
            say("waiting for " + awaited.get().unit());
            return now.isAfter(since.plus(awaited.get().manifest().start()))
                    ? new Failed("it starts after " + awaited.get().unit() + ", which is not ready")
                    : step;
        }
        Unit unit = units.add(manifest);
        if (manifest.hasProcess()) {
            return deploy(unit, manifest, true, Optional.empty());
        }
        return done("is probed and listed from now on");
    }

    private RolloutStep deploy(Unit unit, Manifest manifest, boolean isNew, Optional<StopGuard> guard) {
        boolean isPrepared =
                target().isPrepared() || deployed.hasCopyOf(manifest) || (isNew && hasRunningCopy(manifest));
        unit.deployer().orElseThrow().deploy(manifest, new DeploymentOptions(isForced, isPrepared, isNew, attribution));
        return awaitDeployment(new Deploying(unit, guard));
    }

    private Target target() {
        return remaining.getFirst().target().orElseThrow();
    }

    private boolean hasRunningCopy(Manifest manifest) {
        return units.named(manifest.name()).stream()
                .anyMatch(copy -> copy.isReady()
                        && copy.deployer()
                                .filter(deployer -> deployer.deployed()
                                        .source()
                                        .text()
                                        .equals(manifest.source().text()))
                                .isPresent());
    }

    private RolloutStep remove(Unit unit) {
        if (unit.isWanted()
                && remaining.stream().anyMatch(later -> later.target().isPresent())) {
            displaced.add(unit.deployer().map(UnitDeployer::deployed).orElse(unit.manifest()));
        }
        say("draining and stopping");
        unit.remove();
        unit.deployer().filter(deployer -> isForced).ifPresent(UnitDeployer::force);
        return new Removing(unit);
    }

    private RolloutStep guard(
            Unit unit, Optional<Manifest> next, Instant now, Function<Optional<StopGuard>, RolloutStep> ifAllowed) {
        if (isForced) {
            return ifAllowed.apply(Optional.empty());
        }
        StopGuard guard = step instanceof Guarded guarded ? guarded.guard() : new StopGuard(units, unit, next, now);
        StopGuard.Verdict verdict = guard.poll(now);
        if (verdict instanceof StopGuard.Refused refused) {
            return new Failed(refused.reason() + UNTOUCHED);
        }
        return verdict instanceof StopGuard.Allowed ? ifAllowed.apply(Optional.of(guard)) : new Guarded(guard);
    }

    /**
     * Cancels the current deployment if the new process of an earlier unit has exited, or no other copy serves any
     * more.
     */
    private void watchOtherUnits() {
        if (setback.isPresent() || isCancelled) {
            return;
        }
        setback = deployed.setback();
        if (setback.isPresent()) {
            changing().flatMap(Unit::deployer).ifPresent(deployer -> deployer.cancel(setback.orElseThrow()));
        } else if (!isForced && step instanceof Deploying deploying) {
            deploying.guard().ifPresent(StopGuard::watch);
        }
    }

    private RolloutStep awaitDeployment(Deploying deploying) {
        Unit unit = deploying.unit();
        UnitDeployer deployer = unit.deployer().orElseThrow();
        if (isBeingRemoved(unit)) {
            return deploying;
        }
        if (deployer.isDeploying()) {
            say(deployer.progress());
            return deploying;
        }
        outcomes.add(new DeploymentOutcome(
                target().manifest(), Optional.of(deployer.progress()).filter(failure -> !deployer.hasSucceeded())));
        if (deployer.hasSucceeded()) {
            deployed.add(unit);
            succeeded.add(unit.unit());
            return done(deployer.progress());
        }
        return new Failed(
                deployer.progress(),
                deployer.quotedLog(),
                deployer.savedLog()
                        .map(file -> "its whole log, up to the last MiB: 'muster keeper logs " + unit.unit()
                                + " --failed', or " + file));
    }

    private boolean isBeingRemoved(Unit unit) {
        return unit.isRemoved() && units.find(unit.unit()).isPresent();
    }

    private RolloutStep done(String text) {
        say(text);
        return new Done();
    }

    private void say(String text) {
        String line = remaining.getFirst().unit() + ": " + text;
        if (lines.size() < MAX_LINES && (lines.isEmpty() || !line.equals(lines.get(lines.size() - 1)))) {
            lines.add(line);
        }
    }

    private String bringBack(Manifest manifest) {
        try {
            units.add(manifest)
                    .deployer()
                    .ifPresent(deployer ->
                            deployer.deploy(manifest, new DeploymentOptions(isForced, true, false, Attribution.NONE)));
            return "; " + manifest.unit() + " was stopped for it, and is starting again";
        } catch (IOException e) {
            return "; " + manifest.unit() + " was stopped for it, and cannot start again: " + FileProblem.text(e);
        }
    }

    private void fail(Failed failed) {
        String unit = remaining.removeFirst().unit();
        List<String> untouched = remaining.stream()
                .filter(change -> change.verb() != PlannedChange.Verb.KEEP)
                .map(PlannedChange::unit)
                .distinct()
                .toList();
        StringBuilder reason = new StringBuilder(unit + ": " + failed.reason());
        for (Manifest manifest : displaced) {
            reason.append(bringBack(manifest));
        }
        if (!untouched.isEmpty()) {
            reason.append("; not changed: ").append(String.join(", ", untouched));
        }
        step = new Failed(reason.toString(), failed.log(), failed.logHint());
        remaining.clear();
    }
}
