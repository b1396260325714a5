// SPDX-License-Identifier: Apache-2.0
package dev.muster.hosts.local;

import dev.muster.host.layout.HostFile;
import dev.muster.host.layout.Ownership;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;

/** The data directory of the node. */
public record NodeDataDirectory(LocalHost host) {
    private Path directory() {
        return host.path(HostFile.NODE_DATA);
    }

    private boolean has(String name) {
        return Files.exists(directory().resolve(name));
    }

    /** Whether the directory contains a restored backup with which no node has started yet. */
    boolean isRestored() {
        return has("restore");
    }

    /** Whether the node has examined its directory since its start, and has chosen to use its data, bootstrap a cluster, or wait for a restore. */
    boolean isJudged() {
        return has("raft") || has("waiting") || isRestored();
    }

    /** Whether the directory has data of a cluster. An unreadable one counts as having data, and the files of a node that waits for a restore do not. */
    boolean holdsData() {
        if ((has("waiting") && !isRestored() && !has("raft") && host.system().hasOwnUsers())
                || Files.notExists(directory(), LinkOption.NOFOLLOW_LINKS)) {
            return false;
        }
        try {
            return !DirectoryHandover.entriesOf(directory()).isEmpty();
        } catch (IOException unreadable) {
            return true;
        }
    }

    /** Gives all files to the user of the node. Somebody else may have restored a backup there. */
    void giveToNode() throws IOException {
        if (host.system().hasOwnUsers()) {
            new DirectoryHandover(host).give(directory(), Ownership.NODE);
            return;
        }
        List<Path> entries = DirectoryHandover.entriesOf(directory());
        if (!entries.isEmpty()) {
            host.command("chown", "-R", "-h", "-P", Ownership.SERVICES + ":" + Ownership.SERVICES, "--")
                    .and(entries)
                    .runSilently();
        }
    }

    /** Prepares the directory for a start with this backup, unless an interrupted run has done that. */
    public void restore(String mark, InputStream backup) throws IOException {
        host.notes().markUnfinished(mark);
        if (holdsData()) {
            return;
        }
        String user = host.system().hasOwnUsers() ? Ownership.NODE : Ownership.SERVICES;
        if (host.system().hasOwnUsers()) {
            host.node().stopWaiting();
            giveToNode();
        }
        Path copy = Files.createTempFile(Objects.requireNonNull(directory().getParent()), "muster-backup.", "");
        try {
            try (OutputStream out = Files.newOutputStream(copy)) {
                backup.transferTo(out);
            }
            host.files().apply(copy, Ownership.of(user, OwnedFiles.PRIVATE));
            host.muster()
                    .asUser(user, "backup", "restore", copy, "--data", directory())
                    .run();
        } finally {
            Files.deleteIfExists(copy);
        }
    }
}
