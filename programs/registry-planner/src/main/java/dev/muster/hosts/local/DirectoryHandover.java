// SPDX-License-Identifier: Apache-2.0
package dev.muster.hosts.local;

import dev.muster.host.layout.Ownership;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Changes the owner of a directory that services can write. A service could swap a file for a symbolic link meanwhile, so the content is changed only by GNU chown and find, which do not follow links, or with the rights of the new owner.
 */
record DirectoryHandover(LocalHost host) {
    /** The directory that exists at the top of a mounted file system. It belongs to root, and is skipped. */
    static final String LOST_AND_FOUND = "lost+found";

    static List<Path> entriesOf(Path directory) throws IOException {
        try (Stream<Path> entries = Files.list(directory)) {
            return entries.filter(entry -> !entry.endsWith(LOST_AND_FOUND)).toList();
        } catch (UncheckedIOException e) {
            throw new IOException(directory + " cannot be listed", e);
        }
    }

    /** Makes a user the owner of the directory and its content, and removes the access of all others. Does not take over a hard link to a file of another user. */
    void give(Path directory, String user) throws IOException {
        host.files().createDirectory(directory, Ownership.of(user, 0700));
        if (entriesOf(directory).isEmpty()) {
            return;
        }
        String inside = directory + "/";
        String owner = user + ":" + user;
        host.command("chown", "-R", "-h", "-P", "--from=" + Ownership.SERVICES, owner, inside)
                .runSilently();
        // A process of the former owner may have a directory open, and can add files until the modes have changed, too.
        var _ = host.accounts().as(user, "chmod", "-R", "-f", "go=", inside).succeeds();
        content(inside, "-user root ( -type d -o -type f -links 1 ) -execdir chown -h " + owner + " {} +")
                .with(Map.of("PATH", "/usr/bin:/bin"))
                .runSilently();
        List<String> rest = content(inside, "( ! -user " + user + " -o ! -type d ! -type f ) -print -quit")
                .lines();
        if (!rest.isEmpty()) {
            throw new RequestFailure(String.join(" ", rest)
                    + " is a link or belongs to another user (expected: a file of " + user + "); remove it");
        }
    }

    private Command content(String inside, String expression) {
        return host.command("find", inside, "-mindepth", "1", "-path", inside + LOST_AND_FOUND, "-prune", "-o")
                .and(List.of(expression.split(" ", -1)));
    }

    /** Replaces each file by a copy, because a process of the former owner may have it open. */
    void replaceFiles(Path directory, String user) throws IOException {
        host.muster()
                .asUser(user, "java", System.getProperty("java.class.path"), FileCopies.class.getName(), directory)
                .runSilently();
    }
}
