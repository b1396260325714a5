// SPDX-License-Identifier: Apache-2.0
package dev.muster.hosts;

import dev.muster.host.control.ReleaseList;
import dev.muster.hosts.local.Prerequisite;
import dev.muster.planner.step.Message;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * The entry of the commands of {@code muster} that operate a service over ssh. Each method prints why it has failed, and returns an exit
 * code. For one command and one thread, apart from {@link #interrupt} and {@link #close}.
 */
public final class ServiceOperator implements AutoCloseable {
    private final Distribution distribution;
    private final String locale;
    private final ServiceTarget target;
    private final Terminal terminal;
    private final List<String> plan = new ArrayList<>();

    private volatile Optional<CommandConnections> session = Optional.empty();

    /**
     * How a change has ended.
     *
     * @param hosts what has happened on each host; none if the command has ended before it knew that
     * @param plan the steps of a dry run
     */
    public record Result(int code, List<Message.Outcome> hosts, List<String> plan) {}

    /**
     * Opens no connection yet.
     *
     * @param home the directory of the distribution
     * @param locale the user's LC_ALL
     * @param messages gets the progress and all problems, line by line, on any thread
     * @param questions tells whether the operator agrees
     */
    public ServiceOperator(
            Path home, String locale, ServiceTarget target, Consumer<String> messages, Predicate<String> questions) {
        this.distribution = new Distribution(home);
        this.locale = locale;
        this.target = target;
        this.terminal = new Terminal("", plan::add, text -> text.lines().forEach(messages), questions);
    }

    /** Runs a command with the certificates in the directory {@code tls}. */
    public Result change(ServiceCommand command, String tls, boolean isDryRun) {
        int code = CommandConnections.exitCode(terminal, () -> {
            Arguments arguments = new ServiceArguments(target, tls, isDryRun).of(command, System.in, terminal);
            new PlanRunner(arguments, terminal, distribution, connect(), false).run();
            return 0;
        });
        if (!terminal.outcomes().isEmpty()) {
            target.skipped().forEach(host -> terminal.record(new Message.Outcome(host, Message.Effect.SKIPPED, "")));
        }
        if (code == 0 && !target.skipped().isEmpty()) {
            terminal.say("skipped: " + String.join(" ", target.skipped())
                    + ". When these hosts answer, repeat this command without --skip");
        }
        return new Result(code, terminal.outcomes(), List.copyOf(plan));
    }

    /**
     * Passes on the lines of the logs with the name of their host, on any thread.
     *
     * @param options those of {@code muster keeper logs}
     */
    public int logs(List<String> options, BiConsumer<String, String> lines) {
        return CommandConnections.exitCode(terminal, () -> queries().logs(options, lines));
    }

    /** Passes on the releases of each host that answers, with its name. */
    public int history(BiConsumer<String, ReleaseList> releases) {
        return CommandConnections.exitCode(terminal, () -> queries().history(releases));
    }

    private ServiceQueries queries() throws IOException {
        return new ServiceQueries(target.hosts(), target.name(), connect(), terminal);
    }

    private HostCaller connect() throws IOException {
        CommandConnections opened = new CommandConnections(
                distribution,
                distribution.directory().resolve("bin/hosts"),
                locale,
                Prerequisite.programs(false),
                terminal);
        session = Optional.of(opened);
        return opened.hosts();
    }

    /** Reports a signal during a change, and closes the connections. */
    public void interrupt() {
        terminal.interrupt();
        close();
    }

    /** Returns whether a signal has ended the command, so that its result means nothing. */
    public boolean isInterrupted() {
        return terminal.isInterrupted();
    }

    /** Aborts the running calls without a message, and closes the connections. */
    @Override
    public void close() {
        terminal.mute();
        session.ifPresent(CommandConnections::close);
    }
}
