// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.convert;

import dev.muster.config.FileProblem;
import dev.muster.host.rights.ResolvedPath;
import dev.muster.keeper.manifest.FilePermissionCheck;
import dev.muster.keeper.manifest.Manifest;
import dev.muster.keeper.manifest.RunningManifest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Finds the directories and secret files of the backup units. {@code hosts.sh} changes these as root, so only paths are reported that
 * the services' user cannot redirect, for example with a symbolic link. Not thread-safe.
 */
final class BackupPathFinder {
    private final Layout layout;
    private final Predicate<Path> isNodeKey;
    private final ConversionReport report;
    private final Set<Path> directories = new HashSet<>();
    private final Set<Path> secrets = new HashSet<>();

    BackupPathFinder(Layout layout, Predicate<Path> isNodeKey, ConversionReport report) {
        this.layout = layout;
        this.isNodeKey = isNodeKey;
        this.report = report;
    }

    /** The backup directories found so far, both as named and with links resolved. */
    Set<Path> directories() {
        return directories;
    }

    /** The token and key files found so far, both as named and with links resolved. */
    Set<Path> secrets() {
        return secrets;
    }

    void examine(UnitToConvert unit) {
        try {
            examineDirectory(unit);
            examineSecrets(unit, unit.call());
            Optional<MusterCall> former = unit.isAdapted() ? formerCall(unit) : Optional.empty();
            if (former.isPresent()) {
                examineSecrets(unit, former.get());
            }
        } catch (IOException e) {
            report.problem(unit.file() + ": its files cannot be examined: " + FileProblem.text(e) + "; correct that");
        }
        Optional.ofNullable(unit.call().options().get("--then"))
                .filter(program -> !unit.isAdapted())
                .ifPresent(program -> report.note(program + ", the --then program of unit "
                        + unit.manifest().unit() + ", now runs as " + Layout.BACKUP_USER + "; give that user what it"
                        + " needs, such as an SSH key"));
    }

    private void examineDirectory(UnitToConvert unit) throws IOException {
        Path directory = unit.call().path(unit.call().words().get(2));
        String subject = unit.file() + ": the backup directory " + directory;
        directories.add(directory.normalize());
        Optional<String> control = layout.controlOf(ResolvedPath.of(directory));
        if (control.isPresent()) {
            report.problem(subject + " could be redirected by user " + layout.services() + ", because " + control.get()
                    + " (expected: parent directories and links that only root can change); use chown and chmod, or move"
                    + " the backups");
        } else if (unit.isAdapted() && Files.notExists(directory, LinkOption.NOFOLLOW_LINKS)) {
            // An interrupted run of hosts.sh has rewritten the manifest, but has not created the directory yet.
            addDirectory(unit, directory);
        } else if (!Files.isDirectory(directory)) {
            report.problem(subject + " does not exist (expected: a directory); create it");
        } else {
            Path real = directory.toRealPath();
            directories.add(real);
            UserAccess.ofFuture(Layout.BACKUP_USER)
                    .obstacle(directory, 0)
                    .ifPresent(parent -> report.problem(subject + " is out of reach for " + Layout.BACKUP_USER
                            + " (expected: that user may enter " + parent + "); run 'chmod o+x " + parent
                            + "', or move the backups"));
            if (List.of(layout.manifests(), layout.keeperData(), layout.nodeData(), layout.tls()).stream()
                    .anyMatch(other -> other.startsWith(real) || real.startsWith(other))) {
                report.problem(
                        subject + " overlaps with other files of Muster (expected: a directory of its own, which "
                                + Layout.BACKUP_USER + " will own); move the backups");
                return;
            }
            try (NoFollowDirectory tree = NoFollowDirectory.open(real)) {
                tree.findIrregular(
                        tree.names(),
                        file -> report.problem(file + " is a symbolic link or a special file (expected: only files and"
                                + " directories in a backup directory); remove it"));
            }
            addDirectory(unit, real);
        }
    }

    private void addDirectory(UnitToConvert unit, Path directory) {
        report.fact("backup", unit.manifest().unit() + " " + unit.call().words().get(1) + " " + directory);
    }

    private void examineSecrets(UnitToConvert unit, MusterCall call) throws IOException {
        for (String option : List.of("token-file", "key")) {
            Optional<Path> named = call.file(option);
            if (named.isEmpty() || isOfTheLayout(named.get().normalize())) {
                continue;
            }
            Path file = named.get();
            try {
                Optional<String> control = layout.controlOf(ResolvedPath.of(file));
                if (Files.notExists(file, LinkOption.NOFOLLOW_LINKS)) {
                    continue;
                }
                secrets.add(file.normalize());
                if (control.isPresent()) {
                    report.problem(unit.file() + ": user " + layout.services() + " could redirect the secret " + file
                            + ", because " + control.get()
                            + " (expected: a directory of root); move it to /etc/muster");
                } else {
                    addSecret(file.toRealPath(), option.equals("token-file"));
                }
            } catch (NoSuchFileException removed) {
                // An earlier run of hosts.sh has removed the secret file.
            }
        }
    }

    private void addSecret(Path real, boolean isToken) {
        if (isOfTheLayout(real) || !Files.isRegularFile(real)) {
            return;
        }
        secrets.add(real);
        report.fact("secret", real.toString());
        if (isToken) {
            report.fact("token", real.toString());
        }
    }

    /** Whether this is one of the standard keys, which {@code hosts.sh} installs itself. */
    private boolean isOfTheLayout(Path key) {
        return key.equals(layout.keeperKey()) || key.equals(layout.backupKey()) || isNodeKey.test(key);
    }

    /**
     * Returns the command in the unit's manifest from before the conversion, which was saved beside the new one. After an interrupted
     * conversion, only that command names the secrets that are still to be replaced.
     */
    private Optional<MusterCall> formerCall(UnitToConvert unit) throws IOException {
        Path old = ManifestRewrite.formerFile(unit.file());
        if (FilePermissionCheck.problem(old).isPresent()) {
            return Optional.empty();
        }
        Manifest.Source source = unit.manifest().source();
        return RunningManifest.stored(
                        unit.manifest().unit(),
                        new Manifest.Source(source.host(), FilePermissionCheck.read(old), source.copy()),
                        Optional.empty())
                .map(manifest -> UnitToConvert.of(manifest, layout))
                .filter(former -> former.isBackup() && !former.isAdapted())
                .map(UnitToConvert::call);
    }
}
