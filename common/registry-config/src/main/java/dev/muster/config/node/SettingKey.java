// SPDX-License-Identifier: Apache-2.0
package dev.muster.config.node;

import java.util.Locale;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The definition of a setting: its name, meaning, default and parser. Immutable.
 *
 * @param name the name in a configuration file and, after {@code --}, on the command line
 * @param meaning one line for the help text
 * @param example a valid text
 * @param fallback the default as text; null if the setting is required or derived from other settings
 * @param parser parses the text, or throws an IllegalArgumentException whose message describes the expected text
 */
public record SettingKey<T>(
        String name,
        String meaning,
        String example,
        @Nullable String fallback,
        Function<String, T> parser) {

    /** The name of the environment variable. */
    public String variable() {
        return "MUSTER_" + name.toUpperCase(Locale.ROOT).replace('.', '_').replace('-', '_');
    }

    /** The flag on the command line. */
    String flag() {
        return "--" + name;
    }

    /** Defines a setting that is required or derived from other settings. */
    static <T> SettingKey<T> of(String name, String meaning, String example, Function<String, T> parser) {
        return new SettingKey<>(name, meaning, example, null, parser);
    }

    /** Defines a setting with a default. */
    static <T> SettingKey<T> withDefault(String name, String meaning, String fallback, Function<String, T> parser) {
        return new SettingKey<>(name, meaning, fallback, fallback, parser);
    }
}
