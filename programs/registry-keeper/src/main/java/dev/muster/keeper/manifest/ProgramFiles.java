// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.manifest;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Detects that program files have changed since a process started, although its manifest has not. For {@code folder}
 * and each path in {@code argv} it records a stamp: the real path, and for code also the size and modification time.
 * Logs, data and settings change while a program runs, so their content does not count. Stateless.
 */
public final class ProgramFiles {
    private static final int MAX_FILES = 64;
    private static final Pattern CODE = Pattern.compile(".*\\.(jar|war|[cm]?js|ts|pyz?|rb|php|phar|pl|sh|dll)");

    /** Separates the real path from size and time in a stamp. No path contains NUL. */
    private static final char SEPARATOR = '\0';

    private ProgramFiles() {}

    /**
     * Returns a stamp (real path, and for code also size and modification time) for each path that the manifest names,
     * by absolute path. Returns none for a node of the registry, because its upgrade has its own procedure.
     */
    public static Map<String, String> stamps(Manifest manifest) {
        Map<String, String> stamps = new TreeMap<>();
        if (!manifest.isRegistryNode()) {
            Stream.concat(Stream.of(""), manifest.argv().stream().flatMap(ProgramFiles::possiblePaths))
                    .flatMap(text -> resolve(manifest.folder(), text).stream())
                    .filter(path -> stamps.size() < MAX_FILES)
                    .forEach(path -> stamp(path).ifPresent(stamp -> stamps.put(path.toString(), stamp)));
        }
        return stamps;
    }

    /**
     * Returns a message for each path that differs from its stamp. Paths below a changed directory are not reported
     * separately.
     */
    public static List<String> changes(Map<String, String> stamps) {
        List<Path> changed = new ArrayList<>();
        List<String> phrases = new ArrayList<>();
        new TreeMap<>(stamps).forEach((name, former) -> {
            Path path = Path.of(name);
            Optional<String> present = stamp(path);
            if (!present.equals(Optional.of(former)) && changed.stream().noneMatch(path::startsWith)) {
                present.map(stamp -> target(stamp).equals(target(former))
                                ? name + " has changed"
                                : name + " now leads to " + target(stamp))
                        .or(() -> hasCode(former) ? Optional.of(name + " is gone") : Optional.empty())
                        .ifPresent(phrase -> {
                            changed.add(path);
                            phrases.add(phrase);
                        });
            }
        });
        return phrases;
    }

    /** An argument itself, the value of {@code --name=value}, and the entries of a class path. */
    private static Stream<String> possiblePaths(String argument) {
        if (PortPlaceholders.hasPort(argument)) {
            return Stream.empty();
        }
        String text = PortPlaceholders.fill(argument, Map.of());
        return Stream.concat(Stream.of(text), Stream.of(text.split("[=:]", -1))).distinct();
    }

    private static Optional<Path> resolve(Path folder, String text) {
        try {
            return Optional.of(folder.resolve(text.replaceFirst("^\\./", "")));
        } catch (InvalidPathException noPath) {
            return Optional.empty();
        }
    }

    /**
     * The stamp of a path; empty if it does not exist, or is in {@code /proc} or {@code /dev}, where paths such as
     * {@code /dev/stdout} resolve differently for each process. {@code /dev/shm} is stamped, because it has ordinary
     * files.
     */
    private static Optional<String> stamp(Path path) {
        if ((path.startsWith("/dev") && !path.startsWith("/dev/shm")) || path.startsWith("/proc")) {
            return Optional.empty();
        }
        try {
            Path real = path.toRealPath();
            BasicFileAttributes file = Files.readAttributes(real, BasicFileAttributes.class);
            boolean isCode = file.isRegularFile()
                    && (Files.isExecutable(real)
                            || CODE.matcher(path.toString()).matches());
            return Optional.of(
                    isCode
                            ? real.toString() + SEPARATOR + file.size() + " " + file.lastModifiedTime()
                            : real.toString());
        } catch (IOException noFile) {
            return Optional.empty();
        }
    }

    private static boolean hasCode(String stamp) {
        return stamp.indexOf(SEPARATOR) >= 0;
    }

    private static String target(String stamp) {
        return hasCode(stamp) ? stamp.substring(0, stamp.indexOf(SEPARATOR)) : stamp;
    }
}
