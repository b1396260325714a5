// SPDX-License-Identifier: Apache-2.0
package dev.muster.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The files of the distribution. */
final class DistributionIT {
    private static final Path HOME =
            Path.of(System.getProperty("muster.distribution")).toAbsolutePath().normalize();

    /** {@code LinksTest} checks the links and anchors of these files, and that no link leads to another file. */
    @Test
    void hasTheWholeManualAtThePathsOfTheSources() throws IOException {
        assertThat(Manual.files())
                .contains("docs/operating/hosts.md")
                .allSatisfy(file -> assertThat(HOME.resolve(file)).hasSameBinaryContentAs(Path.of("..", file)));
    }

    @Test
    void everyJarBelongsToAProgramSoThatNoDemoIsInstalled() throws IOException {
        // The planner of hosts.sh is a program without a class path.
        StringBuilder used = new StringBuilder("/registry-planner-" + System.getProperty("muster.version") + ".jar:");
        for (Path classPath : files(HOME.resolve("lib"), ".classpath")) {
            String program = classPath.getFileName().toString().replace(".classpath", "");
            used.append("/" + program + "-" + System.getProperty("muster.version") + ".jar:");
            used.append(Files.readString(classPath));
        }
        assertThat(files(HOME.resolve("lib"), ".jar"))
                .isNotEmpty()
                .filteredOn(jar -> used.indexOf("/" + jar.getFileName()) < 0)
                .isEmpty();
    }

    @Test
    void hasWhatTheManualNamesForContainersAndKubernetes() {
        assertThat(Stream.of("Dockerfile", "kubernetes/muster.yaml", "kubernetes/chart/templates/_helpers.tpl"))
                .allSatisfy(file -> assertThat(HOME.resolve(file)).isRegularFile());
        assertThat(HOME.resolve("bin/pods.sh")).isExecutable();
    }

    private static List<Path> files(Path folder, String suffix) throws IOException {
        try (Stream<Path> files = Files.list(folder)) {
            return files.filter(file -> file.toString().endsWith(suffix)).toList();
        }
    }
}
