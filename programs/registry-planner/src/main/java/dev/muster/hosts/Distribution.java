// SPDX-License-Identifier: Apache-2.0
package dev.muster.hosts;

import dev.muster.hosts.files.Cksum;
import dev.muster.hosts.files.FileTree;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The directory with the release of this program, which it installs on hosts. Immutable. */
record Distribution(Path directory) {
    private static final String PREFIX = "muster-";
    private static final Pattern SERVER_JAR = Pattern.compile("registry-server-([0-9].*)\\.jar");

    /**
     * The entries of the distribution that are copied to hosts. They are listed explicitly, because the operator may
     * keep keys and backups in the same directory, and all users of a host can read an installed release.
     */
    private static final List<String> PARTS = List.of(
            "CHANGELOG.md",
            "Dockerfile",
            "LICENSE",
            "NOTICE",
            "README.md",
            "api",
            "bin",
            "cds",
            "conf",
            "docs",
            "integrations",
            "kubernetes",
            "lib",
            "monitoring",
            "sbom.json",
            "systemd");

    /** Returns the files of the release, without the directory of certificates if that is among them. */
    FileTree files(TlsDirectory tls) throws IOException {
        return FileTree.ofParts(directory, PARTS, tls.path());
    }

    /** Returns the name of the release, such as {@code muster-0.8.0}. The directory of a package has no version in its name. */
    String release() throws IOException {
        String name = String.valueOf(directory.getFileName());
        if (name.startsWith(PREFIX)) {
            return name;
        }
        return ownLibraries().stream()
                .map(jar -> SERVER_JAR.matcher(String.valueOf(jar.getFileName())))
                .filter(Matcher::matches)
                .map(jar -> PREFIX + jar.group(1))
                .findFirst()
                .orElseThrow(() -> new NoSuchFileException(directory + "/lib/registry-server-VERSION.jar"));
    }

    /** Returns the checksum that tells builds of one release apart. A host computes the same for its copy. */
    String build() throws IOException {
        return Cksum.ofBuild(directory);
    }

    private List<Path> ownLibraries() throws IOException {
        try (Stream<Path> files = Files.list(directory.resolve("lib"))) {
            return files.filter(file -> String.valueOf(file.getFileName()).startsWith("registry-"))
                    .sorted()
                    .toList();
        }
    }

    /** Returns the jar of this program, and those of its libraries. */
    List<Path> programJars() throws IOException {
        Path lib = directory.resolve("lib");
        Stream<Path> own = ownLibraries().stream()
                .filter(jar -> String.valueOf(jar.getFileName()).matches("registry-planner-[0-9].*\\.jar"));
        Stream<Path> libraries = Stream.of(Files.readString(lib.resolve("registry-planner.classpath"))
                        .strip()
                        .split(":", -1))
                .map(entry -> lib.resolve(entry.substring(entry.lastIndexOf('/') + 1)));
        return Stream.concat(own, libraries).toList();
    }

    /** Prepares a command of {@code muster} on this machine. It has no input, and its standard output is discarded. */
    ProcessBuilder muster(List<String> arguments) {
        return new ProcessBuilder(
                        Stream.concat(Stream.of(directory.resolve("bin/muster").toString()), arguments.stream())
                                .toList())
                .redirectInput(new File("/dev/null"))
                .redirectOutput(ProcessBuilder.Redirect.DISCARD);
    }
}
