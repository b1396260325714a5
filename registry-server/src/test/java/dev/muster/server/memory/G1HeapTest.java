// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.memory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.sun.management.HotSpotDiagnosticMXBean;
import dev.muster.server.task.FakeEventLoop;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests with the real collector, each in a JVM of its own. */
@Tag("integration")
class G1HeapTest {
    @TempDir
    Path directory;

    @Test
    void fragmentedHeapShrinksWithoutAFullCollection() throws Exception {
        String output = run("-XX:+UseG1GC", "-XX:MinHeapFreeRatio=65", "-XX:MaxHeapFreeRatio=75", "-Xlog:gc");

        assertThat(output).contains("G1 Periodic Collection", "has shrunk; options: 0 65 75");
        assertThat(output).doesNotContain("Pause Full");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "-XX:+UseSerialGC",
                "-XX:+UseG1GC -XX:G1PeriodicGCInterval=0",
                "-XX:+UseG1GC -XX:-G1PeriodicGCInvokesConcurrent"
            })
    void choicesOfTheUserAreLeftAlone(String options) throws Exception {
        assertThat(run(options.split(" "))).contains("is not trimmed");
    }

    private String run(String... options) throws Exception {
        Path output = directory.resolve("output");
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(List.of(options));
        command.addAll(
                List.of("-Xms16m", "-Xmx1g", "-cp", System.getProperty("java.class.path"), Burst.class.getName()));
        Process process = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            assertThat(process.waitFor(2, TimeUnit.MINUTES)).isTrue();
            assertThat(process.exitValue()).as(Files.readString(output)).isZero();
            return Files.readString(output);
        } finally {
            process.destroyForcibly();
        }
    }

    /** Fills the heap, keeps every 20th object, and lets the trimmer work. Only the clock of the trimmer is simulated. */
    static final class Burst {
        public static void main(String[] arguments) {
            G1Heap.open().ifPresentOrElse(Burst::trim, () -> System.out.println("is not trimmed"));
        }

        private static void trim(G1Heap heap) {
            FakeEventLoop loop = new FakeEventLoop();
            var _ = new HeapTrimmer(heap, loop);
            byte[][] objects = new byte[200_000][];
            for (int i = 0; i < 2 * objects.length; i++) {
                objects[i % objects.length] = new byte[1000];
            }
            for (int i = 0; i < objects.length; i++) {
                objects[i] = i % 20 == 0 ? objects[i] : null;
            }
            assertThat(heap.committedBytes()).isGreaterThan(200 << 20);

            await().pollInterval(Duration.ofMillis(10)).until(() -> isShrinkingAfterASecond(loop));
            await().atMost(Duration.ofMinutes(1)).until(() -> !isShrinkingAfterASecond(loop));

            assertThat(heap.committedBytes()).isLessThan(50 << 20);
            assertThat(loop.failures()).isEmpty();
            List<String> values = Stream.of("G1PeriodicGCInterval", "MinHeapFreeRatio", "MaxHeapFreeRatio")
                    .map(Burst::option)
                    .toList();
            System.out.println("has shrunk; options: " + String.join(" ", values));
            assertThat(objects[0]).as("the objects stay reachable until here").isNotNull();
        }

        private static boolean isShrinkingAfterASecond(FakeEventLoop loop) {
            loop.advance(Duration.ofSeconds(1));
            return !option("G1PeriodicGCInterval").equals("0");
        }

        private static String option(String name) {
            return ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class)
                    .getVMOption(name)
                    .getValue();
        }
    }
}
