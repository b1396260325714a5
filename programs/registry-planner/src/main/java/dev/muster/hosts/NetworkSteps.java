// SPDX-License-Identifier: Apache-2.0
package dev.muster.hosts;

import dev.muster.hosts.request.HostQuery;
import dev.muster.hosts.ssh.Call;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/** Tests the connections between hosts, before any node starts. For one thread. */
final class NetworkSteps {
    private final StepContext context;
    private final PlannedCluster cluster;
    private List<String> listeners = List.of();

    NetworkSteps(StepContext context) {
        this.context = context;
        this.cluster = context.cluster();
    }

    /** Opens the client and Raft ports of nodes that do not run, until the end of {@link #testPorts}. */
    void listen(List<String> targets) {
        listeners = targets;
        HostAnswers answers = context.hosts().together(targets, host -> Call.of(new HostQuery.Listen(nodePorts(host))));
        context.terminal().refuse(answers.problems("its ports cannot be tested"));
    }

    private List<String> nodePorts(String host) {
        return List.of(cluster.seatOf(host).endpoint(), cluster.seatOf(host).raftEndpoint());
    }

    /** Tests that all hosts of nodes reach the targets, whose usual client port is the given one. */
    void testPorts(List<String> targets, int port) {
        List<String> endpoints =
                targets.stream().flatMap(host -> nodePorts(host).stream()).toList();
        List<String> problems = unreached(
                cluster.hosts(),
                endpoints,
                "(expected: each host can connect to ports " + port + " and " + (port + 1)
                        + " of each host); check the firewalls");
        // Closes the test listeners, because the nodes need their ports. A failure is harmless: a host closes them when
        // its connection ends.
        var _ = context.hosts().together(listeners, new HostQuery.StopListening());
        listeners = List.of();
        context.terminal().refuse(problems);
    }

    /** Tests that hosts for services reach these nodes. */
    void testClientPorts(List<String> targets, List<String> endpoints) {
        context.terminal()
                .refuse(unreached(targets, endpoints, "(expected: it reaches each node); check names and firewalls"));
    }

    private List<String> unreached(List<String> sources, List<String> endpoints, String advice) {
        HostAnswers answers = reach(sources, endpoints);
        List<String> problems = new ArrayList<>(answers.problems("its connections cannot be tested"));
        for (String host : sources) {
            answers.of(host)
                    .output()
                    .forEach(line ->
                            problems.add(host + ": cannot connect to " + line.replaceFirst(" ", ": ") + " " + advice));
        }
        return problems;
    }

    /**
     * Tests that all hosts of nodes reach the HTTP ports of the targets. A failure is only a warning, because the
     * cluster does not need these ports.
     */
    void testHttpPorts(List<String> targets) {
        List<String> endpoints = targets.stream()
                .map(host -> cluster.seatOf(host).httpEndpoint())
                .toList();
        HostAnswers answers = reach(cluster.hosts(), endpoints);
        for (String endpoint : endpoints) {
            String sources = cluster.hosts().stream()
                    .filter(host ->
                            answers.of(host).output().stream().anyMatch(line -> line.startsWith(endpoint + " ")))
                    .collect(Collectors.joining(" "));
            if (!sources.isEmpty()) {
                context.terminal()
                        .say(
                                endpoint + " cannot be reached from " + sources
                                        + " (expected: from all hosts, for metrics and the web console); check the firewalls, and the log of that node");
            }
        }
    }

    /** Each source prints "ENDPOINT REASON" for each endpoint that it cannot reach. */
    private HostAnswers reach(List<String> sources, List<String> endpoints) {
        return context.hosts().together(sources, new HostQuery.Reach(endpoints));
    }
}
