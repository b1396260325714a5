// SPDX-License-Identifier: Apache-2.0
package dev.muster.hosts.local;

import dev.muster.host.layout.HostFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The operating system of a host. Immutable.
 *
 * @param root the root directory of all files of Muster; another one than "/" only in tests
 * @param variables the environment of all programs that are started
 */
public record HostSystem(Path root, Map<String, String> variables, ConditionPoller waiting) {
    /** The real {@code /proc}. It is never below {@code root}, so even tests see the real processes and sockets. */
    static final Path PROC = Path.of("/proc");

    public static HostSystem real() {
        return new HostSystem(Path.of("/"), System.getenv(), ConditionPoller.REAL);
    }

    Path path(HostFile file) {
        return file.below(root);
    }

    Path path(String belowRoot) {
        return root.resolve(belowRoot);
    }

    boolean has(HostFile file) {
        return Files.exists(path(file));
    }

    /** Whether keeper, node, backups and services have separate users, or the change to them has begun. */
    boolean hasOwnUsers() {
        return has(HostFile.LAYOUT);
    }

    /** Returns the name that this host has for itself. */
    String hostname() throws IOException {
        Path file = path("proc/sys/kernel/hostname");
        return Files.readString(Files.exists(file) ? file : PROC.resolve("sys/kernel/hostname"))
                .strip();
    }

    /** Looks for a program on the path. */
    Optional<Path> find(String program) {
        return program.contains("/")
                ? Optional.of(Path.of(program)).filter(Files::isExecutable)
                : Stream.of(variables.getOrDefault("PATH", "").split(":", -1))
                        .filter(directory -> directory.startsWith("/"))
                        .map(directory -> Path.of(directory, program))
                        .filter(file -> Files.isRegularFile(file) && Files.isExecutable(file))
                        .findFirst();
    }
}
