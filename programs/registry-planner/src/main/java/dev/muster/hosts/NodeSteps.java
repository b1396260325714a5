// SPDX-License-Identifier: Apache-2.0
package dev.muster.hosts;

import dev.muster.hosts.local.NodeControl;
import dev.muster.hosts.request.HostChange;
import dev.muster.hosts.request.HostQuery;
import dev.muster.hosts.request.HostRequest;
import dev.muster.hosts.request.OperatorRequest;
import dev.muster.hosts.ssh.Answer;
import dev.muster.hosts.ssh.Call;
import dev.muster.planner.AnswerTopic;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** Configures, starts and stops nodes, and waits for the cluster. For one thread. */
final class NodeSteps {
    /**
     * The minimum time that each host gets to wait for a state of the cluster, even if the command's timeout has
     * already expired.
     */
    private static final long MIN_OBSERVATION_SECONDS = 20;

    private final StepContext context;
    private final HostCaller hosts;
    private final PlannedCluster cluster;
    private final Terminal terminal;
    private boolean hasStartedAnything;

    NodeSteps(StepContext context) {
        this.context = context;
        this.hosts = context.hosts();
        this.cluster = context.cluster();
        this.terminal = context.terminal();
    }

    void restore(List<String> targets, String mark) {
        Path backup = Path.of(context.arguments().find(Arguments.Option.RESTORE).orElseThrow());
        hosts.everywhere(targets, host -> new Call(new HostChange.RestoreBackup(mark), Call.Input.ofFile(backup)));
    }

    void configure(List<String> targets) {
        hosts.report(hosts.everywhere(targets, host -> Call.of(new HostChange.Configure(cluster.planOf(host)))));
    }

    void restart(List<String> targets) {
        hosts.report(restart(targets, false));
    }

    private HostAnswers restart(List<String> targets, boolean sparesListening) {
        return hosts.everywhere(
                targets, host -> Call.of(new HostChange.Restart(cluster.planOf(host), sparesListening)));
    }

    void start(List<String> targets) {
        hasStartedAnything =
                !hosts.everywhere(targets, new HostChange.Start()).report().isEmpty();
    }

    /**
     * Restarts the nodes that were not listening at the survey. A node that has opened its ports since then is left
     * running, and reported to the planner.
     */
    void restartIdle(List<String> targets) {
        restart(targets, true).byHost().forEach((host, answer) -> {
            if (answer.output().contains(NodeControl.SPARED)) {
                context.planning().answered(AnswerTopic.SPARED, host, List.of("listening"));
            } else {
                hosts.report(new HostAnswers(Map.of(host, answer)));
            }
        });
    }

    /** Stops the node of a host that has left. The cluster is complete without this step, so its failure is only reported. */
    void stop(String host) {
        HostAnswers answers = hosts.together(List.of(host), new HostChange.Stop());
        if (answers.failed().isEmpty()) {
            hosts.report(answers);
            terminal.say("the node on " + host + " is stopped; its data stays");
        } else {
            terminal.say(
                    answers.problems("not stopped").get(0) + ". When the cause is removed, run: hosts.sh down " + host);
        }
    }

    /** Stops the services of a host that has left. It loses its access anyway, so a failure is only reported. */
    void shutDown(String host) {
        Answer answer = hosts.ask(host, new HostChange.ShutDown());
        terminal.say(
                answer.hasFailed()
                        ? host + ": its services are not stopped: " + answer.errorText()
                        : "the services on " + host + " are drained and stopped; their files stay");
    }

    /** Asks one host after the other which nodes serve, until one names any. */
    void askOrder(List<String> targets) {
        for (String host : targets) {
            HostAnswers answers = hosts.together(List.of(host), new HostQuery.ListServing(cluster.endpoints()));
            context.record(AnswerTopic.ORDER, answers);
            if (!answers.report().isEmpty()) {
                return;
            }
        }
    }

    /** Like {@link #await}. If a keeper or a node was started, it also tests a registration. */
    void check(List<String> targets) {
        awaitAll(targets, hasStartedAnything ? "check" : "await");
    }

    /** Waits until all nodes are ready and have caught up, and the members are exactly the planned ones. */
    void await(List<String> targets) {
        awaitAll(targets, "await");
    }

    private void awaitAll(List<String> targets, String command) {
        if (!observe(targets, command)) {
            hosts.together(targets, new HostQuery.Explain()).byHost().forEach((host, answer) -> {
                terminal.say(host + ":");
                answer.output().forEach(terminal::printError);
            });
            throw new CommandFailure(
                    CommandFailure.INCOMPLETE,
                    "the cluster is not healthy; its nodes keep trying. When the cause is removed, run this command again");
        }
    }

    /** Waits until one of the targets sees a majority that serves without the node of this host. */
    void requireMajority(List<String> targets, String host, String node) {
        if (!observe(targets, "spare", "--node", node)) {
            throw new CommandFailure(
                    CommandFailure.INCOMPLETE,
                    host
                            + " is not restarted, because the other nodes are no majority that serves. When they serve, and the members are"
                            + " those in \"peers\", run this command again. To restart all nodes at the same time, which interrupts"
                            + " the service, add --at-once");
        }
    }

    /**
     * Waits for a state of the cluster, as a command of {@code muster tour} observes it on one of the targets. If a host cannot confirm it, the next one is asked, because the first may only lack a connection to a node.
     */
    private boolean observe(List<String> targets, String... command) {
        long deadline = System.nanoTime() + context.arguments().timeout().toNanos();
        for (String host : targets) {
            long seconds = Math.max(MIN_OBSERVATION_SECONDS, Math.round((deadline - System.nanoTime()) / 1e9));
            HostRequest request = new OperatorRequest.Observe(
                    cluster.operatorFor(host), cluster.endpoints(), cluster.nodes(), seconds, List.of(command));
            if (hosts.show(host, request) == 0) {
                return true;
            }
            terminal.say("this is what " + host + " sees");
        }
        return false;
    }
}
