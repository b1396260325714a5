// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli;

import dev.muster.cli.context.CliException;
import dev.muster.cli.context.ExitCode;
import dev.muster.config.FileProblem;
import java.io.File;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.Reader;
import java.io.StreamTokenizer;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The arguments of a command line that have not been read yet. Expands argument files one argument at a time, so that the rest
 * can be passed to another program unchanged; picocli can only expand all or none. Not thread-safe.
 *
 * <p>{@code @FILE} stands for the words in the file, which may have quotes, comments after {@code #}, and further files. It stands
 * for itself if there is no such file to read. {@code @@x} stands for {@code @x}.
 */
final class ArgumentReader {
    private final Deque<String> typed;
    private final Deque<String> fromFiles = new ArrayDeque<>();

    /** The files expanded for the current command-line argument. Each is read once, since files may refer to each other. */
    private final Set<Path> files = new HashSet<>();

    ArgumentReader(String... arguments) {
        typed = new ArrayDeque<>(List.of(arguments));
    }

    /**
     * Reads the next argument, with files expanded. Returns empty at the end.
     *
     * @throws CliException if an argument file cannot be read
     */
    Optional<String> next() {
        while (!fromFiles.isEmpty() || !typed.isEmpty()) {
            if (fromFiles.isEmpty()) {
                files.clear();
            }
            String word = fromFiles.isEmpty() ? typed.remove() : fromFiles.remove();
            if (word.startsWith("@@")) {
                return Optional.of(word.substring(1));
            }
            if (!namesFile(word)) {
                return Optional.of(word);
            }
            expand(Path.of(word.substring(1)));
        }
        return Optional.empty();
    }

    /** Returns the arguments that have not been read, exactly as they were written. */
    List<String> rest() {
        return Stream.concat(fromFiles.stream(), typed.stream()).toList();
    }

    /** Returns how many arguments at the end of {@link #rest} are not from a file. */
    int typedRest() {
        return typed.size();
    }

    /**
     * Returns whether the word is {@code @FILE} with a readable file. A bare {@code @} is not, although since JDK 25 {@link File} treats an
     * empty name as the current directory.
     */
    private static boolean namesFile(String word) {
        return word.length() > 1 && word.startsWith("@") && new File(word.substring(1)).canRead();
    }

    private void expand(Path file) {
        if (files.add(file.toAbsolutePath())) {
            List<String> words = wordsIn(file);
            for (int i = words.size() - 1; i >= 0; i--) {
                fromFiles.addFirst(words.get(i));
            }
        }
    }

    private static List<String> wordsIn(Path file) {
        try (Reader text = new InputStreamReader(Files.newInputStream(file), Charset.defaultCharset())) {
            StreamTokenizer tokens = new StreamTokenizer(text);
            tokens.resetSyntax();
            tokens.whitespaceChars(0, ' ');
            tokens.wordChars('!', 0xff);
            tokens.commentChar('#');
            "'\"".chars().forEach(tokens::quoteChar);
            List<String> words = new ArrayList<>();
            while (tokens.nextToken() != StreamTokenizer.TT_EOF) {
                words.add(tokens.sval);
            }
            return words;
        } catch (IOException e) {
            throw new CliException(
                    ExitCode.INVALID,
                    "cannot read the arguments in " + file + ": " + FileProblem.reason(e)
                            + " (expected: a text file; write @@ for an argument that starts with @)",
                    e);
        }
    }
}
