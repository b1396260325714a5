// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.unit;

import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.keeper.manifest.Kind;
import dev.muster.keeper.manifest.Manifest;
import dev.muster.keeper.manifest.Manifest.Memory;
import dev.muster.keeper.manifest.Manifest.Probe;
import dev.muster.keeper.manifest.Manifest.Restart;
import dev.muster.keeper.manifest.Manifest.Target;
import dev.muster.keeper.process.Exit;
import dev.muster.keeper.process.ProcessId;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class UnitStateMachineTest {
    private static final Exit KILLED = new Exit(Exit.Cause.SIGNAL, 9);
    private static final IncidentType BEFORE = IncidentType.before(Kind.SERVICE);
    private static final IncidentType AFTER = IncidentType.after(Kind.SERVICE);

    private static final String BOOT = "boot";

    private Instant now = Instant.ofEpochSecond(1_000);
    private long pid = 100;
    private UnitStateMachine machine = resume(UnitRecord.NEW, null);

    @Test
    void firstStartIsNoIncident() {
        machine.tick(true, now);
        assertThat(machine.takeActions()).containsExactly(new Action.Start(1));
        machine.started(process(), now);
        machine.readinessProbed(true, now);
        assertThat(machine.takeActions()).containsExactly(new Action.Register(true));
        assertThat(machine.phase()).isEqualTo(Phase.READY);
    }

    @Test
    void firstStartWaitsForOthersAndARestartDoesNot() {
        machine.tick(false, now);
        assertThat(machine.takeActions()).isEmpty();
        startAndBecomeReady();
        machine.exited(KILLED, now);
        machine.takeActions();
        machine.tick(false, now);
        assertThat(machine.takeActions()).contains(new Action.Start(2));
    }

    @Test
    void unitsThatAMachineLostWaitForOthersAgain() {
        startAndBecomeReady();
        machine = resume(machine.toRecord(), null);
        machine.takeActions();
        machine.tick(false, now);
        assertThat(machine.takeActions()).isEmpty();
        machine.tick(true, now);
        assertThat(machine.takeActions()).contains(new Action.Start(2));
    }

    @Test
    void endedUnitIsAnnouncedAndStartedAtOnceAndItsOutcomeTold() {
        startAndBecomeReady();
        machine.exited(KILLED, now);
        assertThat(machine.takeActions()).containsExactly(new Action.Deregister());
        machine.tick(true, now);
        List<Action> actions = machine.takeActions();
        assertThat(incidentTypes(actions)).containsExactly(BEFORE);
        assertThat(actions.get(0).toString()).contains("SIGKILL (pid 101); starting again, 1 of 3 in 60 s");
        assertThat(actions.get(1)).isEqualTo(new Action.Start(2));
        machine.started(process(), now);
        now = now.plusMillis(250);
        machine.readinessProbed(true, now);
        actions = machine.takeActions();
        assertThat(incidentTypes(actions)).containsExactly(AFTER);
        assertThat(actions.toString()).contains("OK: pid 102, ready 250 ms after the end");
    }

    @Test
    void exitWithZeroIsHealedLikeAnyOther() {
        startAndBecomeReady();
        machine.exited(new Exit(Exit.Cause.EXIT, 0), now);
        machine.tick(true, now);
        assertThat(machine.takeActions()).contains(new Action.Start(2));
    }

    @Test
    void nodeThatRefusesItsDataWaitsForAnOperator() {
        Exit refused = new Exit(Exit.Cause.EXIT, 77);
        startAndBecomeReady();
        machine.exited(refused, now);
        assertThat(advanceUntilStart()).as("another program").isZero();

        Manifest node = manifest(Kind.TECHNICAL, 3, List.of("/opt/muster/bin/muster", "server", "--config", "file"));
        machine = UnitStateMachine.resume(node, UnitRecord.NEW, null, BOOT, now, new Random(1));
        startAndBecomeReady();
        machine.exited(refused, now);
        assertThat(incidentTypes(machine.takeActions())).containsExactly(IncidentType.GAVE_UP);
        machine.tick(true, now.plus(Duration.ofDays(1)));
        assertThat(machine.takeActions()).isEmpty();
        assertThat(machine.toRecord().cause()).contains("exit 77", "until an operator starts it");

        machine.start(now);
        assertThat(advanceUntilStart()).isZero();
    }

    @Test
    void crashLoopWaitsLongerAndLongerAndIsGivenUp() {
        startAndBecomeReady();
        List<Long> waits = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            machine.exited(KILLED, now);
            waits.add(advanceUntilStart());
            machine.started(process(), now);
        }
        machine.exited(KILLED, now);
        assertThat(incidentTypes(machine.takeActions())).containsExactly(AFTER, IncidentType.GAVE_UP);
        assertThat(waits.get(0)).isZero();
        assertThat(waits.get(1)).isBetween(500L, 1_000L);
        assertThat(waits.get(2)).isBetween(1_000L, 2_000L);

        machine.start(now);
        machine.tick(true, now);
        assertThat(machine.takeActions()).containsExactly(new Action.Start(5));
    }

    @Test
    void givenUpUnitIsTriedRarelyAndWithoutIncidentsUntilItRunsAgain() {
        exhaustBudget();
        for (int i = 0; i < 100; i++) {
            assertThat(advanceUntilStart()).isBetween(15_000L, 30_000L);
            machine.started(process(), now);
            machine.readinessProbed(true, now);
            assertThat(incidentTypes(machine.takeActions())).isEmpty();
            machine.exited(KILLED, now);
            assertThat(incidentTypes(machine.takeActions())).isEmpty();
            assertThat(machine.toRecord().gaveUp()).isTrue();
        }
        advanceUntilStart();
        machine.started(process(), now);
        machine.readinessProbed(true, now);
        machine.takeActions();
        now = now.plusSeconds(59);
        machine.tick(true, now);
        assertThat(machine.takeActions()).isEmpty();
        now = now.plusSeconds(1);
        machine.tick(true, now);
        List<Action> actions = machine.takeActions();
        assertThat(incidentTypes(actions)).containsExactly(BEFORE, AFTER);
        assertThat(actions.toString()).contains("OK: pid " + pid + ", has run for 60 s");
        assertThat(machine.toRecord().gaveUp()).isFalse();

        machine.exited(KILLED, now);
        assertThat(advanceUntilStart()).as("the unit has a new restart budget").isZero();
    }

    @Test
    void rebootGivesAGivenUpUnitItsWholeBudgetAgain() {
        exhaustBudget();
        machine = UnitStateMachine.resume(
                manifest(Kind.SERVICE), machine.toRecord(), null, "next boot", now, new Random(1));
        assertThat(machine.toRecord().gaveUp()).isFalse();
        assertThat(advanceUntilStart()).isZero();
        machine.startFailed("no network", now);
        assertThat(advanceUntilStart()).isZero();
        machine.startFailed("no network", now);
        assertThat(advanceUntilStart()).isBetween(500L, 1_000L);
    }

    @Test
    void unitWithoutABudgetIsStartedAgainByAnOperatorOnly() {
        Manifest once = manifest(Kind.SERVICE, 0);
        machine = UnitStateMachine.resume(once, UnitRecord.NEW, null, BOOT, now, new Random(1));
        startAndBecomeReady();
        machine.exited(KILLED, now);
        assertThat(incidentTypes(machine.takeActions())).containsExactly(IncidentType.GAVE_UP);
        for (String boot : List.of(BOOT, "next boot")) {
            machine = UnitStateMachine.resume(once, machine.toRecord(), null, boot, now, new Random(1));
            now = now.plus(Duration.ofDays(1));
            machine.tick(true, now);
            assertThat(machine.takeActions()).isEmpty();
        }
        machine.start(now);
        machine.tick(true, now);
        assertThat(machine.takeActions()).containsExactly(new Action.Start(2));
    }

    @Test
    void restartsOlderThanTheWindowAreForgotten() {
        startAndBecomeReady();
        for (int i = 0; i < 20; i++) {
            now = now.plusSeconds(61);
            machine.exited(KILLED, now);
            assertThat(advanceUntilStart()).isZero();
            machine.started(process(), now);
            machine.readinessProbed(true, now);
        }
        assertThat(machine.toRecord().gaveUp()).isFalse();
    }

    @Test
    void operatorsStopDrainsEndsAndIsNeverFought() {
        startAndBecomeReady();
        machine.stop(now);
        assertThat(machine.takeActions()).containsExactly(new Action.Drain());
        now = now.plusSeconds(1);
        machine.tick(true, now);
        assertThat(machine.takeActions()).containsExactly(new Action.Deregister(), new Action.Stop());
        now = now.plusSeconds(5);
        machine.tick(true, now);
        assertThat(machine.takeActions()).containsExactly(new Action.Kill());
        machine.exited(KILLED, now);
        machine.takeActions();
        machine = resume(machine.toRecord(), null);
        for (int i = 0; i < 100; i++) {
            now = now.plusSeconds(10);
            machine.tick(true, now);
        }
        assertThat(machine.takeActions()).isEmpty();
        assertThat(machine.toRecord().wanted()).isFalse();
    }

    @Test
    void stopAtAnyMomentEndsInNoProcess() {
        for (int moment = 0; moment < 4; moment++) {
            now = Instant.ofEpochSecond(1_000);
            machine = resume(UnitRecord.NEW, null);
            if (moment > 0) {
                machine.tick(true, now);
                machine.started(process(), now);
            }
            if (moment > 1) {
                machine.readinessProbed(true, now);
            }
            if (moment > 2) {
                machine.hung("no answer", now);
            }
            machine.stop(now);
            now = now.plusSeconds(2);
            machine.tick(true, now);
            machine.exited(KILLED, now);
            machine.takeActions();
            now = now.plusSeconds(1_000);
            machine.tick(true, now);
            assertThat(machine.takeActions()).as("moment %s", moment).isEmpty();
            assertThat(machine.phase()).isEqualTo(Phase.DOWN);
        }
    }

    @Test
    void orderedRestartIsNoIncident() {
        startAndBecomeReady();
        machine.restart(now);
        now = now.plusSeconds(1);
        machine.tick(true, now);
        machine.exited(new Exit(Exit.Cause.EXIT, 0), now);
        machine.takeActions();
        machine.tick(true, now);
        assertThat(machine.takeActions()).containsExactly(new Action.Start(2));
    }

    @Test
    void hungUnitIsHiddenDumpedEndedAndStartedAgain() {
        startAndBecomeReady();
        machine.hung("no answer", now);
        List<Action> actions = machine.takeActions();
        assertThat(actions.get(0)).isEqualTo(new Action.Register(false));
        assertThat(incidentTypes(actions)).containsExactly(IncidentType.PROCESS_HUNG);
        assertThat(actions.get(2)).isEqualTo(new Action.DumpAndKill());
        machine.exited(KILLED, now);
        machine.tick(true, now);
        actions = machine.takeActions();
        assertThat(incidentTypes(actions)).containsExactly(BEFORE);
        assertThat(actions.toString()).contains("hung: no answer");
    }

    @Test
    void unitThatDoesNotBecomeReadyInTimeIsEndedAndItsStartFailed() {
        startAndBecomeReady();
        machine.exited(KILLED, now);
        advanceUntilStart();
        machine.started(process(), now);
        now = now.plusSeconds(20);
        machine.tick(true, now);
        assertThat(machine.takeActions()).containsExactly(new Action.DumpAndKill());
        machine.exited(KILLED, now);
        List<Action> actions = machine.takeActions();
        assertThat(incidentTypes(actions)).startsWith(AFTER);
        assertThat(actions.toString()).contains("FAILED: not ready within 20 s");
    }

    @Test
    void pausedUnitIsLeftAloneUntilThePauseEnds() {
        startAndBecomeReady();
        machine.pause(now.plusSeconds(30));
        machine.hung("no answer", now);
        assertThat(machine.takeActions()).containsExactly(new Action.Register(false));
        machine.exited(KILLED, now);
        machine.takeActions();
        now = now.plusSeconds(29);
        machine.tick(true, now);
        assertThat(machine.takeActions()).isEmpty();
        now = now.plusSeconds(1);
        machine.tick(true, now);
        assertThat(machine.takeActions()).contains(new Action.Start(2));
    }

    @Test
    void nextKeeperAdoptsWhatRunsAndHealsWhatDoesNot() {
        startAndBecomeReady();
        UnitRecord record = machine.toRecord();
        machine = resume(record, record.process());
        assertThat(machine.takeActions()).containsExactly(new Action.Register(true));
        machine.tick(true, now);
        assertThat(machine.takeActions()).isEmpty();

        machine = resume(record, null);
        assertThat(machine.takeActions()).containsExactly(new Action.Register(false));
        machine.tick(true, now);
        assertThat(incidentTypes(machine.takeActions())).containsExactly(BEFORE);
    }

    @Test
    void technicalUnitIsToldOfInItsOwnWords() {
        machine = UnitStateMachine.resume(manifest(Kind.TECHNICAL), UnitRecord.NEW, null, BOOT, now, new Random(1));
        startAndBecomeReady();
        machine.exited(KILLED, now);
        assertThat(incidentTypes(machine.takeActions()))
                .containsExactly(
                        IncidentType.PROCESS_PID_IS_NOT_ALIVE,
                        IncidentType.PROCESS_PID_IS_NOT_ALIVE_ADD_TO_RESTART_LIST);
        machine.tick(true, now);
        assertThat(incidentTypes(machine.takeActions())).containsExactly(IncidentType.before(Kind.TECHNICAL));
        machine.started(process(), now);
        machine.readinessProbed(true, now);
        assertThat(incidentTypes(machine.takeActions())).containsExactly(IncidentType.after(Kind.TECHNICAL));
    }

    /** Random events never cause two processes or an unwanted process, and each BEFORE incident has one outcome. */
    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
    void anyStoryKeepsThePromises(long seed) {
        Random random = new Random(seed);
        machine = UnitStateMachine.resume(manifest(Kind.SERVICE), UnitRecord.NEW, null, BOOT, now, random);
        ProcessId running = null;
        int open = 0;
        for (int step = 0; step < 5_000; step++) {
            now = now.plusMillis(random.nextInt(3_000));
            switch (random.nextInt(12)) {
                case 0 -> machine.stop(now);
                case 1 -> machine.start(now);
                case 2 -> machine.restart(now);
                case 3 -> machine.pause(now.plusSeconds(random.nextInt(5)));
                case 4 -> machine.hung("no answer", now);
                case 5, 6 -> machine.readinessProbed(random.nextBoolean(), now);
                case 7 -> {
                    if (running != null) {
                        running = null;
                        machine.exited(KILLED, now);
                    }
                }
                case 8 -> {
                    machine.takeActions();
                    open = 0;
                    machine = UnitStateMachine.resume(
                            manifest(Kind.SERVICE), machine.toRecord(), running, BOOT, now, random);
                }
                default -> machine.tick(true, now);
            }
            for (List<Action> actions = machine.takeActions(); !actions.isEmpty(); actions = machine.takeActions()) {
                for (Action action : actions) {
                    if (action instanceof Action.Start) {
                        assertThat(running).as("one process at a time").isNull();
                        assertThat(machine.toRecord().wanted())
                                .as("only a wanted unit is started")
                                .isTrue();
                        if (random.nextInt(5) == 0) {
                            machine.startFailed("no such file", now);
                        } else {
                            running = process();
                            machine.started(running, now);
                        }
                    } else if (action instanceof Action.Kill || action instanceof Action.DumpAndKill) {
                        if (running != null) {
                            running = null;
                            machine.exited(KILLED, now);
                        }
                    } else if (action instanceof Action.RecordIncident incident) {
                        open += incident.type().isBefore() ? 1 : incident.type().isOutcome() ? -1 : 0;
                        assertThat(open)
                                .as("each BEFORE incident has one outcome, and they alternate")
                                .isBetween(0, 1);
                    }
                }
            }
            assertThat(machine.phase() == Phase.DOWN).isEqualTo(running == null);
        }
    }

    /** Ends the unit repeatedly until it is given up. */
    private void exhaustBudget() {
        startAndBecomeReady();
        for (int i = 0; i < 3; i++) {
            machine.exited(KILLED, now);
            advanceUntilStart();
            machine.started(process(), now);
        }
        machine.exited(KILLED, now);
        assertThat(incidentTypes(machine.takeActions())).containsExactly(AFTER, IncidentType.GAVE_UP);
    }

    private void startAndBecomeReady() {
        machine.tick(true, now);
        machine.started(process(), now);
        machine.readinessProbed(true, now);
        machine.takeActions();
    }

    /** Advances the time until the unit is started. Returns the elapsed milliseconds. */
    private long advanceUntilStart() {
        Instant from = now;
        for (int i = 0; i < 100_000; i++) {
            machine.tick(true, now);
            if (machine.takeActions().stream().anyMatch(Action.Start.class::isInstance)) {
                return Duration.between(from, now).toMillis();
            }
            now = now.plusMillis(1);
        }
        throw new AssertionError("not started");
    }

    private static List<IncidentType> incidentTypes(List<Action> actions) {
        return actions.stream()
                .filter(Action.RecordIncident.class::isInstance)
                .map(action -> ((Action.RecordIncident) action).type())
                .toList();
    }

    private UnitStateMachine resume(UnitRecord record, ProcessId running) {
        return UnitStateMachine.resume(manifest(Kind.SERVICE), record, running, BOOT, now, new Random(1));
    }

    private ProcessId process() {
        pid++;
        return new ProcessId(BOOT, pid, pid);
    }

    private static Manifest manifest(Kind kind) {
        return manifest(kind, 3);
    }

    private static Manifest manifest(Kind kind, int budget) {
        return manifest(kind, budget, List.of("/bin/true"));
    }

    private static Manifest manifest(Kind kind, int budget, List<String> argv) {
        Probe probe = new Probe(new Target.Tcp("x", "1"), Duration.ofSeconds(1), Duration.ofSeconds(1), 1, 1);
        return new Manifest(
                "orders-1",
                kind,
                argv,
                Map.of(),
                Path.of("/"),
                List.of(),
                Optional.empty(),
                Optional.empty(),
                List.of(),
                List.of(),
                List.of(),
                Optional.of(probe),
                Optional.empty(),
                Duration.ofSeconds(20),
                Duration.ofSeconds(1),
                Duration.ofSeconds(5),
                new Restart(Duration.ofSeconds(1), Duration.ofSeconds(30), budget, Duration.ofMinutes(1)),
                new Memory(15, Optional.empty(), 3),
                List.of());
    }
}
