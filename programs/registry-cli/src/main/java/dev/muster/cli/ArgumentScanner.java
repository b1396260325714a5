// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.UnmatchedArgumentException;

/**
 * Scans a command line before picocli parses it, to do what picocli cannot: create only the subcommand that is named, reject an
 * unknown command even if {@code --help} is given, and pass on unchanged the command that {@code muster lock} is to run. Use an
 * instance only once.
 */
final class ArgumentScanner {
    private static final String END_OF_OPTIONS = "--";

    private final Commands commands;
    private final ArgumentReader arguments;
    private final List<String> scanned = new ArrayList<>();
    private boolean helpOption;

    ArgumentScanner(Commands commands, ArgumentReader arguments) {
        this.commands = commands;
        this.arguments = arguments;
    }

    /**
     * Adds the commands that the arguments need, and returns the arguments for picocli, with files expanded.
     *
     * @throws CommandLine.ParameterException if there is no such command
     */
    String[] scan() {
        Optional<String> name = nextName(commands.top());
        boolean helpCommand = name.equals(Optional.of("help"));
        if (helpCommand) {
            name = nextName(commands.top());
        }
        // A help option before the name belongs to the top-level command, whose help lists all others.
        name.filter(_ -> !helpOption).ifPresentOrElse(commands::addFor, commands::addAll);
        CommandLine command = scanNames(commands.top(), name);
        if (helpCommand) {
            scanned.add("--help");
        }
        if (command.getCommand() instanceof LockCommand lock) {
            scanLock(command);
            lock.typedWords(arguments.typedRest());
        } else {
            scanRest();
        }
        return scanned.toArray(String[]::new);
    }

    /** Scans the chain of subcommand names and returns the innermost command. {@code name} is the first name, already read. */
    private CommandLine scanNames(CommandLine parent, Optional<String> name) {
        if (name.isEmpty()) {
            return parent;
        }
        CommandLine command = parent.getSubcommands().get(name.get());
        if (command == null) {
            throw new UnknownCommandException(parent, name.get());
        }
        scanned.add(name.get());
        if (!Commands.hasSubcommands(command)) {
            return command;
        }
        Optional<String> next = nextName(command);
        Commands.addBelow(command, next.filter(_ -> !helpOption));
        return scanNames(command, next);
    }

    /** Scans the options of a command with subcommands, and returns the word after them. */
    private Optional<String> nextName(CommandLine parent) {
        Optional<String> word = arguments.next();
        for (; word.isPresent() && isOption(word.get()); word = arguments.next()) {
            if (!scanOption(parent, word.get())) {
                // Rejects the unknown option here: the next word may be its value, so it cannot be parsed as a command
                // name.
                throw new UnmatchedArgumentException(parent, List.of(word.get()));
            }
        }
        return word;
    }

    /**
     * Scans the options and the lock name of {@code muster lock}, and copies the command to run unchanged. That command starts after
     * the lock name and {@code --}, or else at the first word after the lock name that is not an option.
     */
    private void scanLock(CommandLine lock) {
        boolean named = false;
        for (Optional<String> next = arguments.next(); next.isPresent(); next = arguments.next()) {
            String word = next.get();
            if (word.equals(END_OF_OPTIONS)) {
                scanned.add(word);
                if (!named) {
                    arguments.next().ifPresent(scanned::add);
                }
                break;
            } else if (isOption(word)) {
                scanOption(lock, word);
            } else if (!named) {
                scanned.add(word);
                named = true;
            } else {
                scanned.addAll(List.of(END_OF_OPTIONS, word));
                break;
            }
        }
        scanned.addAll(arguments.rest());
    }

    private void scanRest() {
        for (Optional<String> word = arguments.next(); word.isPresent(); word = arguments.next()) {
            scanned.add(word.get());
        }
    }

    /** Scans an option, or several short ones in one word, with the value. Returns false if the command has no such option. */
    private boolean scanOption(CommandLine command, String word) {
        scanned.add(word);
        String rest = word;
        while (true) {
            String name = rest.startsWith("--") ? rest.split("=", 2)[0] : rest.substring(0, 2);
            OptionSpec option = command.getCommandSpec().optionsMap().get(name);
            if (option == null) {
                return false;
            }
            helpOption |= option.usageHelp();
            String attached = rest.substring(name.length());
            boolean hasValue = option.arity().min() > 0;
            if (hasValue && attached.isEmpty()) {
                arguments.next().ifPresent(scanned::add);
            }
            if (hasValue || attached.isEmpty() || attached.startsWith("=")) {
                return true;
            }
            rest = "-" + attached;
        }
    }

    private static boolean isOption(String word) {
        return word.length() > 1 && word.startsWith("-") && !word.equals(END_OF_OPTIONS);
    }
}
