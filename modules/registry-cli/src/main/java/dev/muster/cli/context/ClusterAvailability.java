// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli.context;

import dev.muster.cli.output.NodeProblem;
import dev.muster.client.MusterClient;
import dev.muster.client.MusterException;
import dev.muster.client.NodeAnswer;
import dev.muster.client.NodeStatus;
import dev.muster.config.node.Endpoints;
import dev.muster.tls.CertificateExpiry;
import java.time.Instant;
import java.util.List;

/** Creates the error messages for a cluster that is unreachable or has no leader. Stateless. */
public final class ClusterAvailability {
    private ClusterAvailability() {}

    /** Finds out why a call was unavailable: no node is reachable, or the cluster has no leader. */
    static RuntimeException explainUnavailable(CommandSettings settings, MusterClient client, MusterException failure) {
        List<NodeAnswer<NodeStatus>> nodes = client.cluster().status();
        if (isUnreachable(nodes)) {
            return unreachable(settings, nodes);
        }
        return failure.fate() == MusterException.Fate.NOT_APPLIED
                ? new CliException(
                        ExitCode.UNREACHABLE,
                        failure.detail() + " [UNAVAILABLE]: see who leads with 'muster status', then try again",
                        failure)
                : failure;
    }

    /** Returns whether all endpoints were unreachable. */
    public static boolean isUnreachable(List<? extends NodeAnswer<?>> answers) {
        return answers.stream()
                .allMatch(answer -> answer.failure()
                        .filter(failure -> failure.reason() == MusterException.Reason.UNAVAILABLE)
                        .isPresent());
    }

    /** Fails if all endpoints were unreachable. */
    public static void requireReachable(CommandSettings settings, List<? extends NodeAnswer<?>> nodes) {
        if (isUnreachable(nodes)) {
            throw unreachable(settings, nodes);
        }
    }

    /** Returns the error for a cluster without a reachable node, with the problem of the first one. */
    private static CliException unreachable(CommandSettings settings, List<? extends NodeAnswer<?>> nodes) {
        Endpoints endpoints = settings.endpoints();
        NodeAnswer<?> first = nodes.get(0);
        return new CliException(
                ExitCode.UNREACHABLE,
                "cannot reach any of " + String.join(",", endpoints.addresses()) + " (" + endpoints.origin() + "): "
                        + settings.tls()
                                .flatMap(files -> CertificateExpiry.problem(files, Instant.now()))
                                .orElseGet(() -> NodeProblem.of(first))
                        + "; check that a node runs there, or name other endpoints with --endpoints HOST:PORT,...",
                first.failure().orElse(null));
    }
}
