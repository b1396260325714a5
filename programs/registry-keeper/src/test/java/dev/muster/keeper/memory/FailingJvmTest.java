// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.memory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Real JVMs that end, answer nothing, or run below a script. */
@Tag("system")
final class FailingJvmTest {
    private static final Path JDK = ChildJvm.jdks().get(0);
    private static final String CAUSE = "HEAP in " + HeapUser.class.getName() + ".allocateTooMuch";

    @TempDir
    Path folder;

    @ParameterizedTest
    @ValueSource(strings = {"+UseG1GC", "+UseParallelGC", "+UseSerialGC", "+UseZGC", "-UsePerfData"})
    void errorDuringTheStartIsFoundAtTheExit(String option) throws IOException {
        for (Path jdk : ChildJvm.jdks()) {
            try (WatchedScript unit = new WatchedScript(
                    folder, jdk, "java -Xmx32m -version; java -Xmx64m -XX:" + option + " $MAIN die")) {
                assertThat(unit.awaitExit().errors())
                        .extracting(MemoryError::describe)
                        .containsExactly(CAUSE);
            }
        }
    }

    @Test
    void redirectedJvmThatExitsAtItsErrorLeavesABundle() throws IOException {
        try (WatchedScript unit = new WatchedScript(
                folder,
                JDK,
                "echo -Xmx64m >args; java -Xmx32m -version;"
                        + " java @args -XX:+ExitOnOutOfMemoryError $MAIN die-later >out 2>&1; exit 0")) {
            MemoryWatchTest.awaitAnswer(unit.watch);
            unit.proceed();
            MemoryWatchResult end = unit.awaitExit();
            assertThat(end.errors()).extracting(MemoryError::describe).containsExactly("HEAP");
            assertThat(end.jvm().options().orElseThrow()).contains("-Xmx64m");
            unit.watch.close();
            assertThat(unit.storeBundle()).isEmpty();
            assertThat(unit.bundleFile("jvm-output.txt")).content().contains("Terminating due to");
            assertThat(unit.bundleFile("heap-course.csv")).content().contains(",67108864,");
            assertThat(unit.bundleFile("gc-counters.txt")).content().containsPattern("collector.1.invocations=[1-9]");
        }
    }

    @Test
    void bundleOfAnEndedJvmHasTheLastHistogram() throws IOException {
        try (WatchedScript unit = new WatchedScript(folder, JDK, "exec java -Xmx64m -XX:+UseG1GC $MAIN cache")) {
            await().until(unit.watch::pausesJvm);
            await().until(() -> !unit.watch.pausesJvm());
            unit.process.destroyForcibly();
            assertThat(unit.awaitExit().errors()).isEmpty();
            assertThat(unit.storeBundle())
                    .startsWith("largest classes: byte[] ")
                    .endsWith(" s earlier)");
            assertThat(unit.bundleFile("earlier-class-histogram.txt")).content().contains("[B");
        }
    }

    @ParameterizedTest
    @CsvSource({"-Xms64m -Xmx32m, true", "-Xss1k, true", "-Xmx900000g, true", "-Xunknown, false"})
    void refusedSizesAreNoMemoryError(String options, boolean refused) throws IOException {
        try (WatchedScript unit = new WatchedScript(folder, JDK, "exec java " + options + " -version")) {
            MemoryWatchResult end = unit.awaitExit();
            assertThat(end.sizesRefused()).isEqualTo(refused);
            assertThat(end.errors()).isEmpty();
        }
    }

    @Test
    void jvmThatAnotherProgramStartsIsNotTheUnit() throws IOException {
        try (WatchedScript unit =
                new WatchedScript(folder, JDK, "echo die die die >jobs; exec xargs -n 1 java -Xmx32m $MAIN <jobs")) {
            MemoryWatchResult end = unit.awaitExit();
            assertThat(unit.folder.resolve("log")).content().contains("Java heap space");
            assertThat(end.errors()).isEmpty();
            assertThat(end.jvm()).isEqualTo(JvmFacts.NONE);
        }
    }

    @Test
    void ownLogNamesTheCauseWithoutCounters() throws IOException {
        try (WatchedScript unit =
                new WatchedScript(folder, JDK, "exec java -Xmx32m -XX:+PerfDisableSharedMem $MAIN own-log own.log")) {
            assertThat(unit.awaitError().errors())
                    .extracting(MemoryError::describe)
                    .containsExactly(CAUSE);
            await().until(() -> unit.watch.poll().jvm().limitation().contains("-XX:+PerfDisableSharedMem"));
        }
    }

    @Test
    void userWithoutANameIsNamedAsTheCauseOfMissingCounters() throws IOException {
        assumeTrue(System.getProperty("user.name").equals("root"), "needs root");
        Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwxr-xr-x"));
        for (Path jdk : ChildJvm.jdks()) {
            try (WatchedScript unit = new WatchedScript(
                    folder,
                    jdk,
                    "chmod -R a+rX .; exec setpriv --reuid 54321 --regid 54321 --clear-groups"
                            + " java -Xmx32m $MAIN die-later")) {
                assertThat(await().until(
                                        () -> unit.watch.poll().jvm().limitation(),
                                        text -> text.startsWith("no performance counters")))
                        .contains("add uid 54321 to /etc/passwd");
            }
        }
    }

    @Test
    void jvmOfAnotherUserGivesAHeapDump() throws IOException {
        assumeTrue(System.getProperty("user.name").equals("root"), "needs root");
        Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwxr-xr-x"));
        try (WatchedScript unit = new WatchedScript(
                folder,
                JDK,
                "chmod -R a+rX .; setpriv --reuid 65534 --regid 65534 --clear-groups"
                        + " java -Xmx32m $MAIN own-log /dev/null; exit")) {
            assertThat(unit.awaitError().errors().get(0).describe()).contains("logError (a guess");
            assertThat(unit.storeBundle()).startsWith("largest classes: ").contains("byte[] ");
            assertThat(unit.bundleFile("heap.hprof.gz")).isNotEmptyFile();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"G1", "Parallel", "Serial"})
    void countersAloneExplainAHang(String collector) throws IOException {
        for (Path jdk : ChildJvm.jdks()) {
            try (WatchedScript unit = new WatchedScript(
                    folder,
                    jdk,
                    "exec java -Xmx32m -XX:+DisableAttachMechanism -XX:+Use" + collector + "GC $MAIN thrash")) {
                MemoryWatchResult hang = await(jdk.toString())
                        .atMost(Duration.ofSeconds(20))
                        .until(unit.watch::examineHang, seen -> !seen.errors().isEmpty());
                assertThat(hang.errors().get(0).evidence()).contains("left the heap full; heap of 32 MB");
                assertThat(hang.jvm().limitation()).contains("DisableAttachMechanism");
            }
        }
    }

    @Test
    void futileCollectionsAreReportedWithoutAProbe() throws IOException {
        try (WatchedScript unit = new WatchedScript(
                folder, JDK, "exec java -Xmx32m -XX:+DisableAttachMechanism -XX:+UseG1GC $MAIN thrash")) {
            MemoryError error = unit.awaitError().errors().get(0);
            assertThat(error.describe()).isEqualTo("HEAP");
            assertThat(error.evidence()).contains("left the heap full");
        }
    }
}
