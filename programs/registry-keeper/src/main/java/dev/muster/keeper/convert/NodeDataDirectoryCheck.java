// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.convert;

import dev.muster.config.FileProblem;
import dev.muster.host.rights.ResolvedPath;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Checks the node's data directory for the conversion to separate users. That directory was also the home directory of the services'
 * user, so this class decides which entries belong to the node and which to the services. Stateless.
 */
final class NodeDataDirectoryCheck {
    /** The entries that belong to the node, as listed in {@code docs/reference/files-and-ports.md}. */
    static final Set<String> ENTRIES = Set.of(
            "raft",
            "snapshots",
            "events",
            "identity",
            "lock",
            "durable-mark",
            "members",
            "votes",
            "operator-token",
            "clean",
            "restarts",
            "restore",
            "replaced",
            "probe",
            "tmp",
            "quarantine",
            "quarantined",
            "waiting",
            "lost+found");

    private static final String DRAFT = ".new";

    private NodeDataDirectoryCheck() {}

    static void examine(Layout layout, ConversionReport report) {
        Path directory = layout.nodeData();
        if (Files.notExists(directory, LinkOption.NOFOLLOW_LINKS)) {
            return;
        }
        try {
            Optional<String> control = layout.controlOf(ResolvedPath.of(directory));
            if (control.isPresent()) {
                report.problem("user " + layout.services() + " could redirect " + directory + ", because "
                        + control.get() + " (expected: a path that only root can change); use chown and chmod");
                return;
            }
            try (NoFollowDirectory tree = NoFollowDirectory.open(directory)) {
                tree.findIrregular(
                        divide(tree.names(), layout, report),
                        file -> report.problem(file + " is a symbolic link or a special file (expected: only files and"
                                + " directories in the data of the node); remove it, or use a bind mount instead"));
            }
        } catch (IOException e) {
            report.problem(directory + " cannot be examined: " + FileProblem.text(e) + "; correct that");
        }
    }

    /**
     * Returns the entries that belong to the node. Reports other hidden entries as belonging to the services, and all remaining
     * entries as problems.
     */
    private static List<Path> divide(List<Path> names, Layout layout, ConversionReport report) {
        List<Path> ofNode = new ArrayList<>();
        for (Path entry : names) {
            String name = entry.toString();
            if (ENTRIES.stream().anyMatch(own -> name.equals(own) || name.equals("." + own + DRAFT))) {
                ofNode.add(entry);
            } else if (name.startsWith(".")) {
                report.fact("home", name);
            } else {
                report.problem(
                        layout.nodeData().resolve(entry) + " is not a file of the node (expected: only those, and"
                                + " hidden files, because only " + Layout.NODE_USER
                                + " will have access); move it elsewhere, and"
                                + " change the units that use it");
            }
        }
        return ofNode;
    }
}
