// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli.cluster;

import dev.muster.cli.context.DevelopmentNode;
import dev.muster.cli.output.NodeRow;
import dev.muster.client.ClusterAdmin;
import dev.muster.client.Member;
import dev.muster.client.MusterException;
import dev.muster.client.NodeAnswer;
import dev.muster.client.NodeStatus;
import dev.muster.config.HostPort;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * All nodes of a cluster and their answers: the configured endpoints, and the other members that these nodes report.
 * Immutable.
 *
 * @param nodes the endpoints in their order, then the other members by name
 * @param members the members; empty if no node reported them
 */
public record ClusterNodes(List<NodeRow> nodes, List<Member> members) {
    /** Queries the endpoints, and then all members that are not among them. */
    static ClusterNodes query(ClusterAdmin cluster) {
        List<NodeAnswer<NodeStatus>> answers = new ArrayList<>(cluster.status());
        List<Member> members = members(answers);
        List<String> others =
                notAmong(answers, members).stream().map(Member::address).toList();
        if (!others.isEmpty()) {
            answers.addAll(cluster.status(others));
        }
        return of(answers, members).withoutOutsidersOfDevelopmentNode(cluster);
    }

    /** Queries only the endpoints. */
    public static ClusterNodes queryEndpoints(ClusterAdmin cluster) {
        List<NodeAnswer<NodeStatus>> answers = cluster.status();
        return of(answers, members(answers)).withoutOutsidersOfDevelopmentNode(cluster);
    }

    /** The default endpoints are those of three local nodes, but development mode never has the other two. */
    private ClusterNodes withoutOutsidersOfDevelopmentNode(ClusterAdmin cluster) {
        return members.size() == 1 && !outsiders().isEmpty() && DevelopmentNode.isAt(cluster)
                ? withoutOutsiders()
                : this;
    }

    /** Queries one node. Empty if it does not answer. */
    public static Optional<NodeStatus> queryOne(ClusterAdmin cluster, String address) {
        try {
            return Optional.of(cluster.status(address));
        } catch (MusterException unreachable) {
            return Optional.empty();
        }
    }

    private static ClusterNodes of(List<NodeAnswer<NodeStatus>> answers, List<Member> members) {
        return new ClusterNodes(
                answers.stream()
                        .map(node -> new NodeRow(name(node, members), node))
                        .toList(),
                members);
    }

    /** Returns the members that the newest answer names. */
    private static List<Member> members(List<NodeAnswer<NodeStatus>> answers) {
        return answers.stream()
                .flatMap(node -> node.answer().stream())
                .filter(status -> !status.members().isEmpty())
                .max(Comparator.comparingLong(NodeStatus::appliedIndex))
                .map(NodeStatus::members)
                .orElse(List.of());
    }

    private static List<Member> notAmong(List<NodeAnswer<NodeStatus>> answers, List<Member> members) {
        return members.stream()
                .filter(member -> answers.stream().noneMatch(node -> isSameNode(node, member)))
                .toList();
    }

    /** Returns the members that were not queried. */
    public List<Member> unqueried() {
        return notAmong(answers(), members);
    }

    /**
     * Returns the endpoints that do not answer and are not members, such as those of a standby site. Returns none while any member was
     * not queried, because each such endpoint could be another address of that member.
     */
    List<NodeRow> outsiders() {
        List<NodeRow> unnamed = nodes.stream()
                .filter(node -> node.answer().answer().isEmpty() && node.name().isEmpty())
                .toList();
        return unnamed.isEmpty() || members.isEmpty() || !unqueried().isEmpty() ? List.of() : unnamed;
    }

    /** Returns the nodes on which the health of the cluster depends. */
    public ClusterNodes withoutOutsiders() {
        List<NodeRow> outsiders = outsiders();
        return new ClusterNodes(
                nodes.stream().filter(node -> !outsiders.contains(node)).toList(), members);
    }

    /** Returns the answers of all nodes. */
    public List<NodeAnswer<NodeStatus>> answers() {
        return nodes.stream().map(NodeRow::answer).toList();
    }

    /**
     * Returns how many further members can fail before the cluster loses its majority. Empty if the members are
     * unknown.
     */
    public OptionalInt failuresTolerated() {
        return members.isEmpty() ? OptionalInt.empty() : OptionalInt.of(Math.max(0, spare()));
    }

    /** Returns the number of serving members above the majority. Negative if the serving members are not a majority. */
    int spare() {
        return serving() - (members.size() / 2 + 1);
    }

    /** Returns the number of members that serve. */
    int serving() {
        return (int) members.stream()
                .filter(member -> nodes.stream()
                        .map(NodeRow::answer)
                        .anyMatch(node -> isSameNode(node, member)
                                && node.answer().filter(NodeStatus::ready).isPresent()))
                .count();
    }

    private static String name(NodeAnswer<NodeStatus> node, List<Member> members) {
        return node.answer()
                .map(NodeStatus::node)
                .or(() -> members.stream()
                        .filter(member -> isSameNode(node, member))
                        .map(Member::node)
                        .findFirst())
                .orElse("");
    }

    /** Matches a node that answered by its name, and a silent node by its resolved address. */
    private static boolean isSameNode(NodeAnswer<NodeStatus> node, Member member) {
        return node.answer()
                .map(status -> status.node().equals(member.node()))
                .orElseGet(() -> isSameAddress(node.endpoint(), member.address()));
    }

    private static boolean isSameAddress(String endpoint, String address) {
        return endpoint.equals(address) || resolved(endpoint).equals(resolved(address));
    }

    private static String resolved(String endpoint) {
        HostPort address = HostPort.parse(endpoint);
        try {
            return new HostPort(InetAddress.getByName(address.host()).getHostAddress(), address.port()).toString();
        } catch (UnknownHostException e) {
            return endpoint;
        }
    }
}
