// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.config;

import dev.muster.config.node.Setting;
import java.util.List;
import java.util.stream.Collectors;

/**
 * The configuration of a node and the origin of every value. Immutable.
 *
 * @param config the configuration
 * @param settings every value with its origin, in the order of the documentation
 * @param warnings values that are allowed but probably a mistake, one line each
 */
public record EffectiveConfig(ServerConfig config, List<Setting> settings, List<String> warnings) {
    /** Copies the lists. */
    public EffectiveConfig {
        settings = List.copyOf(settings);
        warnings = List.copyOf(warnings);
    }

    /** Describes each value in one line with key, value and origin, for the log of the node. */
    public String describe() {
        int keyWidth = settings.stream().mapToInt(s -> s.key().length()).max().orElse(0);
        int textWidth = settings.stream().mapToInt(s -> s.text().length()).max().orElse(0);
        return settings.stream()
                .map(s -> pad(s.key(), keyWidth) + "  " + pad(s.text(), textWidth) + "  " + s.origin())
                .collect(Collectors.joining("\n"));
    }

    private static String pad(String text, int width) {
        return text + " ".repeat(width - text.length());
    }
}
