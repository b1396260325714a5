// SPDX-License-Identifier: Apache-2.0
package dev.muster.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.support.Child.Result;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Archives of classes, made by the JDK of this test. */
@DisabledOnOs(OS.WINDOWS)
final class ArchiveIT {
    private static final Path BUILT =
            Path.of(System.getProperty("muster.distribution")).toAbsolutePath();

    /** Two nodes and their client are trained, on processors that other tests use, too. */
    private static final Duration LONGEST = Duration.ofMinutes(3);

    private static final String WITH_MACHINE_CODE = "-XX:+UnlockDiagnosticVMOptions -XX:+AOTAdapterCaching";
    private static final String LOG_MACHINE_CODE = "-Xlog:aot+codecache+init";
    private static final String LOADED_MACHINE_CODE = "AOT code entries";
    private static final String MAIN_FROM_CACHE = "dev.muster.cli.Main source: shared objects file";

    @TempDir
    private Path folder;

    private Path distribution = BUILT;
    private Path jdk = Path.of(System.getProperty("java.home"));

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

        for (String command : List.of("version", "server --help")) {
            assertThat(muster(
                                    Map.of("MUSTER_JAVA_OPTS", LOG_MACHINE_CODE + " " + WITH_MACHINE_CODE),
                                    command.split(" "))
                            .text())
                    .as(command)
                    .contains("AOT Code Cache is empty");
        }

        Path classPath = distribution.resolve("lib/registry-cli.classpath");
        Files.writeString(classPath, Files.readString(classPath) + "\nanother build\n");
        assertThat(classesOfTheCli()).as("classes of another build").doesNotContain("source: shared objects file");
    }

    @Test
    @Tag("system")
    void pathOfTheInstallationMayHaveASpace() throws Exception {
        makeArchivesIn(folder.resolve("My Apps"));
    }

    @Test
    @Tag("integration")
    void machineCodeInACacheIsNotLoaded() throws Exception {
        installCacheWithMachineCode();

        assertThat(muster(Map.of("MUSTER_JAVA_OPTS", LOG_MACHINE_CODE + " -Xlog:class+load"), "version")
                        .lines())
                .anyMatch(line -> line.contains(MAIN_FROM_CACHE))
                .filteredOn(line -> line.contains(LOADED_MACHINE_CODE))
                .isEmpty();
    }

    /** QEMU emulates a processor without AVX, whose instructions are in the machine code of nearly all others. */
    @Test
    @Tag("system")
    @EnabledOnOs(architectures = "amd64")
    void cacheWorksOnAProcessorWithFewerInstructions() throws Exception {
        Path qemu = Programs.require("qemu-x86_64");
        installCacheWithMachineCode();
        Path emulated = folder.resolve("emulated");
        Script.write(emulated.resolve("bin/java"), """
                #!/bin/sh
                ulimit -c 0
                exec '%s' -cpu Westmere '%s/bin/java' "$@"
                """.formatted(qemu, jdk));
        Files.copy(jdk.resolve("release"), emulated.resolve("release"));
        jdk = emulated;

        Result version = muster(Map.of("MUSTER_JAVA_OPTS", "-Xlog:class+load:file=classes.log"), "version");

        assertThat(version.code()).as(version.text()).isZero();
        assertThat(folder.resolve("classes.log")).content().contains(MAIN_FROM_CACHE);
    }

    /** Gives a copy of the distribution a cache for the commands, such as a JVM writes by default. */
    private void installCacheWithMachineCode() throws Exception {
        copyTo(folder.resolve("muster"));
        Result made = muster(Map.of("MUSTER_JAVA_OPTS", WITH_MACHINE_CODE + " -XX:AOTCacheOutput=cli.aot"), "version");
        assertThat(made.code()).as(made.text()).isZero();
        Result build = Script.run(distribution.resolve("lib"), Map.of(), "bash", "-c", "cksum registry-* | cksum");
        String name = "cli-%d-%s.aot"
                .formatted(Runtime.version().feature(), build.text().split(" ", 2)[0]);
        Files.move(
                folder.resolve("cli.aot"),
                Files.createDirectory(distribution.resolve("cds")).resolve(name));

        assertThat(muster(Map.of("MUSTER_JAVA_OPTS", LOG_MACHINE_CODE + " " + WITH_MACHINE_CODE), "version")
                        .text())
                .contains(LOADED_MACHINE_CODE);
    }

    private void copyTo(Path installation) throws Exception {
        distribution = installation;
        Result copied = Script.run(
                folder,
                Map.of(),
                "sh",
                "-c",
                "cp -R \"$0\" \"$1\" && rm -rf \"$1/cds\"",
                BUILT.toString(),
                installation.toString());
        assertThat(copied.code()).as(copied.text()).isZero();
    }

    private void makeArchivesIn(Path installation) throws Exception {
        copyTo(installation);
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
        variables.put("JAVA_HOME", jdk.toString());
        String[] line = Stream.concat(
                        Stream.of(distribution.resolve("bin/muster").toString()), Stream.of(command))
                .toArray(String[]::new);
        return Script.run(LONGEST, folder, variables, line);
    }
}
