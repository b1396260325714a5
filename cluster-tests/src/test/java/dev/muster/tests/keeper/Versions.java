// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests.keeper;

import dev.muster.support.FreePorts;
import dev.muster.testing.KeeperHost;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** The versions of a program on a host. Each has a folder, which is the working directory of its processes. Immutable. */
record Versions(KeeperHost host) {
    static final Path SOURCES = Path.of("src/test/resources/keeper").toAbsolutePath();

    /** Returns the option of a keeper for 20 ports that no other test uses. */
    static String freePorts() {
        int first = FreePorts.forNodes(2);
        return "--ports=" + first + "-" + (first + 19);
    }

    /** Creates the folder if it is missing. */
    Path folder(String version) throws IOException {
        return Files.createDirectories(root().resolve(version));
    }

    /** Returns the version of each process, whether the keeper knows the process or not. */
    List<String> running() {
        return ProcessHandle.allProcesses()
                .flatMap(Versions::workingDirectory)
                .filter(folder -> folder.startsWith(root()))
                .map(folder -> folder.getFileName().toString())
                .toList();
    }

    /** Returns the id of a process of this version, and fails if there is none. */
    long pid(String version) {
        return ProcessHandle.allProcesses()
                .filter(process -> workingDirectory(process).anyMatch(root().resolve(version)::equals))
                .findFirst()
                .orElseThrow()
                .pid();
    }

    private Path root() {
        return host.folder().resolve("opt");
    }

    private static Stream<Path> workingDirectory(ProcessHandle process) {
        try {
            return Stream.of(Files.readSymbolicLink(Path.of("/proc/" + process.pid() + "/cwd")));
        } catch (IOException e) {
            // The process has ended, or belongs to another user.
            return Stream.empty();
        }
    }
}
