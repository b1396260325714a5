// SPDX-License-Identifier: Apache-2.0
package dev.muster.docs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.muster.support.Child;
import dev.muster.testing.Programs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.spi.ToolProvider;
import java.util.stream.Stream;

/**
 * The archive of the distribution, unpacked outside the sources, as on the machine of a new user. Commands find only a Java runtime
 * without development tools, and the programs of a small Linux system. Immutable.
 *
 * @param folder the folder that the archive contains
 * @param home the home folder of the user
 */
record UnpackedArchive(Path folder, Path home) {
    private static final List<String> PROGRAMS = List.of(
            "bash",
            "cat",
            "cksum",
            "curl",
            "cut",
            "dirname",
            "env",
            "grep",
            "mkdir",
            "printenv",
            "readlink",
            "setsid",
            "sleep",
            "tail");

    /** Java SE, and the modules beyond it that each JRE has and libraries use. */
    private static final String JRE_MODULES = "java.se,jdk.crypto.ec,jdk.management,jdk.net,jdk.unsupported";

    /** Unpacks the archive into an empty folder. Skips the test if the archive is not built. */
    static UnpackedArchive in(Path home) throws IOException, InterruptedException {
        List<Path> archives = list(Repository.path("deploy/target"), "muster-[\\d.]+\\.tar\\.gz");
        assumeTrue(
                !archives.isEmpty(),
                "the archive is not built; ./mvnw verify does that before, ./mvnw -DskipTests package too");
        Child.of("tar", "-xzf", archives.get(archives.size() - 1).toString(), "-C", home.toString())
                .runOrFail();

        String jre = home.resolve("jre").toString();
        assertThat(ToolProvider.findFirst("jlink")
                        .orElseThrow()
                        .run(System.out, System.err, "--add-modules", JRE_MODULES, "--output", jre))
                .isZero();
        Path programs = Files.createDirectory(home.resolve("programs"));
        for (String program : PROGRAMS) {
            Files.createSymbolicLink(programs.resolve(program), Programs.find(program));
        }
        return new UnpackedArchive(list(home, "muster-.*").get(0), home);
    }

    /** Adds what the first part of the tutorial uses of the sources, and of a machine on which they were built. */
    UnpackedArchive asSources() throws IOException {
        // If the test runs as root, the keeper analyses heap dumps as another user, who needs the runtime and the
        // libraries.
        Files.setPosixFilePermissions(home, PosixFilePermissions.fromString("rwxr-xr-x"));
        Files.createSymbolicLink(folder.resolve("deploy"), folder.resolve("bin"));
        Files.createSymbolicLink(folder.resolve("examples"), Repository.path("examples"));
        Path programs = home.resolve("programs");
        Files.createSymbolicLink(programs.resolve("java"), home.resolve("jre/bin/java"));
        for (String program : List.of("cp", "sed")) {
            Files.createSymbolicLink(programs.resolve(program), Programs.find(program));
        }
        return this;
    }

    /** Reads a document of the archive. */
    Document document(String name) {
        return Document.of(folder.resolve(name));
    }

    /** Returns a shell that runs these lines in the folder of the archive. */
    ProcessBuilder shell(String lines) {
        ProcessBuilder bash = new ProcessBuilder("bash", "-euo", "pipefail", "-c", lines).directory(folder.toFile());
        bash.environment().clear();
        bash.environment()
                .putAll(Map.of(
                        "HOME", home.toString(),
                        "JAVA_HOME", home.resolve("jre").toString(),
                        "PATH", home.resolve("programs").toString(),
                        "MUSTER_JAVA_OPTS", "-Djava.io.tmpdir=" + home));
        return bash;
    }

    /** Returns the temporary data folders of nodes in development mode. */
    List<Path> temporaryData() throws IOException {
        return list(home, "muster-dev-.*");
    }

    private static List<Path> list(Path parent, String name) throws IOException {
        if (!Files.isDirectory(parent)) {
            return List.of();
        }
        try (Stream<Path> files = Files.list(parent)) {
            return files.filter(file -> file.getFileName().toString().matches(name))
                    .sorted()
                    .toList();
        }
    }
}
