// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli.context;

import dev.muster.cli.output.NodeProblem;
import dev.muster.client.MusterClient;
import dev.muster.client.MusterException;
import dev.muster.client.NodeAnswer;
import dev.muster.client.NodeStatus;
import dev.muster.client.UnreachablePort;
import dev.muster.config.node.Endpoints;
import dev.muster.host.DaemonThreads;
import dev.muster.tls.CertificateExpiry;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;
import javax.net.ssl.SSLHandshakeException;

/** Creates the error messages for a cluster that is unreachable or has no leader. Stateless. */
public final class ClusterAvailability {
    private ClusterAvailability() {}

    /** Finds out why a call was unavailable: no node is reachable, or the cluster has no leader. */
    static RuntimeException explainUnavailable(CommandSettings settings, MusterClient client, MusterException failure) {
        List<NodeAnswer<NodeStatus>> nodes = client.cluster().status();
        if (isUnreachable(nodes)) {
            return unreachable(settings, nodes);
        }
        if (failure.fate() != MusterException.Fate.NOT_APPLIED) {
            return failure;
        }
        return noLeader(nodes)
                .map(cause -> new CliException(
                        ExitCode.UNREACHABLE,
                        cause + " [UNAVAILABLE]; see with 'muster status' which nodes to start or reconnect",
                        new NoLeader(cause, failure)))
                .orElseGet(() -> new CliException(
                        ExitCode.UNREACHABLE,
                        failure.detail() + " [UNAVAILABLE]: see who leads with 'muster status', then try again",
                        failure));
    }

    /** Returns the error of a write with an unknown outcome, with an added cause if the nodes know no leader. The outcome stays unknown. */
    static MusterException explainUnknownOutcome(
            CommandSettings settings, MusterClient client, MusterException failure) {
        return askBriefly(settings, client.cluster()::status)
                .flatMap(ClusterAvailability::noLeader)
                .map(cause -> new MusterException(
                        failure.reason(), failure.fate(), failure.detail(), 0, new NoLeader(cause, failure)))
                .orElse(failure);
    }

    /** Returns the explanation that the cluster has no leader, if {@link #explainUnknownOutcome} has attached one to this error. */
    static Optional<String> missingLeader(MusterException failure) {
        return failure.getCause() instanceof NoLeader cause
                ? Optional.ofNullable(cause.getMessage())
                : Optional.empty();
    }

    /**
     * Returns a message if at least one node answers and none knows a leader; empty otherwise. A node cannot know whether the others
     * have a majority without it, so the message says only what one node sees.
     */
    private static Optional<String> noLeader(List<NodeAnswer<NodeStatus>> nodes) {
        List<NodeStatus> statuses =
                nodes.stream().flatMap(node -> node.answer().stream()).toList();
        if (statuses.isEmpty()
                || statuses.stream().anyMatch(status -> !status.leader().isEmpty())) {
            return Optional.empty();
        }
        NodeStatus status = statuses.get(0);
        List<String> unreachable = status.unreachablePorts().stream()
                .map(UnreachablePort::node)
                .distinct()
                .sorted()
                .toList();
        return Optional.of(
                unreachable.isEmpty()
                                || 2 * unreachable.size() < status.members().size()
                        ? "no leader is known, and an election needs a majority of the nodes"
                        : "no leader is known: " + status.node() + " has no majority, because it cannot reach "
                                + String.join(", ", unreachable));
    }

    /** Returns whether a command has failed only because no leader is known. A node answers then, so a local read would succeed. */
    public static boolean lacksOnlyALeader(CliException failure) {
        return failure.getCause() instanceof NoLeader;
    }

    /**
     * Fails if the TLS settings do not match the cluster's. Sessions, locks and streams would retry forever after such a mismatch, so
     * commands call this before they use one. Ignores any other problem, which the command reports itself, and waits at most a fifth
     * of the timeout.
     */
    public static void requireFittingTls(CommandSettings settings, MusterClient client) {
        try {
            var _ = askBriefly(settings, client.cluster()::members);
        } catch (CompletionException e) {
            if (e.getCause() instanceof MusterException failure && isTlsMismatch(failure)) {
                throw failure;
            }
        }
    }

    /** Makes a call that only improves an error message. Returns nothing after a fifth of the timeout, because a node may hang. */
    private static <T> Optional<T> askBriefly(CommandSettings settings, Supplier<T> call) {
        return CompletableFuture.supplyAsync(
                        () -> Optional.of(call.get()),
                        task -> DaemonThreads.named("muster-cause")
                                .newThread(task)
                                .start())
                .completeOnTimeout(Optional.empty(), settings.timeout().toMillis() / 5, TimeUnit.MILLISECONDS)
                .join();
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

    /** Returns the error for a cluster without a reachable node. Prefers to report a TLS mismatch, which is the most informative cause. */
    private static CliException unreachable(CommandSettings settings, List<? extends NodeAnswer<?>> nodes) {
        Endpoints endpoints = settings.endpoints();
        NodeAnswer<?> shown = nodes.stream()
                .<NodeAnswer<?>>map(node -> node)
                .filter(ClusterAvailability::isTlsMismatch)
                .findFirst()
                .orElse(nodes.get(0));
        return new CliException(
                ExitCode.UNREACHABLE,
                "cannot reach any of " + String.join(",", endpoints.addresses()) + " (" + endpoints.origin() + "): "
                        + settings.tls()
                                .flatMap(files -> CertificateExpiry.problem(files, Instant.now()))
                                .orElseGet(() -> NodeProblem.of(shown))
                        + (isTlsMismatch(shown)
                                ? ""
                                : "; check that a node runs there, or name other endpoints with --endpoints HOST:PORT,..."),
                shown.failure().orElse(null));
    }

    private static boolean isTlsMismatch(NodeAnswer<?> node) {
        return node.failure().filter(ClusterAvailability::isTlsMismatch).isPresent();
    }

    private static boolean isTlsMismatch(MusterException failure) {
        return Stream.<Throwable>iterate(failure, Objects::nonNull, Throwable::getCause)
                .anyMatch(SSLHandshakeException.class::isInstance);
    }

    /** The cause of a failure while nodes answer, and none of them knows a leader. */
    private static final class NoLeader extends Exception {
        private static final long serialVersionUID = 1L;

        NoLeader(String description, MusterException cause) {
            super(description, cause);
        }
    }
}
