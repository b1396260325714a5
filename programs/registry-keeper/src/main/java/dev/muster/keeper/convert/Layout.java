// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.convert;

import dev.muster.host.layout.HostFile;
import dev.muster.host.layout.Ownership;
import dev.muster.host.rights.ResolvedPath;
import dev.muster.keeper.process.Account;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * The directories and users of a host. Immutable.
 *
 * @param root the root directory, below which the files that start the keeper are
 * @param programs the installation of the release that the host will use
 * @param services the user of units without {@code user}. Before the conversion it runs everything, so it is not trusted
 * @param servicesId empty if that user does not exist yet
 */
record Layout(
        Path root,
        Path programs,
        Path manifests,
        Path keeperData,
        Path nodeData,
        Path tls,
        String services,
        Optional<Integer> servicesId) {
    static final String NODE_USER = Ownership.NODE;
    static final String BACKUP_USER = Ownership.BACKUPS;

    /** A uid that owns no file. */
    private static final int NO_USER = -2;

    /** Takes the values of the options of {@link Conversion}. */
    static Layout of(Map<String, String> options) {
        Function<String, Path> path = option ->
                Path.of(options.getOrDefault(option, "")).toAbsolutePath().normalize();
        String services = options.getOrDefault("--default-user", "");
        Optional<Integer> id;
        try {
            id = Optional.of(Account.named(services).id());
        } catch (IOException unknown) {
            id = Optional.empty();
        }
        return new Layout(
                path.apply("--root"),
                path.apply("--programs"),
                path.apply("--manifests"),
                path.apply("--data"),
                path.apply("--node-data"),
                path.apply("--tls"),
                services,
                id);
    }

    static boolean isRoot(String user) {
        return user.equals("root") || user.equals("0");
    }

    /** Returns where this host has a file. The options can name other directories than the usual ones. */
    Path pathOf(HostFile file) {
        Path usual = file.below(root);
        Path usualTls = HostFile.TLS.below(root);
        return switch (file) {
            case MANIFESTS -> manifests;
            case KEEPER_DATA -> keeperData;
            case NODE_DATA -> nodeData;
            default -> usual.startsWith(usualTls) ? tls.resolve(usualTls.relativize(usual)) : usual;
        };
    }

    Path authorities() {
        return pathOf(HostFile.AUTHORITIES);
    }

    Path keeperKey() {
        return pathOf(HostFile.KEEPER_KEY);
    }

    Path backupKey() {
        return pathOf(HostFile.BACKUP_KEY);
    }

    boolean isNodeKey(Path file) {
        return tls.equals(file.getParent()) && HostFile.isNodeKey(String.valueOf(file.getFileName()));
    }

    /**
     * Explains how the services' user could redirect a path; empty if it cannot. If that user is unknown, any user
     * besides root counts.
     */
    Optional<String> controlOf(ResolvedPath path) {
        return servicesId.isPresent() ? path.controlBy(servicesId.get()) : path.controlByOthers();
    }

    /**
     * Whether {@link #controlOf} considers the path redirectable only because of a file mode, and not because the services' user owns
     * a part of it. That result is inconclusive, because group membership is not checked.
     */
    boolean isOnlyShared(ResolvedPath path) {
        return controlOf(path).equals(path.controlBy(NO_USER));
    }
}
