// SPDX-License-Identifier: Apache-2.0
package dev.muster.hosts.local;

import dev.muster.host.DaemonThreads;
import dev.muster.hosts.wire.BoundedLineReader;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** A program with its arguments, which no shell reads. Its standard error goes to the operator. For one use. */
final class Command {
    private static final int NOT_FOUND = 127;
    private static final int TIMED_OUT = 124;
    private static final int MAX_LINES = 100_000;

    private final HostSystem system;
    private final Reply reply;
    private final List<String> words = new ArrayList<>();
    private final Map<String, String> variables;
    private Optional<InputStream> input = Optional.empty();
    private Optional<Duration> limit = Optional.empty();
    private Consumer<String> errors;

    /** The exit code of a program, and the lines of its standard output. */
    record Result(int code, List<String> lines) {
        /** Returns the cells of each line of {@code --write-out simple}. */
        List<List<String>> rows() {
            return lines.stream().map(line -> List.of(line.split("\t", -1))).toList();
        }
    }

    Command(HostSystem system, Reply reply, Object... words) {
        this.system = system;
        this.reply = reply;
        this.variables = new HashMap<>(system.variables());
        this.errors = reply::error;
        and(List.of(words));
    }

    /** Adds arguments. */
    Command and(List<?> arguments) {
        arguments.forEach(argument -> words.add(argument.toString()));
        return this;
    }

    Command with(Map<String, String> moreVariables) {
        variables.putAll(moreVariables);
        return this;
    }

    /** Sets the standard input, which is otherwise empty. */
    Command reading(InputStream stream) {
        input = Optional.of(stream);
        return this;
    }

    /** Ends the program after this time. It has then failed. */
    Command within(Duration time) {
        limit = Optional.of(time);
        return this;
    }

    Command errorsTo(Consumer<String> consumer) {
        errors = consumer;
        return this;
    }

    Command withoutErrors() {
        return errorsTo(line -> {});
    }

    /** Runs the program, and makes its output part of the answer. Its failure ends the request with its exit code. */
    void run() throws IOException {
        require(exitCode(reply::output));
    }

    /** Like {@link #run}, and discards the output. */
    void runSilently() throws IOException {
        require(exitCode(line -> {}));
    }

    /** Like {@link #run}, and returns the output. */
    List<String> lines() throws IOException {
        Result result = result();
        require(result.code());
        return result.lines();
    }

    /** Runs the program, and discards all that it prints. */
    boolean succeeds() throws IOException {
        return withoutErrors().exitCode(line -> {}) == 0;
    }

    /** Runs the program, which may fail. */
    Result result() throws IOException {
        List<String> lines = new ArrayList<>();
        int code = exitCode(line -> {
            if (lines.size() <= MAX_LINES) {
                lines.add(line);
            }
        });
        if (lines.size() > MAX_LINES) {
            throw new RequestFailure(
                    words.get(0) + " has printed too much (expected: at most " + MAX_LINES + " lines)");
        }
        return new Result(code, lines);
    }

    /** Runs the program, which may fail, and passes on each line of its output. */
    int exitCode(Consumer<String> output) throws IOException {
        Process process = builder().start();
        try {
            List<Thread> readers = List.of(
                    background(() -> BoundedLineReader.read(process.getInputStream(), output)),
                    background(() -> BoundedLineReader.read(process.getErrorStream(), errors)));
            if (limit.isPresent()) {
                process.getOutputStream().close();
                if (!process.waitFor(limit.get().toMillis(), TimeUnit.MILLISECONDS)) {
                    errors.accept(
                            words.get(0) + " has not ended after " + limit.get().toSeconds() + " s");
                    return TIMED_OUT;
                }
            } else {
                feed(process);
            }
            int code = process.waitFor();
            for (Thread reader : readers) {
                reader.join();
            }
            return code;
        } catch (InterruptedException e) {
            throw new InterruptedIOException();
        } finally {
            if (process.isAlive()) {
                process.descendants().forEach(ProcessHandle::destroy);
            }
            process.destroy();
        }
    }

    /**
     * Copies the input to the program's standard input. A failure to read the input fails the request, even if the
     * program would accept the truncated input.
     */
    private void feed(Process process) throws IOException {
        InputStream source = input.orElseGet(InputStream::nullInputStream);
        byte[] buffer = new byte[64 * 1024];
        boolean isRead = true;
        for (int count = source.read(buffer); count >= 0; count = source.read(buffer)) {
            isRead = isRead && offer(process, buffer, count);
        }
        try {
            process.getOutputStream().close();
        } catch (IOException ended) {
            // The exit code tells whether the program has missed anything.
        }
    }

    private static boolean offer(Process process, byte[] buffer, int count) {
        try {
            process.getOutputStream().write(buffer, 0, count);
            return true;
        } catch (IOException ended) {
            return false;
        }
    }

    /** Returns the builder of a program whose streams the caller handles. */
    ProcessBuilder builder() throws RequestFailure {
        Path program = system.find(words.get(0))
                .orElseThrow(() -> new RequestFailure(
                        NOT_FOUND,
                        words.get(0).contains("/")
                                ? words.get(0) + " is missing"
                                : Prerequisite.problem(List.of(words.get(0)))));
        ProcessBuilder builder = new ProcessBuilder(
                Stream.concat(Stream.of(program.toString()), words.stream().skip(1))
                        .toList());
        builder.environment().clear();
        builder.environment().putAll(variables);
        return builder.directory(new File("/"));
    }

    private static void require(int code) throws RequestFailure {
        if (code != 0) {
            throw new RequestFailure(code, "");
        }
    }

    static Thread background(Runnable work) {
        Thread thread = DaemonThreads.named("command").newThread(work);
        thread.start();
        return thread;
    }
}
