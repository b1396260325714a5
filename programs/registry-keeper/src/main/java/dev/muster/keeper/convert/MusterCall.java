// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.convert;

import dev.muster.keeper.manifest.EnvironmentFile;
import dev.muster.keeper.manifest.Manifest;
import dev.muster.keeper.manifest.PortPlaceholders;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * The command of Muster that a unit runs, directly or behind a program such as {@code nice}. Immutable.
 *
 * @param words the arguments besides the options, such as {@code backup run /backups}
 * @param options the option values, by name with the leading dashes
 * @param variables the variables of the manifest and of its environment files
 */
record MusterCall(Path folder, List<String> words, Map<String, String> options, Map<String, String> variables) {
    /** Parses the command of a unit. The result has no words if the unit runs another program. */
    static MusterCall of(Manifest unit, Optional<String> defaultUser) {
        List<String> arguments = unit.argv().stream()
                .dropWhile(word -> !("/" + word).endsWith("/muster"))
                .skip(1)
                .map(word -> PortPlaceholders.fill(word, Map.of()))
                .toList();
        List<String> words = new ArrayList<>();
        Map<String, String> options = new HashMap<>();
        for (int i = 0; i < arguments.size(); i++) {
            String[] sides = arguments.get(i).split("=", 2);
            if (!sides[0].startsWith("-")) {
                words.add(arguments.get(i));
            } else if (sides.length == 2) {
                options.put(sides[0], sides[1]);
            } else if (!sides[0].equals("--")
                    && i + 1 < arguments.size()
                    && !arguments.get(i + 1).startsWith("--")) {
                options.put(sides[0], arguments.get(++i));
            }
        }
        return new MusterCall(unit.folder(), words, options, variables(unit, defaultUser));
    }

    private static Map<String, String> variables(Manifest unit, Optional<String> defaultUser) {
        Manifest.Launch launch = unit.launch();
        Map<String, String> variables = new HashMap<>();
        for (Path file : launch.environmentFiles()) {
            try {
                variables.putAll(EnvironmentFile.read(
                        new Manifest.Launch(launch.user().or(() -> defaultUser), List.of(file), List.of())));
            } catch (IOException e) {
                // Ignored here: the file makes the manifest invalid, which is reported when the manifest is read.
            }
        }
        unit.environment().forEach((name, value) -> variables.put(name, PortPlaceholders.fill(value, Map.of())));
        return variables;
    }

    /** Whether it is {@code backup run} or {@code backup follow}, with the directory as the third word. */
    boolean isBackup() {
        return words.size() == 3
                && words.get(0).equals("backup")
                && List.of("run", "follow").contains(words.get(1));
    }

    /**
     * Returns the file that an option such as {@code token-file} names, or else the matching variable, such as
     * {@code MUSTER_TOKEN_FILE}.
     */
    Optional<Path> file(String option) {
        String variable = "MUSTER_" + option.toUpperCase(Locale.ROOT).replace('-', '_');
        return Optional.of(options.getOrDefault("--" + option, variables.getOrDefault(variable, "")))
                .filter(name -> !name.isEmpty())
                .map(this::path);
    }

    /**
     * Resolves a name against the working directory. Does not normalize, because the meaning of ".." depends on links.
     */
    Path path(String name) {
        return folder.resolve(name.replace('\0', '?'));
    }
}
