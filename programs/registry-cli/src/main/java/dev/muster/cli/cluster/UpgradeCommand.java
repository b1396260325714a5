// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli.cluster;

import dev.muster.cli.backup.RegisteredBackups;
import dev.muster.cli.context.ClusterAvailability;
import dev.muster.cli.context.Context;
import dev.muster.cli.context.ExitCode;
import dev.muster.cli.output.BackupReport;
import dev.muster.cli.output.BackupView;
import dev.muster.cli.output.JsonFields;
import dev.muster.cli.output.Output;
import dev.muster.cli.output.UpgradeStep;
import dev.muster.cli.output.UpgradeView;
import dev.muster.client.MusterClient;
import dev.muster.reserved.FeatureLevels;
import java.time.Instant;
import java.util.List;
import picocli.CommandLine.Command;

/** {@code muster upgrade}: plans and completes the upgrade of a cluster. */
@Command(name = "upgrade", header = "Plans and completes the upgrade of the cluster to a newer release.")
public final class UpgradeCommand {
    private final Context context;

    public UpgradeCommand(Context context) {
        this.context = context;
    }

    @Command(
            name = "plan",
            header = "Shows the order for an upgrade, and what prevents it now.",
            description = {
                "Changes nothing. Shows the release of each node, the active feature level and the highest one that the "
                        + "node supports, and when to upgrade it: the leader last. Nodes without a number in ORDER run "
                        + "the newest release already.",
                "Exits with 0 if the next node can be upgraded now, with 2 if no node is reachable, and otherwise "
                        + "with 5. A cluster of several nodes can be upgraded node by node only from the previous release, and "
                        + "only after 'muster upgrade finish' for that release."
            })
    int plan() {
        return context.withClient(this::show).number();
    }

    private ExitCode show(MusterClient client) {
        ClusterNodes cluster = ClusterNodes.query(client.cluster()).withoutOutsiders();
        ClusterAvailability.requireReachable(context.settings(), cluster.answers());
        List<BackupReport> backups = RegisteredBackups.reports(client, cluster.answers(), Instant.now())
                .known();
        List<UpgradeStep> steps = UpgradePlan.steps(cluster);
        List<String> problems = UpgradePlan.problems(cluster);
        List<String> warnings = UpgradePlan.warnings(cluster, backups);
        String finish = UpgradePlan.finish(cluster.answers());
        Output output = context.output();
        output.list(
                UpgradeView.COLUMNS,
                steps,
                () -> UpgradeView.document(
                        steps,
                        problems,
                        warnings,
                        UpgradeHint.hint(cluster.answers()).isPresent(),
                        finish));
        output.printMessage(finish);
        warnings.forEach(warning -> output.printMessage("warning: " + warning));
        problems.forEach(problem -> output.printMessage("do not upgrade now: " + problem));
        return problems.isEmpty() ? ExitCode.OK : ExitCode.NOT_HEALTHY;
    }

    @Command(
            name = "finish",
            header = "Activates the features of the new release after all nodes run it.",
            description = {
                "Raises the feature level of the cluster to the highest level that the leader supports. "
                        + "Refused without any change unless every member answers and supports that level: see "
                        + "LEVEL and SUPPORTS in 'muster status'.",
                "Before this, each node can return to the previous release. Afterwards it cannot."
            })
    int finish() {
        return context.run(client -> {
            int level = client.cluster().finishUpgrade();
            context.output()
                    .result(
                            "feature level " + level + " is active",
                            List.of(Integer.toString(level)),
                            () -> new JsonFields().number("featureLevel", level).toObject());
            if (level > FeatureLevels.FLOOR) {
                context.output()
                        .printMessage("the restore of an older backup returns to its feature level: "
                                + BackupView.NEW_BACKUP);
            }
        });
    }
}
