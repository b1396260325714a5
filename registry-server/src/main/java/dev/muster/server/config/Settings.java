// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.config;

import dev.muster.config.RaisedValueException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The values of all settings as text, each with its origin. The sources add their values in descending order of
 * precedence; the first value of a setting wins. An invalid value is recorded as a problem once. Confined to one
 * thread.
 */
final class Settings {
    private final Map<String, Setting> settings = new HashMap<>();
    private final Set<String> invalid = new HashSet<>();
    private final Problems problems;
    private final List<String> warnings;

    Settings(Problems problems, List<String> warnings) {
        this.problems = problems;
        this.warnings = warnings;
    }

    /** Adds the values of the next source. Ignores settings that already have a value. */
    void addMissing(List<Setting> values) {
        values.forEach(setting -> settings.putIfAbsent(setting.key(), setting));
    }

    /** Replaces the value of a setting. */
    void replace(Setting setting) {
        settings.put(setting.key(), setting);
    }

    /** Adds the default of every setting that has one and has no value yet. */
    void addDefaults() {
        for (SettingKey<?> key : SettingKeys.ALL) {
            String fallback = key.fallback();
            if (fallback != null) {
                addMissing(List.of(new Setting(key.name(), fallback, "default")));
            }
        }
    }

    /** The value of the setting as text; null if it has none. */
    @Nullable
    Setting find(SettingKey<?> key) {
        return settings.get(key.name());
    }

    /**
     * Parses the value of a setting. If the value is missing or invalid, records a problem and returns the example
     * value, so that the validation can continue. The loader then throws an exception and never returns a configuration
     * with an example.
     */
    <T> T get(SettingKey<T> key) {
        Setting setting = find(key);
        if (setting == null) {
            String expected = key.meaning() + ", for instance " + key.example();
            return recordProblem(
                    key, key.name() + ": missing (expected: " + expected + ")", key.flag() + " or " + key.variable());
        }
        try {
            return key.parser().apply(setting.text());
        } catch (RaisedValueException e) {
            warnings.add(key.name() + ": " + e.warning(setting.text()) + " [" + setting.origin() + "]");
            replace(new Setting(key.name(), e.limit(), setting.origin()));
            return key.parser().apply(e.limit());
        } catch (IllegalArgumentException e) {
            String problem = key.name() + ": " + setting.text() + " (expected: " + e.getMessage() + ")";
            return recordProblem(key, problem, setting.origin());
        }
    }

    /** Whether none of these settings has a problem so far. Call this after {@link #get}. */
    boolean usable(SettingKey<?>... keys) {
        for (SettingKey<?> key : keys) {
            if (invalid.contains(key.name())) {
                return false;
            }
        }
        return true;
    }

    /** Records that the value of a setting contradicts other settings. */
    void refuse(SettingKey<?> key, String expected) {
        Setting setting = find(key);
        String text = setting == null ? "missing" : setting.text();
        problems.add(
                key.name() + ": " + text + " (expected: " + expected + ")",
                setting == null ? key.flag() : setting.origin());
        invalid.add(key.name());
    }

    /** All values, in the order of {@link SettingKeys#ALL}. */
    List<Setting> all() {
        return SettingKeys.ALL.stream()
                .flatMap(key -> Stream.ofNullable(settings.get(key.name())))
                .toList();
    }

    private <T> T recordProblem(SettingKey<T> key, String problem, String origin) {
        if (invalid.add(key.name())) {
            problems.add(problem, origin);
        }
        return key.parser().apply(key.example());
    }
}
