// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli.cluster;

import dev.muster.cli.output.BackupReport;
import dev.muster.cli.output.NodeRow;
import dev.muster.cli.output.UpgradeStep;
import dev.muster.client.NodeAnswer;
import dev.muster.client.NodeRole;
import dev.muster.client.NodeStatus;
import dev.muster.config.system.RollingUpgrade;
import java.lang.module.ModuleDescriptor.Version;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Decides in which order the nodes of a cluster are upgraded, and whether that is possible now. Pure functions of the status
 * of the nodes.
 */
final class UpgradePlan {
    /** The smallest cluster that serves while one of its nodes restarts. */
    private static final int LEAST_WITH_SPARE = 3;

    private UpgradePlan() {}

    /**
     * Returns the nodes in the order of their upgrade: first those that already run the newest release, then the others, the leader
     * last.
     */
    static List<UpgradeStep> steps(ClusterNodes cluster) {
        Optional<Version> newest =
                cluster.nodes().stream().flatMap(node -> version(node).stream()).max(Comparator.naturalOrder());
        boolean mixed = cluster.nodes().stream()
                        .flatMap(node -> version(node).stream())
                        .distinct()
                        .count()
                > 1;
        List<NodeRow> ordered = cluster.nodes().stream()
                .sorted(Comparator.comparing(UpgradePlan::isLeader).thenComparing(NodeRow::name))
                .toList();
        List<UpgradeStep> steps = new ArrayList<>();
        List<NodeRow> pending = new ArrayList<>();
        for (NodeRow node : ordered) {
            if (mixed && version(node).equals(newest)) {
                steps.add(new UpgradeStep(0, node));
            } else {
                pending.add(node);
            }
        }
        for (int i = 0; i < pending.size(); i++) {
            steps.add(new UpgradeStep(i + 1, pending.get(i)));
        }
        return steps;
    }

    /** Returns one sentence for each condition because of which no node may be stopped now. */
    static List<String> problems(ClusterNodes cluster) {
        List<String> problems = new ArrayList<>(ClusterHealth.problems(cluster));
        int members = cluster.members().size();
        if (members >= LEAST_WITH_SPARE && cluster.spare() < 1) {
            problems.add("no majority would be left while a node restarts: " + cluster.serving() + " of " + members
                    + " members serve (expected: at least " + (members / 2 + 2) + ")");
        }
        // A single node is always restarted at once.
        if (members != 1) {
            tooOld(cluster).ifPresent(problems::add);
        }
        return problems;
    }

    /** Judges the nodes that answer. Each other node is a problem of its own. */
    private static Optional<String> tooOld(ClusterNodes cluster) {
        List<NodeStatus> statuses = cluster.answers().stream()
                .flatMap(node -> node.answer().stream())
                .toList();
        return RollingUpgrade.obstacle(
                statuses.stream().collect(Collectors.toMap(NodeStatus::node, NodeStatus::version, (first, _) -> first)),
                statuses.stream().mapToInt(NodeStatus::featureLevel).max().orElse(0),
                "add --at-once to 'hosts.sh restart' or 'pods.sh restart'");
    }

    /** Returns one sentence for each condition that the operator should know before the upgrade. */
    static List<String> warnings(ClusterNodes cluster, List<BackupReport> backups) {
        List<String> warnings = new ArrayList<>();
        if (backups.stream().noneMatch(BackupReport::isRecent)) {
            warnings.add("no recent backup is known: save one with 'muster backup save before.backup'");
        }
        int members = cluster.members().size();
        if (members == 0) {
            warnings.add("the members are unknown: name all nodes with --endpoints");
        } else if (members < LEAST_WITH_SPARE) {
            warnings.add("a cluster of " + members + " does not serve while a node restarts");
        }
        return warnings;
    }

    /** Returns a sentence that says that {@code muster upgrade finish} is possible, or what it still waits for. */
    static String finish(List<NodeAnswer<NodeStatus>> nodes) {
        return UpgradeHint.hint(nodes).orElseGet(() -> waiting(nodes));
    }

    private static String waiting(List<NodeAnswer<NodeStatus>> nodes) {
        String silent = nodes.stream()
                .filter(node -> node.answer().isEmpty())
                .map(NodeAnswer::endpoint)
                .collect(Collectors.joining(", "));
        if (!silent.isEmpty()) {
            return "'muster upgrade finish' waits for an answer of " + silent;
        }
        List<NodeStatus> statuses =
                nodes.stream().flatMap(node -> node.answer().stream()).toList();
        int highest = statuses.stream()
                .mapToInt(NodeStatus::supportedFeatureLevel)
                .max()
                .orElse(0);
        String old = statuses.stream()
                .filter(status -> status.supportedFeatureLevel() < highest)
                .map(NodeStatus::node)
                .collect(Collectors.joining(", "));
        return old.isEmpty()
                ? "feature level " + highest + " is active, the highest that these nodes support"
                : "'muster upgrade finish' waits for the upgrade of " + old
                        + " to a release that supports feature level " + highest;
    }

    private static boolean isLeader(NodeRow node) {
        return node.answer()
                .answer()
                .filter(status -> status.role() == NodeRole.LEADER)
                .isPresent();
    }

    /** Returns the version of the node; empty if it did not answer or the version is not numeric, and so cannot be compared. */
    private static Optional<Version> version(NodeRow node) {
        return node.answer()
                .answer()
                .map(NodeStatus::version)
                .filter(version -> version.matches("[0-9]+(\\.[0-9A-Za-z-]+)*"))
                .map(Version::parse);
    }
}
