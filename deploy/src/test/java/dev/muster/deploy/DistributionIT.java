// SPDX-License-Identifier: Apache-2.0
package dev.muster.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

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
        StringBuilder used = new StringBuilder();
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
    void noticeNamesEachLibrary() throws IOException {
        List<String> groups = Pattern.compile("\"pkg:maven/([^/]+)/")
                .matcher(Files.readString(HOME.resolve("sbom.json")))
                .results()
                .map(library -> "(" + library.group(1) + ")")
                .filter(group -> !group.equals("(dev.muster)"))
                .distinct()
                .toList();

        assertThat(groups).contains("(org.apache.ratis)");
        assertThat(Files.readString(HOME.resolve("NOTICE"))).contains(groups);
    }

    @ParameterizedTest
    @ValueSource(strings = {"muster-client", "muster-testing"})
    void jarWithOtherLibrariesHasLicenseAndNotice(String module) throws IOException {
        Path file = Path.of(
                "../integrations", module, "target", module + "-" + System.getProperty("muster.version") + ".jar");
        try (FileSystem jar = FileSystems.newFileSystem(file)) {
            for (String name : List.of("LICENSE", "NOTICE")) {
                assertThat(Files.readString(jar.getPath("META-INF", name)))
                        .isEqualTo(Files.readString(Path.of("..", name)));
            }
        }
    }

    @Test
    void hasWhatTheManualNamesForContainersAndKubernetes() {
        assertThat(Stream.of("Dockerfile", "kubernetes/muster.yaml", "kubernetes/chart/templates/_helpers.tpl"))
                .allSatisfy(file -> assertThat(HOME.resolve(file)).isRegularFile());
        assertThat(HOME.resolve("bin/pods.sh")).isExecutable();
    }

    @Test
    void hasTheClientsForPythonAndNodeJs() throws IOException {
        for (String folder : List.of("integrations/python/src/muster", "integrations/nodejs/src")) {
            assertThat(files(Path.of("..", folder), ""))
                    .filteredOn(Files::isRegularFile)
                    .isNotEmpty()
                    .allSatisfy(file -> assertThat(HOME.resolve(folder).resolve(file.getFileName()))
                            .hasSameBinaryContentAs(file));
        }
        assertThat(HOME.resolve("integrations/python/pyproject.toml")).isRegularFile();
        assertThat(HOME.resolve("integrations/nodejs/package.json")).isRegularFile();
    }

    @Test
    void hasTheLibrariesWithAllThatTheyNeedOfMuster() throws IOException {
        String version = System.getProperty("muster.version");
        Pattern dependency = Pattern.compile(
                "(?s)<dependency>\\s*<groupId>dev.muster</groupId>\\s*<artifactId>(.*?)<.*?</dependency>");
        Deque<String> needed = new ArrayDeque<>(List.of(
                "muster-spring-cloud-starter", "muster-grpc-resolver", "muster-shedlock", "muster-spring-integration"));
        Set<String> found = new HashSet<>();
        while (!needed.isEmpty()) {
            String artifact = needed.remove();
            String file = "integrations/maven/dev/muster/%1$s/%2$s/%1$s-%2$s".formatted(artifact, version);
            assertThat(HOME.resolve(file + ".jar")).isRegularFile();
            if (artifact.matches("muster-(client|grpc|shedlock|spring-boot-starter|spring-integration)")) {
                try (ZipFile sources =
                        new ZipFile(HOME.resolve(file + "-sources.jar").toFile())) {
                    assertThat(sources.stream())
                            .as(artifact)
                            .anyMatch(entry -> entry.getName().endsWith(".java"));
                }
            }
            dependency
                    .matcher(Files.readString(HOME.resolve(file + ".pom")))
                    .results()
                    .filter(each -> !each.group().contains("<optional>true")
                            && !each.group().contains("<scope>provided"))

                    // The resolver excludes this dependency of muster-grpc.
                    .filter(each ->
                            !(artifact.equals("muster-grpc") && each.group(1).equals("registry-client")))
                    .forEach(each -> needed.add(each.group(1)));
            found.add(artifact);
        }
        assertThat(found).contains("muster-client", "registry-files");
        assertThat(HOME.resolve("integrations/maven/dev/muster/muster-bom/%1$s/muster-bom-%1$s.pom".formatted(version)))
                .isRegularFile();
    }

    private static List<Path> files(Path folder, String suffix) throws IOException {
        try (Stream<Path> files = Files.list(folder)) {
            return files.filter(file -> file.toString().endsWith(suffix)).toList();
        }
    }
}
