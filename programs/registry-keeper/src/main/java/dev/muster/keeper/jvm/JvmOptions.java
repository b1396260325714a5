// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.jvm;

import dev.muster.host.rights.UntrustedFiles;
import dev.muster.host.rights.UserIds;
import dev.muster.keeper.process.ProcessId;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Determines all options of a JVM in the order in which they take effect, without the class path. Not thread-safe.
 */
public final class JvmOptions {
    private static final String OPTIONS_FILE = "-XX:VMOptionsFile=";
    private static final String REPORTED = "jvm_args: ";
    private static final Pattern CLASS_PATH = Pattern.compile("-cp|-classpath|--class-path(=.*)?");
    private static final Pattern PROGRAM = Pattern.compile("-jar|-m|--module(=.*)?");
    private static final Pattern WITH_VALUE =
            Pattern.compile("-cp|-classpath|-p|--(class|module|upgrade-module)-path|--add-(modules|exports|opens|reads)"
                    + "|--limit-modules|--patch-module|--enable-native-access|--source");
    private static final int MAX_FILE_BYTES = 1 << 20;
    private static final Duration JUST_STARTED = Duration.ofSeconds(1);

    /** Reads a file with options. */
    @FunctionalInterface
    interface FileSource {
        String read(String name) throws IOException;
    }

    private final List<String> environment;
    private final FileSource files;
    private final List<String> options = new ArrayList<>();

    private JvmOptions(List<String> environment, FileSource files) {
        this.environment = environment;
        this.files = files;
    }

    /**
     * Reads the options from {@code /proc} and from argument files, without asking the JVM. Empty if they cannot be
     * determined completely in this way.
     *
     * @param justStarted whether the JVM is known to be new, so that its files still have the content that it read
     */
    public static Optional<List<String>> read(ProcessId process, boolean justStarted) {
        List<String> argv = JvmFiles.entries(process, "cmdline");
        List<String> environment = JvmFiles.entries(process, "environ");
        // Check after the reads, because both files are empty if the process has exited meanwhile.
        if (!JvmFiles.isAccessible(process) || !JvmFiles.program(process).equals("java")) {
            return Optional.empty();
        }
        return of(argv, environment, name -> readFile(process, name, justStarted));
    }

    /**
     * Parses the output of {@code VM.command_line}. That output has no quotes, so it is split before each " -", even
     * within the value of an option.
     */
    public static List<String> parseReported(String commandLine) {
        return commandLine
                .lines()
                .filter(line -> line.startsWith(REPORTED))
                .limit(1)
                .flatMap(line ->
                        Stream.of(line.substring(REPORTED.length()).strip().split(" (?=-)", -1)))
                .toList();
    }

    static Optional<List<String>> of(List<String> argv, List<String> environment, FileSource files) {
        try {
            return Optional.of(new JvmOptions(environment, files).collect(argv));
        } catch (IOException | InvalidPathException e) {
            return Optional.empty();
        }
    }

    private List<String> collect(List<String> argv) throws IOException {
        List<String> arguments = new ArrayList<>(variable("JDK_JAVA_OPTIONS"));
        arguments.addAll(argv.subList(1, argv.size()));
        addAll(variable("JAVA_TOOL_OPTIONS"));
        addAll(beforeProgram(arguments));
        addAll(variable("_JAVA_OPTIONS"));
        return List.copyOf(options);
    }

    private List<String> beforeProgram(List<String> arguments) throws IOException {
        List<String> found = new ArrayList<>();
        String needsValue = "";
        for (String argument : arguments) {
            for (String word :
                    argument.startsWith("@") ? words(files.read(argument.substring(1)), true) : List.of(argument)) {
                if (!needsValue.isEmpty()) {
                    if (!CLASS_PATH.matcher(needsValue).matches()) {
                        found.add((needsValue.equals("-p") ? "--module-path" : needsValue) + "=" + word);
                    }
                    needsValue = "";
                } else if (!word.startsWith("-") || PROGRAM.matcher(word).matches()) {
                    return found;
                } else if (WITH_VALUE.matcher(word).matches()) {
                    needsValue = word;
                } else if (!CLASS_PATH.matcher(word).matches()) {
                    found.add(word);
                }
            }
        }
        return found;
    }

    private void addAll(List<String> words) throws IOException {
        for (String word : words) {
            options.addAll(
                    word.startsWith(OPTIONS_FILE)
                            ? words(files.read(word.substring(OPTIONS_FILE.length())), false)
                            : List.of(word));
        }
    }

    private List<String> variable(String name) throws IOException {
        for (String entry : environment) {
            if (entry.startsWith(name + "=")) {
                return words(entry.substring(name.length() + 1), false);
            }
        }
        return List.of();
    }

    /** Splits at white space outside of quotes. Only an argument file has comments and escapes. */
    private static List<String> words(String text, boolean argumentFile) throws IOException {
        List<String> words = new ArrayList<>();
        StringBuilder word = new StringBuilder();
        char quote = 0;
        boolean comment = false;
        for (int i = 0; i <= text.length(); i++) {
            char next = i < text.length() ? text.charAt(i) : '\n';
            if (comment) {
                comment = next != '\n';
            } else if (argumentFile && (quote == 0 ? next == '#' && !word.isEmpty() : next == '\\' || next == '\n')) {
                throw new IOException("an escape, an open quote or a comment within a word");
            } else if (quote != 0) {
                if (next == quote) {
                    quote = 0;
                } else {
                    word.append(next);
                }
            } else if (next == '"' || next == '\'') {
                quote = next;
            } else if (argumentFile && next == '#') {
                comment = true;
            } else if (!Character.isWhitespace(next)) {
                word.append(next);
            } else if (!word.isEmpty()) {
                words.add(word.toString());
                word.setLength(0);
            }
        }
        return words;
    }

    private static String readFile(ProcessId process, String name, boolean justStarted) throws IOException {
        Path file = JvmFiles.path(process, (name.startsWith("/") ? "root" : "cwd/") + name);
        Duration age = JvmFiles.age(process);
        boolean unchanged = justStarted
                || age.compareTo(JUST_STARTED) < 0
                || Files.getLastModifiedTime(file)
                        .toInstant()
                        .isBefore(Instant.now().minus(age));
        if (!unchanged || !Files.isRegularFile(file) || Files.size(file) > MAX_FILE_BYTES) {
            throw new IOException(name + " has changed, or is not a small regular file");
        }
        if (UserIds.hasFewerRights(process.pid())) {
            Path seen = JvmFiles.target(process, JvmFiles.path(process, "cwd")).resolve(name);
            return new String(UntrustedFiles.seenBy(process.pid()).read(seen, MAX_FILE_BYTES), StandardCharsets.UTF_8);
        }
        try (InputStream in = Files.newInputStream(file)) {
            return new String(in.readNBytes(MAX_FILE_BYTES), StandardCharsets.UTF_8);
        }
    }
}
