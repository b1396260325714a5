// SPDX-License-Identifier: Apache-2.0
package dev.muster.compatibility;

import dev.muster.config.node.Setting;
import dev.muster.server.config.ServerConfigLoader;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Lists the options of {@code muster server} with their defaults, the options of {@code muster keeper run}, and the
 * environment variables of the launcher and the programs.
 */
final class SettingNames {
    private static final List<String> REQUIRED = List.of("--node=n1", "--data=/data", "--peers=n1=127.0.0.1:7440");
    private static final Map<String, String> PROGRAMS = Map.of(
            "muster", "dev.muster.cli.Main",
            "muster server", "dev.muster.server.Main",
            "muster keeper run", "dev.muster.keeper.Main");
    private static final Pattern OPTION = Pattern.compile("(?m)^ *(--[a-z.-]+)");
    /** Omits {@code REPLY}, in which the functions of the launcher return their results. */
    private static final Pattern VARIABLE_IN_SCRIPT = Pattern.compile("\\$\\{(?!REPLY:)([A-Z_]+):-");
    /** Omits {@code MUSTER_V}, the prefix of internal variables with which a keeper changes the user. */
    private static final Pattern VARIABLE_IN_CLASS = Pattern.compile("(?<!_)(MUSTER_[A-Z][A-Z_]+)");

    private SettingNames() {}

    static Set<String> names() {
        Set<String> names = new TreeSet<>();
        addMatches(names, "muster server ", OPTION, ServerConfigLoader.help());
        addMatches(names, "muster keeper run ", OPTION, keeperHelp());
        for (String script : List.of("bin/muster", "bin/launcher/java.sh")) {
            addMatches(
                    names,
                    "launcher: ",
                    VARIABLE_IN_SCRIPT,
                    ReleasedFiles.text(script, "deploy/src/main/dist/" + script));
        }
        PROGRAMS.forEach((program, main) -> ClassFiles.contents(Reflection.type(main))
                .values()
                .forEach(file -> addMatches(
                        names, program + ": ", VARIABLE_IN_CLASS, new String(file, StandardCharsets.ISO_8859_1))));
        addVariablesOfReader(names);
        addVariablesOfJobs(names);
        for (String preset : List.of("local", "lan", "wan")) {
            addDefaults(names, preset);
        }
        addServerVariables(names);
        return names;
    }

    /** Lists the variables that the reader of a node's settings knows. */
    private static void addVariablesOfReader(Set<String> names) {
        ClassFiles.contents(Setting.class).forEach((name, file) -> {
            if (name.endsWith(".EnvironmentReader")) {
                addMatches(names, "muster server: ", VARIABLE_IN_CLASS, new String(file, StandardCharsets.ISO_8859_1));
            }
        });
    }

    /** The jobs of {@code muster lock} are in a module of their own. */
    private static void addVariablesOfJobs(Set<String> names) {
        for (byte[] file :
                ClassFiles.contents(Reflection.type("dev.muster.host.job.Job")).values()) {
            addMatches(names, "muster: ", VARIABLE_IN_CLASS, new String(file, StandardCharsets.ISO_8859_1));
        }
    }

    private static void addDefaults(Set<String> names, String preset) {
        List<String> arguments = Stream.concat(REQUIRED.stream(), Stream.of("--preset=" + preset))
                .toList();
        for (Setting setting : settings(arguments, Map.of())) {
            if (!setting.origin().startsWith("--")) {
                names.add("muster server --" + setting.key() + "=" + setting.text() + " by " + setting.origin());
            }
        }
    }

    /** Sets every option by its variable. The origin of a setting is then the name of that variable. */
    private static void addServerVariables(Set<String> names) {
        Map<String, String> environment = settings(REQUIRED, Map.of()).stream()
                .collect(Collectors.toMap(
                        setting -> "MUSTER_"
                                + setting.key().toUpperCase(Locale.ROOT).replaceAll("[.-]", "_"),
                        Setting::text));
        settings(List.of(), environment).forEach(setting -> names.add("muster server: " + setting.origin()));
    }

    private static List<Setting> settings(List<String> arguments, Map<String, String> environment) {
        return ServerConfigLoader.load(arguments, environment).settings();
    }

    private static void addMatches(Set<String> names, String prefix, Pattern pattern, String text) {
        pattern.matcher(text).results().forEach(match -> names.add(prefix + match.group(1)));
    }

    private static String keeperHelp() {
        return Reflection.constant("dev.muster.keeper.Options", "HELP").toString();
    }
}
