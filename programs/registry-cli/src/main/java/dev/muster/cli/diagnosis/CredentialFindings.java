// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli.diagnosis;

import dev.muster.cli.doctor.Finding;
import dev.muster.client.ExpiringCredentials;
import dev.muster.client.MusterClient;
import dev.muster.client.MusterException;
import dev.muster.client.NodeAnswer;
import dev.muster.client.NodeStatus;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Reports the clients whose certificate or token expires soon. All findings have the severity {@code NOTE}, which does not change the
 * exit code: the registry itself works correctly, and scripts rely on the exit code. Stateless.
 */
final class CredentialFindings {
    private static final String SUBJECT = "clients";

    private CredentialFindings() {}

    /** Asks the cluster for expiring credentials, and returns the findings. {@code nodes} are the nodes' answers to a status request. */
    static List<Finding> of(MusterClient client, List<NodeAnswer<NodeStatus>> nodes, Instant now) {
        Set<String> answering = nodes.stream()
                .flatMap(node -> node.answer().stream())
                .map(NodeStatus::node)
                .collect(Collectors.toSet());
        try {
            return of(client.access().expiring(), answering, now);
        } catch (MusterException e) {
            return List.of(unknown("the clients", e.detail()));
        }
    }

    /** Converts the expiring credentials to findings. Skips nodes that are not in {@code answering}, which have a finding already. */
    static List<Finding> of(ExpiringCredentials expiring, Set<String> answering, Instant now) {
        List<Finding> findings = new ArrayList<>();
        expiring.entries().forEach(entry -> findings.add(Finding.note(SUBJECT, problem(entry, now), remedy(entry))));
        if (expiring.omitted() > 0) {
            findings.add(Finding.note(
                    SUBJECT,
                    "certificates and tokens of clients that expire within 30 days and are not named here: at least "
                            + expiring.omitted(),
                    expiring.hidden()
                            ? "run 'muster doctor' with the credentials of an operator to see the names"
                            : "renew those that are named, and run this again"));
        }
        new TreeMap<>(expiring.unanswered()).forEach((node, problem) -> {
            if (answering.contains(node)) {
                findings.add(unknown("the clients of " + node, problem));
            }
        });
        return findings;
    }

    private static Finding unknown(String clients, String problem) {
        return Finding.note(
                SUBJECT,
                "the certificates and tokens of " + clients + " were not examined: " + problem,
                "run this again with valid credentials, when all nodes answer");
    }

    private static String problem(ExpiringCredentials.Entry entry, Instant now) {
        return "the " + entry.kind() + (entry.id().isEmpty() ? "" : " " + entry.id()) + " of " + entry.name()
                + (entry.expires().isBefore(now) ? " expired on " : " expires on ")
                + entry.expires().truncatedTo(ChronoUnit.SECONDS) + " (last used from " + entry.address() + " at "
                + entry.lastUsed().truncatedTo(ChronoUnit.SECONDS) + ")";
    }

    private static String remedy(ExpiringCredentials.Entry entry) {
        if (entry.shortLived()) {
            return "it counts as short-lived and raises no alert: replace it unless a program rotates it";
        }
        if (entry.id().isEmpty()) {
            return "renew it with 'hosts.sh renew', or with 'muster tls renew' and a copy of the new files";
        }
        return "give the client a new one ('muster access " + entry.kind() + "'), then run 'muster access revoke "
                + entry.name() + " " + entry.id() + "'";
    }
}
