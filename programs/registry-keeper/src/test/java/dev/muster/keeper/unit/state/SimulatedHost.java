// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.unit.state;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.Gson;
import dev.muster.host.control.Attribution;
import dev.muster.keeper.incident.Incident;
import dev.muster.keeper.manifest.Manifest;
import dev.muster.keeper.manifest.ManifestParser;
import dev.muster.keeper.manifest.OverlapCheck;
import dev.muster.keeper.memory.JvmFacts;
import dev.muster.keeper.memory.MemoryError;
import dev.muster.keeper.memory.MemoryErrorKind;
import dev.muster.keeper.memory.MemoryOption;
import dev.muster.keeper.memory.MemoryWatchResult;
import dev.muster.keeper.memory.ReportedErrorPosition;
import dev.muster.keeper.process.Exit;
import dev.muster.keeper.process.ProcessId;
import dev.muster.keeper.unit.deployment.DeploymentOptions;
import dev.muster.keeper.unit.deployment.RegistrationPropagation;
import dev.muster.keeper.unit.lifecycle.Action;
import dev.muster.keeper.unit.lifecycle.Action.Step;
import dev.muster.keeper.unit.lifecycle.BeforeCommandRun;
import dev.muster.keeper.unit.lifecycle.HostFacts;
import dev.muster.keeper.unit.lifecycle.ManifestOrigin;
import dev.muster.keeper.unit.lifecycle.Phase;
import dev.muster.keeper.unit.lifecycle.UnitProcess;
import dev.muster.keeper.unit.store.UnfinishedIncidents;
import dev.muster.keeper.unit.store.UnitFile;
import dev.muster.reserved.IncidentType;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/** A host, a registry and a keeper with one unit, in virtual time. The keeper can be killed before each of its effects. */
final class SimulatedHost {
    static final String OVERLAP = """
        register: {service: orders, endpoints: {http: {host: h, port: auto}}}
        ready: {tcp: 'h:${port.http}'}
        """;
    private static final Gson JSON = new Gson();
    private static final Exit CRASH = new Exit(Exit.Cause.EXIT, 3);
    private static final long MEMORY = 16L << 30;

    record Listed(long start, String version, Step status) {}

    record Bundle(Map<String, String> facts, boolean hasDump) {}

    /** A running process. The version "exits" ends before it is ready, "stalls" never gets ready, and "dies" ends soon after. */
    static final class Program {
        List<String> options;
        String version;
        int age;
        boolean hangs;
        boolean isEnding;
        boolean hasConnections;
    }

    private static final class KeeperKilled extends RuntimeException {
        private static final long serialVersionUID = 1;
    }

    final TreeMap<Long, Program> programs = new TreeMap<>();
    /** The instance in the registry, and as the keeper has ordered it last; null for none. */
    Listed listed;

    private Listed ordered;

    /** The versions whose command before has run. */
    final List<String> migrations = new ArrayList<>();

    final List<Incident> journal = new ArrayList<>();
    final List<Incident> decided = new ArrayList<>();
    final Map<String, Bundle> bundles = new TreeMap<>();
    final List<Step> steps = new ArrayList<>();
    private final List<Runnable> answers = new ArrayList<>();
    private final Random random;
    private String file = JSON.toJson(UnitFile.Content.NEW);
    private Manifest manifest;

    UnitStateMachine machine;
    Instant now = Instant.ofEpochSecond(1_000);

    /** The options that a start script puts before those of the command. */
    List<String> scriptOptions = List.of();

    long availableMemory = MEMORY;
    long privateMemory;
    /** A keeper notices only after some seconds that the registry does not answer. */
    boolean isRegistryKnownAway;

    int effectsUntilKill = -1;
    boolean registryAnswers = true;
    boolean finishesBundles = true;
    RegistrationPropagation answer = RegistrationPropagation.DONE;

    SimulatedHost(long seed, String... manifest) {
        random = new Random(seed);
        load(manifest);
    }

    /** Starts the next keeper with this manifest. */
    void load(String... lines) {
        manifest = ManifestParser.parse(lines);
        startKeeper();
    }

    /** Changes the file, and deploys it. */
    void deploy(boolean isForced, String... lines) {
        manifest = ManifestParser.parse(lines);
        var unused = machine.deployments()
                .begin(manifest, new DeploymentOptions(isForced, false, false, Attribution.NONE), now);
    }

    /** Whether callers reach a process that has the listed version. */
    boolean serves() {
        Program program = listed == null ? null : programs.get(listed.start());
        return program != null
                && listed.status() == Step.LIST_UP
                && !program.isEnding
                && program.version.equals(listed.version());
    }

    private static String version(Manifest manifest) {
        return manifest.listing().orElseThrow().version();
    }

    private void publish() {
        // Without an answer, a write may be applied all the same.
        if (registryAnswers || random.nextInt(4) == 0) {
            listed = ordered;
        }
        if (machine.deployments().awaitsPublication()) {
            machine.deployments().published(registryAnswers ? answer : RegistrationPropagation.AWAITS_REGISTRY, now);
        }
    }

    private void migrate(BeforeCommandRun preparation) {
        migrations.add(version(preparation.manifest()));
        if (preparation.manifest().launch().before().contains("/bin/false")) {
            preparation.failed("exit 1");
        } else {
            preparation.succeeded();
        }
    }

    void startKeeper() {
        answers.clear();
        UnitFile.Content stored = JSON.fromJson(file, UnitFile.Content.class);
        journal.addAll(UnfinishedIncidents.missing(journal, Map.of("orders", stored), now.toEpochMilli()));
        machine = new UnitStateMachine(
                manifest,
                ManifestOrigin.FILE,
                stored,
                new HostFacts(
                        "boot", MEMORY, () -> availableMemory, pid -> privateMemory, () -> isRegistryKnownAway, random),
                now);
        for (UnitProcess process : machine.processes()) {
            if (programs.containsKey(process.start())) {
                process.identified(id(process));
                machine.adopted(process);
            } else if (process.phase() != Phase.DOWN) {
                machine.vanished(process, now);
            }
        }
    }

    void run(int seconds) {
        for (int i = 0; i < seconds; i++) {
            act();
            now = now.plusSeconds(1);
            publish();
            machine.conditions().preparation().ifPresent(this::migrate);
            answers.forEach(Runnable::run);
            answers.clear();
            machine.processes().forEach(this::observe);
            act();
        }
    }

    void error(UnitProcess process, MemoryErrorKind kind, boolean early) {
        report(process, List.of(MemoryError.of(kind, early, now)));
    }

    void exit(UnitProcess process) {
        exit(process, CRASH);
    }

    void exit(UnitProcess process, Exit exit) {
        if (programs.remove(process.start()) != null) {
            machine.exited(process, exit, now);
        }
    }

    /** The memory incidents without their common prefix, and interruptions. */
    List<String> memoryIncidents() {
        return journal.stream()
                .filter(incident -> incident.id().startsWith("orders.m"))
                .map(incident ->
                        incident.type().replaceFirst("MEMORY_ERROR_(WITH_RESTART_)?", "") + " " + incident.text())
                .toList();
    }

    private void observe(UnitProcess process) {
        Program program = programs.get(process.start());
        if (program == null
                || program.isEnding
                || program.age == Map.of("exits", 1, "dies", 3).getOrDefault(program.version, Integer.MIN_VALUE)) {
            exit(process);
            return;
        }
        report(process, List.of());
        machine.timedOut(process, now);
        if (!program.hasConnections && process.awaitsIdle(now)) {
            process.idle();
        }
        if (program.hangs) {
            machine.hung(process, "no answer", "", now);
        } else if (++program.age >= 3 && !program.version.equals("stalls")) {
            process.proof().passed(now);
            machine.readinessProbed(process, true, now);
        }
    }

    void report(UnitProcess process, List<MemoryError> errors) {
        Program program = programs.get(process.start());
        if (program != null) {
            JvmFacts jvm = new JvmFacts(
                    process.id(),
                    Optional.of(program.options),
                    Map.of(MemoryOption.HEAP, 64L << 20, MemoryOption.STACK, 1L << 20),
                    "");
            machine.observed(process, new MemoryWatchResult(jvm, errors, ReportedErrorPosition.NONE, false), now);
        }
    }

    void act() {
        List<Action> actions;
        do {
            machine.tick(true, now);
            actions = machine.takeActions();
            try {
                storeAndExecute(actions);
            } catch (KeeperKilled killed) {
                startKeeper();
            }
        } while (!actions.isEmpty());
    }

    private void storeAndExecute(List<Action> actions) {
        List<Incident> incidents = new ArrayList<>();
        for (Action action : actions) {
            if (action instanceof Action.RecordIncident incident) {
                incidents.add(new Incident(
                        0,
                        "orders." + incident.name(),
                        decided.size() + (long) incidents.size(),
                        incident.type().name(),
                        "orders",
                        null,
                        null,
                        null,
                        incident.text()));
            }
        }
        file = JSON.toJson(machine.toContent(incidents));
        decided.addAll(incidents);
        incidents.forEach(incident -> effect(() -> journal.add(incident)));
        actions.forEach(action -> effect(() -> execute(action)));
    }

    private void effect(Runnable effect) {
        mayDie();
        effect.run();
        mayDie();
    }

    private void mayDie() {
        if (effectsUntilKill-- == 0) {
            throw new KeeperKilled();
        }
    }

    private void execute(Action action) {
        if (action instanceof Action.Diagnose diagnose && finishesBundles) {
            answers.add(() -> {
                bundles.put(diagnose.name(), new Bundle(diagnose.facts(), runs(diagnose.process())));
                diagnose.done().accept("largest classes");
            });
        } else if (action instanceof Action.OnProcess order) {
            UnitProcess process = order.process();
            Program program = programs.getOrDefault(process.start(), new Program());
            steps.add(order.step());
            switch (order.step()) {
                case START -> start(process);
                case LIST_UP, LIST_DOWN, LIST_DRAINING ->
                    order(new Listed(process.start(), version(process.manifest()), order.step()));
                case DEREGISTER -> order(null);
                case STOP -> program.isEnding |= !program.hangs;
                case KILL, DUMP_AND_KILL -> program.isEnding = true;
            }
        }
    }

    private boolean runs(UnitProcess process) {
        Program program = programs.get(process.start());
        return program != null && !program.isEnding;
    }

    private void start(UnitProcess process) {
        assertThat(machine.summary().wanted()).isTrue();
        assertThat(programs)
                .hasSizeLessThan(OverlapCheck.obstacle(process.manifest()).isPresent() ? 1 : 2)
                .doesNotContainKey(process.start());
        Program program = new Program();
        program.version = version(process.manifest());
        program.options = Stream.concat(scriptOptions.stream(), process.command().options().words().stream())
                .toList();
        programs.put(process.start(), program);
        process.identified(id(process));
        machine.started(process, now);
    }

    private void order(Listed next) {
        ordered = next;
        if (registryAnswers) {
            listed = next;
        }
    }

    private static ProcessId id(UnitProcess process) {
        return new ProcessId("boot", process.start(), 0);
    }

    /** One process serves, and each announced incident has one outcome. */
    void assertSettled() {
        assertThat(programs).containsOnlyKeys(machine.serving().start());
        assertThat(serves()).isTrue();
        assertThat(journal).doesNotHaveDuplicates().containsAll(decided);
        Set<String> open = new HashSet<>();
        for (Incident incident : journal) {
            IncidentType type = IncidentType.valueOf(incident.type());
            if (type.isBefore() || type.isOutcome()) {
                assertThat(type.isBefore() ? open.add(incident.id()) : open.remove(incident.id()))
                        .as("%s", incident)
                        .isTrue();
            }
        }
        assertThat(open).isEmpty();
    }
}
