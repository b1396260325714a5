// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.convert;

import dev.muster.host.layout.HostFile;
import dev.muster.host.layout.Ownership;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Reports the units whose manifest names a file that they cannot access after the host's conversion to separate users. Not thread-safe. */
final class InaccessiblePathCheck {
    private static final String APPLY = ", and run 'muster keeper apply'";

    private final Layout layout;
    private final Predicate<Path> isNodeKey;
    private final BackupPathFinder backups;
    private final boolean hasTls;
    private final ConversionReport report;

    InaccessiblePathCheck(
            Layout layout,
            Predicate<Path> isNodeKey,
            BackupPathFinder backups,
            boolean hasTls,
            ConversionReport report) {
        this.hasTls = hasTls;
        this.layout = layout;
        this.isNodeKey = isNodeKey;
        this.backups = backups;
        this.report = report;
    }

    /**
     * Reports the inaccessible paths of a unit, which must have its manifest from after the conversion. No message
     * quotes an argument, which may be a secret.
     */
    void examine(UnitToConvert unit) {
        if (unit.namesRoot()) {
            return;
        }
        Set<String> reported = new HashSet<>();
        UnitPathFinder.of(unit)
                .forEach((path, key) -> objection(unit, path, key)
                        .filter(reported::add)
                        .ifPresent(text -> report.problem(unit.file() + ": " + key + " names " + text + APPLY)));
    }

    private Optional<String> objection(UnitToConvert unit, Path path, String key) {
        if (!unit.isNode() && isNodeKey.test(path)) {
            return Optional.of(path + ", the key of the node, which only the node will read" + ownCertificate(unit));
        }
        String user = unit.newUser().orElse(Ownership.SERVICES);
        return Stream.of(HostFile.values())
                .filter(file -> !file.ownership().isReadableBy(user) && path.startsWith(layout.pathOf(file)))
                .flatMap(file -> objection(unit, file, key).stream())
                .findFirst()
                .or(() -> unit.newUser().isEmpty() ? objectionOfBackups(unit, path) : Optional.empty());
    }

    /** The message for a file that the unit's user will not be able to read; empty if that is harmless. */
    private Optional<String> objection(UnitToConvert unit, HostFile file, String key) {
        Path path = layout.pathOf(file);
        return switch (file) {
            case KEEPER_KEY ->
                Optional.of(path + ", the key of the keeper, which only root will read" + ownCertificate(unit));
            case TLS_VARIABLES ->
                unless(unit.newUser().isPresent(), path + ", which names the key of the keeper" + ownCertificate(unit));
            case BACKUP_KEY -> Optional.of(secretOfBackups(unit, path));
            // The file is harmless in two cases: as an environment-file, because the keeper reads it for the unit, and
            // without TLS, because the conversion then leaves its mode unchanged.
            case VARIABLES ->
                unless(
                        !hasTls || key.equals("environment-file"),
                        path
                                + ", which only root will read (expected: a file of the service); name it as environment-file in the manifest");
            // The conversion changes only the directories in which a unit saves backups, and the home of the services
            // stays theirs.
            case BACKUPS, SERVICES_HOME, NGINX_DATA -> Optional.empty();
            default -> Optional.of(inside(path, file.ownership().user()));
        };
    }

    private static Optional<String> unless(boolean isHarmless, String objection) {
        return isHarmless ? Optional.empty() : Optional.of(objection);
    }

    private Optional<String> objectionOfBackups(UnitToConvert unit, Path path) {
        if (backups.secrets().contains(path)) {
            return Optional.of(secretOfBackups(unit, path));
        }
        return backups.directories().stream()
                .filter(path::startsWith)
                .findFirst()
                .map(directory -> "a path in the backup directory " + directory + " (expected: none, because only "
                        + Layout.BACKUP_USER
                        + " will have access); use --then of the backup unit, or another directory");
    }

    private String secretOfBackups(UnitToConvert unit, Path path) {
        return path + ", a secret of the backups, which services will lose" + ownCertificate(unit);
    }

    private static String inside(Path directory, String user) {
        return "a path in " + directory + " (expected: none, because only " + user + " will have access); move those"
                + " files to a directory of their own, change the manifest";
    }

    private String ownCertificate(UnitToConvert unit) {
        String name = unit.manifest().name();
        return " (expected: a certificate of its own); where the CA is, run 'muster tls add " + name
                + "', 'muster access"
                + " grant " + name
                + " ROLE' (a checker or mirror needs the role keeper) and 'muster access certificate "
                + name + " " + name + "'; on this host, run 'install -g " + layout.services() + " -m 0640 " + name
                + ".pem " + name + "-key.pem " + layout.tls() + "', name these files in the manifest";
    }
}
