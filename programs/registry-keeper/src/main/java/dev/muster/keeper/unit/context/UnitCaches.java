// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.unit.context;

import dev.muster.files.DurableFile;
import dev.muster.host.rights.ResolvedPath;
import dev.muster.host.rights.UserIds;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The private cache directory of each unit. A failure is logged, and never stops a unit. Immutable.
 *
 * <p>A unit of the keeper's user has {@code DATA/caches/UNIT}. Other users cannot enter the data directory, so their units have
 * {@code DATA.caches/UNIT/UID}. Only root can change the two upper levels, so no user can replace the directory with a link. A unit
 * that gets another user gets another directory: root never hands over files that a user has written.
 *
 * <p>If the directory cannot be created, the unit starts without {@code MUSTER_UNIT_CACHE}. After a takeover, a unit
 * gets an empty directory at its next start.
 */
public final class UnitCaches {
    private static final Logger LOG = LoggerFactory.getLogger(UnitCaches.class);
    private static final Set<PosixFilePermission> PRIVATE = PosixFilePermissions.fromString("rwx------");
    private static final Set<PosixFilePermission> PASSABLE = PosixFilePermissions.fromString("rwx--x--x");

    private final Path data;
    private final Path ofKeepersUser;
    private final Path ofOtherUsers;

    UnitCaches(Path data) {
        this.data = data;
        this.ofKeepersUser = data.resolve("caches");
        this.ofOtherUsers = Path.of(data + ".caches");
    }

    /**
     * Creates the directory of a unit if it is missing. Empty if that fails.
     *
     * @param otherUser the id of the unit's user, unless that is the user of the keeper
     */
    public Optional<Path> prepare(String unit, Optional<Integer> otherUser) {
        try {
            return Optional.of(otherUser.isPresent() ? prepareFor(otherUser.get(), unit) : prepareForKeepersUser(unit));
        } catch (IOException e) {
            LOG.warn(
                    "{} has no cache directory, so it finds no services if it starts while no node answers: {}",
                    unit,
                    e.toString());
            return Optional.empty();
        }
    }

    private Path prepareForKeepersUser(String unit) throws IOException {
        return Files.createDirectories(ofKeepersUser.resolve(unit), PosixFilePermissions.asFileAttribute(PRIVATE));
    }

    private Path prepareFor(int user, String unit) throws IOException {
        requireOnlyRoot(ResolvedPath.of(data));
        createIfMissing(ofOtherUsers);
        requireOnlyRoot(ResolvedPath.withContent(ofOtherUsers));
        Files.setPosixFilePermissions(ofOtherUsers, PASSABLE);
        Path ofUnit = Files.setPosixFilePermissions(createIfMissing(ofOtherUsers.resolve(unit)), PASSABLE);
        Path cache =
                Files.setPosixFilePermissions(createIfMissing(ofUnit.resolve(Integer.toUnsignedString(user))), PRIVATE);
        return Files.setAttribute(cache, "unix:uid", user, LinkOption.NOFOLLOW_LINKS);
    }

    private static Path createIfMissing(Path directory) throws IOException {
        try {
            return Files.createDirectory(directory, PosixFilePermissions.asFileAttribute(PRIVATE));
        } catch (FileAlreadyExistsException exists) {
            if (!Files.isDirectory(directory, LinkOption.NOFOLLOW_LINKS)) {
                throw new IOException(directory + " is a link or a file (expected: a directory); delete it", exists);
            }
            return directory;
        }
    }

    private void requireOnlyRoot(ResolvedPath path) throws IOException {
        Optional<String> control = path.controlByOthers();
        if (control.isPresent()) {
            throw new IOException("another user could replace the files in " + ofOtherUsers + ": " + control.get()
                    + " (expected: a path that only root can change); use chown and chmod, or another --data");
        }
    }

    /** Deletes the directories of a unit whose processes have ended. */
    public void remove(String unit) {
        try {
            DurableFile.deleteFolder(ofKeepersUser.resolve(unit));
            if (UserIds.keeperIsRoot() && Files.exists(ofOtherUsers.resolve(unit), LinkOption.NOFOLLOW_LINKS)) {
                requireOnlyRoot(ResolvedPath.withContent(ofOtherUsers));
                DurableFile.deleteFolder(ofOtherUsers.resolve(unit));
            }
        } catch (IOException | UncheckedIOException e) {
            LOG.warn("cannot delete the cache directory of {}; delete it by hand: {}", unit, e.toString());
        }
    }
}
