// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.process;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Reads how much memory the cgroup of a process and its visible ancestors have left. Units inherit the cgroup of their keeper. Stateless. */
final class CgroupMemory {
    /**
     * A line of mountinfo. The groups are the mount's root, its mount point, and the file system type with source and
     * options.
     */
    private static final Pattern MOUNT = Pattern.compile("\\S+ \\S+ \\S+ (\\S+) (\\S+) .*? - (.*)");

    private static final Pattern ESCAPE = Pattern.compile("\\\\([0-7]{3})");

    /**
     * The file names and formats of cgroup v1 and v2. Page cache counts as free, because the kernel reclaims it before
     * an OOM kill.
     */
    private enum Version {
        V1(
                "\\d+:(?:.*,)?memory(?:,.*)?:(/.*)",
                "cgroup .*\\bmemory\\b.*",
                "limit_in_bytes",
                "usage_in_bytes",
                "total_"),
        V2("0::(/.*)", "cgroup2 .*", "max", "current", "");

        private final Pattern membership;
        private final String fileSystem;
        private final String limit;
        private final String usage;
        private final String cache;

        Version(String membership, String fileSystem, String limit, String usage, String prefix) {
            this.membership = Pattern.compile(membership);
            this.fileSystem = fileSystem;
            this.limit = "memory." + limit;
            this.usage = "memory." + usage;
            this.cache = prefix + "(?:in)?active_file \\d{1,18}";
        }
    }

    private CgroupMemory() {}

    /** The bytes until the nearest limit; empty without one. {@code process} is a directory such as {@code /proc/self}. */
    static OptionalLong room(Path process) {
        List<String> memberships = lines(process.resolve("cgroup"));
        List<Matcher> mounts = lines(process.resolve("mountinfo")).stream()
                .map(MOUNT::matcher)
                .filter(Matcher::matches)
                .toList();
        return Stream.of(Version.values())
                .flatMap(version -> memberships.stream()
                        .map(version.membership::matcher)
                        .filter(Matcher::matches)
                        .flatMap(group -> mounts.stream()
                                .filter(mount -> mount.group(3).matches(version.fileSystem))
                                .flatMap(mount -> directories(group.group(1), mount)))
                        .flatMap(directory -> room(directory, version).stream()))
                .mapToLong(Long::longValue)
                .min();
    }

    /** The directories from a cgroup up to the top of a mount. */
    private static Stream<Path> directories(String cgroup, Matcher mount) {
        Path root = Path.of(unescape(mount.group(1)));
        Path top = Path.of(unescape(mount.group(2)));
        Path group = Path.of(cgroup);
        if (!group.startsWith(root)) {
            // Probably the cgroup of a container, mounted from another cgroup namespace. Use it only at the standard
            // mount points.
            return Stream.of(top).filter(path -> path.toString().matches("/sys/fs/cgroup(/memory)?"));
        }
        return Stream.iterate(
                top.resolve(root.relativize(group)), path -> path != null && path.startsWith(top), Path::getParent);
    }

    private static Optional<Long> room(Path directory, Version version) {
        return number(directory.resolve(version.limit)).map(limit -> {
            long cache = lines(directory.resolve("memory.stat")).stream()
                    .filter(line -> line.matches(version.cache))
                    .mapToLong(line -> Long.parseLong(line.substring(line.indexOf(' ') + 1)))
                    .sum();
            long used = Math.max(0, number(directory.resolve(version.usage)).orElse(0L) - cache);
            return Math.max(0, limit - used);
        });
    }

    /** Reads a byte count. Empty for no limit, which is "max" in cgroup v2 and a number of 19 digits in v1. */
    private static Optional<Long> number(Path file) {
        return lines(file).stream()
                .filter(line -> line.matches("\\d{1,18}"))
                .map(Long::valueOf)
                .findFirst();
    }

    private static List<String> lines(Path file) {
        try {
            return new String(Files.readAllBytes(file), StandardCharsets.UTF_8)
                    .lines()
                    .toList();
        } catch (IOException absent) {
            return List.of();
        }
    }

    private static String unescape(String path) {
        return ESCAPE.matcher(path)
                .replaceAll(code -> Matcher.quoteReplacement(Character.toString(Integer.parseInt(code.group(1), 8))));
    }
}
