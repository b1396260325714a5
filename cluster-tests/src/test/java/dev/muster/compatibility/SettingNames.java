// SPDX-License-Identifier: Apache-2.0
package dev.muster.compatibility;

import dev.muster.server.config.ServerConfigLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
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
        addMatches(
                names,
                "launcher: ",
                VARIABLE_IN_SCRIPT,
                ReleasedFiles.text("bin/muster", "deploy/src/main/dist/bin/muster"));
        addVariablesOfJdkSearch(names);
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

    /** From release 0.8.0 on, the launcher reads {@code JAVA_HOME} only in the script that searches for a JDK. */
    private static void addVariablesOfJdkSearch(Set<String> names) {
        String script = "bin/launcher/java.sh";
        String source = "deploy/src/main/dist/" + script;
        if (Files.exists(ReleasedFiles.distributed(script, source))) {
            addMatches(names, "launcher: ", VARIABLE_IN_SCRIPT, ReleasedFiles.text(script, source));
        }
    }

    /** Lists the variables that the reader of a node's settings knows, in whichever module it is. */
    private static void addVariablesOfReader(Set<String> names) {
        List<?> settings = ServerConfigLoader.load(REQUIRED, Map.of()).settings();
        ClassFiles.contents(settings.get(0).getClass()).forEach((name, file) -> {
            if (name.endsWith(".EnvironmentReader")) {
                addMatches(names, "muster server: ", VARIABLE_IN_CLASS, new String(file, StandardCharsets.ISO_8859_1));
            }
        });
    }

    /** From release 0.5.0 on, the jobs of {@code muster lock} are in a module of their own. */
    private static void addVariablesOfJobs(Set<String> names) {
        if (SettingNames.class.getResource("/dev/muster/host/job/Job.class") != null) {
            for (byte[] file : ClassFiles.contents(Reflection.type("dev.muster.host.job.Job"))
                    .values()) {
                addMatches(names, "muster: ", VARIABLE_IN_CLASS, new String(file, StandardCharsets.ISO_8859_1));
            }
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
        List<?> settings = ServerConfigLoader.load(arguments, environment).settings();
        return settings.stream().map(Setting::of).toList();
    }

    /** The class of a setting is not the same in all releases. */
    private record Setting(String key, String text, String origin) {
        static Setting of(Object setting) {
            return new Setting(
                    (String) Reflection.call(setting, "key"), (String) Reflection.call(setting, "text"), (String)
                            Reflection.call(setting, "origin"));
        }
    }

    private static void addMatches(Set<String> names, String prefix, Pattern pattern, String text) {
        pattern.matcher(text).results().forEach(match -> names.add(prefix + match.group(1)));
    }

    private static String keeperHelp() {
        return Reflection.constant("dev.muster.keeper.Options", "HELP").toString();
    }
}
