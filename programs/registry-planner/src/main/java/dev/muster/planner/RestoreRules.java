// SPDX-License-Identifier: Apache-2.0
package dev.muster.planner;

import java.util.List;

/** The rules for a start with a backup. It founds a new cluster, for which each node needs the same backup. Stateless. */
final class RestoreRules {
    private static final String MARK = "restore ";

    private RestoreRules() {}

    /**
     * Returns the marker that a host stores while this backup is being restored. A node converts the backup into
     * ordinary data when it starts, so after an interrupted run only the marker shows which backup that data came from.
     */
    static String mark(String checksum) {
        return MARK + checksum;
    }

    /** Whether the nodes start with a backup, from this command or from somebody else. */
    static boolean isWanted(Request request, Cluster cluster) {
        return request.backup().isPresent() || cluster.hosts().stream().anyMatch(Host::hasBackup);
    }

    static void validate(Request request, Cluster cluster, PlanBuilder plan) {
        List<Host> without =
                cluster.hosts().stream().filter(host -> !host.hasBackup()).toList();
        if (request.backup().isPresent()) {
            validate(mark(request.backup().get()), cluster, plan);
        } else if (request.command().bringsUp() && hasLostAllData(cluster) && !request.startEmpty()) {
            plan.problem(advice(request));
        } else if (request.startEmpty() && !cluster.isComplete()) {
            plan.problem(
                    String.join(" ", cluster.survey().absent().keySet())
                            + " may still have the data of the cluster (expected: all hosts answer before an empty cluster starts)");
        } else if (cluster.isNew() && isWanted(request, cluster) && !without.isEmpty()) {
            plan.problem(PlanBuilder.names(without)
                    + ": no restored backup in /var/lib/muster, as on other hosts (expected: on all, or on"
                    + " none); add --restore BACKUP");
        }
    }

    /** Whether all nodes have lost their data, and wait for a restore or for {@code --start-empty}. */
    static boolean hasLostAllData(Cluster cluster) {
        return cluster.isComplete() && hasLostAllData(cluster.hosts());
    }

    static boolean hasLostAllData(List<Host> hosts) {
        return hosts.stream().allMatch(RestoreRules::isEmpty) && hosts.stream().anyMatch(Host::isGuarded);
    }

    /** Says what to do when all nodes have lost their data. */
    static String advice(Request request) {
        return "all nodes have lost their data (expected: the data of the cluster). To restore a backup, such as the newest one"
                + " in /var/backups/muster of a host, run: " + request.setup()
                + " --restore BACKUP. To start an empty cluster, which may"
                + " issue unique numbers again, run: " + request.setup() + " --start-empty";
    }

    private static void validate(String mark, Cluster cluster, PlanBuilder plan) {
        // One marked host with data is enough: a run that was interrupted at its very end has removed only some
        // markers.
        boolean isFounded = cluster.hosts().stream()
                .anyMatch(host -> host.hasData() && host.mark().equals(mark));
        for (Host host : cluster.hosts()) {
            if (isEmpty(host) || host.mark().equals(mark)) {
                continue;
            }
            if (host.mark().startsWith(MARK)) {
                plan.problem(host
                        + ": /var/lib/muster has another backup, from an interrupted run (expected: the same backup, or an"
                        + " empty folder); to begin anew, run \"hosts.sh down\" and move the data away");
            } else if (!isFounded) {
                MembershipPlanner.requireNoData(host, plan);
            }
        }
        if (!cluster.isComplete() && cluster.hosts().stream().anyMatch(RestoreRules::isEmpty)) {
            plan.problem(String.join(" ", cluster.survey().absent().keySet())
                    + " may still have the data of the cluster (expected:"
                    + " all hosts answer, because each needs the backup); to restore without a host, move /etc/muster/muster.yaml away"
                    + " on the others, and name only those");
        }
    }

    private static boolean isEmpty(Host host) {
        return !host.hasData() && !host.hasBackup();
    }
}
