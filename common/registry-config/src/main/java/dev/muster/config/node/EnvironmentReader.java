// SPDX-License-Identifier: Apache-2.0
package dev.muster.config.node;

import dev.muster.config.Spelling;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Reads settings from environment variables that start with {@code MUSTER_}. Stateless.
 *
 * <p>Other programs use variables with the same prefix: the launcher, the command line and the keeper, and an
 * orchestrator may set {@code MUSTER_PORT} for a service named muster. Therefore an unknown variable is an error only
 * if it resembles a known one, which indicates a misspelling. Any other unknown variable causes a warning.
 */
final class EnvironmentReader {
    private static final String PREFIX = "MUSTER_";
    private static final Set<String> OTHER_PROGRAMS = Set.of(
            "MUSTER_ENDPOINTS",
            "MUSTER_HTTP_ENDPOINTS",
            "MUSTER_NAMESPACE",
            "MUSTER_WRITE_OUT",
            "MUSTER_TIMEOUT",
            "MUSTER_CACERT",
            "MUSTER_CERT",
            "MUSTER_KEY",
            "MUSTER_DEBUG",
            "MUSTER_LOG_LEVEL",
            "MUSTER_RATIS_LOG_LEVEL",
            "MUSTER_HOME",
            "MUSTER_HEAP",
            "MUSTER_JAVA_OPTS",
            "MUSTER_KEEPER_DATA",
            "MUSTER_KEEPER_HEAP",
            "MUSTER_UNIT",
            "MUSTER_UNIT_CACHE",
            "MUSTER_LISTED_AS",
            "MUSTER_MARK");
    /** The highest edit distance that counts as a misspelling. */
    private static final int MAX_MISSPELLING = 2;

    private EnvironmentReader() {}

    static List<Setting> read(Map<String, String> environment, SettingProblems problems, List<String> warnings) {
        Map<String, SettingKey<?>> known = new TreeMap<>();
        Stream.concat(SettingKeys.ALL.stream(), Stream.of(SettingKeys.CONFIG))
                .forEach(key -> known.put(key.variable(), key));
        List<Setting> settings = new ArrayList<>();
        new TreeMap<>(environment).forEach((variable, text) -> {
            SettingKey<?> key = known.get(variable);
            if (key != null) {
                settings.add(new Setting(key.name(), text, variable));
            } else if (variable.startsWith(PREFIX) && !OTHER_PROGRAMS.contains(variable)) {
                reportUnknown(variable, Spelling.nearest(variable, known.keySet()), problems, warnings);
            }
        });
        return settings;
    }

    private static void reportUnknown(
            String variable, String nearest, SettingProblems problems, List<String> warnings) {
        if (Spelling.distance(variable, nearest) <= MAX_MISSPELLING) {
            problems.add(variable + ": unknown (did you mean " + nearest + "?)", "environment");
        } else {
            warnings.add(variable + ": unknown, ignored (the nearest variable is " + nearest + ")");
        }
    }
}
