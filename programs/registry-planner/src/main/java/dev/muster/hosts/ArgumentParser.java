// SPDX-License-Identifier: Apache-2.0
package dev.muster.hosts;

import dev.muster.config.WebhookUrl;
import dev.muster.hosts.Arguments.Option;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Reads the command line of {@code hosts.sh}. Refuses one that is wrong by itself, before any host is asked. For one use. */
final class ArgumentParser {
    private static final Set<String> COMMANDS =
            Set.of("setup", "up", "status", "restart", "add", "remove", "replace", "renew", "down", "backup");
    static final int MAX_SERVICE_HOSTS = 100;
    static final String HOST = "[a-zA-Z0-9._:@][a-zA-Z0-9._:@-]*";
    private static final String LISTED_HOST = "[a-zA-Z0-9._:][a-zA-Z0-9._:@-]*";

    private final String command;
    private final Deque<String> words;
    private final Runnable printUsage;
    private final List<String> operands = new ArrayList<>();
    private final List<String> hosts = new ArrayList<>();
    private final Map<Option, List<String>> options = new EnumMap<>(Option.class);

    private ArgumentParser(List<String> arguments, Runnable printUsage) {
        this.words = new ArrayDeque<>(arguments);
        this.command = Objects.requireNonNullElse(words.poll(), "");
        this.printUsage = printUsage;
    }

    /**
     * Returns the arguments; empty if they ask for help.
     *
     * @param printUsage runs before the refusal of an unknown command or option
     * @throws CommandFailure if they are wrong
     */
    static Optional<Arguments> parse(List<String> arguments, Runnable printUsage) {
        return new ArgumentParser(arguments, printUsage).parse();
    }

    private Optional<Arguments> parse() {
        if (isHelp(command)) {
            return Optional.empty();
        }
        for (String word = words.poll(); word != null; word = words.poll()) {
            if (isHelp(word)) {
                return Optional.empty();
            } else if (is("backup") && operands.isEmpty() && !word.startsWith("-")) {
                operands.add(word);
            } else if (word.matches(HOST)) {
                hosts.add(word);
            } else {
                readOption(word);
            }
        }
        if (!COMMANDS.contains(command)) {
            printUsage.run();
            throw CommandFailure.refused((command.isEmpty() ? "no command" : command) + ": unknown command");
        }
        checkOptions();
        checkHosts();
        return Optional.of(withRolesOfHosts());
    }

    private static boolean isHelp(String word) {
        return word.equals("--help") || word.equals("-h");
    }

    private boolean is(String... commands) {
        return List.of(commands).contains(command);
    }

    private void readOption(String word) {
        Option option = Stream.of(Option.values())
                .filter(each -> word.equals("--" + each.word()))
                .findAny()
                .orElseThrow(() -> unknown(word));
        List<String> values = values(option, word);
        options.computeIfAbsent(option, absent -> new ArrayList<>()).addAll(values);
    }

    private CommandFailure unknown(String word) {
        printUsage.run();
        return CommandFailure.refused(word + ": unknown option, or no name of a host");
    }

    private List<String> values(Option option, String word) {
        String here = command + ": " + word;
        return switch (option) {
            case INSECURE, AT_ONCE, DRY_RUN -> List.of();
            case START_EMPTY -> flag(is("setup"), here + " (expected: only with setup)");
            case AUTHORITY, DROP_OLD ->
                flag(
                        is("renew") && !options.containsKey(Option.AUTHORITY) && !options.containsKey(Option.DROP_OLD),
                        here + " (expected: only with renew, and only one of them)");
            case SERVICES, BACKUPS -> {
                require(
                        is("setup") || (is("add") && option == Option.SERVICES),
                        here + " (expected: --services with setup and add, --backups with setup)");
                yield List.of(value(
                                text -> text.matches(LISTED_HOST + "(," + LISTED_HOST + ")*"),
                                word + ":",
                                "nothing",
                                "hosts with commas between them")
                        .get(0)
                        .split(",", -1));
            }
            case CLUSTER ->
                value(
                        text -> is("setup", "up") && text.matches("[a-z0-9]([a-z0-9._-]{0,61}[a-z0-9])?"),
                        here,
                        "without a name",
                        "only with setup and up, and up to 63 lower-case letters, digits, '.', '_' and '-'");
            case KEYSPACE, TO -> throw unknown(word);
            case RESTORE ->
                value(
                        text -> Files.isRegularFile(Path.of(text)) && Files.isReadable(Path.of(text)),
                        word + ":",
                        "nothing",
                        "a backup that this user can read");
            case NOTIFY -> {
                require(is("setup"), here + " (expected: only with setup)");
                yield urlFile();
            }
            case TIMEOUT -> value(text -> text.matches("[1-9][0-9]{0,4}"), word + ":", "nothing", "1 to 99999 seconds");
            case TLS -> value(text -> !text.isEmpty(), word + ":", "no folder", "--tls FOLDER");
        };
    }

    /**
     * Takes the next word as the name of the file with the webhook URL. An error message quotes the word only if it
     * names a file, because somebody may pass the secret URL itself by mistake.
     */
    private List<String> urlFile() {
        String name = Objects.requireNonNullElse(words.poll(), "");
        require(
                Files.isRegularFile(Path.of(name)),
                "--notify: no such file (expected: the name of a regular file that contains the URL of the webhook)");
        try {
            var _ = WebhookUrl.read(Path.of(name));
        } catch (IOException e) {
            throw CommandFailure.refused("--notify: " + e.getMessage());
        }
        return List.of(name);
    }

    private static List<String> flag(boolean isAllowed, String refusal) {
        require(isAllowed, refusal);
        return List.of();
    }

    /**
     * Takes the next word as the value of an option. An invalid value is refused with the message "WHERE VALUE
     * (expected: EXPECTED)", in which {@code missing} stands for VALUE if there is no next word.
     */
    private List<String> value(Predicate<String> isValid, String where, String missing, String expected) {
        String value = Objects.requireNonNullElse(words.poll(), "");
        require(
                isValid.test(value),
                where + " " + (value.isEmpty() ? missing : value) + " (expected: " + expected + ")");
        return List.of(value);
    }

    private void checkOptions() {
        require(
                !options.containsKey(Option.AT_ONCE) || is("restart", "setup") || options.containsKey(Option.DROP_OLD),
                command + ": --at-once (expected: only with setup, restart and renew --drop-old)");
        require(
                !options.containsKey(Option.RESTORE) || (is("setup", "up") && !options.containsKey(Option.START_EMPTY)),
                command + ": --restore (expected: only with setup and up, and without --start-empty)");
    }

    private void checkHosts() {
        List<String> names = Stream.concat(hosts.stream(), options.getOrDefault(Option.SERVICES, List.of()).stream())
                .map(Arguments::nameOf)
                .toList();
        String twice = names.stream()
                .filter(name -> Collections.frequency(names, name) > 1)
                .distinct()
                .sorted()
                .collect(Collectors.joining(" "));
        require(twice.isEmpty(), twice + ": listed twice (expected: each host once)");
        require(!is("backup") || !hosts.isEmpty(), "backup: no host (expected: backup FILE HOST...)");
        int most = is("backup") ? MAX_SERVICE_HOSTS : is("replace") ? 7 : is("remove") ? 6 : 5;
        requireHosts(!hosts.isEmpty() && hosts.size() <= most, "1 to " + most);
    }

    /**
     * Builds the arguments. For add, remove and replace, the first hosts of the list are the one that leaves and the
     * one that joins.
     */
    private Arguments withRolesOfHosts() {
        boolean adds = is("add") && !options.containsKey(Option.SERVICES);
        requireHosts(!adds || hosts.size() >= 2, "NEW HOST...");
        requireHosts(!is("remove") || hosts.size() >= 2, "LOST HOST...");
        requireHosts(!is("replace") || hosts.size() >= 3, "LOST NEW OTHER...");
        Optional<String> lost = is("remove", "replace") ? Optional.of(hosts.remove(0)) : Optional.empty();
        Optional<String> added = adds || is("replace") ? Optional.of(hosts.remove(0)) : Optional.empty();
        added.ifPresent(hosts::add);
        return new Arguments(
                command,
                List.copyOf(operands),
                List.copyOf(hosts),
                lost,
                added,
                Map.copyOf(options),
                ServiceSettings.NONE);
    }

    private void requireHosts(boolean condition, String expected) {
        require(condition, command + ": " + hosts.size() + " hosts (expected: " + expected + ")");
    }

    private static void require(boolean condition, String refusal) {
        if (!condition) {
            throw CommandFailure.refused(refusal);
        }
    }
}
