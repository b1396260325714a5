// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.convert;

import dev.muster.keeper.convert.KeeperStartupConfig.Variable;
import dev.muster.keeper.convert.SystemdUnit.Directive;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Finds the files that root runs or loads when it starts the keeper, and that another user can change. Not thread-safe.
 *
 * <p>Only the paths in the keeper's systemd unit and in its environment variables are examined. Scripts are not read,
 * so an unsafe file is missed if only a script refers to it.
 */
final class UnsafeRootFileFinder {
    private static final List<String> COMMANDS =
            List.of("ExecCondition", "ExecStartPre", "ExecStartPost", "ExecReload", "ExecStop", "ExecStopPost");
    private static final List<String> FILE_SYSTEMS =
            List.of("RootDirectory", "RootImage", "ExtensionDirectories", "ExtensionImages", "ExecSearchPath");
    private static final List<String> MOUNTS = List.of("BindPaths", "BindReadOnlyPaths", "MountImages");

    /** The variables with which the shell, the dynamic loader or the JVM finds code. */
    private static final Set<String> CODE_VARIABLES = Set.of(
            "PATH",
            "BASH_ENV",
            "LD_AUDIT",
            "LD_LIBRARY_PATH",
            "LD_PRELOAD",
            "GCONV_PATH",
            "JAVA_TOOL_OPTIONS",
            "JDK_JAVA_OPTIONS",
            "_JAVA_OPTIONS",
            "MUSTER_JAVA_OPTS");

    /** Programs that neither run nor change the files in their arguments. */
    private static final Set<String> READ_ONLY_PROGRAMS =
            Set.of("[", "df", "echo", "findmnt", "logger", "ls", "mountpoint", "stat", "test");

    private static final Pattern COMMAND_PREFIX = Pattern.compile("^[-@:+!|]+");
    private static final Pattern SYSTEM_DIRECTORY =
            Pattern.compile("/(bin|etc|lib\\w*|opt/muster[^/]*|sbin|usr)(/.*)?");

    /**
     * The installation directory. It is not checked here, because {@code hosts.sh} examines it, and a conversion
     * replaces it.
     */
    private static final Path INSTALLATION = Path.of("/opt/muster");

    private static final String CHOWN = "review it, and give it and its directories to root";
    private static final String MOVE_VARIABLES = "review it, and move it to /etc/muster as a file of root";

    private final KeeperStartupConfig start;
    private final String services;
    private final List<String> findings = new ArrayList<>();

    private UnsafeRootFileFinder(KeeperStartupConfig start, String services) {
        this.start = start;
        this.services = services;
    }

    /**
     * Returns a message for each file that root uses and another user can change. For each command of the systemd unit,
     * only the first such file is reported.
     *
     * @param services the name of the user that the services run as
     */
    static List<String> findForeign(KeeperStartupConfig start, String services) {
        UnsafeRootFileFinder files = new UnsafeRootFileFinder(start, services);
        SystemdUnit unit = start.unit();
        unit.files().forEach(file -> files.require("the unit of the keeper", file, NonRootWriteCheck::of, CHOWN));
        start.variableFiles().stream()
                .distinct()
                .forEach(file ->
                        files.require("the keeper reads variables", file, NonRootWriteCheck::of, MOVE_VARIABLES));
        start.variables().forEach(files::examineVariable);
        COMMANDS.forEach(key -> unit.list(key).forEach(files::examineCommand));
        FILE_SYSTEMS.forEach(key -> unit.list(key).forEach(files::examineFileSystem));
        MOUNTS.forEach(key -> unit.list(key).forEach(files::examineMounts));
        return List.copyOf(files.findings);
    }

    private void examineVariable(Variable variable) {
        String remedy = CHOWN + ", or set the variable only in the manifests of the units that need it";
        if (variable.name().equals("JAVA_HOME") && !variable.value().isEmpty()) {
            resolve(variable.value())
                    .ifPresent(jdk ->
                            require(variable, jdk, NonRootWriteCheck::ofJdk, NonRootWriteCheck.remedyForJdk(jdk)));
        } else if (CODE_VARIABLES.contains(variable.name())) {
            pathsIn(List.of(variable.value())).forEach(path -> require(variable, path, NonRootWriteCheck::of, remedy));
        }
    }

    /**
     * Checks the program of a command and the paths in its arguments. The arguments matter because root may run them as
     * scripts, or follow a symbolic link in such a path when it changes a file.
     */
    private void examineCommand(Directive command) {
        List<String> words = QuotedWords.split(
                start.expand(COMMAND_PREFIX.matcher(command.value()).replaceFirst("")));
        if (words.isEmpty()) {
            return;
        }
        String remedy = CHOWN + ", or begin the command with: +runuser -u " + services + " --";
        Stream.concat(findProgram(words.get(0)), pathsIn(ignoresArguments(words) ? List.of() : words))
                .filter(path -> !isInstalled(path) && NonRootWriteCheck.of(path).isPresent())
                .findFirst()
                .ifPresent(path -> require(command, path, NonRootWriteCheck::of, remedy));
    }

    private static Stream<Path> findProgram(String name) {
        return Stream.of(KeeperStartupConfig.SYSTEM_PATH.split(":", -1))
                .map(directory -> Path.of(directory).resolve(name))
                .filter(file -> name.startsWith("/") || Files.exists(file))
                .limit(1);
    }

    /**
     * Whether root neither runs nor changes the files in a command's arguments, because the program is a harmless one
     * such as {@code ls}, or switches to another user. False if there is a semicolon, which begins another command.
     */
    private static boolean ignoresArguments(List<String> words) {
        String program = words.get(0).substring(words.get(0).lastIndexOf('/') + 1);
        String option = words.size() > 2 ? words.get(1) : "";
        boolean changesUser = (program.equals("runuser") && option.equals("-u") && !Layout.isRoot(words.get(2)))
                || (program.equals("setpriv")
                        && option.startsWith("--reuid=")
                        && !Layout.isRoot(option.substring("--reuid=".length())));
        return !words.contains(";") && (changesUser || READ_ONLY_PROGRAMS.contains(program));
    }

    private void examineFileSystem(Directive directive) {
        pathsIn(List.of(directive.value().replaceAll("(^|\\s)-", " ")))
                .forEach(path -> require(directive, path, NonRootWriteCheck::of, CHOWN));
    }

    /**
     * Checks the sources of mounts over system directories, which hold programs and their settings. Each word is
     * {@code SOURCE[:DESTINATION[:OPTIONS]]}.
     */
    private void examineMounts(Directive directive) {
        for (String mount : directive.words()) {
            String[] parts = mount.replaceFirst("^-", "").split(":", -1);
            if (parts.length > 1 && SYSTEM_DIRECTORY.matcher(parts[1]).matches()) {
                resolve(parts[0]).ifPresent(source -> require(directive, source, NonRootWriteCheck::of, CHOWN));
            }
        }
    }

    /** The paths in these texts. A relative word counts as a path only if the unit sets a working directory. */
    private Stream<Path> pathsIn(List<String> texts) {
        boolean hasDirectory = start.unit().last("WorkingDirectory").isPresent();
        return UnitPathFinder.words(texts)
                .filter(word -> !word.contains(":"))
                .flatMap(word -> resolve(word)
                        .filter(path ->
                                word.startsWith("/") || (hasDirectory && (word.startsWith("./") || Files.exists(path))))
                        .stream())
                .distinct();
    }

    private Optional<Path> resolve(String word) {
        String directory = start.unit()
                .last("WorkingDirectory")
                .map(directive -> directive.value().replaceFirst("^-", "").replaceFirst("^~$", "/root"))
                .orElse("/");
        try {
            return Optional.of(Path.of(directory).resolve(word));
        } catch (InvalidPathException noPath) {
            return Optional.empty();
        }
    }

    private static boolean isInstalled(Path path) {
        return path.normalize().startsWith(INSTALLATION);
    }

    private void require(Object source, Path path, Function<Path, Optional<String>> control, String remedy) {
        if (!isInstalled(path)) {
            control.apply(path)
                    .ifPresent(reason -> findings.add(source + ": a keeper of root uses " + path + ", but " + reason
                            + " (expected: a path that only root can change); " + remedy));
        }
    }
}
