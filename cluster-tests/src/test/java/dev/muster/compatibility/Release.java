// SPDX-License-Identifier: Apache-2.0
package dev.muster.compatibility;

import com.google.gson.JsonElement;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;

/** The files that {@code record-fixtures.sh} has recorded with a release. Immutable. */
final class Release {
    private static final Path ROOT = Path.of("src/test/resources/compatibility");

    private final Path folder;

    private Release(Path folder) {
        this.folder = folder;
    }

    static Stream<Release> all() {
        try (Stream<Path> folders = Files.list(ROOT)) {
            return folders.sorted().map(Release::new).toList().stream();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the last release that was recorded. Only it has the lists of names. */
    static Release previous() {
        return all().toList().getLast();
    }

    static Release named(String version) {
        return new Release(ROOT.resolve(version));
    }

    /** Returns the releases that have recorded this file. */
    static Stream<Release> with(String file) {
        return all().filter(release -> Files.exists(release.folder.resolve(file)));
    }

    boolean isPrevious() {
        return folder.equals(previous().folder);
    }

    List<String> lines(String file) throws IOException {
        return Files.readAllLines(folder.resolve(file));
    }

    /** Returns the recorded output by command. */
    Map<String, JsonElement> answers(String name) throws IOException {
        return Answers.read(folder.resolve(name + ".txt"));
    }

    /**
     * Unpacks an archive into a new folder and returns that folder. Only the user can read the files, as the programs
     * require it. The word {@code FOLDER} in a manifest is replaced by the path of the new folder, and
     * {@code USER_NAME} by the user.
     */
    Path unpack(String name, Path parent) throws IOException {
        Path target = parent.resolve(name);
        try (ZipInputStream archive = new ZipInputStream(Files.newInputStream(folder.resolve(name + ".zip")))) {
            for (ZipEntry entry = archive.getNextEntry(); entry != null; entry = archive.getNextEntry()) {
                Path path = target.resolve(entry.getName());
                Files.createDirectories(entry.isDirectory() ? path : path.getParent());
                if (!entry.isDirectory()) {
                    Files.copy(archive, path);
                }
                if (entry.getName().endsWith(".yaml")) {
                    String text = Files.readString(path).replace("USER_NAME", System.getProperty("user.name"));
                    Files.writeString(path, text.replace("FOLDER", target.toString()));
                }
                Files.setPosixFilePermissions(
                        path, PosixFilePermissions.fromString(entry.isDirectory() ? "rwx------" : "rw-------"));
            }
        }
        return target;
    }

    /** Returns the version. */
    @Override
    public String toString() {
        return String.valueOf(folder.getFileName());
    }
}
