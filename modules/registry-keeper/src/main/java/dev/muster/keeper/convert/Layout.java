// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.convert;

import dev.muster.keeper.process.Account;
import dev.muster.keeper.rights.ResolvedPath;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Pattern;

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
    static final String NODE_USER = "muster-node";
    static final String BACKUP_USER = "muster-backup";

    private static final Pattern NODE_KEY = Pattern.compile("n[0-9]+-key\\.pem");
    /** Matches no owner. */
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

    Path authorities() {
        return tls.resolve("ca.pem");
    }

    Path keeperKey() {
        return tls.resolve("keeper-key.pem");
    }

    Path backupKey() {
        return tls.resolve("backup-key.pem");
    }

    boolean isNodeKey(Path file) {
        return tls.equals(file.getParent())
                && NODE_KEY.matcher(String.valueOf(file.getFileName())).matches();
    }

    /** Why the services may decide where a path leads. If their user is not known, any user besides root counts. */
    Optional<String> controlOf(ResolvedPath path) {
        return servicesId.isPresent() ? path.controlBy(servicesId.get()) : path.controlByOthers();
    }

    /** Whether the only reason for {@link #controlOf} is a mode, which says nothing about the members of a group. */
    boolean isOnlyShared(ResolvedPath path) {
        return controlOf(path).equals(path.controlBy(NO_USER));
    }
}
