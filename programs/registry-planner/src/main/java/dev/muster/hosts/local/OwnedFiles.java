// SPDX-License-Identifier: Apache-2.0
package dev.muster.hosts.local;

import dev.muster.files.DurableFile;
import dev.muster.host.layout.HostFile;
import dev.muster.host.layout.Ownership;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * Writes files and directories with their owners and modes. Use it only for paths in which no user other than root can
 * replace a component with a symbolic link.
 */
record OwnedFiles(LocalHost host) {
    static final int PRIVATE = 0600;
    static final int PUBLIC = 0644;

    /**
     * Like {@link #put(Path, int, String)}. A file that exists keeps its mode, and a new one gets the mode that
     * {@link HostFile} defines.
     */
    void put(HostFile file, String text) throws IOException {
        Path path = host.path(file);
        put(path, Files.exists(path) ? modeOf(path) : file.ownership().mode(), text);
    }

    /** Replaces a file unless it has this text already, and reports that. Its owner stays, and FILE.old keeps its former content. */
    void put(Path file, int mode, String text) throws IOException {
        String content = withOneLineEnd(text);
        boolean exists = Files.exists(file);
        if (exists && withOneLineEnd(read(file)).equals(content)) {
            return;
        }
        Path draft = draft(file, content);
        if (exists) {
            Files.copy(
                    file,
                    sibling(file, ".old"),
                    StandardCopyOption.REPLACE_EXISTING,
                    StandardCopyOption.COPY_ATTRIBUTES);
            copyOwner(file, draft);
        }
        setMode(draft, mode);
        DurableFile.move(draft, file);
        host.reply().output("wrote " + file);
    }

    private static String withOneLineEnd(String text) {
        return text.replaceFirst("\n*\\z", "\n");
    }

    /** Replaces a file atomically, and keeps no copy. */
    static void write(Path file, int mode, String text) throws IOException {
        Path draft = draft(file, text);
        setMode(draft, mode);
        DurableFile.move(draft, file);
    }

    /** Creates a file that has its owner and mode from the start, and reports that. */
    void create(Path file, Ownership ownership, String text) throws IOException {
        Path draft = draft(file, withOneLineEnd(text));
        apply(draft, ownership);
        DurableFile.move(draft, file);
        host.reply().output("wrote " + file);
    }

    /**
     * Writes a temporary file beside {@code file}, which the caller then renames to {@code file}. Only its owner can
     * read the temporary file, and it has a name that the keeper ignores.
     */
    static Path draft(Path file, String text) throws IOException {
        Path draft = file.resolveSibling("." + file.getFileName() + ".draft");
        Files.deleteIfExists(draft);
        try {
            Files.write(Files.createFile(draft, DurableFile.OWNER_ONLY), LosslessText.encode(text));
            DurableFile.sync(draft);
            return draft;
        } catch (IOException e) {
            Files.deleteIfExists(draft);
            throw e;
        }
    }

    void createDirectory(HostFile directory) throws IOException {
        createDirectory(host.path(directory), directory.ownership());
    }

    /** Creates a directory unless it exists, and gives it this owner and mode in any case. */
    void createDirectory(Path directory, Ownership ownership) throws IOException {
        if (!Files.isDirectory(directory)) {
            Files.createDirectories(Objects.requireNonNull(directory.getParent()));
            createPrivateDirectory(directory);
        }
        apply(directory, ownership);
    }

    static Path createPrivateDirectory(Path directory) throws IOException {
        return Files.createDirectory(
                directory, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
    }

    /** Gives a file an owner and a mode. In between, nobody has a right that both the old and the new ownership deny. */
    void apply(Path file, Ownership ownership) throws IOException {
        int user = host.accounts().userId(ownership.user());
        int group = host.accounts().groupId(ownership.group());
        if (ownerOf(file) != user || groupOf(file) != group) {
            setMode(file, modeOf(file) & ownership.mode() & ~070);
            Files.setAttribute(file, "unix:uid", user);
            Files.setAttribute(file, "unix:gid", group);
        }
        setMode(file, ownership.mode());
    }

    static void copyOwner(Path from, Path to) throws IOException {
        Files.setAttribute(to, "unix:uid", ownerOf(from));
        Files.setAttribute(to, "unix:gid", groupOf(from));
    }

    static int ownerOf(Path file, LinkOption... options) throws IOException {
        return (Integer) Files.getAttribute(file, "unix:uid", options);
    }

    static int groupOf(Path file) throws IOException {
        return (Integer) Files.getAttribute(file, "unix:gid");
    }

    static int modeOf(Path file) throws IOException {
        return (Integer) Files.getAttribute(file, "unix:mode") & 0777;
    }

    static void setMode(Path file, int mode) throws IOException {
        Files.setAttribute(file, "unix:mode", mode);
    }

    /** Returns the text of a file; an empty one if it does not exist. */
    static String read(Path file) throws IOException {
        try {
            return LosslessText.decode(Files.readAllBytes(file));
        } catch (NoSuchFileException e) {
            return "";
        }
    }

    /** Returns the entries of a directory whose names match a pattern such as {@code *.yaml}, sorted; none if it does not exist. */
    static List<Path> list(Path directory, String glob) throws IOException {
        List<Path> files = new ArrayList<>();
        if (Files.isDirectory(directory)) {
            try (DirectoryStream<Path> found = Files.newDirectoryStream(directory, glob)) {
                found.forEach(files::add);
            }
        }
        files.removeIf(file -> nameOf(file).startsWith(".") && !glob.startsWith("."));
        files.sort(null);
        return files;
    }

    /** Whether a file was changed after another one, or only the first one exists. */
    static boolean isNewer(Path file, Path other) throws IOException {
        return Files.exists(file)
                && (!Files.exists(other)
                        || Files.getLastModifiedTime(file).compareTo(Files.getLastModifiedTime(other)) > 0);
    }

    static boolean isSame(Path file, Path other) throws IOException {
        return Files.exists(file) && Files.exists(other) && Files.isSameFile(file, other);
    }

    /** Returns the free bytes of the disk that has, or would have, this directory. */
    static long freeBytes(Path directory) {
        Path existing = directory;
        while (!Files.isDirectory(existing)) {
            existing = Objects.requireNonNull(existing.getParent());
        }
        return existing.toFile().getUsableSpace();
    }

    static Path sibling(Path file, String suffix) {
        return file.resolveSibling(nameOf(file) + suffix);
    }

    static String nameOf(Path file) {
        return String.valueOf(file.getFileName());
    }

    /** Unpacks a tar archive into a new directory. */
    void unpack(InputStream archive, Path directory) throws IOException {
        host.command("tar", "-x", "-o", "--warning=no-timestamp", "-f", "-", "-C", Files.createDirectory(directory))
                .reading(archive)
                .runSilently();
    }
}
