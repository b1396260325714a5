// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.convert;

import dev.muster.keeper.convert.SystemdUnit.Directive;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * How a host starts its keeper: by the systemd unit, or without systemd by the script {@code /etc/muster/start-keeper}. Immutable
 * after its construction.
 */
final class KeeperStartupConfig {
    /** The PATH of a systemd service, and of a script at boot. */
    static final String SYSTEM_PATH = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";

    private static final Pattern ASSIGNMENT = Pattern.compile("\\h*(?:export\\h+)?([A-Za-z_]\\w*)\\h*=(.*)");
    private static final Pattern REFERENCE = Pattern.compile("\\$\\{?([A-Za-z_]\\w*)}?");
    private static final Pattern SCRIPT_USER = Pattern.compile("(?m)^[^#\\n]*runuser -u (\\S+) .*keeper run");
    private static final Pattern SOURCED_FILE = Pattern.compile("(?:^|[;\\s])(?:\\.|source) +(/[^\\s;]+)");

    private final Map<String, Variable> variables = new TreeMap<>();
    private final List<Path> variableFiles = new ArrayList<>();
    private SystemdUnit unit = SystemdUnit.NONE;
    private String user = "root";

    /** A variable of the keeper, with the file or the program that sets it. */
    record Variable(String source, String name, String value) {
        /** Names the variable for the operator. The value is omitted, because it can contain a secret. */
        @Override
        public String toString() {
            return source + ": " + name;
        }
    }

    private KeeperStartupConfig() {}

    /**
     * Reads the files of a host.
     *
     * @param managerVariables the output of {@code systemctl show-environment}
     */
    static KeeperStartupConfig read(Layout layout, String managerVariables) throws IOException {
        KeeperStartupConfig start = new KeeperStartupConfig();
        Path script = layout.root().resolve("etc/muster/start-keeper");
        if (Files.isDirectory(layout.root().resolve("run/systemd/system"))) {
            managerVariables.lines().forEach(line -> start.assign("the environment of systemd", unquoted(line)));
            start.readUnit(SystemdUnit.read(layout.root(), layout.programs().resolve("systemd/" + SystemdUnit.NAME)));
        } else if (Files.isRegularFile(script)) {
            start.readScript(script);
        } else {
            start.user = layout.services();
        }
        return start;
    }

    /** The keeper's systemd unit; it has no directives on a host without systemd. */
    SystemdUnit unit() {
        return unit;
    }

    String user() {
        return user;
    }

    boolean isRoot() {
        return Layout.isRoot(user);
    }

    List<Variable> variables() {
        return List.copyOf(variables.values());
    }

    Optional<String> variable(String name) {
        return Optional.ofNullable(variables.get(name)).map(Variable::value);
    }

    /** Returns the files from which the keeper gets variables, also the optional ones that do not exist. */
    List<Path> variableFiles() {
        return List.copyOf(variableFiles);
    }

    /** Replaces {@code $NAME} and {@code ${NAME}} by the values of the keeper's variables. Unknown names stay. */
    String expand(String text) {
        return REFERENCE
                .matcher(text)
                .replaceAll(found ->
                        Matcher.quoteReplacement(variable(found.group(1)).orElse(found.group())));
    }

    private void readUnit(SystemdUnit effective) throws IOException {
        unit = effective;
        user = unit.last("User").map(Directive::value).orElse("root");
        for (Directive directive : unit.list("Environment")) {
            directive.words().forEach(word -> assign(directive.file().toString(), word));
        }
        for (Directive directive : unit.list("EnvironmentFile")) {
            readVariables(Path.of(directive.value().replaceFirst("^-", "")));
        }
        unit.list("UnsetEnvironment").forEach(directive -> directive.words().forEach(variables::remove));
    }

    private void readScript(Path script) throws IOException {
        String text = SystemdUnit.readText(script);
        user = SCRIPT_USER
                .matcher(text)
                .results()
                .map(found -> found.group(1))
                .findFirst()
                .orElse("root");
        assign(script.toString(), "PATH=" + SYSTEM_PATH);
        for (String line :
                text.lines().filter(each -> !each.strip().startsWith("#")).toList()) {
            QuotedWords.split(line).forEach(word -> assign(script.toString(), expand(word.replaceFirst(";$", ""))));
            for (Matcher sourced = SOURCED_FILE.matcher(line); sourced.find(); ) {
                readVariables(Path.of(sourced.group(1)));
            }
        }
    }

    /**
     * Reads an environment file, whose name may have wildcards. Like systemd, this ignores lines that are not
     * assignments.
     */
    private void readVariables(Path pattern) throws IOException {
        List<Path> files = new ArrayList<>();
        Path directory = pattern.getParent();
        if (directory != null && Files.isDirectory(directory)) {
            try (DirectoryStream<Path> found =
                    Files.newDirectoryStream(directory, String.valueOf(pattern.getFileName()))) {
                found.forEach(files::add);
            }
        }
        files.sort(null);
        variableFiles.add(pattern);
        variableFiles.addAll(files);
        for (Path file : files) {
            if (Files.isRegularFile(file)) {
                SystemdUnit.readText(file)
                        .replace("\\\n", "")
                        .lines()
                        .forEach(line -> assign(file.toString(), unquoted(line)));
            }
        }
    }

    /**
     * Removes the quotes from an assignment, including the form {@code $'VALUE'} that {@code systemctl} prints for
     * values with spaces.
     */
    private static String unquoted(String line) {
        return String.join(" ", QuotedWords.split(line.replace("=$'", "='")));
    }

    private void assign(String source, String text) {
        Matcher assignment = ASSIGNMENT.matcher(text);
        if (assignment.matches()) {
            variables.put(
                    assignment.group(1),
                    new Variable(
                            source, assignment.group(1), assignment.group(2).strip()));
        }
    }
}
