// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli.output;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Function;

/**
 * The two output streams of a command: data on standard output, messages on standard error. Flushes each write and
 * detects write errors on standard output. Thread-safe.
 */
public final class Console {
    private final PrintWriter data;
    private final PrintWriter messages;
    private final Function<String, Optional<String>> terminal;
    private final OptionalInt width;

    /** Creates a console with these writers, and without a terminal. */
    public Console(PrintWriter data, PrintWriter messages) {
        this(data, messages, question -> Optional.empty());
    }

    /**
     * Creates a console that can ask questions. {@code terminal} returns the user's answer to a question, or empty if there is no
     * terminal.
     */
    public Console(PrintWriter data, PrintWriter messages, Function<String, Optional<String>> terminal) {
        this(data, messages, terminal, OptionalInt.empty());
    }

    /** Creates a console whose standard output is a terminal of this {@code width} in characters, or no terminal. */
    public Console(
            PrintWriter data, PrintWriter messages, Function<String, Optional<String>> terminal, OptionalInt width) {
        this.width = width;
        this.terminal = terminal;
        this.data = data;
        this.messages = messages;
    }

    /** Returns a console that writes everything to standard error, for commands with other data on standard output. */
    public Console onStandardError() {
        return new Console(messages, messages);
    }

    /** Returns whether standard output is a terminal. */
    boolean isTerminal() {
        return width.isPresent();
    }

    /** Returns the width of the terminal in characters; 0 if it is unknown, or there is no terminal. */
    int width() {
        return width.orElse(0);
    }

    /** Returns the writer of standard output, for libraries that write themselves. Call {@link #flush} afterwards. */
    public PrintWriter dataWriter() {
        return data;
    }

    /**
     * Writes text and a newline to standard output.
     *
     * @throws UncheckedIOException if the write fails
     */
    public void data(String text) {
        synchronized (data) {
            data.append(text).append('\n');
            flush();
        }
    }

    /** Like {@link #data}, without the newline. */
    public void part(String text) {
        synchronized (data) {
            data.append(text);
            flush();
        }
    }

    /**
     * Writes a one-line message to standard error. Ignores write errors, because there is no other stream to report
     * them on.
     */
    public void printMessage(String line) {
        synchronized (messages) {
            messages.append(TerminalText.line(line)).append('\n').flush();
        }
    }

    /** Asks at the terminal, and returns whether the answer is yes. Returns false at once if there is no terminal. */
    public boolean confirms(String question) {
        return terminal.apply(question + " [y/N] ").orElse("").strip().matches("(?i)y|yes");
    }

    /** Writes the stack trace of an exception to standard error. */
    public void trace(Throwable failure) {
        synchronized (messages) {
            failure.printStackTrace(messages);
            messages.flush();
        }
    }

    /**
     * Flushes standard output.
     *
     * @throws UncheckedIOException if a write failed
     */
    public void flush() {
        if (data.checkError()) {
            throw new UncheckedIOException(
                    "cannot write to the standard output (expected: an open file or pipe with room left)",
                    new IOException("write failed"));
        }
    }
}
