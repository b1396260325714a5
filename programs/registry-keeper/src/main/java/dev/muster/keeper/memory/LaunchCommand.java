// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.memory;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The command that starts a JVM: its arguments, and the environment variables that add JVM options. Immutable.
 *
 * <p>A JVM reads options from {@code JAVA_TOOL_OPTIONS}, {@code JDK_JAVA_OPTIONS}, the command line and {@code
 * _JAVA_OPTIONS}, in this order. The last option for a size takes effect. On the command line, JVM options precede the
 * main class or {@code -jar}. If the program is not {@code java} itself, or reads options from an {@code @file}, the
 * command line does not show all options. In this case only {@code _JAVA_OPTIONS} reliably takes effect.
 *
 * @param argv the executable and its arguments
 * @param environment the environment variables, complete or only those of the manifest
 */
public record LaunchCommand(List<String> argv, Map<String, String> environment) {
    private static final List<String> BEFORE_ARGV = List.of("JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS");
    private static final String AFTER_ARGV = "_JAVA_OPTIONS";

    /** Launcher options that take the next argument as their value. */
    private static final Set<String> WITH_VALUE = Set.of(
            "-cp",
            "-classpath",
            "--class-path",
            "-p",
            "--module-path",
            "--upgrade-module-path",
            "--add-modules",
            "--add-exports",
            "--add-opens",
            "--add-reads",
            "--limit-modules",
            "--patch-module",
            "--enable-native-access",
            "--source",
            "-d",
            "--describe-module");

    /** Launcher options that precede the program. */
    private static final Set<String> PROGRAM = Set.of("-jar", "-m", "--module");

    /** Makes immutable copies. */
    public LaunchCommand {
        if (argv.isEmpty()) {
            throw new IllegalArgumentException("argv: empty (expected: at least the executable)");
        }
        argv = List.copyOf(argv);
        environment = Map.copyOf(environment);
    }

    /** The options that the command shows. A script may pass on any of its arguments and variables, and add further options. */
    public SizeOptions options() {
        List<String> all = new ArrayList<>();
        BEFORE_ARGV.forEach(name -> all.addAll(variableOptions(name)));
        if (isJava()) {
            all.addAll(argv.subList(1, programIndex()));
        } else {
            environment.keySet().stream()
                    .filter(name -> !BEFORE_ARGV.contains(name) && !name.equals(AFTER_ARGV))
                    .sorted()
                    .forEach(name -> all.addAll(variableOptions(name)));
            argv.stream().skip(1).forEach(argument -> all.addAll(split(argument)));
        }
        all.addAll(variableOptions(AFTER_ARGV));
        return new SizeOptions(all);
    }

    /**
     * Returns the command with an option for this size added at a place where it takes effect. The operator's own
     * option is kept, so that the keeper can still read the configured size from the running JVM.
     */
    public LaunchCommand with(MemoryOption option, long bytes) {
        boolean inLateVariable = variableOptions(AFTER_ARGV).stream()
                .anyMatch(argument -> option.parse(argument).isPresent());
        if (inLateVariable || !isPlainJava()) {
            Map<String, String> changed = new HashMap<>(environment);
            changed.merge(AFTER_ARGV, option.option(bytes), (old, added) -> old + " " + added);
            return new LaunchCommand(argv, changed);
        }
        int after = programIndex() - 1;
        while (after > 0 && option.parse(argv.get(after)).isEmpty()) {
            after--;
        }
        List<String> changed = new ArrayList<>(argv);
        changed.add(after + 1, option.option(bytes));
        return new LaunchCommand(changed, environment);
    }

    private boolean isJava() {
        return ("/" + argv.get(0)).endsWith("/java");
    }

    private boolean isPlainJava() {
        return isJava()
                && argv.subList(1, programIndex()).stream()
                        .noneMatch(option -> option.startsWith("@") || option.startsWith("-XX:VMOptionsFile="));
    }

    /** The index of the main class, {@code -jar} or module option. */
    private int programIndex() {

        int i = 1;
        while (i < argv.size()) {
            String option = argv.get(i);
            boolean isOption = option.startsWith("-") || option.startsWith("@");
            if (!isOption || PROGRAM.contains(option)) {
                return i;
            }
            i += WITH_VALUE.contains(option) ? 2 : 1;
        }
        return argv.size();
    }

    private List<String> variableOptions(String variable) {
        return split(environment.getOrDefault(variable, ""));
    }

    private static List<String> split(String text) {
        return text.isBlank() ? List.of() : List.of(text.strip().split("\\s+", -1));
    }
}
