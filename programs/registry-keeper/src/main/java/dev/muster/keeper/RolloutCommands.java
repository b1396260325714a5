// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper;

import static dev.muster.keeper.control.TaskWaiter.waitFor;

import dev.muster.config.FileProblem;
import dev.muster.config.TokenFile;
import dev.muster.config.VariableParser;
import dev.muster.config.node.Settings;
import dev.muster.host.control.BusyAnswer;
import dev.muster.host.control.ControlAnswer;
import dev.muster.host.control.RefusalException;
import dev.muster.host.control.Request;
import dev.muster.host.control.Request.RolloutOptions;
import dev.muster.host.control.RolloutAnswer;
import dev.muster.host.control.RolloutAnswer.Planned;
import dev.muster.host.control.RolloutProgress;
import dev.muster.host.control.RolloutState;
import dev.muster.host.control.ShutdownProgress;
import dev.muster.keeper.convert.KeyExposure;
import dev.muster.keeper.manifest.EnvironmentFile;
import dev.muster.keeper.manifest.LoopbackAdvice;
import dev.muster.keeper.manifest.Manifest;
import dev.muster.keeper.manifest.ManifestAdvice;
import dev.muster.keeper.manifest.Manifests;
import dev.muster.keeper.manifest.RegistryRules;
import dev.muster.keeper.process.Account;
import dev.muster.keeper.rollout.HostUnits;
import dev.muster.keeper.rollout.ListeningPortCheck;
import dev.muster.keeper.rollout.Plan;
import dev.muster.keeper.rollout.PlannedChange;
import dev.muster.keeper.rollout.Rollout;
import dev.muster.keeper.rollout.RolloutCoordinator;
import dev.muster.keeper.rollout.Shutdown;
import dev.muster.keeper.rollout.Target;
import dev.muster.keeper.rollout.UnreadyPortSampler;
import dev.muster.keeper.unit.Unit;
import dev.muster.keeper.unit.context.KeeperContext;
import dev.muster.keeper.unit.probing.ProbeReport;
import dev.muster.tls.TlsFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The commands of the control socket that read the manifests again, or concern all units. Clients poll for the outcome. */
final class RolloutCommands {
    private final KeeperConfig config;
    private final HostUnits units;
    private final RolloutCoordinator operations;
    private final KeeperContext context;
    private final UnreadyPortSampler unreadyPorts;

    RolloutCommands(KeeperConfig config, HostUnits units, RolloutCoordinator operations, KeeperContext context) {
        this.config = config;
        this.units = units;
        this.operations = operations;
        this.context = context;
        this.unreadyPorts = new UnreadyPortSampler(context.clock());
    }

    // ---- These methods run on a thread of the control socket, because they read files.

    RolloutAnswer apply(Request.Apply request) {
        Optional<BusyAnswer> busy = onLoop(() -> busy(request.options()));
        if (busy.isPresent()) {
            return new RolloutAnswer(busy.get());
        }
        Manifests defined = read();
        List<String> problems = new ArrayList<>(defined.problems().values());
        defined.misnamed().forEach((file, reason) -> problems.add(file + ": " + reason));
        List<Target> targets = targets(defined.units(), false, problems);
        Optional<String> exposure = exposure(defined.units());
        RolloutAnswer.Result result = begin(
                request.options(),
                defined,
                targets,
                problems,
                request.prune() ? Plan.Removal.ALL : Plan.Removal.SURPLUS_COPIES);
        if (result instanceof Planned plan) {
            result = withProgramRemarks(plan, defined.units(), request.options().dryRun());
        }
        return new RolloutAnswer(result, exposure, Optional.empty());
    }

    /**
     * Adds remarks about changed program files and, in a dry run, about loopback addresses. After a real deployment,
     * the listening sockets are checked instead.
     */
    private Planned withProgramRemarks(Planned plan, List<Manifest> defined, boolean isDryRun) {
        Set<String> kept = defined.stream().map(Manifest::unit).collect(Collectors.toCollection(HashSet::new));
        plan.changes().stream()
                .filter(change -> !change.action().equals(action(PlannedChange.Verb.UPDATE)))
                .forEach(change -> kept.remove(change.unit()));
        List<String> remarks = new ArrayList<>(plan.remarks());
        remarks.addAll(onLoop(() -> new RunningPrograms(units.all())).changedFiles(kept));
        if (isDryRun) {
            defined.stream()
                    .flatMap(manifest -> LoopbackAdvice.about(manifest).stream())
                    .distinct()
                    .forEach(remarks::add);
        }
        return new Planned(plan.changes(), remarks, plan.rollout());
    }

    /**
     * Adds information about the listening ports of the new processes to a progress answer: the ports of a process that is not ready
     * yet while the rollout runs, and warnings about ports once it is done.
     */
    RolloutProgress withPorts(Request.Progress request, RolloutProgress progress) {
        Supplier<Stream<Rollout>> rollout = () -> operations.find(request.rollout()).stream();
        if (progress.state() != RolloutState.DONE) {
            return progress.withListening(onLoop(() -> rollout.get()
                            .flatMap(each -> each.changing().stream())
                            .flatMap(unit -> ListeningPortCheck.ofUnready(unit).stream())
                            .findAny())
                    .map(unreadyPorts::describe)
                    .orElse(""));
        }
        List<ListeningPortCheck> deployed = onLoop(() -> rollout.get()
                .flatMap(each -> each.deployedUnits().stream())
                .flatMap(name -> units.find(name).flatMap(ListeningPortCheck::ofReady).stream())
                .toList());
        return progress.plusWarnings(
                        onLoop(() -> new RunningPrograms(units.all())).loopbackWarnings())
                .plusWarnings(deployed.stream()
                        .flatMap(ports -> ports.overlapWarning().stream())
                        .distinct()
                        .toList());
    }

    /** The warning if some of these units could read a secret of this keeper or of a node. */
    Optional<String> exposure(List<Manifest> manifests) {
        List<Path> files = new ArrayList<>();
        config.tls().flatMap(TlsFiles::key).ifPresent(files::add);
        if (config.token().orElse(null) instanceof TokenFile token) {
            files.add(token.path());
        }
        boolean hasSecret = !files.isEmpty() || config.token().isPresent();
        return new KeyExposure(files, hasSecret, Settings.fileOnThisHost(System.getenv())).warning(manifests);
    }

    RolloutAnswer replace(Request.Replace request) {
        String name = request.unit();
        Optional<BusyAnswer> busy = onLoop(() -> busy(request.options()));
        if (busy.isPresent()) {
            return new RolloutAnswer(busy.get());
        }
        Manifests defined = read();
        String file = onLoop(
                () -> units.find(name).map(unit -> unit.manifest().name()).orElse(name));
        List<String> problems =
                new ArrayList<>(Stream.ofNullable(defined.problems().get(file)).toList());
        List<Manifest> named = defined.units().stream()
                .filter(manifest ->
                        manifest.name().equals(name) || manifest.unit().equals(name))
                .toList();
        if (problems.isEmpty() && named.stream().noneMatch(Manifest::hasProcess)) {
            throw new RefusalException(
                    "unit " + name + " (expected: a manifest with argv in " + config.manifests() + ": "
                            + defined.units().stream()
                                    .filter(Manifest::hasProcess)
                                    .map(Manifest::name)
                                    .distinct()
                                    .collect(Collectors.joining(", "))
                            + ")");
        }
        boolean isWholeFile =
                named.stream().allMatch(manifest -> manifest.name().equals(name));
        return new RolloutAnswer(begin(
                request.options(),
                defined,
                targets(named, true, problems),
                problems,
                isWholeFile ? Plan.Removal.SURPLUS_COPIES : Plan.Removal.NONE));
    }

    private Manifests read() {
        return read(Map.of());
    }

    /** Reads the manifests, using the given texts in place of the files with those names. */
    Manifests read(Map<String, String> texts) {
        try {
            return Manifests.readWith(texts, config.manifests(), config.host(), config.defaultUser());
        } catch (IOException e) {
            throw new RefusalException(
                    config.manifests() + ": " + FileProblem.reason(e)
                            + " (expected: a folder that the keeper can read)",
                    e);
        }
    }

    /**
     * Creates the targets of a rollout. Adds to {@code problems} what would otherwise fail only after the old process
     * has stopped.
     */
    static List<Target> targets(List<Manifest> manifests, boolean isAlwaysReplaced, List<String> problems) {
        List<Target> targets = new ArrayList<>();
        for (Manifest manifest : manifests) {
            String place = " [" + manifest.name() + ".yaml]";
            RegistryRules.refusal(manifest).ifPresent(refusal -> problems.add(refusal + place));
            try {
                if (manifest.launch().user().isPresent()) {
                    var _ = Account.named(manifest.launch().user().get()).commandPrefix();
                }
                targets.add(new Target(
                        manifest, VariableParser.digest(EnvironmentFile.read(manifest.launch())), isAlwaysReplaced));
            } catch (IOException e) {
                problems.add(e.getMessage() + place);
            }
        }
        return targets;
    }

    private RolloutAnswer.Result begin(
            RolloutOptions options,
            Manifests defined,
            List<Target> targets,
            List<String> problems,
            Plan.Removal removal) {
        return begin(options, defined, problems, () -> Plan.of(units, targets, defined, removal), () -> {});
    }

    /**
     * Plans a rollout and, unless it is a dry run, begins it. {@code planner} and {@code preparation} run on the event
     * loop. The latter runs just before the rollout begins, and may throw to refuse it.
     */
    RolloutAnswer.Result begin(
            RolloutOptions options,
            Manifests defined,
            List<String> problems,
            Supplier<Plan> planner,
            Runnable preparation) {
        if (!problems.isEmpty()) {
            return new RolloutAnswer.Invalid(
                    problems.stream().flatMap(String::lines).distinct().toList());
        }
        return onLoop(() -> {
            Optional<BusyAnswer> busy = busy(options);
            if (busy.isPresent()) {
                return busy.get();
            }
            Plan plan = planner.get();
            List<PlannedChange> changes = plan.changes().stream()
                    .filter(change -> change.verb() != PlannedChange.Verb.KEEP)
                    .toList();
            Stream<String> advice = changes.stream()
                    .flatMap(change -> change.target().stream())
                    .flatMap(target -> Stream.concat(
                            ManifestAdvice.about(target.manifest()).stream(),
                            inheritedGrowth(target.manifest()).stream()));
            List<String> remarks =
                    Stream.concat(plan.remarks().stream(), advice).distinct().toList();
            List<RolloutAnswer.Change> described =
                    changes.stream().map(RolloutCommands::describe).toList();
            if (options.dryRun()) {
                return new Planned(described, remarks, Optional.empty());
            }
            preparation.run();
            changes.forEach(change -> change.target()
                    .ifPresent(target -> operations.requested(target.manifest(), options.attribution())));
            String id = operations.add(new Rollout(
                    units,
                    defined,
                    plan,
                    options.force(),
                    options.attribution(),
                    context.clock().instant()));
            return new Planned(described, remarks, Optional.of(id));
        });
    }

    private <T> T onLoop(Supplier<T> task) {
        return waitFor(CompletableFuture.supplyAsync(task, context.loop()));
    }

    // ---- on the event loop

    private Optional<String> inheritedGrowth(Manifest target) {
        return units.find(target.unit())
                .flatMap(Unit::deployer)
                .map(deployer -> deployer.grownOptions(target))
                .filter(options -> !options.isEmpty())
                .map(options -> target.unit() + " keeps " + String.join(" ", options)
                        + " from an earlier memory error; after 'muster keeper reset-memory " + target.unit()
                        + "', its next process has the configured size");
    }

    /**
     * Returns the answer that tells the client to retry, if a change is running. With the force option, also forces
     * that change.
     */
    Optional<BusyAnswer> busy(RolloutOptions options) {
        operations.checkMayStart();
        if (!operations.isBusy()) {
            return Optional.empty();
        }
        boolean forces = options.force() && !options.dryRun();
        if (forces) {
            operations.force();
        }
        boolean isStalled = !forces && units.all().stream().anyMatch(Rollout::isStalled);
        return Optional.of(new BusyAnswer(isStalled ? RolloutState.STALLED : RolloutState.RUNNING, Optional.empty()));
    }

    /**
     * Returns the progress of a rollout. A rollout does not wait for the first probe of a unit without a process, so the client may
     * keep polling after the rollout has ended, to get the warnings of that probe.
     */
    RolloutProgress progress(Request.Progress request) {
        Rollout rollout = operations
                .find(request.rollout())
                .orElseThrow(() -> new RefusalException("the keeper was restarted, or has forgotten this command"));
        List<String> warnings = new ArrayList<>();
        boolean isProbing = false;
        for (Unit unit : units.all()) {
            ProbeReport report = unit.probes();
            report.warnings().forEach(warning -> warnings.add(unit.manifest().name() + ": " + warning));
            isProbing |= !unit.manifest().hasProcess() && unit.isWanted() && !report.hasResult();
        }
        return new RolloutProgress(
                rollout.state(),
                rollout.lines().stream().skip(Math.max(0, request.from())).toList(),
                rollout.failure().orElse(""),
                List.copyOf(rollout.log()),
                rollout.logHint(),
                warnings.stream().distinct().toList(),
                Optional.of(isProbing),
                "");
    }

    ControlAnswer cancel() {
        boolean wasBusy = operations.isBusy();
        operations.cancel();
        return new ControlAnswer(
                wasBusy
                        ? "the running command changes no further unit; the present one returns to "
                                + "its former manifest, unless its new process has taken over"
                        : "no deployment is running");
    }

    ShutdownProgress shutDown() {
        Shutdown shutdown = operations.shutDown();
        return new ShutdownProgress(
                shutdown.done().isDone(),
                shutdown.running().stream().map(Unit::unit).toList(),
                List.copyOf(units.leftovers()),
                shutdown.running().stream()
                        .mapToLong(unit -> unit.maxStopTime().toMillis())
                        .sum());
    }

    private static RolloutAnswer.Change describe(PlannedChange change) {
        return new RolloutAnswer.Change(change.unit(), action(change.verb()), change.way(), change.differences());
    }

    private static String action(PlannedChange.Verb verb) {
        return verb.name().toLowerCase(Locale.ROOT);
    }
}
