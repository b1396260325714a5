// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.health;

import dev.muster.server.problem.Causes;
import dev.muster.server.problem.ProblemList;
import dev.muster.v1.Problem;
import dev.muster.v1.ProblemKind;
import dev.muster.v1.Severity;
import dev.muster.v1.UnreachablePort;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** Collects the results of one run of a node's health checks as typed problems. Not thread-safe. */
public final class NodeProblems {
    private static final String READ_LOG = "read the log of the node";

    private final String self;
    private final long nowMillis;
    private final Map<String, Long> earlierStarts;
    private final List<Problem> found = new ArrayList<>();

    /** Creates an empty collection. A problem that is also among the {@code earlier} ones will keep its original start time. */
    NodeProblems(String self, List<Problem> earlier, long nowMillis) {
        this.self = self;
        this.nowMillis = nowMillis;
        this.earlierStarts =
                earlier.stream().collect(Collectors.toMap(Problem::getId, Problem::getSinceMillis, Math::min));
    }

    /** Returns the id that all nodes give to the problem of a node that does not work. */
    public static String idOf(String node) {
        return "node/" + node;
    }

    void addUnreachable(List<UnreachablePort> ports) {
        for (UnreachablePort port : ports) {
            add(
                    own(idOf(port.getNode()), ProblemKind.PROBLEM_KIND_NODE_UNREACHABLE, Severity.SEVERITY_CRITICAL)
                            .setNode(port.getNode())
                            .setText("node " + port.getNode() + " does not answer " + self + " at " + port.getAddress()
                                    + (port.getRaft() ? " (Raft)" : ""))
                            .setRemedy(
                                    "start the node or its host; if both run, check the firewalls and the network; see 'muster status'"));
        }
    }

    /** Adds why this node does not serve, or is degraded. */
    void addNotServing(Optional<String> notReady, String degraded) {
        if (notReady.isPresent() || !degraded.isEmpty()) {
            add(own(idOf(self), ProblemKind.PROBLEM_KIND_NODE_NOT_SERVING, Severity.SEVERITY_CRITICAL)
                    .setText("node " + self
                            + notReady.map(reason -> " does not serve: " + reason)
                                    .orElse(" is degraded: " + degraded))
                    .setRemedy("see 'muster status', and check the disk, the load and the network of its host"));
        }
    }

    void add(CheckWarnings warnings) {
        ProblemKind kind = warnings.kind();
        Severity severity =
                kind == ProblemKind.PROBLEM_KIND_WRITES_FAIL ? Severity.SEVERITY_CRITICAL : Severity.SEVERITY_WARNING;
        // Quota and access concern the whole cluster. Their ids name no node, so that they stay the same when the
        // leader changes.
        boolean isOwn =
                kind != ProblemKind.PROBLEM_KIND_QUOTA && !warnings.check().equals(Causes.ACCESS);
        for (int index = 0; index < warnings.texts().size(); index++) {
            String[] parts = warnings.texts().get(index).split("; ", 2);
            add(own((isOwn ? idOf(self) + "/" : "") + warnings.check() + "/" + index, kind, severity)
                    .setNode(isOwn ? self : "")
                    .setCause(isOwn ? Causes.REGISTRY : warnings.check())
                    .setText((isOwn ? "node " + self + ": " : "") + parts[0])
                    .setRemedy(parts.length == 2 ? parts[1] : READ_LOG));
        }
    }

    private Problem.Builder own(String id, ProblemKind kind, Severity severity) {
        return ProblemList.problem(id, kind, severity, Causes.REGISTRY).setNode(self);
    }

    private void add(Problem.Builder problem) {
        found.add(problem.setSinceMillis(earlierStarts.getOrDefault(problem.getId(), nowMillis))
                .build());
    }

    List<Problem> list() {
        return List.copyOf(found);
    }
}
