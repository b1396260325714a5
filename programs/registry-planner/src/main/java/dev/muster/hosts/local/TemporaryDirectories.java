// SPDX-License-Identifier: Apache-2.0
package dev.muster.hosts.local;

import dev.muster.files.DurableFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;

/** Directories in {@code /run} that only root can enter. They can contain a key, so none may outlast its program. Stateless. */
public final class TemporaryDirectories {
    private static final String PREFIX = "muster-request.";

    private TemporaryDirectories() {}

    static Path create(LocalHost host) throws IOException {
        return Files.createTempDirectory(
                host.system().path("run"), PREFIX + ProcessHandle.current().pid() + ".");
    }

    /** Creates a file in such a directory that only root can read. */
    static Path write(Path directory, String name, String text) throws RequestFailure {
        try {
            return Files.writeString(Files.createFile(directory.resolve(name), DurableFile.OWNER_ONLY), text);
        } catch (IOException e) {
            throw new RequestFailure("a temporary file cannot be written (expected: free space in "
                    + directory.getParent() + "): " + e.getMessage());
        }
    }

    /** Deletes the directories of this process, and those of programs that were killed. */
    public static void deleteUnused(HostSystem system) {
        try {
            for (Path directory : OwnedFiles.list(system.path("run"), PREFIX + "[0-9]*.*")) {
                deleteIfUnused(directory);
            }
        } catch (IOException e) {
            // There are none without /run.
        }
    }

    /** Deletes a directory whose program has ended. Skips one of another user: on some hosts, anybody can create one in {@code /run}, and swap its content while root deletes it. */
    private static void deleteIfUnused(Path directory) {
        try {
            long pid = Long.parseLong(OwnedFiles.nameOf(directory).split("\\.", -1)[1]);
            if (OwnedFiles.ownerOf(directory, LinkOption.NOFOLLOW_LINKS)
                            == OwnedFiles.ownerOf(HostSystem.PROC.resolve("self"))
                    && (pid == ProcessHandle.current().pid() || NodeProcess.hasEnded(pid))) {
                DurableFile.deleteFolder(directory);
            }
        } catch (IOException | UncheckedIOException | NumberFormatException e) {
            // Another program is deleting the directory at the same time, or the directory is not ours and only has a
            // similar name.
        }
    }
}
