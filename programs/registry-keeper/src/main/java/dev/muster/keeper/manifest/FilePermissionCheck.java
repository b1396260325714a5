// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.manifest;

import dev.muster.config.FileProblem;
import dev.muster.config.TextFile;
import dev.muster.host.rights.ResolvedPath;
import dev.muster.host.rights.UntrustedFiles;
import dev.muster.host.rights.UserIds;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Optional;
import java.util.Set;

/**
 * Checks that only trusted users can modify a file, because the keeper executes its content. Compares numeric user ids,
 * because users in containers often have no name. For root, the check includes each link, its target and
 * the directory of the target. Stateless.
 */
public final class FilePermissionCheck {
    private static final Set<PosixFilePermission> WRITABLE_BY_OTHERS = PosixFilePermissions.fromString("----w--w-");

    private static final int MAX_BYTES = 1 << 20;

    private FilePermissionCheck() {}

    /**
     * Reads a file that has passed the check. If the keeper is root, it reads the file in such a way that the owner of
     * an ancestor directory cannot substitute another file after the check.
     */
    public static String read(Path file) throws IOException {
        if (!UserIds.keeperIsRoot()
                || ResolvedPath.withContent(file).controlByOthers().isEmpty()) {
            return TextFile.read(file);
        }
        return TextFile.decode(UntrustedFiles.readRootOnly(file, MAX_BYTES + 1)
                .filter(bytes -> bytes.length <= MAX_BYTES)
                .orElseThrow(() -> new IOException(
                        "replaced or too large (expected: a file of root with up to " + MAX_BYTES + " bytes)")));
    }

    /** The reason why a file or folder is not trusted; empty if it is. */
    public static Optional<String> problem(Path path) {
        try {
            return problem(path, user());
        } catch (IOException e) {
            return Optional.of(path + ": cannot be read (" + FileProblem.reason(e) + ")");
        }
    }

    static Optional<String> problem(Path path, int user) throws IOException {
        Optional<String> own = ofFileAlone(path, user);
        return own.isPresent() ? own : ofWholePath(path, user);
    }

    /** Checks the owner and the mode, and no parent directory. */
    static Optional<String> ofFileAlone(Path path, int user) throws IOException {
        int owner = (Integer) Files.getAttribute(path, "unix:uid", LinkOption.NOFOLLOW_LINKS);
        if (owner != user && owner != UserIds.ROOT) {
            return Optional.of(path + ": belongs to user " + Files.getOwner(path, LinkOption.NOFOLLOW_LINKS)
                    + " (expected: user " + user + ", who runs this, or root)");
        }
        Set<PosixFilePermission> granted = Files.getPosixFilePermissions(path);
        if (granted.stream().anyMatch(WRITABLE_BY_OTHERS::contains)) {
            return Optional.of(path + ": " + PosixFilePermissions.toString(granted)
                    + " (expected: writable by its owner only; chmod go-w)");
        }
        return Optional.empty();
    }

    private static Optional<String> ofWholePath(Path path, int user) throws IOException {
        if (user != UserIds.ROOT || Files.isDirectory(path)) {
            return Optional.empty();
        }
        Optional<String> control = ResolvedPath.withContent(path).controlByOthers();
        return control.isEmpty() || UntrustedFiles.readRootOnly(path, 0).isPresent()
                ? Optional.empty()
                : Optional.of(
                        path + ": " + control.get()
                                + " (expected: a file, a directory and links that only root can change); move it, or use chown and chmod");
    }

    /** The effective user id of this process. */
    static int user() throws IOException {
        return UserIds.of(ProcessHandle.current().pid())
                .orElseThrow(() -> new IOException("no user in /proc/self/status"))
                .effective();
    }
}
