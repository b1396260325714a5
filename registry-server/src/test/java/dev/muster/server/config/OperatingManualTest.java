// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.config;

import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.config.DurationText;
import dev.muster.config.node.Preset;
import dev.muster.config.node.SettingKey;
import dev.muster.config.node.SettingKeys;
import dev.muster.server.ReferenceTable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Generates the tables of settings and presets in docs/reference, and checks the table of exit codes. */
final class OperatingManualTest {
    private static final Pattern RANGE = Pattern.compile("(?:a number|bytes).* from (\\w+) to (\\w+).*");
    private static final Pattern CHOICE = Pattern.compile("one of (.*)|(\\w+ or \\w+)");
    private static final Pattern CHOICE_AT_END = Pattern.compile("(?:, on|: \\w+(?:, \\w+)*) or \\w+$");

    @Test
    void theTableOfSettingsIsCurrent() throws IOException {
        ReferenceTable table = new ReferenceTable("Setting", "Default", "Values", "Meaning");
        add(table, SettingKeys.CONFIG);
        SettingKeys.ALL.forEach(key -> add(table, key));

        table.assertIsIn("settings.md", "All settings");
    }

    @Test
    void theTableOfPresetsIsCurrent() throws IOException {
        ReferenceTable table = new ReferenceTable("Preset", "Election timeout");
        for (Preset preset : Preset.values()) {
            long millis =
                    DurationText.parse(preset.electionTimeout()).orElseThrow().toMillis();
            table.add(code(preset.toString()), millis + " to " + 2 * millis + " ms");
        }

        table.assertIsIn("settings.md", "Presets");
    }

    @Test
    void everyExitCodeStandsInTheManual() throws IOException {
        List<String> lines = Files.readAllLines(Path.of("../docs/reference/exit-codes.md"));
        assertThat(ExitCode.values())
                .allSatisfy(exit -> assertThat(lines)
                        .anyMatch(line -> line.startsWith("| " + exit.code() + " | " + exit.meaning())));
    }

    private static void add(ReferenceTable table, SettingKey<?> key) {
        String fallback = key.fallback();
        String meaning = CHOICE_AT_END.matcher(key.meaning()).replaceFirst("");
        table.add(code(key.name()), fallback == null ? "" : code(fallback), values(key), meaning);
    }

    /** The bounds or the choices that the parser enforces, or else the example. */
    private static String values(SettingKey<?> key) {
        String expected = expected(key);
        Matcher range = RANGE.matcher(expected);
        if (range.matches()) {
            return code(range.group(1)) + " to " + code(range.group(2));
        }
        Matcher choice = CHOICE.matcher(expected);
        if (choice.matches()) {
            String words = choice.group(1) == null ? choice.group(2) : choice.group(1);
            return code(words.replaceAll(", | or ", "`, `"));
        }
        return "such as " + code(key.example());
    }

    /** A parser describes the valid values when it refuses a text. */
    private static String expected(SettingKey<?> key) {
        try {
            var _ = key.parser().apply("?");
            return "";
        } catch (IllegalArgumentException refusal) {
            return String.valueOf(refusal.getMessage());
        }
    }

    private static String code(String text) {
        return "`" + text + "`";
    }
}
