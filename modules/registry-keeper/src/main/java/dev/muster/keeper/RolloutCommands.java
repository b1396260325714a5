// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper;

import static dev.muster.keeper.control.Messages.flag;
import static dev.muster.keeper.control.Messages.message;
import static dev.muster.keeper.control.Messages.number;
import static dev.muster.keeper.control.Messages.requiredText;
import static dev.muster.keeper.control.Messages.waitFor;

import com.google.gson.Gson;
import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import dev.muster.config.FileProblem;
import dev.muster.config.TokenFile;
import dev.muster.config.node.Settings;
import dev.muster.keeper.convert.KeyExposure;
import dev.muster.keeper.manifest.EnvironmentFile;
import dev.muster.keeper.manifest.LoopbackAdvice;
import dev.muster.keeper.manifest.Manifest;
import dev.muster.keeper.manifest.ManifestAdvice;
import dev.muster.keeper.manifest.Manifests;
import dev.muster.keeper.manifest.RegistryRules;
import dev.muster.keeper.process.Account;
import dev.muster.keeper.rollout.HostUnits;
import dev.muster.keeper.rollout.Operations;
import dev.muster.keeper.rollout.Plan;
import dev.muster.keeper.rollout.PlannedChange;
import dev.muster.keeper.rollout.Rollout;
import dev.muster.keeper.rollout.Shutdown;
import dev.muster.keeper.rollout.Target;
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
    /** The field of an answer with the warning of {@link KeyExposure}, and the flag with which {@code ps} asks for it. */
    static final String EXPOSURE = "exposure";

    private static final Gson JSON = new Gson();

    private final KeeperConfig config;
    private final HostUnits units;
    private final Operations operations;
    private final KeeperContext context;

    RolloutCommands(KeeperConfig config, HostUnits units, Operations operations, KeeperContext context) {
        this.config = config;
        this.units = units;
        this.operations = operations;
        this.context = context;
    }

    // ---- on a thread of the socket, because they read files

    JsonObject apply(JsonObject request) {
        return onLoop(() -> busy(request)).orElseGet(() -> {
            Manifests defined = read();
            List<String> problems = new ArrayList<>(defined.problems().values());
            defined.misnamed().forEach((file, reason) -> problems.add(file + ": " + reason));
            List<Target> targets = targets(defined.units(), false, problems);
            Optional<String> exposure = exposure(defined.units());
            JsonObject answer = begin(
                    request,
                    defined,
                    targets,
                    problems,
                    flag(request, "prune") ? Plan.Removal.ALL : Plan.Removal.SURPLUS_COPIES);
            exposure.ifPresent(warning -> answer.addProperty(EXPOSURE, warning));
            if (answer.has("remarks")) {
                addProgramRemarks(answer, defined.units(), flag(request, "dryRun"));
            }
            return answer;
        });
    }

    /** After a real deployment, the sockets show where a program listens. */
    private void addProgramRemarks(JsonObject plan, List<Manifest> defined, boolean isDryRun) {
        Set<String> kept = defined.stream().map(Manifest::unit).collect(Collectors.toCollection(HashSet::new));
        plan.getAsJsonArray("changes").asList().stream()
                .map(JsonElement::getAsJsonObject)
                .filter(change -> !change.get("action").getAsString().equals(lowerCase(PlannedChange.Verb.UPDATE)))
                .forEach(change -> kept.remove(change.get("unit").getAsString()));
        JsonArray remarks = plan.getAsJsonArray("remarks");
        onLoop(() -> new RunningPrograms(units.all())).changedFiles(kept).forEach(remarks::add);
        if (isDryRun) {
            defined.stream()
                    .flatMap(manifest -> LoopbackAdvice.about(manifest).stream())
                    .distinct()
                    .forEach(remarks::add);
        }
    }

    /** Completes the answer of {@link #progress}. */
    JsonObject withLoopbackWarnings(JsonObject progress) {
        if (progress.get("state").getAsString().equals(lowerCase(Rollout.State.DONE))) {
            onLoop(() -> new RunningPrograms(units.all()))
                    .loopbackWarnings()
                    .forEach(progress.getAsJsonArray("warnings")::add);
        }
        return progress;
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

    JsonObject replace(JsonObject request) {
        String name = requiredText(request, "unit");
        return onLoop(() -> busy(request)).orElseGet(() -> {
            Manifests defined = read();
            String file = onLoop(
                    () -> units.find(name).map(unit -> unit.manifest().name()).orElse(name));
            List<String> problems = new ArrayList<>(
                    Stream.ofNullable(defined.problems().get(file)).toList());
            List<Manifest> named = defined.units().stream()
                    .filter(manifest ->
                            manifest.name().equals(name) || manifest.unit().equals(name))
                    .toList();
            if (problems.isEmpty() && named.stream().noneMatch(Manifest::hasProcess)) {
                throw new IllegalArgumentException(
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
            return begin(
                    request,
                    defined,
                    targets(named, true, problems),
                    problems,
                    isWholeFile ? Plan.Removal.SURPLUS_COPIES : Plan.Removal.NONE);
        });
    }

    private Manifests read() {
        return read(Map.of());
    }

    /** Reads the manifests as if some had these texts. */
    Manifests read(Map<String, String> texts) {
        try {
            return Manifests.readWith(texts, config.manifests(), config.host(), config.defaultUser());
        } catch (IOException e) {
            throw new IllegalArgumentException(
                    config.manifests() + ": " + FileProblem.reason(e)
                            + " (expected: a folder that the keeper can read)",
                    e);
        }
    }

    /** Adds the problems that would otherwise show only when the old process is gone. */
    static List<Target> targets(List<Manifest> manifests, boolean isAlwaysReplaced, List<String> problems) {
        List<Target> targets = new ArrayList<>();
        for (Manifest manifest : manifests) {
            String place = " [" + manifest.name() + ".yaml]";
            RegistryRules.refusal(manifest).ifPresent(refusal -> problems.add(refusal + place));
            try {
                if (manifest.launch().user().isPresent()) {
                    var unused = Account.named(manifest.launch().user().get()).commandPrefix();
                }
                targets.add(new Target(
                        manifest, EnvironmentFile.digest(EnvironmentFile.read(manifest.launch())), isAlwaysReplaced));
            } catch (IOException e) {
                problems.add(e.getMessage() + place);
            }
        }
        return targets;
    }

    private JsonObject begin(
            JsonObject request, Manifests defined, List<Target> targets, List<String> problems, Plan.Removal removal) {
        return begin(request, defined, problems, () -> Plan.of(units, targets, defined, removal), () -> {});
    }

    /** {@code planner} runs on the event loop. So does {@code preparation}, just before a rollout begins; it may refuse that. */
    JsonObject begin(
            JsonObject request,
            Manifests defined,
            List<String> problems,
            Supplier<Plan> planner,
            Runnable preparation) {
        JsonObject answer = new JsonObject();
        if (!problems.isEmpty()) {
            answer.add(
                    "invalid",
                    JSON.toJsonTree(
                            problems.stream().flatMap(String::lines).distinct().toList()));
            return answer;
        }
        return onLoop(() -> busy(request).orElseGet(() -> {
            Plan plan = planner.get();
            List<PlannedChange> changes = plan.changes().stream()
                    .filter(change -> change.verb() != PlannedChange.Verb.KEEP)
                    .toList();
            Stream<String> advice = changes.stream()
                    .flatMap(change -> change.target().stream())
                    .flatMap(target -> Stream.concat(
                            ManifestAdvice.about(target.manifest()).stream(),
                            inheritedGrowth(target.manifest()).stream()));
            answer.add(
                    "changes",
                    JSON.toJsonTree(changes.stream().map(RolloutCommands::json).toList()));
            answer.add(
                    "remarks",
                    JSON.toJsonTree(Stream.concat(plan.remarks().stream(), advice)
                            .distinct()
                            .toList()));
            if (!flag(request, "dryRun")) {
                preparation.run();
                answer.addProperty(
                        "rollout",
                        operations.add(new Rollout(
                                units,
                                defined,
                                plan,
                                flag(request, "force"),
                                context.clock().instant())));
            }
            return answer;
        }));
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

    /** The answer with which the client has to ask again. */
    Optional<JsonObject> busy(JsonObject request) {
        operations.checkMayStart();
        if (!operations.isBusy()) {
            return Optional.empty();
        }
        boolean forces = flag(request, "force") && !flag(request, "dryRun");
        if (forces) {
            operations.force();
        }
        JsonObject answer = new JsonObject();
        answer.addProperty("busy", true);
        answer.addProperty(
                "state",
                lowerCase(
                        !forces && units.all().stream().anyMatch(Rollout::isStalled)
                                ? Rollout.State.STALLED
                                : Rollout.State.RUNNING));
        return Optional.of(answer);
    }

    JsonObject progress(JsonObject request) {
        Rollout rollout = operations
                .find(requiredText(request, "rollout"))
                .orElseThrow(
                        () -> new IllegalArgumentException("the keeper was restarted, or has forgotten this command"));
        JsonObject answer = new JsonObject();
        answer.addProperty("state", lowerCase(rollout.state()));
        answer.add(
                "lines",
                JSON.toJsonTree(rollout.lines().stream()
                        .skip(Math.max(0, number(request, "from", 0)))
                        .toList()));
        answer.addProperty("failure", rollout.failure().orElse(""));
        answer.add("log", JSON.toJsonTree(rollout.log()));
        rollout.logHint().ifPresent(hint -> answer.addProperty("logHint", hint));
        addProbeWarnings(answer);
        return answer;
    }

    /** A rollout does not wait for the first probe of a unit without a process, so the client may ask again. */
    private void addProbeWarnings(JsonObject answer) {
        List<String> warnings = new ArrayList<>();
        boolean isProbing = false;
        for (Unit unit : units.all()) {
            ProbeReport report = unit.probes();
            report.warnings().forEach(warning -> warnings.add(unit.manifest().name() + ": " + warning));
            isProbing |= !unit.manifest().hasProcess() && unit.isWanted() && !report.hasResult();
        }
        answer.add("warnings", JSON.toJsonTree(warnings.stream().distinct().toList()));
        answer.addProperty("probing", isProbing);
    }

    JsonObject cancel() {
        boolean wasBusy = operations.isBusy();
        operations.cancel();
        return message(
                wasBusy
                        ? "the running command changes no further unit; the present one returns to "
                                + "its former manifest, unless its new process has taken over"
                        : "no deployment is running");
    }

    JsonObject shutDown() {
        Shutdown shutdown = operations.shutDown();
        JsonObject answer = new JsonObject();
        answer.addProperty("done", shutdown.done().isDone());
        answer.add(
                "running",
                JSON.toJsonTree(shutdown.running().stream().map(Unit::unit).toList()));
        answer.add("unknown", JSON.toJsonTree(units.leftovers()));
        answer.addProperty(
                "longestMillis",
                shutdown.running().stream()
                        .mapToLong(unit -> unit.maxStopTime().toMillis())
                        .sum());
        return answer;
    }

    private static JsonObject json(PlannedChange change) {
        JsonObject json = new JsonObject();
        json.addProperty("unit", change.unit());
        json.addProperty("action", lowerCase(change.verb()));
        json.addProperty("way", change.way());
        json.add("differences", JSON.toJsonTree(change.differences()));
        return json;
    }

    private static String lowerCase(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT);
    }
}
