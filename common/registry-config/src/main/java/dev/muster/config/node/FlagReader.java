// SPDX-License-Identifier: Apache-2.0
package dev.muster.config.node;

import dev.muster.config.Spelling;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Reads settings from the command line. Accepts {@code --key=value}, {@code --key value} and, for the boolean setting {@code insecure},
 * the flag without a value. Confined to one thread.
 */
final class FlagReader {
    private static final List<String> KNOWN = Stream.concat(SettingKeys.ALL.stream(), Stream.of(SettingKeys.CONFIG))
            .map(SettingKey::name)
            .toList();

    private final List<String> arguments;
    private final SettingProblems problems;
    private final List<Setting> settings = new ArrayList<>();
    private final Set<String> seen = new HashSet<>();
    private int next;

    private FlagReader(List<String> arguments, SettingProblems problems) {
        this.arguments = arguments;
        this.problems = problems;
    }

    static List<Setting> read(List<String> arguments, SettingProblems problems) {
        FlagReader reader = new FlagReader(arguments, problems);
        while (reader.next < arguments.size()) {
            reader.readNext();
        }
        return reader.settings;
    }

    private void readNext() {
        String argument = arguments.get(next++);
        if (!argument.startsWith("--")) {
            problems.add(argument + ": unexpected argument (expected: --key=value)", "command line");
            return;
        }
        int equals = argument.indexOf('=');
        String key = argument.substring(2, equals < 0 ? argument.length() : equals);
        if (!KNOWN.contains(key)) {
            problems.add(
                    "--" + key + ": unknown (did you mean --" + Spelling.nearest(key, KNOWN) + "?)", "command line");
            skipValue(equals);
        } else if (!seen.add(key)) {
            problems.add("--" + key + ": given twice", "command line");
            skipValue(equals);
        } else if (equals >= 0) {
            settings.add(new Setting(key, argument.substring(equals + 1), "--" + key));
        } else if (key.equals(SettingKeys.INSECURE.name())) {
            settings.add(new Setting(key, isBool() ? arguments.get(next++) : "true", "--" + key));
        } else if (hasValue()) {
            settings.add(new Setting(key, arguments.get(next++), "--" + key));
        } else {
            problems.add("--" + key + ": has no value (expected: --" + key + "=value)", "command line");
        }
    }

    private void skipValue(int equals) {
        if (equals < 0 && hasValue()) {
            next++;
        }
    }

    private boolean hasValue() {
        return next < arguments.size() && !arguments.get(next).startsWith("--");
    }

    private boolean isBool() {
        return next < arguments.size() && arguments.get(next).matches("(?i)true|false");
    }
}
