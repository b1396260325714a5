// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.manifest;

import dev.muster.config.document.Section;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/** Parses the commands of a manifest, and the keys that say how they are started. Not thread-safe. */
final class CommandReader {
    private static final List<String> SIGNALS = List.of("TERM", "INT", "QUIT", "HUP", "USR1", "USR2", "WINCH", "KILL");
    private static final String ENVIRONMENT_FILE = "environment-file";

    private final HostFiles files;
    private final Set<String> ports;

    /** {@code ports} must contain the endpoint names before any command is parsed. */
    CommandReader(HostFiles files, Set<String> ports) {
        this.files = files;
        this.ports = ports;
    }

    List<String> argv(Section section, String key) {
        List<String> argv = program(section, key);
        argv.forEach(argument -> checkVariables(section, key, argument));
        return argv;
    }

    /**
     * Parses a command that acts on the running process, such as "stop" or "reload". Empty if the key is
     * missing or names a signal.
     */
    List<String> control(Section top, String key) {
        List<String> argv = top.isText(key) ? List.of() : program(top, key);
        argv.forEach(argument -> checkVariables(top, key, argument.replace(PortPlaceholders.PID, "")));
        return argv;
    }

    static Optional<String> signal(Section top, String key) {
        Optional<String> text = top.isText(key) ? top.find(key, Function.identity()) : Optional.empty();
        Optional<String> signal = text.map(name -> name.toUpperCase(Locale.ROOT).replaceFirst("^SIG", ""))
                .filter(SIGNALS::contains);
        if (text.isPresent() && signal.isEmpty()) {
            top.addProblem(
                    key,
                    firstWord(text.get()) + " (expected: [/path/to/program, argument], or one of SIG"
                            + String.join(", SIG", SIGNALS) + ")");
        }
        return signal;
    }

    /**
     * Shortens a command to its first word for a message, because an argument or a leading variable may contain a
     * password.
     */
    private static String firstWord(String command) {
        return command.isBlank() ? "\"\"" : command.replaceFirst("(?s)(?<=\\S)([\\s=,]).+", "$1...");
    }

    Map<String, String> environment(Section top) {
        Map<String, String> environment = top.map("environment");
        environment.forEach((name, value) -> {
            if (name.isEmpty() || name.contains("=")) {
                top.addProblem("environment", "name " + name + " (expected: a name without '=')");
            }
            checkVariables(top, "environment", value);
        });
        return Map.copyOf(environment);
    }

    /**
     * Parses the user, the environment files and {@code before}. This is the only place that applies the default user,
     * to files and stored manifests alike.
     */
    Manifest.Launch launch(Section top, Optional<Section> release, Optional<String> defaultUser) {
        Optional<String> named = top.find("user", NameRules::nonEmpty);
        Optional<String> user = named.or(() -> defaultUser);
        named.filter(name -> !files.isUser(name))
                .ifPresent(name -> top.addProblem("user", name + " (expected: a user of this host)"));
        List<String> before = program(top, "before");
        before.stream()
                .flatMap(argument -> PortPlaceholders.unknown(argument, Set.of()).stream())
                .forEach(variable -> top.addProblem(
                        "before",
                        variable + " (expected: no variable, because no process has ports yet;"
                                + " write $${NAME} for a literal ${NAME})"));
        List<Path> variables = new ArrayList<>();
        release.ifPresent(section -> variables.addAll(environmentFiles(section, user)));
        variables.addAll(environmentFiles(top, user));
        return new Manifest.Launch(user, List.copyOf(variables), before);
    }

    private List<Path> environmentFiles(Section top, Optional<String> user) {
        List<Path> paths = new ArrayList<>();
        for (String name : top.isText(ENVIRONMENT_FILE)
                ? List.of(top.required(ENVIRONMENT_FILE, Function.identity()))
                : top.list(ENVIRONMENT_FILE)) {
            try {
                paths.add(NameRules.absolute(name));
            } catch (IllegalArgumentException e) {
                top.addProblem(ENVIRONMENT_FILE, name + " (expected: an absolute path)");
            }
        }
        paths.forEach(path ->
                files.variablesProblem(path, user).ifPresent(problem -> top.addProblem(ENVIRONMENT_FILE, problem)));
        return List.copyOf(paths);
    }

    private List<String> program(Section section, String key) {
        List<String> argv = section.list(key);
        if (!argv.isEmpty() && !isProgram(argv.get(0))) {
            section.addProblem(
                    key, firstWord(argv.get(0)) + " (expected: the absolute path of a program that can be executed)");
        }
        return argv;
    }

    private boolean isProgram(String text) {
        try {
            return files.isProgram(NameRules.absolute(text));
        } catch (IllegalArgumentException noAbsolutePath) {
            return false;
        }
    }

    void checkVariables(Section section, String key, String text) {
        PortPlaceholders.unknown(text, ports)
                .ifPresent(unknown -> section.addProblem(
                        key,
                        unknown + " (expected: ${port.NAME} of an endpoint, or $${NAME} for a literal ${NAME};"
                                + " endpoints here: " + ports + ")"));
    }

    void checkAddress(Section section, String key, String address) {
        PortPlaceholders.unknownInAddress(address, ports)
                .ifPresent(unknown -> section.addProblem(
                        key, unknown + " (expected: ${port.NAME} of an endpoint; endpoints here: " + ports + ")"));
    }
}
