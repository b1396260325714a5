// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.memory;

import static dev.muster.keeper.memory.MemoryErrorKind.ARRAY_SIZE;
import static dev.muster.keeper.memory.MemoryErrorKind.DIRECT;
import static dev.muster.keeper.memory.MemoryErrorKind.HEAP;
import static dev.muster.keeper.memory.MemoryErrorKind.METASPACE;
import static dev.muster.keeper.memory.MemoryErrorKind.STACK;
import static dev.muster.keeper.memory.MemoryErrorKind.THREADS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.gson.Gson;
import dev.muster.keeper.jvm.AttachedJvm;
import dev.muster.keeper.process.Exit;
import dev.muster.keeper.process.ProcessId;
import dev.muster.keeper.process.Processes;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests real JVMs of each installed release. Prints detection times, and asserts only limits that also hold on a busy
 * machine.
 */
final class MemoryWatchTest {
    /** Much longer than the intended detection time of one second, for busy machines. */
    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    private static final int TRIALS = 20;

    @TempDir
    Path folder;

    private final List<MemoryError> errors = new ArrayList<>();

    static List<Path> jdks() {
        return ChildJvm.jdks();
    }

    @ParameterizedTest
    @MethodSource("jdks")
    @Tag("integration")
    void eachKindOfErrorIsSeenThoughTheProgramHidesIt(Path jdk) {
        try (ChildJvm child = ChildJvm.start(jdk, folder, ChildJvm.WATCHED);
                MemoryWatch watch = watch(child, ReportedErrorPosition.NONE)) {
            for (var request : Map.of("oom", HEAP, "soe", STACK, "threads", THREADS, "array", ARRAY_SIZE)
                    .entrySet()) {
                assertThat(child.get("/" + request.getKey() + "?caught=true")
                                .join()
                                .statusCode())
                        .isEqualTo(200);
                awaitOne(watch, request.getValue());
                errors.clear();
            }
            child.get("/metaspace?caught=true").join();
            awaitOne(watch, METASPACE);
            assertThat(watch.poll().jvm().limitation()).isEmpty();
            assertThat(watch.poll().mark().counts()).isEqualTo(new ErrorCounts(3, 1, 0, 1));
        }
    }

    @Tag("system")
    @ParameterizedTest
    @MethodSource("jdks")
    void errorsThatEndTheirThreadAreSeenWithClassAndMethod(Path jdk) {
        try (ChildJvm child = ChildJvm.start(jdk, folder, ChildJvm.WATCHED);
                MemoryWatch watch = watch(child, ReportedErrorPosition.NONE)) {
            for (var request :
                    Map.of("soe", STACK, "oom", HEAP, "direct", DIRECT).entrySet()) {
                var unused = child.get("/" + request.getKey());
                MemoryError error = awaitOne(watch, request.getValue());
                String method = Map.of("soe", "overflowStack", "oom", "fillHeap", "direct", "fillDirectMemory")
                        .get(request.getKey());
                assertThat(error.site())
                        .contains(new ErrorSite(FaultyService.class.getName(), method, ErrorSite.Source.TRACE));
                assertThat(error.thrownAt()).isBeforeOrEqualTo(error.seenAt());
                errors.clear();
            }
            assertThat(watch.poll().mark().counts()).isEqualTo(new ErrorCounts(1, 0, 0, 1));
        }
    }

    @Tag("system")
    @ParameterizedTest
    @MethodSource("jdks")
    void fullMetaspaceIsRecognizedAsTheFirstErrorOfAJvm(Path jdk) {
        try (ChildJvm child = ChildJvm.start(jdk, folder, ChildJvm.WATCHED);
                MemoryWatch watch = watch(child, ReportedErrorPosition.NONE)) {
            // Loads the classes for a response while there is room for them.
            child.get("/ping").join();
            awaitAnswer(watch);
            child.get("/metaspace?caught=true").join();
            awaitOne(watch, METASPACE);
        }
    }

    @Tag("system")
    @Test
    void errorOfAnotherProcessInTheLogIsNotReported() throws IOException {
        try (ChildJvm child = ChildJvm.start(jdks().get(0), folder, ChildJvm.WATCHED);
                MemoryWatch watch = watch(child, ReportedErrorPosition.NONE)) {
            Files.writeString(
                    child.log(),
                    "java.lang.OutOfMemoryError: Metaspace\n\tat a.B.c(B.java:1)\n",
                    StandardOpenOption.APPEND);
            child.get("/array?caught=true").join();
            awaitOne(watch, ARRAY_SIZE);
            errors.clear();
            child.get("/soe?caught=true").join();
            awaitOne(watch, STACK);
            assertThat(watch.examineHang().errors()).isEmpty();
        }
    }

    @Tag("system")
    @ParameterizedTest
    @MethodSource("jdks")
    void jvmThatWasStartedWithoutOurOptionsIsWatchedAndNothingIsLeftBehind(Path jdk) throws IOException {
        try (ChildJvm child = ChildJvm.start(jdk, folder, ChildJvm.SMALL)) {
            try (MemoryWatch watch = watch(child, ReportedErrorPosition.NONE)) {
                awaitAnswer(watch);
                child.get("/soe?caught=true").join();
                awaitOne(watch, STACK);
            }
            assertThat(Path.of("/tmp/.attach_pid" + child.process().pid())).doesNotExist();
            assertThat(Files.readString(child.log())).doesNotContain("Full thread dump");
        }
    }

    @Tag("system")
    @Test
    void whatHappenedWhileNobodyWatchedIsReportedOnceToTheNextWatch() {
        try (ChildJvm child = ChildJvm.start(jdks().get(0), folder, ChildJvm.WATCHED)) {
            child.get("/soe?caught=true").join();
            ReportedErrorPosition reported;
            try (MemoryWatch first = watch(child, ReportedErrorPosition.NONE)) {
                awaitOne(first, STACK);
                reported = new Gson().fromJson(new Gson().toJson(first.poll().mark()), ReportedErrorPosition.class);
            }
            errors.clear();
            child.get("/oom?caught=true").join();
            try (MemoryWatch second = watch(child, reported)) {
                awaitOne(second, HEAP);
                assertThat(errors).extracting(MemoryError::kind).containsExactly(HEAP);
            }
        }
    }

    @Tag("system")
    @Test
    void stoppedJvmHoldsUpNobodyAndIsSeenAgainWhenItGoesOn() {
        try (ChildJvm child = ChildJvm.start(jdks().get(0), folder, ChildJvm.WATCHED);
                MemoryWatch watch = watch(child, ReportedErrorPosition.NONE)) {
            awaitAnswer(watch);
            child.pause();
            assertThat(watch.examineHang().errors()).isEmpty();
            child.signal("CONT");
            awaitAnswer(watch);
            child.get("/soe?caught=true").join();
            awaitOne(watch, STACK);
        }
    }

    @Tag("system")
    @Test
    void killedJvmHasNoErrorAndKeepsItsFacts() {
        try (ChildJvm child = ChildJvm.start(jdks().get(0), folder, ChildJvm.WATCHED);
                MemoryWatch watch = watch(child, ReportedErrorPosition.NONE)) {
            awaitAnswer(watch);
            child.signal("KILL");
            await().until(() -> !child.isAlive());
            MemoryWatchResult end = watch.examineExit(Exit.ofChild(137, false));
            assertThat(end.errors()).isEmpty();
            assertThat(end.jvm().options().orElseThrow()).containsSequence(ChildJvm.WATCHED);
            assertThat(end.jvm().sizes()).containsEntry(MemoryOption.HEAP, 48L << 20);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void processThatIsNoJvmIsRefusedAndSurvives(boolean afterOneThatWasKilled) throws IOException {
        Process other = new ProcessBuilder("sleep", "60").start();
        Path left = Path.of("/tmp/.java_pid" + other.pid());
        try {
            // The file may exist already, from an earlier process with the same process id.
            Files.deleteIfExists(left);
            if (afterOneThatWasKilled) {
                ServerSocketChannel.open(StandardProtocolFamily.UNIX)
                        .bind(UnixDomainSocketAddress.of(left))
                        .close();
                Files.setPosixFilePermissions(left, PosixFilePermissions.fromString("rw-------"));
            }
            ProcessId process = new Processes().find(other.pid()).orElseThrow();
            assertThatThrownBy(() -> new AttachedJvm(new Processes(), process).run("VM.version", TIMEOUT))
                    .hasMessageContaining("is not a HotSpot JVM");
            assertThat(other.isAlive()).isTrue();
        } finally {
            other.destroyForcibly();
            Files.deleteIfExists(left);
        }
    }

    @Tag("system")
    @Test
    void anotherProcessOfThePidIsNotAsked() {
        try (ChildJvm child = ChildJvm.start(jdks().get(0), folder, ChildJvm.WATCHED)) {
            ProcessId older = new ProcessId(
                    child.process().boot(),
                    child.process().pid(),
                    child.process().startTicks() - 1);
            assertThatThrownBy(() -> new AttachedJvm(new Processes(), older).run("VM.version", TIMEOUT))
                    .hasMessageContaining("has ended");
        }
    }

    static Stream<Path> jdksOfTrials() {
        return jdks().stream();
    }

    @Tag("nightly")
    @ParameterizedTest
    @MethodSource("jdksOfTrials")
    void timesFromTheErrorToItsReport(Path jdk) throws IOException {
        try (ChildJvm child = ChildJvm.start(jdk, folder, ChildJvm.WATCHED);
                MemoryWatch watch = watch(child, ReportedErrorPosition.NONE)) {
            awaitAnswer(watch);
            Map<String, MemoryErrorKind> requests =
                    new TreeMap<>(Map.of("oom", HEAP, "soe", STACK, "metaspace", METASPACE, "direct", DIRECT));
            for (var request : requests.entrySet()) {
                for (String caught : List.of("?caught=true", "")) {
                    if (request.getValue() == DIRECT && !caught.isEmpty()) {
                        continue;
                    }
                    List<Long> millis = new ArrayList<>();
                    for (int i = 0; i < TRIALS; i++) {
                        errors.clear();
                        var unused = child.get("/" + request.getKey() + caught);
                        MemoryError error = awaitOne(watch, request.getValue());
                        millis.add(Duration.between(error.thrownAt(), error.seenAt())
                                .toMillis());
                    }
                    print(jdk, request.getKey() + caught, millis);
                }
            }
        }
    }

    @Tag("nightly")
    @ParameterizedTest
    @MethodSource("jdksOfTrials")
    void timesWhileFourThreadsRunOutOfHeapAgainAndAgain(Path jdk) {
        int reports = 40;
        for (String collector : List.of("-XX:+UseParallelGC", "-XX:+UseG1GC")) {
            List<String> options = new ArrayList<>(ChildJvm.WATCHED);
            options.remove("-XX:+UseSerialGC");
            options.add(collector);
            errors.clear();
            try (ChildJvm child = ChildJvm.start(jdk, folder, options);
                    MemoryWatch watch = watch(child, ReportedErrorPosition.NONE)) {
                awaitAnswer(watch);
                var unused = child.get("/oom-forever");
                await().atMost(TIMEOUT.multipliedBy(5)).until(() -> collect(watch) >= reports);
                List<Long> millis = errors.stream()
                        .map(error -> Duration.between(error.thrownAt(), error.seenAt())
                                .toMillis())
                        .toList();
                print(jdk, "oom by four threads, " + collector + ",", millis);
            }
        }
    }

    private static void print(Path jdk, String what, List<Long> millis) {
        long[] sorted = millis.stream().mapToLong(Long::longValue).sorted().toArray();
        System.out.printf(
                "%s /%s seen after: median %d ms, maximum %d ms of %d %s%n",
                jdk.getFileName(),
                what,
                sorted[sorted.length / 2],
                sorted[sorted.length - 1],
                sorted.length,
                Arrays.toString(sorted));
        assertThat(sorted[sorted.length - 1]).isLessThan(TIMEOUT.toMillis());
    }

    private MemoryWatch watch(ChildJvm child, ReportedErrorPosition reported) {
        return MemoryWatch.start(
                new Processes(), child.process(), child.log(), reported, false, InstantSource.system());
    }

    private MemoryError awaitOne(MemoryWatch watch, MemoryErrorKind kind) {
        await().atMost(TIMEOUT).pollInterval(Duration.ofMillis(10)).until(() -> collect(watch) > 0);
        assertThat(errors).extracting(MemoryError::kind).containsExactly(kind);

        return errors.get(0);
    }

    private int collect(MemoryWatch watch) {
        errors.addAll(watch.poll().errors());
        return errors.size();
    }

    /** Only the JVM can tell the size of its class space. */
    static void awaitAnswer(MemoryWatch watch) {
        await().atMost(TIMEOUT).until(() -> watch.poll().jvm().sizes().containsKey(MemoryOption.CLASS_SPACE));
    }
}
