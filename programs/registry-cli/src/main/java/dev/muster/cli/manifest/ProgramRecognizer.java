// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli.manifest;

import dev.muster.cli.context.CliException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Decides what the arguments of {@code muster keeper init} name: a jar, a directory for Node.js or Quarkus, or a command. Immutable. */
public final class ProgramRecognizer {
    /**
     * The prefix for a command that is looked up in the keeper's PATH or the working directory. It is needed because the keeper
     * accepts only an absolute path as the program.
     */
    static final String ENV = "/usr/bin/env";

    /** The path of Java on most hosts. The keeper adds its options for memory errors only to a program with this name. */
    private static final Path JAVA = Path.of("/usr/bin/java");

    private static final Pattern PORT = Pattern.compile("\\$PORT\\b|\\$\\{PORT}");
    private static final Pattern FOREIGN_VARIABLE = Pattern.compile("\\$\\{(?!port\\.(?:http|grpc)}|host})(?=[^}]*})");
    private static final Pattern VERSION_AND_ENDING = Pattern.compile("(-\\d.*)?\\.[jw]ar$");

    private final Path directory;
    private final String searchPath;
    private final Consumer<String> warnings;

    /** Takes the absolute working directory and the variable PATH. */
    public ProgramRecognizer(Path directory, String searchPath, Consumer<String> warnings) {
        this.directory = directory;
        this.searchPath = searchPath;
        this.warnings = warnings;
    }

    /**
     * Examines the program in the first word. The other words are its arguments.
     *
     * @param name of the service; empty for a name from the program
     * @param namespace empty for that of the program or the keeper
     * @param protocol empty for a guess from the program
     */
    public ManifestDraft draft(
            List<String> words, Optional<String> name, String namespace, Optional<Protocol> protocol) {
        String first = ManifestDraft.literal(words.get(0));
        String endpoint = protocol.equals(Optional.of(Protocol.GRPC)) ? ManifestDraft.GRPC : ManifestDraft.HTTP;
        boolean hasPort = !protocol.equals(Optional.of(Protocol.NONE));
        if (!hasPort && words.stream().anyMatch(PORT.asPredicate())) {
            throw CliException.invalid("$PORT with --protocol none", "only one of them");
        }
        List<String> arguments =
                words.stream().skip(1).map(word -> argument(word, endpoint)).toList();
        Path path = QuarkusJar.startedIn(directory.resolve(first).normalize());
        Optional<QuarkusJar> quarkus = Optional.empty();
        Optional<SpringBootJar> spring = Optional.empty();
        ManifestDraft draft;
        if (VERSION_AND_ENDING.matcher(nameOf(path)).find()) {
            spring = SpringBootJar.read(path);
            quarkus = QuarkusJar.read(path);
            draft = new ManifestDraft(
                    Optional.ofNullable(path.getParent()).orElse(directory),
                    join(List.of(java(), "-jar", nameOf(path)), arguments),
                    titleOf(path));
        } else if (Files.isDirectory(path)
                && (first.contains("/") || inSearchPath(first).isEmpty())) {
            draft = NodePackage.draft(path, arguments);
        } else {
            Optional<Path> jar = jarOfCommand(first, arguments);
            spring = jar.flatMap(SpringBootJar::read);
            quarkus = jar.flatMap(QuarkusJar::read);
            draft = new ManifestDraft(
                    directory,
                    join(program(first), arguments),
                    jar.map(ProgramRecognizer::titleOf).orElse(first.contains("/") ? nameOf(path) : nameOf(directory)));
        }
        if (spring.isPresent()) {
            arguments.stream()
                    .filter(argument ->
                            argument.matches("--((management\\.|(spring\\.)?grpc\\.)?server|grpc)\\.port=.*"))
                    .findFirst()
                    .ifPresent(argument -> {
                        throw CliException.invalid(argument, "no port; the keeper gives each process its own");
                    });
            SpringBootManifest.complete(draft, spring.get().withArguments(arguments), name, namespace, protocol);
        } else {
            if (quarkus.isPresent()) {
                quarkus.get().complete(draft, protocol);
            } else if (hasPort) {
                draft.listenAtPortVariable(endpoint);
            }
            name.ifPresent(draft::service);
            draft.namespace(namespace);
        }
        return draft;
    }

    /** Replaces {@code $PORT} with the keeper's port variable, because the keeper runs no shell, and escapes unknown variables. */
    private static String argument(String word, String endpoint) {
        String withPort = PORT.matcher(word).replaceAll(Matcher.quoteReplacement(ManifestDraft.port(endpoint)));
        return FOREIGN_VARIABLE.matcher(withPort).replaceAll(Matcher.quoteReplacement("$${"));
    }

    private Optional<Path> jarOfCommand(String program, List<String> arguments) {
        int option = arguments.indexOf("-jar");
        return ("/" + program).endsWith("/java") && option >= 0 && option + 1 < arguments.size()
                ? Optional.of(directory.resolve(arguments.get(option + 1)))
                : Optional.empty();
    }

    private List<String> program(String word) {
        if (word.equals("java")) {
            return List.of(java());
        }
        if (word.isEmpty() || word.startsWith("-") || (word.contains("=") && !word.startsWith("/"))) {
            throw CliException.invalid(
                    "'" + word + "'",
                    "a jar, a directory or a program; variables belong under 'environment' in the manifest");
        }
        if (!word.contains("/") && inSearchPath(word).isPresent()) {
            return List.of(ENV, word);
        }
        Path file = directory.resolve(word);
        if (Files.exists(file) && !isProgram(file)) {
            throw CliException.invalid(
                    word + ": not executable",
                    "a jar, a directory with package.json, or a command such as -- node server.js");
        }
        if (!Files.exists(file)) {
            if (word.contains("/") && !word.startsWith("/")) {
                throw CliException.invalid(word + ": no such file", "a jar, a directory or a program");
            }
            warnings.accept(word + " is not a program of this machine; the hosts of the service need it");
        }
        if (word.startsWith("/")) {
            return List.of(word);
        }
        return List.of(ENV, Files.exists(file) && !word.contains("/") ? "./" + word : word);
    }

    private String java() {
        return isProgram(JAVA)
                ? JAVA.toString()
                : inSearchPath("java").orElse(JAVA).toString();
    }

    private Optional<Path> inSearchPath(String name) {
        return Stream.of(searchPath.split(":", -1))
                .filter(entry -> entry.startsWith("/"))
                .map(entry -> Path.of(entry, name))
                .filter(ProgramRecognizer::isProgram)
                .findFirst();
    }

    private static boolean isProgram(Path file) {
        return Files.isRegularFile(file) && Files.isExecutable(file);
    }

    private static String titleOf(Path jar) {
        return VERSION_AND_ENDING.matcher(nameOf(jar)).replaceFirst("");
    }

    static String nameOf(Path path) {
        return Optional.ofNullable(path.getFileName()).map(Path::toString).orElse("");
    }

    static List<String> join(List<String> command, List<String> arguments) {
        List<String> all = new ArrayList<>(command);
        all.addAll(arguments);
        return all;
    }
}
