// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.rollout;

import dev.muster.config.FileProblem;
import dev.muster.keeper.manifest.Manifest;
import dev.muster.keeper.manifest.Manifests;
import dev.muster.keeper.unit.DeploymentOptions;
import dev.muster.keeper.unit.Publication;
import dev.muster.keeper.unit.Unit;
import dev.muster.keeper.unit.UnitDeployer;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Carries out a {@link Plan}, one unit after the other, until the first failure. It does not depend on the command that has asked for
 * it. Only its running deployment outlasts the keeper; the later units keep their manifests until the next command. Confined to the
 * keeper's event loop.
 */
public final class Rollout {
    private static final Logger LOG = LoggerFactory.getLogger(Rollout.class);

    private static final Duration STALL = Duration.ofSeconds(30);
    private static final String UNTOUCHED =
            "; the process is untouched. See 'muster keeper ps'; --force goes on and " + "accepts failed calls";
    private static final int MAX_LINES = 10_000;

    /** How far a rollout is. */
    public enum State {
        RUNNING,
        /** It has been waiting for the registry for long, and stops no process meanwhile. */
        STALLED,
        DONE,
        FAILED
    }

    private final HostUnits units;
    private final Deque<PlannedChange> remaining;
    private final List<String> lines = new ArrayList<>();

    /** The units that were removed to make room for the next change. They return if that fails. */
    private final List<Manifest> displaced = new ArrayList<>();

    private final DeployedUnits deployed = new DeployedUnits();

    private Optional<String> setback = Optional.empty();
    private Optional<StopGuard> guard = Optional.empty();
    private boolean isForced;
    private boolean isCancelled;
    private Instant since;
    private Optional<Unit> changing = Optional.empty();
    private Optional<String> failure = Optional.empty();
    private List<String> log = List.of();
    private Optional<String> logHint = Optional.empty();

    /** The former manifest of the present unit, while the registry decides on its new id. */
    private Optional<Manifest> beforeRename = Optional.empty();

    /** Begins a rollout. No other one, and no deployment, may be running. */
    public Rollout(HostUnits units, Manifests defined, Plan plan, boolean isForced, Instant now) {
        this.units = units;
        this.remaining = new ArrayDeque<>(plan.changes());
        this.isForced = isForced;
        this.since = now;
        units.define(defined);
        for (PlannedChange change : remaining) {
            change.target().map(Target::manifest).ifPresent(file -> withhold(change.verb(), file));
        }
    }

    /** A new copy has no state yet, so the copies that it supersedes stand in for it. */
    private void withhold(PlannedChange.Verb verb, Manifest file) {
        units.named(file.name()).stream()
                .filter(unit -> verb == PlannedChange.Verb.START
                        ? units.isUndefined(unit)
                        : verb == PlannedChange.Verb.REPLACE && unit.unit().equals(file.unit()))
                .forEach(unit -> unit.deployer().ifPresent(deployer -> deployer.withhold(file)));
    }

    public State state() {
        if (isOver()) {
            return failure.isPresent() ? State.FAILED : State.DONE;
        }
        return changing.filter(Rollout::isStalled).isPresent() && !isForced ? State.STALLED : State.RUNNING;
    }

    public static boolean isStalled(Unit unit) {
        return unit.deployer()
                .filter(deployer -> deployer.stalledFor().compareTo(STALL) > 0)
                .isPresent();
    }

    public boolean isOver() {
        return remaining.isEmpty();
    }

    /** What has happened so far. */
    public List<String> lines() {
        return Collections.unmodifiableList(lines);
    }

    public Optional<String> failure() {
        return failure;
    }

    /** The last lines of the program that has failed. */
    public List<String> log() {
        return log;
    }

    /** Says where its other lines are. */
    public Optional<String> logHint() {
        return logHint;
    }

    public void force() {
        isForced = true;
    }

    /** Begins no further change, and brings no unit back, because the host shuts down. */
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
            watchDeployed();
            if (!isForced && !isCancelled && setback.isEmpty()) {
                guard.ifPresent(StopGuard::watch);
            }
            while (!isOver()
                    && (changing.isPresent() ? hasFinished(changing.get()) : begin(remaining.getFirst(), now))) {
                if (remaining.removeFirst().target().isPresent()) {
                    displaced.clear();
                }
                guard = Optional.empty();
                changing = Optional.empty();
                since = now;
            }
            if (isOver()) {
                failure = failure.or(() -> setback);
                deployed.clear();
            }
        } catch (IOException e) {
            fail(FileProblem.text(e));
        } catch (RuntimeException e) {
            LOG.error("cannot continue a rollout; please report this", e);
            fail("a defect of the keeper; see its log and 'muster keeper ps'");
        }
    }

    /** Here and below, the result says whether the change is complete. */
    private boolean begin(PlannedChange planned, Instant now) throws IOException {
        if (beforeRename.isPresent()) {
            return isRenamed(units.find(planned.unit()).orElseThrow(), now);
        }
        if (isCancelled && planned.verb() != PlannedChange.Verb.KEEP) {
            return fail("cancelled by an operator");
        }
        if (planned.verb() != PlannedChange.Verb.KEEP && !haveLasted(now)) {
            return false;
        }
        if (planned.target().isEmpty()) {
            return remove(planned.unit(), now);
        }
        Target target = planned.target().get();
        if (units.leftovers().contains(planned.unit())) {
            units.adopt(target.manifest());
        }
        Optional<Unit> unit = units.find(planned.unit());
        if (unit.isEmpty()) {
            return start(target.manifest(), now);
        }
        if (unit.get().manifest().hasProcess() != target.manifest().hasProcess()) {
            return fail("it is supervised again, and argv is added or removed; repeat the command");
        }
        // An operator may have stopped or started the unit since the plan.
        PlannedChange change = PlannedChange.of(unit.get(), target);
        if (change.verb() == PlannedChange.Verb.REPLACE) {
            return mayStop(unit.get(), Optional.of(target.manifest()), now)
                    && deploy(unit.get(), target.manifest(), false);
        }
        beforeRename = Optional.of(unit.get().manifest())
                .filter(former -> !PlannedChange.id(former).equals(PlannedChange.id(target.manifest())));
        load(unit.get(), target.manifest());
        if (change.verb() == PlannedChange.Verb.UPDATE) {
            say("has the new manifest, and " + change.way());
        }
        return beforeRename.isEmpty();
    }

    /** A unit without a process has no replacement that could fail if another host holds its new id. */
    private boolean isRenamed(Unit unit, Instant now) throws IOException {
        Publication publication = unit.publication();
        if (publication.isRefusedByRegistry() && !isForced) {
            load(unit, beforeRename.orElseThrow());
            return fail(publication.text() + "; the unit keeps its former manifest");
        }
        if (publication.isPending()) {
            if (now.isBefore(since.plus(StopGuard.REGISTRY_TIMEOUT))) {
                return false;
            }
            say("its new id is not confirmed by " + publication.text());
        }
        beforeRename = Optional.empty();
        return true;
    }

    private void load(Unit unit, Manifest manifest) throws IOException {
        if (manifest.hasProcess()) {
            unit.deployer().orElseThrow().load(manifest);
        } else if (!manifest.equals(unit.manifest())) {
            var unused = units.add(manifest);
        }
    }

    private boolean start(Manifest manifest, Instant now) throws IOException {
        Optional<Unit> awaited = units.awaitedBy(manifest)
                .filter(unit -> !unit.manifest().name().equals(manifest.name()))
                .findFirst();
        if (awaited.isPresent()) {
            say("waiting for " + awaited.get().unit());
            return now.isAfter(since.plus(awaited.get().manifest().start()))
                    && fail("it starts after " + awaited.get().unit() + ", which is not ready");
        }
        Unit unit = units.add(manifest);
        if (manifest.hasProcess()) {
            return deploy(unit, manifest, true);
        }
        say("is probed and listed from now on");
        return true;
    }

    private boolean deploy(Unit unit, Manifest manifest, boolean isNew) {

        unit.deployer()
                .orElseThrow()
                .deploy(
                        manifest,
                        new DeploymentOptions(
                                isForced, deployed.hasCopyOf(manifest) || (isNew && hasRunningCopy(manifest)), isNew));
        changing = Optional.of(unit);
        return hasFinished(unit);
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

    private boolean remove(String name, Instant now) {
        Optional<Unit> found = units.recover(name);
        if (found.isEmpty()) {
            return fail(units.invalid().getOrDefault(name, "its state is unknown"));
        }
        Unit unit = found.get();

        if (mayStop(unit, Optional.empty(), now)) {
            if (unit.isWanted()
                    && remaining.stream().anyMatch(later -> later.target().isPresent())) {
                displaced.add(unit.deployer().map(UnitDeployer::deployed).orElse(unit.manifest()));
            }
            say("draining and stopping");
            unit.remove();
            unit.deployer().filter(deployer -> isForced).ifPresent(UnitDeployer::force);
            changing = found;
        }
        return false;
    }

    private boolean haveLasted(Instant now) {
        Optional<Unit> unready = deployed.firstUnready();
        Optional<String> reason = setback.or(() -> unready.filter(
                        unit -> now.isAfter(since.plus(unit.manifest().start())))
                .map(unit -> "the new process of " + unit.unit() + " has not stayed ready"));
        if (reason.isPresent()) {
            return fail("not changed, because " + reason.get());
        }
        unready.ifPresent(unit -> say("waiting for " + unit.unit() + " to be ready again"));
        return unready.isEmpty();
    }

    private boolean mayStop(Unit unit, Optional<Manifest> next, Instant now) {
        if (isForced) {
            return true;
        }
        StopGuard present = guard.orElseGet(() -> new StopGuard(units, unit, next, now));
        guard = Optional.of(present);
        return present.hasDecided(now)
                && present.objection().map(text -> fail(text + UNTOUCHED)).orElse(true);
    }

    private void watchDeployed() {
        if (setback.isEmpty() && !isCancelled) {
            setback = deployed.setback();
            setback.ifPresent(
                    reason -> changing.flatMap(Unit::deployer).ifPresent(deployer -> deployer.cancel(reason)));
        }
    }

    private boolean hasFinished(Unit unit) {
        if (unit.isRemoved() && units.find(unit.unit()).isPresent()) {
            return false;
        }
        if (remaining.getFirst().verb() == PlannedChange.Verb.REMOVE) {
            say("removed");
            return true;
        }
        UnitDeployer deployer = unit.deployer().orElseThrow();
        if (!deployer.isDeploying() && !deployer.hasSucceeded()) {
            log = deployer.quotedLog();
            logHint = deployer.savedLog()
                    .map(file -> "its whole log, up to the last MiB: 'muster keeper logs " + unit.unit()
                            + " --failed', or " + file);
            return fail(deployer.progress());
        }
        say(deployer.progress());
        if (deployer.hasSucceeded()) {
            deployed.add(unit);
        }
        return deployer.hasSucceeded();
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
                    .ifPresent(deployer -> deployer.deploy(manifest, new DeploymentOptions(isForced, true, false)));
            return "; " + manifest.unit() + " was stopped for it, and is starting again";
        } catch (IOException e) {
            return "; " + manifest.unit() + " was stopped for it, and cannot start again: " + FileProblem.text(e);
        }
    }

    private boolean fail(String reason) {
        String unit = remaining.removeFirst().unit();
        List<String> untouched = remaining.stream()
                .filter(change -> change.verb() != PlannedChange.Verb.KEEP)
                .map(PlannedChange::unit)
                .distinct()
                .toList();
        failure = Optional.of(
                unit + ": " + reason + displaced.stream().map(this::bringBack).collect(Collectors.joining())
                        + (untouched.isEmpty() ? "" : "; not changed: " + String.join(", ", untouched)));
        remaining.clear();
        return false;
    }
}
