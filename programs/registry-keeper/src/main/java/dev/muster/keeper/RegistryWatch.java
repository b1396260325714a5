// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper;

import dev.muster.client.ClusterAdmin;
import dev.muster.client.MusterException;
import dev.muster.client.NodeAnswer;
import dev.muster.client.NodeStatus;
import dev.muster.host.DaemonThreads;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects that no node of the registry serves. Units continue to run, but changes of their registrations are delayed.
 * Polls the node that served last, and all nodes only if that one does not serve. Uses its own thread.
 */
final class RegistryWatch implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(RegistryWatch.class);
    private static final Duration PERIOD = Duration.ofSeconds(5);

    private final ClusterAdmin cluster;
    private final ScheduledExecutorService thread =
            Executors.newSingleThreadScheduledExecutor(DaemonThreads.named("muster-registry-watch"));
    /** The node that served last. Confined to the polling thread, which is also the only writer of {@link #problem}. */
    private Optional<String> servingEndpoint = Optional.empty();

    private volatile String problem = "";

    /** Starts polling. */
    RegistryWatch(ClusterAdmin cluster) {
        this.cluster = cluster;
        var _ = thread.scheduleWithFixedDelay(this::check, 0, PERIOD.toMillis(), TimeUnit.MILLISECONDS);
    }

    /** A description of the failure with the result of each endpoint; empty while a node serves. Thread-safe. */
    String problem() {
        return problem;
    }

    @Override
    public void close() {
        thread.shutdownNow();
    }

    private void check() {
        if (servingEndpoint.filter(this::isServing).isPresent()) {
            return;
        }
        List<NodeAnswer<NodeStatus>> answers = cluster.status();
        servingEndpoint = answers.stream()
                .filter(each -> each.answer().filter(NodeStatus::ready).isPresent())
                .map(NodeAnswer::endpoint)
                .findFirst();
        String found = servingEndpoint.isPresent() ? "" : describe(answers);
        if (problem.isEmpty() && !found.isEmpty()) {
            LOG.warn("{}", found);
        } else if (found.isEmpty() && !problem.isEmpty()) {
            LOG.info("the registry serves again at {}", servingEndpoint.orElse(""));
        }
        problem = found;
    }

    private boolean isServing(String endpoint) {
        try {
            return cluster.status(endpoint).ready();
        } catch (MusterException e) {
            LOG.debug("endpoint {} does not respond", endpoint, e);
            return false;
        }
    }

    private static String describe(List<NodeAnswer<NodeStatus>> answers) {
        return answers.stream()
                .map(each -> describe(
                        each.endpoint(),
                        each.failure().map(MusterException::detail).orElse("answers, but is not ready")))
                .collect(Collectors.joining(
                        ", ",
                        "no node of the registry serves, so changes of registrations are delayed; tried: ",
                        "; set --endpoints or MUSTER_ENDPOINTS of the keeper if these are not the nodes"));
    }

    /** Prefixes a message with its endpoint, unless it starts with it already, as connection errors do. */
    private static String describe(String endpoint, String what) {
        return what.startsWith(endpoint) ? what : endpoint + ": " + what;
    }
}
