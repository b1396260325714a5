// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli;

import dev.muster.cli.context.CliException;
import dev.muster.cli.context.ClusterAvailability;
import dev.muster.cli.context.Connector;
import dev.muster.cli.context.Context;
import dev.muster.cli.context.Converters;
import dev.muster.cli.context.ExitCode;
import dev.muster.cli.context.ExitMapper;
import dev.muster.cli.context.MemoryShortage;
import dev.muster.cli.output.Console;
import dev.muster.client.Consistency;
import dev.muster.host.StopSignal;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.UnmatchedArgumentException;

/**
 * Runs a command line without depending on the process: creates the command and maps each exception to an exit code
 * and one line on standard error. Use it once.
 */
final class Program {
    private static final String NO_SUBCOMMAND = "missing required subcommand";

    private final Map<String, String> environment;
    private final Console console;
    private final Commands commands;

    Program(
            Map<String, String> environment,
            Console console,
            Connector connector,
            StopSignal stop,
            LongSupplier nanoTime) {
        this.environment = environment;
        this.console = console;
        MusterCommand top = new MusterCommand();
        this.commands = new Commands(top, new Context(top.options(), environment, console, connector, stop, nanoTime));
    }

    /** Runs a command line and returns the exit code. */
    int run(String... arguments) {
        if (arguments.length == 0) {
            return run("--help");
        }
        int exitCode = execute(arguments);
        return exitCode == ExitCode.OK.number() ? flush() : exitCode;
    }

    /** Returns the model of all commands, instead of running one. */
    CommandLine model() {
        commands.addAll();
        return configure(commands.top());
    }

    /** Flushes the text that picocli wrote itself, such as the help. */
    private int flush() {
        try {
            console.flush();
            return ExitCode.OK.number();
        } catch (UncheckedIOException e) {
            return reportFailure(e);
        }
    }

    private int execute(String[] arguments) {
        String[] scanned;
        try {
            scanned = new ArgumentScanner(commands, new ArgumentReader(arguments)).scan();
        } catch (ParameterException e) {
            return reportInvalidCommandLine(e, arguments);
        } catch (CliException e) {
            return reportFailure(e);
        }
        return configure(commands.top()).execute(scanned);
    }

    /** Call this after the commands have been added: picocli passes settings only to those that exist. */
    private CommandLine configure(CommandLine line) {
        Converters.register(line);
        Help.applyLayout(line);
        return line.setOut(console.dataWriter())
                .setExpandAtFiles(false)
                .setCaseInsensitiveEnumValuesAllowed(true)
                .setParameterExceptionHandler(this::reportInvalidCommandLine)
                .setExecutionExceptionHandler(
                        (problem, command, parsed) -> reportFailure(withWayToRead(problem, command), words(command)));
    }

    /** Appends advice on local reads to the error if the cluster has no leader and the command has {@code --consistency}. */
    private static Exception withWayToRead(Exception problem, CommandLine command) {
        if (!(problem instanceof CliException failure)
                || !ClusterAvailability.lacksOnlyALeader(failure)
                || command.getCommandSpec().findOption("--consistency") == null) {
            return problem;
        }
        boolean isLocal = Consistency.LOCAL.equals(command.getParseResult().matchedOptionValue("--consistency", null));
        String advice = isLocal
                ? "; a local read needs no leader, but no node has answered it in time: try a longer --timeout"
                : "; to read the last state of a node, which may be outdated, add --consistency local";
        return new CliException(failure.exitCode(), failure.getMessage() + advice, failure);
    }

    /** Reports an invalid command line. */
    private int reportInvalidCommandLine(ParameterException problem, String[] arguments) {
        CommandLine command = problem.getCommandLine();
        String name = command.getCommandSpec().qualifiedName();
        console.printMessage(describe(problem, command) + ": see '" + name + " --help'");
        trace(problem);
        return ExitCode.INVALID.number();
    }

    /** Returns the message of picocli in the style of all other messages: it starts with the invalid value. */
    private static String describe(ParameterException problem, CommandLine command) {
        String message = lowerFirst(String.valueOf(problem.getMessage()));
        if (problem instanceof UnmatchedArgumentException unmatched) {
            List<String> suggestions = unmatched.getSuggestions();
            return suggestions.isEmpty()
                    ? message
                    : message + " (did you mean " + String.join(" or ", suggestions) + "?)";
        }
        if (message.startsWith(NO_SUBCOMMAND)) {
            return command.getCommandSpec().qualifiedName() + ": command missing (expected: "
                    + String.join(", ", Help.commandsOf(command)) + ")";
        }
        return message;
    }

    private static String lowerFirst(String message) {
        return message.substring(0, 1).toLowerCase(Locale.ROOT) + message.substring(1);
    }

    private static List<String> words(CommandLine command) {
        return Stream.of(command.getCommandSpec().qualifiedName().split(" ", -1))
                .skip(1)
                .toList();
    }

    private int reportFailure(Exception problem) {
        return reportFailure(problem, List.of());
    }

    /** Reports the failure of a command. */
    private int reportFailure(Exception problem, List<String> command) {
        // Rethrows an OutOfMemoryError, so that OutOfMemoryHandler reports it once even if several threads fail.
        MemoryShortage.in(problem).ifPresent(error -> {
            throw error;
        });
        CliException failure = ExitMapper.toCliException(problem, command);
        console.printMessage(String.valueOf(failure.getMessage()));
        trace(problem);
        return failure.exitCode().number();
    }

    private void trace(Exception problem) {
        if (environment.getOrDefault("MUSTER_DEBUG", "").equals("1")) {
            console.trace(problem);
        }
    }
}
