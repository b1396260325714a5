// SPDX-License-Identifier: Apache-2.0
package dev.muster.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.support.Child.Result;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Archives of classes, made by the JDK of this test. */
@DisabledOnOs(OS.WINDOWS)
final class ArchiveIT {
    private static final Path BUILT =
            Path.of(System.getProperty("muster.distribution")).toAbsolutePath();

    /** Two nodes and their client are trained, on processors that other tests use, too. */
    private static final Duration LONGEST = Duration.ofMinutes(3);

    @TempDir
    private Path folder;

    private Path distribution = BUILT;

    @Test
    @Tag("system")
    void programsTakeTheirClassesFromTheArchiveOnceItIsMade() throws Exception {
        makeArchivesIn(folder.resolve("muster"));
        assertThat(classesOfTheCli()).contains("picocli.CommandLine source: shared objects file");
        assertThat(muster(Map.of("MUSTER_JAVA_OPTS", "-XshowSettings:properties"), "version")
                        .lines())
                .filteredOn(line -> line.contains("muster.preload = "))
                .singleElement()
                .satisfies(line -> assertThat(Files.readAllLines(Path.of(line.split(" = ", 2)[1])))
                        .contains("io.grpc.Status"));

        Path classPath = distribution.resolve("lib/registry-cli.classpath");
        Files.writeString(classPath, Files.readString(classPath) + "\nanother build\n");
        assertThat(classesOfTheCli()).as("classes of another build").doesNotContain("source: shared objects file");
    }

    @Test
    @Tag("system")
    void pathOfTheInstallationMayHaveASpace() throws Exception {
        makeArchivesIn(folder.resolve("My Apps"));
    }

    private void makeArchivesIn(Path installation) throws Exception {
        distribution = installation;
        Result copied = Script.run(folder, Map.of(), "cp", "-R", BUILT.toString(), installation.toString());
        assertThat(copied.code()).as(copied.text()).isZero();
        Result made = muster(Map.of("MUSTER_CACERT", "ca-of-another-cluster.pem"), "archive");
        assertThat(made.code()).as(made.text()).isZero();
        assertThat(made.lines())
                .hasSize(2)
                .allMatch(line -> Path.of(line).toFile().isFile());
        assertThat(muster(Map.of(), "version").lines())
                .as("an archive in use says nothing")
                .hasSize(1);
    }

    private String classesOfTheCli() throws Exception {
        return muster(Map.of("MUSTER_JAVA_OPTS", "-Xlog:class+load=info"), "version").lines().stream()
                .filter(line -> line.contains("dev.muster.cli.") || line.contains("picocli."))
                .collect(Collectors.joining("\n"));
    }

    /** Otherwise the thread that preloads them, and the main thread, could wait for each other. */
    @Test
    void readingACommandLineUsesNoLibraryOfTheClient() throws Exception {
        Path log = folder.resolve("initialized.log");
        String options = "-Xlog:class+init=info:file=" + log + " -XX:ActiveProcessorCount=1";
        Result help = muster(Map.of("MUSTER_JAVA_OPTS", options), "--help");

        assertThat(help.code()).as(help.text()).isZero();
        // An AOT cache may bring initialized classes. That happens before the program starts its second thread.
        assertThat(Files.readAllLines(log).stream()
                        .dropWhile(line -> !line.contains("Initializing 'dev/muster/cli/Main'")))
                .anyMatch(line -> line.contains("Initializing 'dev/muster/cli/mirror/MirrorCommand'"))
                .noneMatch(line -> line.matches(".*Initializing '(io/grpc|com/google|org/slf4j)/.*"));
    }

    @Test
    void helpIsGivenByTheCommandsAndMakesNothing() throws Exception {
        Result help = muster(Map.of(), "archive", "--help");
        assertThat(help.code()).as(help.text()).isZero();
        assertThat(help.text()).contains("Usage: muster archive");
    }

    private Result muster(Map<String, String> more, String... command) throws Exception {
        Map<String, String> variables = new HashMap<>(more);
        variables.put("JAVA_HOME", System.getProperty("java.home"));
        String[] line = Stream.concat(
                        Stream.of(distribution.resolve("bin/muster").toString()), Stream.of(command))
                .toArray(String[]::new);
        return Script.run(LONGEST, folder, variables, line);
    }
}
