// SPDX-License-Identifier: Apache-2.0
package dev.muster.hosts;

import dev.muster.hosts.request.HostChange;
import dev.muster.hosts.request.HostQuery;
import dev.muster.hosts.ssh.Answer;
import java.util.Optional;

/** The commands that work without a plan, and so also where the hosts disagree about the cluster. */
record UnplannedCommands(Arguments arguments, Terminal terminal, HostCaller hosts) {
    /**
     * This and the next constant are the exit codes of {@code muster problems} if the host, or the nodes, run a release
     * without it.
     */
    private static final int UNKNOWN_COMMAND = 3;

    private static final int REFUSED_BY_NODE = 4;

    /**
     * The result of asking the nodes for their status.
     *
     * @param code the exit code
     * @param hasInventory whether the cluster may have hosts for services
     * @param host the host that has reached a node; empty if none has
     */
    record NodeStatus(int code, boolean hasInventory, Optional<String> host) {}

    /** Prints the status of the nodes, as the first host sees it that reaches any. */
    NodeStatus status() {
        HostAnswers answers = hosts.together(arguments.hosts(), new HostQuery.FindInventory());
        answers.problems("no answer").forEach(terminal::say);
        int code = CommandFailure.UNAVAILABLE;
        Optional<String> asked = Optional.empty();
        for (String host : arguments.hosts()) {
            if (code == CommandFailure.UNAVAILABLE && !answers.of(host).hasFailed()) {
                code = hosts.show(host, new HostQuery.Status());
                asked = Optional.of(host);
            }
        }
        return new NodeStatus(
                code == 0 && !answers.failed().isEmpty() ? CommandFailure.INCOMPLETE : code,
                answers.byHost().values().stream()
                        .anyMatch(answer -> answer.output().contains("inventory")),
                code == CommandFailure.UNAVAILABLE ? Optional.empty() : asked);
    }

    /** Prints the open problems to standard error, because scripts read the standard output. Returns the exit code. */
    int problems(String host) {
        Answer answer = hosts.ask(host, new HostQuery.ListProblems());
        answer.output().forEach(terminal::say);
        if (answer.code() == UNKNOWN_COMMAND || answer.code() == REFUSED_BY_NODE) {
            terminal.say("units and services were not examined (expected: release 0.8.0 or newer on " + host
                    + " and the nodes, and a keeper that may read)");
            return 0;
        }
        if (answer.hasFailed() && answer.output().isEmpty()) {
            terminal.say("the open problems are unknown: " + answer.errorText());
        }
        return answer.hasFailed() ? CommandFailure.INCOMPLETE : 0;
    }

    void down() {
        if (arguments.has(Arguments.Option.DRY_RUN)) {
            terminal.print("stop the node, and the keeper if it keeps nothing else, on "
                    + String.join(" ", arguments.hosts()));
            return;
        }
        HostAnswers answers = hosts.together(arguments.hosts(), new HostChange.Stop());
        hosts.report(answers);
        answers.problems("not stopped").forEach(terminal::say);
        if (!answers.failed().isEmpty()) {
            throw CommandFailure.reported(CommandFailure.FAILED);
        }
        terminal.say(arguments.hosts().size() + " nodes are stopped; their data stays in /var/lib/muster");
    }
}
