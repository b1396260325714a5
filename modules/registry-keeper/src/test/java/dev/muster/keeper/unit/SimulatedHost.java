// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.unit;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.Gson;
import dev.muster.keeper.incident.Incident;
import dev.muster.keeper.manifest.Manifest;
import dev.muster.keeper.manifest.ManifestParser;
import dev.muster.keeper.manifest.Overlap;
import dev.muster.keeper.memory.JvmFacts;
import dev.muster.keeper.memory.MemoryError;
import dev.muster.keeper.memory.MemoryErrorKind;
import dev.muster.keeper.memory.MemoryOption;
import dev.muster.keeper.memory.Observation;
import dev.muster.keeper.memory.WatchMark;
import dev.muster.keeper.process.Exit;
import dev.muster.keeper.process.ProcessId;
import dev.muster.keeper.unit.Action.Step;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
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

    /** A running process. */
    static final class Program {
        List<String> options;
        int age;
        boolean hangs;
        boolean isEnding;
    }

    private static final class KeeperKilled extends RuntimeException {
        private static final long serialVersionUID = 1;
    }

    final TreeMap<Long, Program> programs = new TreeMap<>();
    final Map<Integer, Step> listed = new HashMap<>();
    final List<Incident> journal = new ArrayList<>();
    final List<Incident> decided = new ArrayList<>();
    final Set<String> bundles = new HashSet<>();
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
    int effectsUntilKill = -1;
    boolean registryAnswers = true;

    SimulatedHost(long seed, String... manifest) {
        random = new Random(seed);
        load(manifest);
    }

    /** Starts the next keeper with this manifest. */
    void load(String... lines) {
        manifest = ManifestParser.parse(lines);
        startKeeper();
    }

    void startKeeper() {
        answers.clear();
        UnitFile.Content stored = JSON.fromJson(file, UnitFile.Content.class);
        journal.addAll(UnfinishedIncidents.missing(journal, Map.of("orders", stored), now.toEpochMilli()));
        machine = new UnitStateMachine(
                manifest, stored, new HostFacts("boot", MEMORY, () -> availableMemory, random), now);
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
        if (programs.remove(process.start()) != null) {
            machine.exited(process, CRASH, now);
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
        if (program == null || program.isEnding) {
            exit(process);
            return;
        }
        report(process, List.of());
        machine.timedOut(process, now);
        if (program.hangs) {
            machine.hung(process, "no answer", now);
        } else if (++program.age >= 3) {
            machine.readinessProbed(process, true, now);
        }
    }

    private void report(UnitProcess process, List<MemoryError> errors) {
        Program program = programs.get(process.start());
        if (program != null) {
            JvmFacts jvm = new JvmFacts(
                    process.id(),
                    Optional.of(program.options),
                    Map.of(MemoryOption.HEAP, 64L << 20, MemoryOption.STACK, 1L << 20),
                    "");
            machine.observed(process, new Observation(jvm, errors, WatchMark.NONE, false), now);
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
        if (action instanceof Action.Diagnose diagnose) {
            answers.add(() -> {
                bundles.add(diagnose.replacement().incident().name());
                diagnose.replacement().diagnosed("largest classes");
            });
        } else if (action instanceof Action.OnProcess order) {
            UnitProcess process = order.process();
            Program program = programs.getOrDefault(process.start(), new Program());
            steps.add(order.step());
            switch (order.step()) {
                case START -> start(process);
                case LIST_UP, LIST_DOWN, LIST_DRAINING -> listed.put(process.slot(), order.step());
                case DEREGISTER -> listed.remove(process.slot());
                case SWITCH -> switchTo(process);
                case STOP -> program.isEnding |= !program.hangs;
                case KILL, DUMP_AND_KILL -> program.isEnding = true;
            }
        }
    }

    private void start(UnitProcess process) {
        assertThat(machine.summary().wanted()).isTrue();
        assertThat(programs)
                .hasSizeLessThan(Overlap.obstacle(manifest).isPresent() ? 1 : 2)
                .doesNotContainKey(process.start());
        Program program = new Program();
        program.options = Stream.concat(scriptOptions.stream(), process.command().options().words().stream())
                .toList();
        programs.put(process.start(), program);
        process.identified(id(process));
        machine.started(process, now);
    }

    /** Without an answer, the batch may be applied all the same. */
    private void switchTo(UnitProcess process) {
        boolean known = registryAnswers;
        if (known || random.nextBoolean()) {
            listed.put(process.slot(), Step.LIST_UP);
            listed.replace(1 - process.slot(), Step.LIST_DRAINING);
        }
        answers.add(() -> machine.switched(process, known, now));
    }

    private static ProcessId id(UnitProcess process) {
        return new ProcessId("boot", process.start(), 0);
    }
}
