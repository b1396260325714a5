// SPDX-License-Identifier: Apache-2.0
package dev.muster.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.support.Child.Result;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** The heap that the launcher derives from cgroups. The cgroups are plain folders, and the JDK sees no limit. */
@DisabledOnOs(OS.WINDOWS)
final class MemoryLimitIT {
    private static final Path HOME =
            Path.of(System.getProperty("muster.distribution")).toAbsolutePath();
    private static final long GIB = 1L << 30;
    private static final String V1 = "cgroup cgroup rw,cpu,memory";
    private static final String V2 = "cgroup2 cgroup2 rw";

    @TempDir
    private Path folder;

    @BeforeEach
    void install() throws IOException {
        Script.write(folder.resolve("bin/muster"), Files.readString(HOME.resolve("bin/muster")));
        try (Stream<Path> parts = Files.list(HOME.resolve("bin/launcher"))) {
            for (Path part : parts.toList()) {
                String text = Files.readString(part).replace("/proc/self/", "./");
                Script.write(folder.resolve(HOME.relativize(part)), text);
            }
        }
        Files.createSymbolicLink(folder.resolve("lib"), HOME.resolve("lib"));
        Script.write(folder.resolve("jdk/bin/java"), """
                #!/bin/sh
                case "$*" in *-version) echo -XX:MaxHeapSize=4294967296 ;; *) printf '%s\\n' "$@" ;; esac
                """);
        Files.writeString(folder.resolve("jdk/release"), "JAVA_VERSION=\"25\"\n");
    }

    @Test
    void smallestLimitOfNestedGroupsCounts() throws Exception {
        mount("0::/a/b/c/d", "/", V2);
        limit("a/memory.max", 8 * GIB);
        limit("a/b/memory.max", 2 * GIB);
        limit("a/b/c/memory.max", 4 * GIB);
        limit("a/b/c/d/memory.max", "max");
        limit("a/other/memory.max", GIB);

        assertThat(server("").lines()).contains("-Xmx512m");
        assertThat(server("50%").text()).contains("-Xmx1024m").doesNotContain("MUSTER_HEAP");
        assertThat(server("3g").lines()).contains("-Xmx3g");
    }

    @Test
    void containerHasItsLimitAtTheTop() throws Exception {
        mount("0::/", "/", V2);
        limit("memory.max", GIB / 4);

        assertThat(server("").lines()).contains("-Xmx256m");
        assertThat(server("50%").lines()).contains("-Xmx128m");
    }

    @Test
    void versionOneMayMountOnlyAPartOfTheHierarchy() throws Exception {
        mount("5:pids:/\n4:cpu,memory:/pod\\x2d1/unit:a\n0::/", "/pod\\134x2d1", V1);
        limit("memory.limit_in_bytes", 9223372036854771712L);
        limit("unit:a/memory.limit_in_bytes", 3 * GIB);

        assertThat(server("").lines()).contains("-Xmx768m");
        assertThat(server("50%").lines()).contains("-Xmx1536m");
    }

    @Test
    void mountOfAnotherGroupDoesNotCount() throws Exception {
        mount("0::/ab", "/a", V2);
        limit("memory.max", GIB);

        assertThat(server("").lines()).contains("-Xmx4096m");
    }

    @Test
    void percentageWithoutALimitIsReported() throws Exception {
        assertThat(server("50%").text()).contains("MUSTER_HEAP=50% needs a memory limit", "-Xmx4096m");
        assertThat(server("").text()).contains("-Xmx4096m").doesNotContain("MUSTER_HEAP");
    }

    private void mount(String groups, String root, String type) throws IOException {
        String point = folder.resolve("control groups").toString().replace(" ", "\\040");
        Files.writeString(folder.resolve("cgroup"), groups + "\n");
        Files.writeString(
                folder.resolve("mountinfo"),
                "1 0 8:1 / / rw - ext4 /dev/sda rw\n2 1 0:2 " + root + " " + point + " rw shared:9 - " + type + "\n");
    }

    private void limit(String name, Object value) throws IOException {
        Path file = folder.resolve("control groups").resolve(name);
        Files.createDirectories(file.getParent());
        Files.writeString(file, value + "\n");
    }

    private Result server(String heap) throws IOException, InterruptedException {
        Map<String, String> variables =
                Map.of("JAVA_HOME", folder.resolve("jdk").toString(), "MUSTER_HEAP", heap);
        return Script.run(folder, variables, folder.resolve("bin/muster").toString(), "server");
    }
}
