// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.convert;

import java.nio.file.Path;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/** Reports the units that name a file to which they will have no access. Not thread-safe. */
final class ClosedPaths {
    private static final String APPLY = ", and run 'muster keeper apply'";

    private final Layout layout;
    private final Predicate<Path> isNodeKey;
    private final Backups backups;
    private final Report report;

    ClosedPaths(Layout layout, Predicate<Path> isNodeKey, Backups backups, Report report) {
        this.layout = layout;
        this.isNodeKey = isNodeKey;
        this.backups = backups;
        this.report = report;
    }

    /** {@code unit} has the manifest that it will have after the conversion. No line quotes an argument, which may be a secret. */
    void examine(HostUnit unit) {
        if (unit.namesRoot()) {
            return;
        }
        Set<String> reported = new HashSet<>();
        NamedPaths.of(unit)
                .forEach((path, key) -> objection(unit, path)
                        .filter(reported::add)
                        .ifPresent(text -> report.problem(unit.file() + ": " + key + " names " + text + APPLY)));
    }

    private Optional<String> objection(HostUnit unit, Path path) {
        if (path.startsWith(layout.keeperData())) {
            return Optional.of(inside(layout.keeperData(), "root"));
        }
        if (unit.isNode()) {
            return Optional.empty();
        }
        if (path.startsWith(layout.nodeData())) {
            return Optional.of(inside(layout.nodeData(), Layout.NODE_USER));
        }
        if (path.equals(layout.keeperKey())) {
            return Optional.of(path + ", the key of the keeper, which only root will read" + ownCertificate(unit));
        }
        if (isNodeKey.test(path)) {
            return Optional.of(path + ", the key of the node, which only the node will read" + ownCertificate(unit));
        }
        if (unit.isBackup()) {
            return Optional.empty();
        }
        if (path.equals(layout.tls().resolve("environment"))) {
            return Optional.of(path + ", which names the key of the keeper" + ownCertificate(unit));
        }
        if (path.equals(layout.backupKey()) || backups.secrets().contains(path)) {
            return Optional.of(path + ", a secret of the backups, which services will lose" + ownCertificate(unit));
        }
        return backups.directories().stream()
                .filter(path::startsWith)
                .findFirst()
                .map(directory -> "a path in the backup directory " + directory + " (expected: none, because only "
                        + Layout.BACKUP_USER
                        + " will have access); use --then of the backup unit, or another directory");
    }

    private static String inside(Path directory, String user) {
        return "a path in " + directory + " (expected: none, because only " + user + " will have access); move those"
                + " files to a directory of their own, change the manifest";
    }

    private String ownCertificate(HostUnit unit) {
        String name = unit.manifest().name();
        return " (expected: a certificate of its own); where the CA is, run 'muster tls add " + name
                + "', 'muster access"
                + " grant " + name
                + " ROLE' (a checker or mirror needs the role keeper) and 'muster access certificate "
                + name + " " + name + "'; on this host, run 'install -g " + layout.services() + " -m 0640 " + name
                + ".pem " + name + "-key.pem " + layout.tls() + "', name these files in the manifest";
    }
}
