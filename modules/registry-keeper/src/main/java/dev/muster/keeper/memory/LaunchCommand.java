// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.memory;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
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

    /** The effective size of an option in bytes; empty if it is not set or the JVM chooses it. */
    Optional<Long> size(MemoryOption option) {
        List<String> all = new ArrayList<>();
        BEFORE_ARGV.forEach(name -> all.addAll(variableOptions(name)));
        all.addAll(argv.subList(1, programIndex()));
        all.addAll(variableOptions(AFTER_ARGV));
        return all.stream()
                .flatMap(argument -> option.parse(argument).stream())
                .reduce((first, last) -> last)
                .filter(bytes -> bytes > 0);
    }

    /**
     * Returns a command with a new size, set at the place where it takes effect. Replaces the old size at that place.
     */
    LaunchCommand with(MemoryOption option, long bytes) {
        boolean inLateVariable = variableOptions(AFTER_ARGV).stream()
                .anyMatch(argument -> option.parse(argument).isPresent());
        if (inLateVariable || !isPlainJava()) {
            Map<String, String> changed = new HashMap<>(environment);
            changed.put(
                    AFTER_ARGV, String.join(" ", replaceOrAdd(variableOptions(AFTER_ARGV), 0, option, bytes, true)));
            return new LaunchCommand(argv, changed);
        }
        int end = programIndex();
        List<String> changed = new ArrayList<>(replaceOrAdd(argv.subList(0, end), 1, option, bytes, false));
        changed.addAll(argv.subList(end, argv.size()));
        return new LaunchCommand(changed, environment);
    }

    /** Replaces the last occurrence of the option, or adds the option at the end or after the executable. */
    private static List<String> replaceOrAdd(
            List<String> options, int from, MemoryOption option, long bytes, boolean atEnd) {
        List<String> changed = new ArrayList<>(options);
        for (int i = changed.size() - 1; i >= from; i--) {
            if (option.parse(changed.get(i)).isPresent()) {
                changed.set(i, option.option(bytes));
                return changed;
            }
        }
        changed.add(atEnd ? changed.size() : from, option.option(bytes));
        return changed;
    }

    private boolean isPlainJava() {
        String executable = argv.get(0).substring(argv.get(0).lastIndexOf('/') + 1);
        return executable.equals("java")
                && argv.subList(1, programIndex()).stream().noneMatch(option -> option.startsWith("@"));
    }

    /** The index of the main class, {@code -jar} or module option; 1 if the executable is not {@code java}. */
    private int programIndex() {
        if (!argv.get(0).equals("java") && !argv.get(0).endsWith("/java")) {
            return 1;
        }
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
        String value = environment.getOrDefault(variable, "").strip();
        return value.isEmpty() ? List.of() : List.of(value.split("\\s+", -1));
    }
}
