// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli.standby;

import dev.muster.backup.SiteContact;
import dev.muster.cli.context.CliException;
import dev.muster.cli.context.CommandSettings;
import dev.muster.cli.context.Context;
import dev.muster.cli.context.ExitCode;
import dev.muster.cli.output.NodeProblem;
import dev.muster.client.MusterException.Reason;
import dev.muster.client.NodeAnswer;
import dev.muster.client.NodeStatus;
import dev.muster.config.HostPort;
import dev.muster.host.PortProbe;
import java.net.InetAddress;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * The nodes of the site that a standby site replaces, and what they answered. Immutable.
 *
 * @param nodes one entry for each known address
 */
record PrimarySiteProbe(List<Node> nodes) {
    /** What is known about an address. */
    enum State {
        /** A node of the first site runs. */
        RUNS(" is a node of the first site"),
        /** Something answers, and may be such a node. */
        UNIDENTIFIED(" answers, but does not say which cluster it is: "),
        NOT_ASKED(" could not be asked: "),
        SILENT(" does not answer: "),
        OTHER_CLUSTER(" is a node of another cluster"),
        /** Unidentified or not asked, but the operator has confirmed with {@code --lost} that no node runs there. */
        LOST(" is lost, as --lost says: ");

        private final String words;

        State(String words) {
            this.words = words;
        }
    }

    /**
     * An address of the site.
     *
     * @param problem why it did not tell its status; empty if it did
     */
    record Node(String address, State state, String problem) {
        String line() {
            return address + state.words + problem;
        }
    }

    /**
     * Asks the endpoints that the user named, and the members that the backup knows.
     *
     * @param lost the addresses at which the operator has made sure that no node of the site runs
     */
    static PrimarySiteProbe ask(Context context, String clusterId, Optional<SiteContact> contact, List<String> lost) {
        CommandSettings settings = context.settings();
        Set<String> addresses = new LinkedHashSet<>();
        if (settings.endpoints().areNamed()) {
            addresses.addAll(settings.endpoints().addresses());
        }
        contact.ifPresent(last -> addresses.addAll(last.endpoints()));
        if (addresses.isEmpty()) {
            throw CliException.invalid(
                    "the backup does not say where the nodes of the first site are",
                    "--endpoints HOST:PORT,... with all of them");
        }
        if (contact.filter(SiteContact::tls).isPresent() && settings.tls().isEmpty()) {
            throw CliException.invalid(
                    "the nodes of the first site use TLS, so that they would not answer this command",
                    "--cacert, --cert and --key, or their variables");
        }
        for (String address : lost) {
            if (!addresses.contains(address)) {
                throw CliException.invalid("--lost: " + address, "one of " + String.join(", ", addresses));
            }
        }
        List<NodeAnswer<NodeStatus>> answers =
                context.callWithClient(client -> client.cluster().status(List.copyOf(addresses)));
        return of(clusterId, answers, lost, new PortProbe(settings.timeout(), InetAddress::getAllByName));
    }

    /** Classifies the answers. Probes in parallel all addresses that seem not to have answered. */
    static PrimarySiteProbe of(
            String clusterId, List<NodeAnswer<NodeStatus>> answers, List<String> lost, PortProbe probe) {
        List<CompletableFuture<Node>> nodes = answers.stream()
                .map(node -> CompletableFuture.supplyAsync(
                        () -> new Node(node.endpoint(), state(clusterId, node, lost, probe), NodeProblem.of(node)),
                        task -> new Thread(task, "first-site").start()))
                .toList();
        return new PrimarySiteProbe(nodes.stream().map(CompletableFuture::join).toList());
    }

    private static State state(String clusterId, NodeAnswer<NodeStatus> node, List<String> lost, PortProbe probe) {
        if (node.answer().isPresent()) {
            // Compares the cluster id, because the host may have been reused. A node that has just started has no id
            // yet, and counts as running.
            String cluster = node.answer().get().clusterId();
            return cluster.isEmpty() || cluster.equals(clusterId) ? State.RUNS : State.OTHER_CLUSTER;
        }
        if (lost.contains(node.endpoint())) {
            return State.LOST;
        }
        if (node.failure().orElseThrow().reason() != Reason.UNAVAILABLE) {
            return State.UNIDENTIFIED;
        }
        // Probes the port, because the client also reports UNAVAILABLE for a failed handshake or an unresolvable name.
        return switch (probe.probe(HostPort.parse(node.endpoint()))) {
            case SILENT -> State.SILENT;
            case NOT_ASKED -> State.NOT_ASKED;
            case ANSWERS -> State.UNIDENTIFIED;
        };
    }

    /** Throws unless it is known for each address that no node of the replaced site runs there. */
    void requireSilence() {
        List<Node> running = nodesIn(Set.of(State.RUNS));
        if (!running.isEmpty()) {
            throw new CliException(
                    ExitCode.REFUSED,
                    "the first site still answers at " + join(running, Node::address, ", ")
                            + ", and two clusters would issue the same numbers (expected: no answer); stop its nodes, for"
                            + " example with 'hosts.sh down HOST...', or leave it in service");
        }
        List<Node> doubtful = nodesIn(Set.of(State.UNIDENTIFIED, State.NOT_ASKED));
        if (!doubtful.isEmpty()) {
            throw new CliException(
                    ExitCode.REFUSED,
                    "the first site may still run (expected: a refused connection or a timeout at each address): "
                            + join(doubtful, Node::line, "; ")
                            + "; repair what keeps this command from asking, such as old files in --cacert, --cert and"
                            + " --key, or make sure that no node of the first site runs there and add --lost "
                            + join(doubtful, Node::address, ","));
        }
    }

    /** Returns a line for each address that says why it does not count as answering. */
    List<String> lines() {
        return nodes.stream().map(Node::line).toList();
    }

    private List<Node> nodesIn(Set<State> states) {
        return nodes.stream().filter(node -> states.contains(node.state())).toList();
    }

    private static String join(List<Node> nodes, Function<Node, String> text, String separator) {
        return nodes.stream().map(text).collect(Collectors.joining(separator));
    }
}
