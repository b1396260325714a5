// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli.cluster;

import dev.muster.cli.doctor.Finding;
import dev.muster.cli.output.NodeProblem;
import dev.muster.client.NodeAnswer;
import dev.muster.client.NodeStatus;
import dev.muster.reserved.NodeWarnings;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Finds the problems of a cluster in the status of its nodes. Pure functions. */
public final class ClusterHealth {
    private static final String CLUSTER = "cluster";
    private static final String OPEN_PORT =
            "open this port in the firewalls of both hosts and of the network between them";
    private static final String CLIENT_PORT_REMEDY = OPEN_PORT + ", and check that all use the same MTU";

    /**
     * The remedy for an unreachable Raft port. It mentions the MTU, because the port also counts as unreachable if only large packets are
     * lost.
     */
    private static final String RAFT_PORT_REMEDY = "correct the MTU if a warning names it, and otherwise " + OPEN_PORT;

    private ClusterHealth() {}

    /**
     * Returns one sentence for each problem. The list is empty if all nodes answer, serve and are not degraded, and a
     * leader is known.
     */
    public static List<String> problems(ClusterNodes cluster) {
        return Stream.concat(
                        cluster.withoutOutsiders().nodes().stream()
                                .filter(node -> node.answer().failure().isPresent())
                                .map(node -> node.label() + " does not answer: " + NodeProblem.of(node.answer())),
                        findings(cluster).stream().map(Finding::problem))
                .toList();
    }

    /** Returns the problems that the answers of the nodes show, with their remedies. Omits nodes that do not answer. */
    public static List<Finding> findings(ClusterNodes cluster) {
        List<NodeStatus> statuses = statuses(cluster);
        List<Finding> problems = new ArrayList<>();
        statuses.stream()
                .filter(status -> !status.ready())
                .forEach(status -> problems.add(Finding.problem(
                        status.node(),
                        status.node() + " does not serve" + reason(status),
                        "read the log of the node; it serves as soon as it hears a leader and has caught up")));
        statuses.stream()
                .filter(status -> !status.grey().isEmpty())
                .forEach(status -> problems.add(Finding.problem(
                        status.node(),
                        status.node() + " is grey: " + status.grey(),
                        "check the disk, the load and the network of its host")));
        statuses.forEach(status -> status.warnings().stream()
                .filter(warning -> warning.startsWith(NodeWarnings.REFUSES_WRITES))
                .forEach(warning -> problems.add(Finding.problem(
                        status.node(), status.node() + ": " + warning, "make room on the disk of at least one node"))));
        statuses.forEach(status -> status.unreachablePorts().stream()
                .filter(port -> hasAnswered(statuses, port.node()))
                .forEach(port -> problems.add(Finding.problem(
                        status.node(),
                        status.node() + " cannot reach " + port.node() + " at " + port.address()
                                + (port.raft() ? " (Raft)" : " (clients)"),
                        port.raft() ? RAFT_PORT_REMEDY : CLIENT_PORT_REMEDY))));
        if (statuses.stream().allMatch(status -> status.leader().isEmpty())) {
            problems.add(Finding.problem(
                    CLUSTER,
                    "no leader is known: writes wait until a majority of the nodes is running and connected",
                    "start the nodes that do not run; if a majority runs, repair the links between them"));
        }
        if (statuses.stream().map(NodeStatus::clusterId).distinct().count() > 1) {
            problems.add(Finding.problem(
                    CLUSTER,
                    "the endpoints belong to different clusters: name the nodes of one",
                    "correct `peers`, or --endpoints"));
        }
        return problems;
    }

    /** Returns one sentence for each condition that does not affect the cluster yet. */
    public static List<String> warnings(ClusterNodes cluster) {
        return statuses(cluster).stream()
                .flatMap(status -> status.warnings().stream()
                        .filter(warning -> !warning.startsWith(NodeWarnings.REFUSES_WRITES))
                        .map(warning -> status.node() + ": " + warning))
                .toList();
    }

    /** Names the endpoints that do not answer and are no members. Empty if there are none. */
    public static Optional<String> outsiders(ClusterNodes cluster) {
        String endpoints = cluster.outsiders().stream()
                .map(node -> node.answer().endpoint())
                .collect(Collectors.joining(", "));
        return endpoints.isEmpty()
                ? Optional.empty()
                : Optional.of("these endpoints do not answer, and are no members of the cluster: " + endpoints);
    }

    /** Describes how many further failures the cluster tolerates. Empty if the members are unknown. */
    static Optional<String> tolerance(ClusterNodes cluster) {
        if (cluster.members().isEmpty()) {
            return Optional.empty();
        }
        String serving = cluster.serving() + " of " + cluster.members().size() + " members serve";
        int spare = cluster.spare();
        if (spare < 0) {
            return Optional.of(serving + ", which is not a majority");
        }
        return Optional.of(serving + ": the cluster tolerates "
                + (spare == 0 ? "no further failure" : "the failure of " + spare + " more"));
    }

    private static List<NodeStatus> statuses(ClusterNodes cluster) {
        return cluster.answers().stream()
                .map(NodeAnswer::answer)
                .flatMap(Optional::stream)
                .toList();
    }

    /** Returns why the node is not ready. Falls back to its role if it reports no reason. */
    private static String reason(NodeStatus status) {
        return status.notReady().isEmpty()
                ? " (it is " + status.role().name().toLowerCase(Locale.ROOT)
                        + (status.leader().isEmpty() ? " and knows no leader)" : ")")
                : ": " + status.notReady();
    }

    /**
     * Returns whether the node answered. All other nodes report a node that is down as unreachable, which is not a
     * second problem.
     */
    private static boolean hasAnswered(List<NodeStatus> statuses, String node) {
        return statuses.stream().anyMatch(status -> status.node().equals(node));
    }
}
