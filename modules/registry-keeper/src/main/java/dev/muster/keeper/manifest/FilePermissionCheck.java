// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.manifest;

import dev.muster.config.FileProblem;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Checks that only trusted users can modify a file, because the keeper executes its content. Compares numeric user ids,
 * because users in containers often have no name. Stateless.
 */
final class FilePermissionCheck {
    private static final int ROOT = 0;
    private static final Set<PosixFilePermission> WRITABLE_BY_OTHERS = PosixFilePermissions.fromString("----w--w-");

    private static final Path STATUS = Path.of("/proc/self/status");
    private static final Pattern EFFECTIVE_USER = Pattern.compile("\\nUid:\\s+[0-9]+\\s+([0-9]+)");

    private FilePermissionCheck() {}

    /** The reason why a file or folder is not trusted; empty if it is. */
    static Optional<String> problem(Path path) {
        try {
            return problem(path, user());
        } catch (IOException e) {
            return Optional.of(path + ": cannot be read (" + FileProblem.reason(e) + ")");
        }
    }

    static Optional<String> problem(Path path, int user) throws IOException {
        int owner = (Integer) Files.getAttribute(path, "unix:uid", LinkOption.NOFOLLOW_LINKS);
        if (owner != user && owner != ROOT) {
            return Optional.of(path + ": belongs to user " + Files.getOwner(path, LinkOption.NOFOLLOW_LINKS)
                    + " (expected: user " + user + ", who runs this, or root)");
        }
        Set<PosixFilePermission> granted = Files.getPosixFilePermissions(path);
        return granted.stream().anyMatch(WRITABLE_BY_OTHERS::contains)
                ? Optional.of(path + ": " + PosixFilePermissions.toString(granted)
                        + " (expected: writable by its owner only; chmod go-w)")
                : Optional.empty();
    }

    /** The effective user id of this process. */
    static int user() throws IOException {
        Matcher status = EFFECTIVE_USER.matcher(Files.readString(STATUS));
        if (!status.find()) {
            throw new IOException("no user in " + STATUS);
        }
        return Integer.parseInt(status.group(1));
    }
}
