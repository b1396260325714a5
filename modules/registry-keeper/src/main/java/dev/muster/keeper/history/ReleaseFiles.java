// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.history;

import dev.muster.keeper.manifest.Manifest;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Iterator;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Describes the files that a rollback needs, by path: with the key {@code release} all in the working directory, otherwise the
 * program and the arguments that name code. The programs of the system do not count, so that a new JDK prevents no rollback.
 *
 * <p>A description has size and time, and no content, because a command of the control socket has to end within seconds. Stateless.
 */
public final class ReleaseFiles {
    private static final Pattern CODE = Pattern.compile(".+\\.(jar|war|[cm]?js|ts|py|pyz|rb|php|pl|sh|dll)");
    private static final Pattern SYSTEM = Pattern.compile("/(usr/)?s?bin/[^/]+|/usr/lib/.+|.*/bin/(java|node)");
    private static final String TREE = "tree ";
    private static final String MISSING = "missing";
    private static final String UNREADABLE = "unreadable";
    private static final int ID_CHARS = 8;

    private ReleaseFiles() {}

    static Map<String, String> of(Manifest manifest) {
        Map<String, String> files = new TreeMap<>();
        Path folder = manifest.folder();
        files.put(folder.toString(), describe(folder, manifest.release().isPresent()));
        Stream.concat(
                        manifest.argv().stream()
                                .limit(1)
                                .filter(SYSTEM.asMatchPredicate().negate()),
                        manifest.argv().stream()
                                .skip(1)
                                .flatMap(argument -> Stream.of(argument.split(":", -1)))
                                .filter(CODE.asMatchPredicate()))
                .flatMap(name -> resolve(folder, name).stream())
                .filter(Files::isRegularFile)
                .forEach(file -> files.put(file.toString(), describe(file, false)));
        return files;
    }

    /** Says which file is no longer as it was when the release began to serve; empty if all are. */
    public static Optional<String> change(Release release) {
        for (Map.Entry<String, String> file : release.files().entrySet()) {
            boolean isTree = file.getValue().startsWith(TREE);
            String now = describe(Path.of(file.getKey()), isTree);
            if (now.equals(MISSING)) {
                return Optional.of(file.getKey() + " is gone");
            }
            if (now.equals(UNREADABLE) || file.getValue().equals(UNREADABLE)) {
                return Optional.of("the keeper cannot compare " + file.getKey() + ", because it could not read it");
            }
            if (!now.equals(file.getValue())) {
                return Optional.of((isTree ? "a file in " : "") + file.getKey() + " has changed");
            }
        }
        return Optional.empty();
    }

    /** A short name for a text. It is no protection against forgery. */
    static String digest(String text) {
        return hash(text).toString().substring(0, ID_CHARS);
    }

    private static UUID hash(String text) {
        return UUID.nameUUIDFromBytes(text.getBytes(StandardCharsets.UTF_8));
    }

    private static Optional<Path> resolve(Path folder, String name) {
        try {
            return Optional.of(folder.resolve(name));
        } catch (InvalidPathException noFile) {
            return Optional.empty();
        }
    }

    private static String describe(Path path, boolean isTree) {
        try {
            Path real = path.toRealPath();
            return isTree ? TREE + tree(real) : real + " " + attributes(real);
        } catch (NoSuchFileException e) {
            return MISSING;
        } catch (IOException | UncheckedIOException e) {
            return UNREADABLE;
        }
    }

    /** A sum does not depend on the order of the files, so no list of them is needed. */
    private static long tree(Path root) throws IOException {
        long sum = 0;
        try (Stream<Path> files = Files.walk(root)) {
            for (Iterator<Path> each = files.iterator(); each.hasNext(); ) {
                Path file = each.next();
                sum += hash(file + " " + attributes(file)).getMostSignificantBits();
            }
        }
        return sum;
    }

    private static String attributes(Path file) throws IOException {
        BasicFileAttributes found = Files.readAttributes(file, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS);
        if (found.isSymbolicLink()) {
            return "link " + Files.readSymbolicLink(file);
        }
        return found.isDirectory()
                ? "directory"
                : found.size() + " " + found.lastModifiedTime().toMillis();
    }
}
