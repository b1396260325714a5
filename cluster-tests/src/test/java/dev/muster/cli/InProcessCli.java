// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli;

import dev.muster.cli.context.Connector;
import dev.muster.cli.output.Console;
import dev.muster.host.StopSignal;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.Writer;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import picocli.CommandLine;

/**
 * Runs {@code muster} commands in the process of a test, which is faster than one JVM for each command. The class is in
 * this package because {@link Program} is package-private. Stateless.
 */
public final class InProcessCli {
    private InProcessCli() {}

    /**
     * The result of a command.
     *
     * @param exitCode the exit code
     * @param out the standard output
     * @param err the error output
     */
    public record Result(int exitCode, String out, String err) {}

    /** Runs one command. A command that runs until Ctrl-C is stopped after its first output. */
    public static Result run(Map<String, String> environment, String... arguments) {
        return run(environment, 1, arguments);
    }

    /** Runs one command. A command that runs until Ctrl-C is stopped when it has written this number of lines. */
    public static Result run(Map<String, String> environment, int lines, String... arguments) {
        CompletableFuture<Void> stop = new CompletableFuture<>();
        StringWriter out = new StringWriter() {
            @Override
            public void flush() {
                if (getBuffer().chars().filter(c -> c == '\n').count() >= lines) {
                    stop.complete(null);
                }
            }
        };
        StringWriter err = new StringWriter();
        int exitCode = program(environment, out, err, stop).run(arguments);
        return new Result(exitCode, out.toString(), err.toString());
    }

    /** Returns the command line model with all subcommands. */
    public static CommandLine model() {
        return program(Map.of(), new StringWriter(), new StringWriter(), new CompletableFuture<>())
                .model();
    }

    private static Program program(
            Map<String, String> environment, Writer out, Writer err, CompletableFuture<Void> stop) {
        StopSignal signal = new StopSignal();
        var _ = stop.thenRun(signal::request);
        Console console = new Console(new PrintWriter(out), new PrintWriter(err));
        return new Program(environment, console, Connector::connectToRegistry, signal, System::nanoTime);
    }
}
