// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.history;

import dev.muster.keeper.manifest.Manifest;
import dev.muster.keeper.manifest.ProgramFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Collections;
import java.util.Iterator;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Computes fingerprints of the files that a rollback needs, by path. If the manifest has the key {@code release}, these
 * are all files in the working directory, and otherwise the {@link ProgramFiles}. System programs are left out, so that
 * a new JDK prevents no rollback.
 *
 * <p>A fingerprint covers size and modification time, but no content hash, because a command of the control socket has
 * to end within seconds. Stateless.
 */
public final class ReleaseFingerprints {
    private static final Pattern SYSTEM = Pattern.compile("/(usr/)?s?bin/[^/]+|.*/bin/(java|node)");
    private static final String TREE = "tree ";
    private static final String MISSING = TREE + "missing";
    private static final String UNREADABLE = TREE + "unreadable";
    private static final int ID_CHARS = 8;

    private ReleaseFingerprints() {}

    /**
     * Returns the fingerprints of the files of a release, by path. Those in {@code atLaunch}, which were taken at the
     * launch of the process, take precedence, because a program file may be overwritten while its process starts.
     */
    static Map<String, String> of(Manifest manifest, Map<String, String> atLaunch) {
        if (manifest.release().isPresent()) {
            return Map.of(manifest.folder().toString(), tree(manifest.folder()));
        }
        Map<String, String> files = new TreeMap<>(ProgramFiles.stamps(manifest));
        files.putAll(atLaunch);
        files.keySet().removeIf(SYSTEM.asMatchPredicate());
        return Collections.unmodifiableMap(files);
    }

    /** Says which file is no longer as it was when the release began to serve; empty if all are. */
    public static Optional<String> change(Release release) {
        for (Map.Entry<String, String> file : release.files().entrySet()) {
            if (file.getValue().startsWith(TREE)) {
                return changeOfTree(file.getKey(), file.getValue());
            }
        }
        return ProgramFiles.changes(release.files()).stream().findFirst();
    }

    /** A short hash of a text, for use as an id. It is no protection against forgery. */
    static String digest(String text) {
        return hash(text).toString().substring(0, ID_CHARS);
    }

    private static Optional<String> changeOfTree(String directory, String former) {
        String present = tree(Path.of(directory));
        if (present.equals(MISSING)) {
            return Optional.of(directory + " is gone");
        }
        if (present.equals(UNREADABLE) || former.equals(UNREADABLE)) {
            return Optional.of("the keeper could not read all of " + directory);
        }
        return present.equals(former) ? Optional.empty() : Optional.of("a file in " + directory + " has changed");
    }

    /**
     * A fingerprint of a directory tree. It sums the hashes of the entries, so their order does not matter and no list
     * is needed.
     */
    private static String tree(Path directory) {
        long sum = 0;
        try (Stream<Path> files = Files.walk(directory.toRealPath())) {
            for (Iterator<Path> each = files.iterator(); each.hasNext(); ) {
                Path file = each.next();
                sum += hash(file + " " + attributes(file)).getMostSignificantBits();
            }
            return TREE + sum;
        } catch (NoSuchFileException e) {
            return MISSING;
        } catch (IOException | UncheckedIOException e) {
            return UNREADABLE;
        }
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

    private static UUID hash(String text) {
        return UUID.nameUUIDFromBytes(text.getBytes(StandardCharsets.UTF_8));
    }
}
