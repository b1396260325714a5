// SPDX-License-Identifier: Apache-2.0
package dev.muster.hosts;

import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/** The entry of {@code hosts.sh}. */
public final class Main {
    private final Terminal terminal;
    private final Distribution distribution;
    private final Path scripts;
    private final String locale;
    private volatile boolean hasEnded;

    private Main(Terminal terminal, Distribution distribution, Path scripts, String locale) {
        this.terminal = terminal;
        this.distribution = distribution;
        this.scripts = scripts;
        this.locale = locale;
    }

    /**
     * Runs a command. The script passes the distribution, the directory with the help and the start script, the user's LC_ALL, and then
     * the arguments of the user.
     */
    public static void main(String[] words) {
        Terminal terminal = new Terminal(utf8(FileDescriptor.out), utf8(FileDescriptor.err));
        Main main = new Main(terminal, new Distribution(Path.of(words[0])), Path.of(words[1]), words[2]);
        int code = CommandConnections.exitCode(
                terminal, () -> main.run(List.of(words).subList(3, words.length)));
        main.hasEnded = true;
        // After a signal, the JVM exits with the code for that signal.
        if (!terminal.isInterrupted()) {
            System.exit(code);
        }
    }

    private static PrintStream utf8(FileDescriptor descriptor) {
        return new PrintStream(new FileOutputStream(descriptor), true, StandardCharsets.UTF_8);
    }

    private int run(List<String> words) throws IOException, InterruptedException {
        List<String> usage = Files.readAllLines(scripts.resolve("usage.txt"));
        Optional<Arguments> arguments = ArgumentParser.parse(words, () -> usage.forEach(terminal::printError));
        if (arguments.isEmpty()) {
            usage.forEach(terminal::print);
            return 0;
        }
        boolean createsCaches = createsCaches();
        CommandConnections session = new CommandConnections(
                distribution, scripts, locale, arguments.get().prerequisites(), terminal);
        // The hook also runs after SIGINT and SIGTERM.
        Runtime.getRuntime().addShutdownHook(new Thread(() -> {
            if (!hasEnded) {
                terminal.interrupt();
            }
            session.close();
        }));
        HostCaller hosts = session.hosts();
        CommandConnections.Work planned = () -> {
            new PlanRunner(arguments.get(), terminal, distribution, hosts, createsCaches).run();
            return 0;
        };
        UnplannedCommands simple = new UnplannedCommands(arguments.get(), terminal, hosts);
        return switch (arguments.get().command()) {
            case "status" -> {
                UnplannedCommands.NodeStatus nodes = simple.status();
                int services = nodes.hasInventory() ? CommandConnections.exitCode(terminal, planned) : 0;
                int problems = nodes.host().map(simple::problems).orElse(0);
                yield nodes.code() != 0 ? nodes.code() : services != 0 ? services : problems;
            }
            case "backup" ->
                new BackupFetch(hosts, terminal, distribution)
                        .run(
                                arguments.get().hosts(),
                                Path.of(arguments.get().operands().getFirst()),
                                arguments.get().has(Arguments.Option.DRY_RUN));
            case "down" -> {
                simple.down();
                yield 0;
            }
            default -> planned.run();
        };
    }

    private static boolean createsCaches() {
        String value = Objects.requireNonNullElse(System.getenv("MUSTER_AOT_CACHE"), "");
        if (!value.matches("on|off|")) {
            throw CommandFailure.refused("MUSTER_AOT_CACHE: " + value + " (expected: on or off)");
        }
        return !value.equals("off");
    }
}
