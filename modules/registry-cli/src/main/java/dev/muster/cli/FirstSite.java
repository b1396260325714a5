// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli;

import dev.muster.backup.SiteContact;
import dev.muster.cli.output.NodeProblem;
import dev.muster.client.MusterClient;
import dev.muster.client.MusterException.Reason;
import dev.muster.client.NodeAnswer;
import dev.muster.client.NodeStatus;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The nodes of the site that a standby site replaces, and what they answered. Immutable.
 *
 * @param clusterId the cluster of the site
 * @param nodes one answer or failure for each known address
 */
record FirstSite(String clusterId, List<NodeAnswer<NodeStatus>> nodes) {
    /** Asks the endpoints that the user named, and the members that the backup knows. */
    static FirstSite ask(Context context, String clusterId, Optional<SiteContact> contact) {
        Settings settings = context.settings();
        Set<String> addresses = new LinkedHashSet<>();
        if (settings.endpoints().areNamed()) {
            addresses.addAll(settings.endpoints().addresses());
        }
        contact.ifPresent(last -> addresses.addAll(last.endpoints()));
        if (addresses.isEmpty()) {
            throw new CliException(
                    ExitCode.INVALID,
                    "the backup does not say where the nodes of the first site are (expected: --endpoints HOST:PORT,..."
                            + " with all of them)");
        }
        if (contact.filter(SiteContact::tls).isPresent() && settings.tls().isEmpty()) {
            throw new CliException(
                    ExitCode.INVALID,
                    "the nodes of the first site use TLS, so that they would not answer this command (expected: --cacert,"
                            + " --cert and --key, or their variables)");
        }
        return new FirstSite(
                clusterId,
                context.callWithClient((MusterClient client) -> client.cluster().status(List.copyOf(addresses))));
    }

    /** Refuses unless no node of the site answers. */
    void requireSilence() {
        List<String> answering = nodes.stream()
                .filter(this::isAnswering)
                .map(NodeAnswer::endpoint)
                .toList();
        if (!answering.isEmpty()) {
            throw new CliException(
                    ExitCode.REFUSED,
                    "the first site still answers at " + String.join(", ", answering)
                            + ", and two clusters would issue the same numbers (expected: no answer); stop its nodes, for"
                            + " example with 'hosts.sh down HOST...', or leave it in service");
        }
    }

    /** A host may have another use now. A node that has just started does not know its cluster yet. */
    private boolean isAnswering(NodeAnswer<NodeStatus> node) {
        return node.answer()
                .map(status ->
                        status.clusterId().isEmpty() || status.clusterId().equals(clusterId))
                .orElseGet(() -> node.failure()
                        .filter(failure -> failure.reason() != Reason.UNAVAILABLE)
                        .isPresent());
    }

    /** Returns a line for each address that says why it does not count as answering. */
    List<String> lines() {
        return nodes.stream()
                .map(node -> node.endpoint()
                        + (node.answer().isPresent()
                                ? " is a node of another cluster"
                                : " does not answer: " + NodeProblem.of(node)))
                .toList();
    }
}
