// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.convert;

import dev.muster.config.UnreadableFileException;
import dev.muster.config.node.ConfigException;
import dev.muster.config.node.SettingKeys;
import dev.muster.config.node.Settings;
import dev.muster.keeper.manifest.FilePermissionCheck;
import dev.muster.keeper.manifest.Manifest;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The paths at which a node has its secrets. A path is empty if the node's settings lack it, or if the configuration file is not
 * trusted. Immutable.
 *
 * @param data the data directory, which has the file {@code operator-token}
 */
record NodeSecretPaths(Optional<Path> data, Optional<Path> key) {
    private static final NodeSecretPaths UNKNOWN = new NodeSecretPaths(Optional.empty(), Optional.empty());

    /** Reads the paths from the settings of a unit that runs a node. */
    static NodeSecretPaths of(Manifest node, MusterCall call) {
        if (!call.file("config").map(NodeSecretPaths::isTrusted).orElse(true)) {
            return UNKNOWN;
        }
        List<String> argv = node.argv();
        try {
            return of(Settings.read(argv.subList(argv.indexOf("server") + 1, argv.size()), call.variables()));
        } catch (ConfigException | IllegalArgumentException invalid) {
            return UNKNOWN;
        }
    }

    /** Reads the paths from this configuration file of a node, which may be missing. */
    static NodeSecretPaths in(Path configuration) {
        try {
            return isTrusted(configuration) ? of(Settings.ofNodeWith(configuration, Map.of())) : UNKNOWN;
        } catch (UnreadableFileException | ConfigException | IllegalArgumentException invalid) {
            return UNKNOWN;
        }
    }

    private static NodeSecretPaths of(Settings settings) {
        return new NodeSecretPaths(settings.optional(SettingKeys.DATA), settings.optional(SettingKeys.TLS_KEY));
    }

    private static boolean isTrusted(Path file) {
        return FilePermissionCheck.problem(file).isEmpty() && Files.isRegularFile(file);
    }
}
