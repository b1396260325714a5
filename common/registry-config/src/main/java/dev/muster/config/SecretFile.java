// SPDX-License-Identifier: Apache-2.0
package dev.muster.config;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFilePermission;
import java.util.Optional;
import java.util.Set;

/**
 * The permissions of a file with a token or a private key, and the rule for them: only the owner may write, and only the owner and the
 * group may read. The group may read because Kubernetes uses it to let a program read a secret that belongs to root. Immutable.
 *
 * @param permissions those of the file itself, after following all symbolic links
 * @param onReadOnlyMount whether the program cannot change the mode, as with the secrets of a container
 */
public record SecretFile(Path path, Set<PosixFilePermission> permissions, boolean onReadOnlyMount) {
    /** Copies the set. */
    public SecretFile {
        permissions = Set.copyOf(permissions);
    }

    /** Reads the attributes of a file. On a file system without POSIX permissions, each file follows the rule. */
    public static SecretFile of(Path path) throws IOException {
        PosixFileAttributeView view = Files.getFileAttributeView(path, PosixFileAttributeView.class);
        return new SecretFile(
                path, view == null ? Set.of() : view.readAttributes().permissions(), isReadOnly(path));
    }

    /** Returns the warning for a file that breaks the rule. Empty for a missing or unreadable file, which its reader reports. */
    public static Optional<String> warning(Path path) {
        try {
            return of(path).violation();
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    /** Whether every user of the host can read the file. */
    public boolean isPublic() {
        return permissions.contains(PosixFilePermission.OTHERS_READ);
    }

    /** Whether somebody besides the owner can replace the secret. */
    public boolean isWritableByOthers() {
        return !onReadOnlyMount
                && (permissions.contains(PosixFilePermission.GROUP_WRITE)
                        || permissions.contains(PosixFilePermission.OTHERS_WRITE));
    }

    /** Says how the file breaks the rule, and what to do; nothing if it follows the rule. */
    public Optional<String> violation() {
        if (!isPublic() && !isWritableByOthers()) {
            return Optional.empty();
        }
        return Optional.of(path + ": " + (isPublic() ? "every user can read" : "other users can change")
                + " this secret (expected: mode 0600 or 0640); "
                + (onReadOnlyMount
                        ? "change the mode at the source of the mount, in Kubernetes with defaultMode 0440 and an fsGroup"
                        : "run 'chmod g-w,o= " + path + "'"));
    }

    /**
     * Whether the file is on a read-only mount. False if its mount cannot be found, as in some containers, so that the
     * stricter rule applies.
     */
    private static boolean isReadOnly(Path path) {
        try {
            return Files.getFileStore(path).isReadOnly();
        } catch (IOException e) {
            return false;
        }
    }
}
