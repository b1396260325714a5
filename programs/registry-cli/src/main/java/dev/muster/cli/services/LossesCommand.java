// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli.services;

import dev.muster.cli.context.CliException;
import dev.muster.cli.context.Context;
import dev.muster.cli.context.Converters.Target;
import dev.muster.cli.context.ExitCode;
import dev.muster.cli.output.FleetView;
import dev.muster.client.FleetAdmin.Loss;
import dev.muster.client.FleetAdmin.Report;
import dev.muster.client.InstanceKey;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code muster losses}: shows lost instances, and acknowledges them. */
@Command(name = "losses", header = "Shows lost instances, and acknowledges them.")
public final class LossesCommand {
    private static final String TARGET_HELP = "Only this service, or one instance of it.";
    private static final String HOST_HELP = "Only instances that had an endpoint at this host.";

    private final Context context;

    public LossesCommand(Context context) {
        this.context = context;
    }

    @Command(
            name = "ls",
            header = "Lists the lost instances, the newest first.",
            description = "An instance is lost if it has expired or crashed, and has not returned. A loss counts for "
                    + "a day, or for as long as it leaves its service without instances. "
                    + "Lists all namespaces, unless --namespace or a service is given.")
    int ls(
            @Parameters(paramLabel = "SERVICE[/ID]", arity = "0..1", description = TARGET_HELP) @Nullable Target target,
            @Option(names = "--host", paramLabel = "HOST", defaultValue = "", description = HOST_HELP) String host,
            @Option(names = "--all", description = "Includes losses that are acknowledged, or in maintenance.")
                    boolean all) {
        FleetView.losses(context.output(), find(target, host, all));
        return ExitCode.OK.number();
    }

    @Command(
            name = "acknowledge",
            header = "Marks losses as known, so that they no longer count.",
            description = "Acknowledges what 'muster losses ls' shows for the same service and host. "
                    + "Leaves those of services for which you lack the permission register. "
                    + "Exits with 4 if it left some, or if a named service or host has no loss, acknowledged or not. "
                    + "After a failure some may be acknowledged; run it again for the others.")
    int acknowledge(
            @Parameters(paramLabel = "SERVICE[/ID]", arity = "0..1", description = TARGET_HELP) @Nullable Target target,
            @Option(names = "--host", paramLabel = "HOST", defaultValue = "", description = HOST_HELP) String host,
            @Option(names = "--all", description = "All losses, or all of --namespace.") boolean all) {
        if (all == (target != null || !host.isEmpty())) {
            throw new CliException(ExitCode.INVALID, "say which losses (expected: a service or --host, or else --all)");
        }
        Report<Loss> report = find(target, host, false);
        boolean isUnknown = !all && report.entries().isEmpty() && report.gap().isEmpty();
        if (isUnknown && find(target, host, true).entries().isEmpty()) {
            throw new CliException(ExitCode.REFUSED, "found no such loss; 'muster losses ls' shows which there are");
        }
        List<Loss> permitted = report.entries().stream().filter(Loss::mayChange).toList();
        List<InstanceKey> keys = permitted.stream().map(Loss::key).toList();
        int count = context.callWithClient(client -> client.fleet().acknowledge(keys, report.position()));
        FleetView.acknowledged(context.output(), new Report<>(report.position(), permitted, report.gap()), count);
        int left = report.entries().size() - permitted.size();
        if (left > 0) {
            throw new CliException(
                    ExitCode.REFUSED,
                    "left " + left + (left == 1 ? " loss" : " losses")
                            + " for which you lack the permission register; 'muster losses ls' shows which");
        }
        return ExitCode.OK.number();
    }

    private Report<Loss> find(@Nullable Target target, String host, boolean withAcknowledged) {
        Target wanted = target == null ? new Target("", "") : target;
        return FleetReports.read(
                context,
                fleet -> fleet.losses(context.settings().namespace(), wanted.service(), host),
                loss -> (withAcknowledged || loss.acknowledgedBy().isEmpty())
                        && (wanted.id().isEmpty()
                                || wanted.id().equals(loss.key().id())));
    }
}
