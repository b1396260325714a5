// SPDX-License-Identifier: Apache-2.0
package dev.muster.host.rights;

import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * A path with all symbolic links resolved, and the users other than root who can change where the original path leads. If there are
 * none, the result stays valid until root changes something. Immutable after its construction.
 */
public final class ResolvedPath {
    static final Path HOST_ROOT = Path.of("/");

    /** Stands for the members of a group or an ACL, and for all users. */
    private static final int ANYONE = -1;

    /** The maximum number of symbolic links in one path, as in Linux. */
    private static final int MAX_LINKS = 40;

    private static final int WRITABLE_BY_OTHERS = 0022;
    private static final int STICKY = 01000;

    private final Path root;
    private final List<Control> controls = new ArrayList<>();
    private List<Control> controlsOfLinks = List.of();
    private Path real;
    private int links;

    /** A user who can replace a part of the path, and why. */
    private record Control(int user, String reason) {}

    /** The result of one lstat(2). */
    record Entry(int owner, int mode, boolean isLink, Object key) {
        static Entry of(Path path) throws IOException {
            Map<String, Object> all =
                    Files.readAttributes(path, "unix:uid,mode,isSymbolicLink,fileKey", LinkOption.NOFOLLOW_LINKS);
            return new Entry(
                    (Integer) Objects.requireNonNull(all.get("uid")),
                    (Integer) Objects.requireNonNull(all.get("mode")),
                    (Boolean) Objects.requireNonNull(all.get("isSymbolicLink")),
                    Objects.requireNonNull(all.get("fileKey")));
        }

        boolean isShared() {
            return (mode & WRITABLE_BY_OTHERS) != 0;
        }
    }

    /** Resolves a path like a process with this root directory. The last part need not exist. */
    ResolvedPath(Path root, Path path) throws IOException {
        this.root = root;
        this.real = root;
        follow(path.toAbsolutePath());
    }

    /** Resolves a path of the host. Its last component need not exist. */
    public static ResolvedPath of(Path path) throws IOException {
        return new ResolvedPath(HOST_ROOT, path);
    }

    /**
     * Resolves a path like {@link #of}, and also records the users who can modify the file or directory itself, not only redirect the
     * path.
     */
    public static ResolvedPath withContent(Path path) throws IOException {
        ResolvedPath resolved = of(path);
        Entry target = Entry.of(resolved.real);
        resolved.addOwner(resolved.real, target);
        resolved.addWriters(resolved.real, target);
        return resolved;
    }

    /** Returns why a user other than root can change where the path leads, for an error message; empty if no such user can. */
    public Optional<String> controlByOthers() {
        return controls.stream().map(Control::reason).findFirst();
    }

    /** Returns why this user may be able to change where the path leads, for an error message; empty if the user cannot. */
    public Optional<String> controlBy(int user) {
        return controls.stream()
                .filter(control -> control.user == user || control.user == ANYONE)
                .map(Control::reason)
                .findFirst();
    }

    /** Whether only root and this user can have chosen the links that were followed. */
    boolean hasOnlyLinksOf(int user) {
        return controlsOfLinks.stream().allMatch(control -> control.user == user);
    }

    /** Returns the resolved path, which begins with the root directory. */
    Path real() {
        return real;
    }

    Path directory() {
        return real.equals(root) ? root : Objects.requireNonNull(real.getParent());
    }

    Path name() {
        return directory().relativize(real);
    }

    private void follow(Path path) throws IOException {
        if (path.isAbsolute()) {
            real = root;
        }
        for (Path name : path) {
            switch (name.toString()) {
                case "." -> {}
                case ".." -> real = directory();
                default -> enter(real.resolve(name));
            }
        }
    }

    private void enter(Path next) throws IOException {
        Entry directory = Entry.of(real.resolve("."));
        addOwner(real, directory);
        Entry entry;
        try {
            entry = Entry.of(next);
        } catch (NoSuchFileException missing) {
            addWriters(real, directory);
            real = next;
            return;
        }
        if (directory.isShared() && (directory.mode & STICKY) != 0) {
            // In a directory such as /tmp, users can replace only their own entries.
            addOwner(next, entry);
        } else {
            addWriters(real, directory);
        }
        if (!entry.isLink) {
            real = next;
            return;
        }
        links++;
        if (links > MAX_LINKS) {
            throw new FileSystemException(next.toString(), null, "more than " + MAX_LINKS + " links follow each other");
        }
        controlsOfLinks = List.copyOf(controls);
        follow(Files.readSymbolicLink(next));
    }

    private void addOwner(Path path, Entry entry) {
        if (entry.owner != UserIds.ROOT) {
            add(entry.owner, path + " belongs to user " + Integer.toUnsignedString(entry.owner));
        }
    }

    /**
     * Records that anyone controls the path if it is writable by its group or by all. The mode is ignored on a read-only mount,
     * such as a Kubernetes ConfigMap.
     */
    private void addWriters(Path path, Entry entry) throws IOException {
        if (entry.isShared()
                && (Files.isWritable(path) || !Files.getFileStore(path).isReadOnly())) {
            add(ANYONE, path + " is writable by its group or by all");
        }
    }

    private void add(int user, String reason) {
        if (controls.stream().noneMatch(control -> control.user == user)) {
            controls.add(new Control(user, reason));
        }
    }
}
