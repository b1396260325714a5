// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.unit.state;

import static dev.muster.keeper.memory.MemoryErrorKind.HEAP;
import static dev.muster.keeper.memory.MemoryErrorKind.STACK;
import static dev.muster.keeper.unit.state.SimulatedHost.OVERLAP;
import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.keeper.incident.Incident;
import dev.muster.keeper.memory.JvmFacts;
import dev.muster.keeper.memory.MemoryError;
import dev.muster.keeper.memory.MemoryErrorKind;
import dev.muster.keeper.memory.MemoryOption;
import dev.muster.keeper.memory.MemoryWatchResult;
import dev.muster.keeper.memory.ReportedErrorPosition;
import dev.muster.keeper.memory.SizeOptions;
import dev.muster.keeper.process.ProcessId;
import dev.muster.keeper.unit.deployment.RegistrationPropagation;
import dev.muster.keeper.unit.lifecycle.Action.Step;
import dev.muster.keeper.unit.lifecycle.Phase;
import dev.muster.keeper.unit.lifecycle.UnitProcess;
import dev.muster.support.Scale;
import dev.muster.support.Seeds;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The decisions after memory errors, on a {@link SimulatedHost}. Its process ids are the numbers of the starts. */
final class ReplacementTest {
    private static final String JAVA = "argv: [/bin/java, -Xmx64m, Main]";
    private static final String SCRIPT = "argv: [/opt/start]";
    private static final String FIXED = OVERLAP.replace("auto", "80");

    private final long seed = Seeds.of("test.seed");
    private SimulatedHost host;

    @Test
    void successorServesBeforeTheOldProcessIsAskedToEnd() {
        start(JAVA, OVERLAP);
        host.steps.clear();
        heal(HEAP);

        assertThat(host.steps).containsExactly(Step.START, Step.LIST_UP, Step.STOP);
        assertHealed();
        assertThat(host.memoryIncidents().get(1)).endsWith("largest classes");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void keeperThatIsKilledAtAnyStepLeavesOneProcessAndEachIncident(boolean overlaps) {
        int step = 0;
        do {
            start(JAVA, overlaps ? OVERLAP : FIXED);
            host.effectsUntilKill = step++;
            host.error(serving(), HEAP, false);
            for (int second = 0; second < 20; second++) {
                host.run(1);
                assertThat(!overlaps || host.serves()).isTrue();
            }
            host.assertSettled();
            assertThat(host.journal).hasSize(2);
            assertThat(host.memoryIncidents().get(1)).startsWith("AFTER OK");
            assertThat(host.bundles).hasSize(1);
            assertThat(heap()).isEqualTo(74);
        } while (host.effectsUntilKill < 0);
        assertThat(step).isGreaterThan(10);
    }

    @Test
    void anyHistoryLeavesOneProcessAndEachIncident() {
        Random random = new Random(seed);
        for (int history = Scale.of(30, 100); history > 0; history--) {
            start(
                    SCRIPT,
                    random.nextInt(4) == 0 ? FIXED : OVERLAP,
                    "start: 6s",
                    "grace: 2s",
                    "memory: {restarts: %d}".formatted(random.nextInt(4) == 0 ? 1 : 100));
            for (int event = 0; event < 40; event++) {
                disturb(random);
                host.act();
                host.run(random.nextInt(3));
            }
            host.answer = RegistrationPropagation.DONE;
            host.registryAnswers = true;
            host.effectsUntilKill = -1;
            host.machine.start(host.now);
            host.run(260);
            host.assertSettled();
        }
    }

    private void deploy(Random random) {
        if (host.machine.shouldRun() && host.machine.deployments().running().isEmpty()) {
            String version = List.of("v1", "v2", "exits", "stalls").get(random.nextInt(4));
            host.deploy(
                    random.nextInt(4) == 0,
                    SCRIPT,
                    (random.nextInt(4) == 0 ? FIXED : OVERLAP).replace("orders,", "orders, version: " + version + ","),
                    random.nextBoolean() ? "before: [/bin/true]" : "",
                    "start: 6s",
                    "grace: 2s",
                    "memory: {restarts: 100}");
        }
    }

    private void disturb(Random random) {
        List<UnitProcess> all = host.machine.processes();
        UnitProcess process = all.get(random.nextInt(all.size()));
        switch (random.nextInt(32)) {
            case 0 -> host.machine.stop(host.now);
            case 1 -> host.machine.restart(host.now);
            case 2, 3, 4 -> host.machine.start(host.now);
            case 5 -> host.machine.pause(host.now.plusSeconds(3));
            case 6 -> host.machine.resetMemory();
            case 7 -> host.exit(process);
            case 8 -> host.programs.getOrDefault(process.start(), new SimulatedHost.Program()).hangs = true;
            case 9 -> host.machine.readinessProbed(process, false, host.now);
            case 10 -> host.registryAnswers = !host.registryAnswers;
            case 11 -> host.scriptOptions = List.of("-Xmx" + (64 + random.nextInt(64)) + "m");
            case 12 -> {
                host.programs.keySet().removeIf(each -> random.nextBoolean());
                host.startKeeper();
            }
            case 13, 14, 15 -> host.effectsUntilKill = random.nextInt(12);
            case 16, 17, 18, 19, 20, 21 -> deploy(random);
            case 22 -> host.machine.deployments().running().ifPresent(running -> running.cancel("cancelled", host.now));
            case 23 ->
                host.answer = host.answer.isRefused()
                        ? RegistrationPropagation.DONE
                        : new RegistrationPropagation(RegistrationPropagation.State.REFUSED_BY_PROXY, "refused");
            case 24 -> host.report(process, List.of(MemoryError.leak(true, host.now)));
            default -> host.error(process, HEAP, random.nextBoolean());
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void successorStaysIfTheOldProcessHangsOrExits(boolean hangs) {
        start(JAVA, OVERLAP);
        host.error(serving(), HEAP, false);
        host.run(1);
        if (hangs) {
            host.programs.get(1L).hangs = true;
        } else {
            host.exit(serving());
        }
        host.run(10);

        assertHealed();
    }

    @Test
    void exitAtTheErrorIsACrashWithALargerHeap() {
        start(JAVA, OVERLAP);
        host.error(serving(), HEAP, false);
        host.exit(serving());
        host.run(5);

        assertHealed();
        assertThat(host.machine.summary().restarts()).hasSize(1);
    }

    @Test
    void startThatStallsAfterAnErrorIsNotWaitedFor() {
        host = new SimulatedHost(seed, JAVA, OVERLAP);
        host.run(1);
        host.programs.get(1L).age = -1_000;
        heal(HEAP);

        assertHealed();
    }

    @Test
    void oldProcessServesOnIfNoSuccessorStarts() {
        start(JAVA, OVERLAP);
        host.error(serving(), HEAP, false);
        for (int second = 0; second < 20; second++) {
            host.run(1);
            host.machine.processes().stream().skip(1).forEach(host::exit);
        }

        host.assertSettled();
        assertThat(host.programs).containsOnlyKeys(1L);
        assertThat(host.memoryIncidents().get(1)).contains("FAILED", "3 times; exit 3");
    }

    @Test
    void oldProcessStaysWhileTheRegistryDoesNotConfirmTheSwitch() {
        start(JAVA, OVERLAP);
        host.registryAnswers = false;
        heal(HEAP);
        assertThat(host.programs).hasSize(2);

        host.registryAnswers = true;
        host.run(10);
        assertHealed();
    }

    @Test
    void oldProcessServesAgainIfItsSuccessorFailsUnderLoad() {
        start(JAVA, OVERLAP, "drain: 10s");
        host.error(serving(), HEAP, false);
        host.run(5);
        host.programs.get(2L).age = -20;
        host.machine.readinessProbed(serving(), false, host.now);
        host.run(15);
        assertThat(host.listed).isEqualTo(new SimulatedHost.Listed(1, "", Step.LIST_UP));

        host.run(30);
        assertHealed();
    }

    @Test
    void hungProcessMakesRoomForItsSuccessor() {
        start(JAVA, OVERLAP);
        host.availableMemory = 100L << 20;
        host.error(serving(), HEAP, false);
        host.run(1);
        assertThat(host.memoryIncidents()).singleElement().asString().contains("NO_HOST_MEMORY");

        host.programs.get(1L).hangs = true;
        host.run(10);
        assertThat(heap()).isEqualTo(74);
    }

    @Test
    void errorAfterAnEarlyDetectionIsReportedAlsoByTheNextKeeper() {
        start(JAVA, OVERLAP);
        host.error(serving(), HEAP, true);
        host.run(1);
        String first = host.now.toString();
        host.error(serving(), HEAP, false);
        host.run(1);
        host.startKeeper();
        heal(HEAP);

        assertHealed();
        assertThat(host.memoryIncidents().get(1)).contains("the old process still ran out of heap at " + first);
        assertThat(host.bundles.values().iterator().next().facts())
                .containsEntry("early", "true")
                .containsEntry("thrown_at", first);
    }

    @ParameterizedTest
    @CsvSource({"unready,true", "hangs,true", "exits,false"})
    void jvmThatIsNotReplacedGetsItsBundleWhenItGetsNoCalls(String failure, boolean hasDump) {
        start(JAVA, OVERLAP, "memory: {restarts: 0}");
        String first = host.now.toString();
        heal(HEAP);
        heal(HEAP);
        assertThat(host.bundles).as("while the JVM serves").isEmpty();

        switch (failure) {
            case "unready" -> host.machine.readinessProbed(serving(), false, host.now);
            case "hangs" -> host.programs.get(1L).hangs = true;
            default -> host.exit(serving());
        }
        host.run(10);

        host.assertSettled();
        String name = host.journal.get(0).id().substring("orders.".length());
        assertThat(host.bundles).containsOnlyKeys(name);
        assertThat(host.bundles.get(name).hasDump()).isEqualTo(hasDump);
        assertThat(host.bundles.get(name).facts()).containsEntry("thrown_at", first);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void bundleDelaysTheRestartOnlyForAWhile(boolean isUnreadyFirst) {
        start(JAVA, OVERLAP, "memory: {restarts: 0}");
        host.finishesBundles = false;
        host.error(serving(), HEAP, false);
        host.machine.readinessProbed(serving(), !isUnreadyFirst, host.now);
        host.programs.get(1L).hangs = true;

        host.run(14);
        assertThat(serving().phase()).isEqualTo(isUnreadyFirst ? Phase.UNREADY : Phase.HUNG);
        host.run(4);
        assertThat(host.programs).containsOnlyKeys(2L);
    }

    @ParameterizedTest
    @CsvSource({"0, 1", "0, 10", "3, 1", "3, 10"})
    void jvmThatAnswersGetsUpToAMinuteForItsBundle(int restarts, int secondsToAnswer) {
        start(JAVA, FIXED, "memory: {restarts: " + restarts + "}");
        host.finishesBundles = false;
        host.error(serving(), HEAP, false);
        host.programs.get(1L).hangs = true;
        host.machine.hung(serving(), "no answer", "", host.now);
        host.run(secondsToAnswer);
        serving().delay().extendForDump(host.now.minusSeconds(secondsToAnswer), host.now);

        host.run(59 - secondsToAnswer);
        assertThat(host.programs).containsOnlyKeys(1L);
        host.run(4);
        assertThat(host.programs).containsOnlyKeys(2L);
    }

    @Test
    void processThatServesOnKeepsItsIncidentUntilItEnds() {
        start(JAVA, OVERLAP, "memory: {restarts: 0}");
        host.error(serving(), HEAP, false);
        host.run(120);
        host.machine.resetMemory();
        host.startKeeper();
        assertThat("orders." + serving().reported().memoryIncident())
                .isEqualTo(host.journal.get(0).id());

        host.exit(serving());
        host.run(10);
        assertThat(serving().reported().memoryIncident()).isNull();
    }

    @Test
    void lesserErrorDisplacesAnExhaustionOnlyAfterTheProcessHasSurvivedIt() {
        start(JAVA, OVERLAP, "memory: {restarts: 0}");
        host.error(serving(), HEAP, false);
        host.run(1);
        host.error(serving(), STACK, false);
        host.run(1);
        List<String> incidents = host.journal.stream().map(Incident::id).toList();
        assertThat(incidents).hasSize(2).doesNotHaveDuplicates();
        assertThat("orders." + serving().reported().memoryIncident()).isEqualTo(incidents.get(0));

        host.run(120);
        host.error(serving(), STACK, false);
        host.run(1);
        assertThat("orders." + serving().reported().memoryIncident()).isEqualTo(incidents.get(1));
    }

    @Test
    void stopByAnOperatorDoesNotWaitForTheBundleOfAHungJvm() {
        start(JAVA, OVERLAP, "memory: {restarts: 0}");
        host.finishesBundles = false;
        host.error(serving(), HEAP, false);
        host.programs.get(1L).hangs = true;
        host.run(3);
        assertThat(host.programs).containsOnlyKeys(1L);

        host.machine.stop(host.now);
        serving().delay().extendForDump(host.now, host.now);
        host.run(2);
        assertThat(host.programs).isEmpty();
    }

    @Test
    void eachProcessHasItsOwnIncidentAndBundleUntilTheUnitIsGivenUp() {
        start(JAVA, OVERLAP, "memory: {restarts: 0}", "restart: {budget: 2}");
        for (int failure = 0; failure < 6; failure++) {
            for (int second = 0; second < 60 && !serving().isServing(); second++) {
                host.run(1);
            }
            for (int error = 0; error < 2; error++) {
                host.error(serving(), HEAP, false);
                host.run(1);
            }
            host.exit(serving());
        }

        assertThat(serving().start()).isEqualTo(6);
        assertThat(host.memoryIncidents())
                .filteredOn(text -> text.startsWith("WITHOUT_RESTART"))
                .hasSize(3);
        assertThat(host.bundles).hasSize(3);
    }

    @ParameterizedTest
    @CsvSource({"cap: 64MiB,0,PROCESS_HUNG", "cap: 64MiB,70,PROCESS_UNREADY", "restarts: 0,0,PROCESS_UNREADY"})
    void jvmThatStaysUnreadyAfterItsErrorNeedsNoLivenessProbe(String memory, int secondsAfterError, String outcome) {
        start(JAVA, OVERLAP, "memory: {" + memory + "}");
        host.error(serving(), HEAP, false);
        host.run(secondsAfterError);
        host.programs.get(1L).age = -1_000;
        host.machine.readinessProbed(serving(), false, host.now);
        host.run(29);
        assertThat(host.journal).extracting(Incident::type).allMatch(type -> type.startsWith("MEMORY_"));
        int next = host.journal.size();

        host.run(10);
        assertThat(host.journal.get(next).type()).isEqualTo(outcome);
        assertThat(host.serves()).isEqualTo(outcome.equals("PROCESS_HUNG"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void keeperThatIsKilledAtAnyStepAtTheCapLeavesADumpAndAServingProcess(boolean hangs) {
        int step = 0;
        do {
            start(JAVA, OVERLAP, "memory: {cap: 64MiB}");
            host.effectsUntilKill = step++;
            host.error(serving(), HEAP, false);
            host.run(1);
            host.programs.get(1L).age = -1_000;
            host.programs.get(1L).hangs = hangs;
            host.machine.readinessProbed(serving(), hangs, host.now);
            host.run(45);

            host.assertSettled();
            assertThat(host.bundles.values()).singleElement().matches(SimulatedHost.Bundle::hasDump);
            assertThat(host.memoryIncidents()).hasSize(2).last().asString().endsWith("of pid 1; largest classes");
        } while (host.effectsUntilKill < 0);
        assertThat(step).isGreaterThan(10);
    }

    @ParameterizedTest
    @CsvSource({"10,1", "70,0"})
    void nextKeeperSuspectsOnlyAnErrorThatWasRecentAtTheEndOfTheLastOne(int secondsAfterError, int bundles) {
        start(JAVA, OVERLAP, "memory: {cap: 64MiB}");
        host.error(serving(), HEAP, false);
        host.run(secondsAfterError);
        host.now = host.now.plus(Duration.ofMinutes(10));
        host.startKeeper();
        host.programs.get(1L).hangs = true;
        host.run(10);

        assertThat(host.bundles).hasSize(bundles);
    }

    @ParameterizedTest
    @CsvSource({"64MiB,0,true", "64MiB,20,true", "64MiB,70,false", "1GiB,0,true", "1GiB,1,true"})
    void hangNamesARecentMemoryError(String cap, int secondsAfterError, boolean isNamed) {
        start(JAVA, OVERLAP, "memory: {cap: " + cap + "}");
        host.error(serving(), HEAP, false);
        host.run(secondsAfterError);
        host.machine.hung(serving(), "no answer", "", host.now);
        host.act();

        assertThat(host.journal.get(1).text())
                .isEqualTo("no answer"
                        + (isNamed
                                ? "; after the memory incident "
                                        + host.journal.get(0).id()
                                : ""));
    }

    @Test
    void hangBesideASuccessorSharesNoIdWithTheHangOfThatSuccessor() {
        start(JAVA, OVERLAP);
        host.error(serving(), HEAP, false);
        host.run(1);
        for (long start : List.of(1L, 2L)) {
            host.programs.get(start).hangs = true;
            host.run(10);
        }

        assertThat(host.journal)
                .filteredOn(incident -> incident.type().equals("PROCESS_HUNG"))
                .extracting(Incident::id)
                .containsExactly("orders.2", "orders.3");
    }

    @Test
    void stopByAnOperatorAndLateFailureLeaveNoBundle() {
        start(JAVA, OVERLAP, "memory: {restarts: 0}");
        heal(HEAP);
        host.machine.stop(host.now);
        host.run(10);
        host.machine.start(host.now);
        host.run(10);
        heal(HEAP);
        host.run(60);
        host.exit(serving());
        host.run(10);

        assertThat(host.bundles).isEmpty();
    }

    @Test
    void helperJvmOfAScriptEndsNoGrowth() {
        start(SCRIPT, OVERLAP);
        host.error(serving(), HEAP, false);
        host.act();
        JvmFacts helper = new JvmFacts(
                Optional.of(new ProcessId("boot", 99, 0)), Optional.of(List.of("-Xmx1g", "-Xmx74m")), Map.of(), "");
        host.machine.observed(
                host.machine.processes().get(1),
                new MemoryWatchResult(helper, List.of(), ReportedErrorPosition.NONE, false),
                host.now);
        host.run(20);

        assertHealed();
    }

    @Test
    void adoptedProcessWithAnOverruledGrowthIsReplacedWithTheSizeOfTheOperator() {
        start(SCRIPT, OVERLAP);
        heal(HEAP);
        host.programs.get(2L).options = List.of("-Xmx512m", "-Xmx74m");
        host.scriptOptions = List.of("-Xmx512m");
        host.startKeeper();
        heal(HEAP);

        assertThat(heap()).isEqualTo(512);
    }

    @Test
    void eachKindHasItsOwnBudget() {
        start(JAVA, OVERLAP);
        for (int i = 0; i < 5; i++) {
            heal(STACK);
        }
        assertThat(host.memoryIncidents()).hasSize(7).last().asString().startsWith("WITHOUT_RESTART MAX_RESTARTS");

        heal(HEAP);
        assertThat(heap()).isEqualTo(74);

        host.now = host.now.plus(Duration.ofHours(1));
        heal(STACK);
        assertThat(host.memoryIncidents().get(9)).contains("STACK", "1 of 3");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        /bin/java, Main     | auto | growth: 15   | 2
        /bin/java, Main     | auto | early: false | 0
        /bin/java, Main     | auto | cap: 64MiB   | 2
        /bin/java, Main     | auto | restarts: 0  | 0
        /bin/java, Main     | 80   | growth: 15   | 0
        /bin/java, Main     | 80   | early: true  | 2
        /bin/muster, server | auto | early: true  | 0
        """)
    void nearlyFullHeapIsReplacedOnlyWhereThatDoesNoHarm(String argv, String port, String memory, int incidents) {
        start("argv: [" + argv + "]", OVERLAP.replace("auto", port), "memory: {" + memory + "}");
        host.error(serving(), HEAP, true);
        host.run(20);

        assertThat(host.memoryIncidents()).hasSize(incidents);
    }

    @ParameterizedTest
    @CsvSource({
        "-Xmx64m,-Xmx512m,false",
        "-Xmx64m,-Xmx32m,false",
        "-Xmx64m,-ea,false",
        "-XX:MaxRAMPercentage=1,-XX:MaxRAMPercentage=2.5,false",
        "-Xmx64m,-Xmx65536k,true",
        "-ea,-da,true"
    })
    void growthEndsWhenTheScriptSetsAnotherSize(String before, String after, boolean stays) {
        host = new SimulatedHost(seed, SCRIPT, OVERLAP);
        host.scriptOptions = List.of(before);
        host.run(3);
        heal(HEAP);
        host.scriptOptions = List.of(after);
        host.machine.restart(host.now);
        long awaited = host.machine.wantedStart();
        host.run(10);

        assertThat(host.programs.get(awaited).options).isEqualTo(stays ? List.of(after, "-Xmx74m") : List.of(after));
        assertThat(host.journal).hasSize(2);
    }

    @Test
    void growthSurvivesANewVersionButNeitherANewSizeNorAReset() {
        start(JAVA, OVERLAP);
        heal(HEAP);
        host.load(JAVA.replace("Main", "Next"), OVERLAP);
        assertThat(heapAfterRestart()).isEqualTo(74);
        host.machine.resetMemory();
        assertThat(heapAfterRestart()).isEqualTo(64);

        host.load(JAVA.replace("64", "512"), OVERLAP);
        heal(HEAP);
        assertThat(host.memoryIncidents()).last().asString().contains("serves with -Xmx512m");
    }

    @Test
    void newSizeInTheManifestRenewsTheBudget() {
        start(JAVA, OVERLAP, "memory: {restarts: 1}");
        heal(HEAP);
        host.load(JAVA.replace("64", "512"), OVERLAP, "memory: {restarts: 1}");
        heal(HEAP);

        assertThat(heap()).isEqualTo(512);
    }

    private void start(String... manifest) {
        host = new SimulatedHost(seed, manifest);
        host.run(3);
    }

    private void heal(MemoryErrorKind kind) {
        host.error(serving(), kind, false);
        host.run(20);
    }

    private UnitProcess serving() {
        return host.machine.serving();
    }

    private long heap() {
        return new SizeOptions(host.programs.lastEntry().getValue().options)
                        .size(MemoryOption.HEAP)
                        .orElseThrow()
                >> 20;
    }

    private long heapAfterRestart() {
        host.machine.restart(host.now);
        host.run(10);
        return heap();
    }

    private void assertHealed() {
        host.assertSettled();
        assertThat(host.memoryIncidents())
                .hasSize(2)
                .last()
                .asString()
                .startsWith("AFTER OK: pid 2 serves with -Xmx74m");
        assertThat(host.bundles).hasSize(1);
    }
}
