// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli;

import dev.muster.cli.output.Console;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import picocli.CommandLine;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.UnmatchedArgumentException;

/**
 * Runs a command line without depending on the process: creates all commands and maps each exception to an exit code
 * and one line on standard error. Not thread-safe.
 */
final class Program {
    private static final String NO_SUBCOMMAND = "missing required subcommand";

    private final Map<String, String> environment;
    private final Console console;
    private final CommandLine commands;

    Program(
            Map<String, String> environment,
            Console console,
            Connector connector,
            StopSignal stop,
            LongSupplier nanoTime) {
        this.environment = environment;
        this.console = console;
        MusterCommand top = new MusterCommand();
        this.commands = commands(top, new Context(top.options(), environment, console, connector, stop, nanoTime));
    }

    /** Runs a command line and returns the exit code. */
    int run(String... arguments) {
        if (arguments.length == 0) {
            return run("--help");
        }
        int exitCode = commands.execute(arguments);
        return exitCode == ExitCode.OK.number() ? flush() : exitCode;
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

    private CommandLine commands(MusterCommand top, Context context) {
        CommandLine line = new CommandLine(top);
        Help.addOptions(line);
        line.addSubcommand(new StatusCommand(context))
                .addSubcommand(new DoctorCommand(context))
                .addSubcommand(new DebugCommand(context))
                .addSubcommand(new ServicesCommand(context))
                .addSubcommand(new KeysCommand(context))
                .addSubcommand(new LockCommand(context))
                .addSubcommand(new LocksCommand(context))
                .addSubcommand(new EventsCommand(context))
                .addSubcommand(new ExplainCommand(context))
                .addSubcommand(new FailoversCommand(context))
                .addSubcommand(new MembersCommand(context))
                .addSubcommand(new LeaderCommand(context))
                .addSubcommand(new AccessCommand(context))
                .addSubcommand(new UpgradeCommand(context))
                .addSubcommand(new SnapshotCommand(context))
                .addSubcommand(new BackupCommand(context))
                .addSubcommand(new StandbyCommand(context))
                .addSubcommand(new TlsCommand(context))
                .addSubcommand(new XdsCommand(context))
                .addSubcommand(new HashCommand(context))
                .addSubcommand(new BenchCommand(context))
                .addSubcommand(new DrillCommand(context))
                .addSubcommand(new KeeperCommand(context))
                .addSubcommand(new ServerCommand())
                .addSubcommand(new RecoverCommand())
                .addSubcommand(new ArchiveCommand())
                .addSubcommand(new VersionCommand(context))
                .addSubcommand(new CompletionCommand(context, line));
        Converters.register(line);
        Help.applyLayout(line);
        return line.setOut(console.dataWriter())
                .setCaseInsensitiveEnumValuesAllowed(true)
                .setParameterExceptionHandler(this::reportInvalidCommandLine)
                .setExecutionExceptionHandler((problem, command, parsed) -> reportFailure(problem));
    }

    /** Reports an invalid command line. */
    private int reportInvalidCommandLine(ParameterException problem, String[] arguments) {
        CommandLine command = problem.getCommandLine();
        String name = command.getCommandSpec().qualifiedName();
        console.talk(describe(problem, command) + ": see '" + name + " --help'");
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
                    + command.getSubcommands().keySet().stream().collect(Collectors.joining(", ")) + ")";
        }
        return message;
    }

    private static String lowerFirst(String message) {
        return message.substring(0, 1).toLowerCase(Locale.ROOT) + message.substring(1);
    }

    /** Reports the failure of a command. */
    private int reportFailure(Exception problem) {
        CliException failure = ErrorMapper.toCliException(problem);
        console.talk(String.valueOf(failure.getMessage()));
        trace(problem);
        return failure.exitCode().number();
    }

    private void trace(Exception problem) {
        if (environment.getOrDefault("MUSTER_DEBUG", "").equals("1")) {
            console.trace(problem);
        }
    }
}
