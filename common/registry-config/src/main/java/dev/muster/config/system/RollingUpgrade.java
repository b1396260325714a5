// SPDX-License-Identifier: Apache-2.0
package dev.muster.config.system;

import dev.muster.reserved.FeatureLevels;
import java.lang.module.ModuleDescriptor.Version;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Decides whether nodes of this release may run beside the nodes of a cluster. {@code pods.sh} has the same rule. Pure functions. */
public final class RollingUpgrade {
    private static final Version PREVIOUS_RELEASE = Version.parse("0.8.0");

    private RollingUpgrade() {}

    /**
     * Returns why the nodes cannot be replaced one by one, and the two ways that work. An unknown version or level counts as too old.
     *
     * @param versions the version of each node
     * @param level the highest feature level that a node reports as active; 0 if none reports one
     * @param atOnce the command that restarts all nodes at once
     */
    public static Optional<String> obstacle(Map<String, String> versions, int level, String atOnce) {
        return cause(versions, level)
                .map(cause -> "a rolling upgrade is not possible, because " + cause + " (expected: release "
                        + PREVIOUS_RELEASE + " or newer on all nodes, and feature level " + FeatureLevels.FLOOR
                        + " or higher). Either upgrade to " + PREVIOUS_RELEASE
                        + " first and run 'muster upgrade finish', or save a backup and restart all nodes at once,"
                        + " which interrupts the service: " + atOnce);
    }

    private static Optional<String> cause(Map<String, String> versions, int level) {
        String older = new TreeMap<>(versions)
                .entrySet().stream()
                        .filter(node -> !isRecent(node.getValue()))
                        .map(node -> node.getKey() + " runs "
                                + (isVersion(node.getValue()) ? node.getValue() : "an unknown release"))
                        .collect(Collectors.joining(", "));
        if (!older.isEmpty()) {
            return Optional.of(older);
        }
        return level >= FeatureLevels.FLOOR
                ? Optional.empty()
                : Optional.of(
                        level > 0 ? "feature level " + level + " is active" : "no node reports its feature level");
    }

    private static boolean isRecent(String version) {
        return isVersion(version) && Version.parse(version).compareTo(PREVIOUS_RELEASE) >= 0;
    }

    private static boolean isVersion(String text) {
        return text.matches("[0-9]{1,9}(\\.[0-9]{1,9}){0,3}(-[0-9A-Za-z]{1,40})?");
    }
}
