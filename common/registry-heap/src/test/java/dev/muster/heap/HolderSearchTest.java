// SPDX-License-Identifier: Apache-2.0
package dev.muster.heap;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.muster.support.Child;
import dev.muster.support.Jvm;
import dev.muster.support.SampleDump;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

final class HolderSearchTest {
    private static final long HEAP = 256 << 20;

    @Tag("system")
    @ParameterizedTest
    @MethodSource("jdks")
    @Timeout(120)
    void leaksOfARealJvmAreNamedByTheirFields(Path jdk, @TempDir Path folder) throws Exception {
        Path dump = folder.resolve("heap.hprof.gz");
        Child.of(
                        jdk.resolve("bin/java").toString(),
                        "-Xmx256m",
                        "-XX:+UseG1GC",
                        "-cp",
                        Jvm.classPathOf(LeakingProgram.class),
                        LeakingProgram.class.getName(),
                        dump.toString())
                .runOrFail();

        List<Holder> holders =
                HolderSearch.analyse(() -> Files.newInputStream(dump), HEAP).descendants(4 << 20);

        String requests = " > 1024 Request > body 1024 byte[]";
        assertThat(paths(holders))
                .hasSize(6)
                .contains(
                        "static LeakingProgram.RECENT 1 ConcurrentHashMap" + requests,
                        "static LeakingProgram.BEANS 1 HashMap > 1 Bean > history 1 LinkedHashMap" + requests,
                        "static LeakingProgram.CONTEXT 1 ThreadLocal > value in a thread 1 TreeMap" + requests,
                        "local variable in LeakingProgram.main 1 HashMap" + requests)
                .anyMatch(path -> path.contains("threadLocals") && path.endsWith("value 1 HashMap" + requests))
                .anyMatch(path -> path.startsWith("no strong path"));
    }

    @Test
    void longChainHasAShortPath() throws IOException {
        assertThat(paths(analyse(SampleDump.of("ALL", 1_000), HEAP).descendants(0)))
                .containsExactly("static Node.ALL 1 Node[] > 1 Node > next 1 Node > next 998 Node > next 1 byte[]");
    }

    @Test
    void endlessPathSaysWhereItIsCut() {
        Holder heap = new Holder();
        Holder last = heap;
        for (int i = 0; i < 100; i++) {
            last = last.add("field" + i, "Node", 16);
        }
        assertThat(paths(heap.descendants(0)).get(0)).endsWith("field63 1 Node > deeper objects 36");
    }

    @Test
    void truncatedDumpGivesNoResult() {
        byte[] plain = SampleDump.of("ALL", 1);
        for (byte[] dump : List.of(plain, SampleDump.gzip(plain))) {
            for (int length : List.of(0, dump.length / 2, dump.length - 9, dump.length - 1)) {
                assertThatThrownBy(() -> analyse(Arrays.copyOf(dump, length), HEAP))
                        .hasMessageContaining("is truncated");
            }
        }
    }

    @Test
    void dumpThatIsTooLargeNamesTheHeapThatItNeeds() {
        assertThatThrownBy(() -> analyse(SampleDump.of("ALL", 100), 4_000))
                .hasMessageContainingAll("102 objects", "MUSTER_JAVA_OPTS=-Xmx1g");
    }

    /** The JDK of the tests, and the installed ones of the versions 17 and 25. */
    static Set<Path> jdks() throws IOException {
        Set<Path> homes =
                new TreeSet<>(Set.of(Path.of(System.getProperty("java.home")).toRealPath()));
        Path installed = Path.of("/usr/lib/jvm");
        if (Files.isDirectory(installed)) {
            try (DirectoryStream<Path> all = Files.newDirectoryStream(installed, "*-{17,25}*")) {
                for (Path home : all) {
                    if (Files.isExecutable(home.resolve("bin/jcmd"))) {
                        homes.add(home.toRealPath());
                    }
                }
            }
        }
        return homes;
    }

    private static Holder analyse(byte[] dump, long heapBytes) throws IOException {
        return HolderSearch.analyse(() -> new ByteArrayInputStream(dump), heapBytes);
    }

    /** One line for each root, without packages and outer classes. */
    private static List<String> paths(List<Holder> holders) {
        return holders.stream()
                .map(holder -> (holder.depth() == 1 ? "\n" : " > ")
                        + (holder.reference() + " " + holder.objects() + " " + holder.className()).strip())
                .collect(Collectors.joining())
                .replaceAll("\\b[a-z]+\\.|\\w+\\$", "")
                .strip()
                .lines()
                .toList();
    }
}
