// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli.services;

import dev.muster.cli.context.Context;
import dev.muster.cli.context.ExitCode;
import dev.muster.cli.output.FleetView;
import dev.muster.client.Consistency;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code muster hosts}: shows the hosts on which instances run. */
@Command(name = "hosts", header = "Shows the hosts on which instances run.")
public final class HostsCommand {
    private final Context context;

    public HostsCommand(Context context) {
        this.context = context;
    }

    @Command(
            name = "ls",
            header = "Lists hosts with their instances and losses, the worst first.",
            description = {
                "Counts all namespaces, unless --namespace is given. SERVICES DOWN are those without a serving instance on any host.",
                FleetReports.COLUMNS_HELP
            })
    int ls(
            @Option(names = "--troubled", description = "Leaves out hosts that are healthy or in maintenance.")
                    boolean troubled,
            @Option(
                            names = "--consistency",
                            paramLabel = "LEVEL",
                            defaultValue = "linearizable",
                            description = ServicesCommand.CONSISTENCY_HELP)
                    Consistency consistency) {
        FleetView.hosts(
                context.output(),
                FleetReports.read(
                        context,
                        fleet -> fleet.hosts(context.settings().namespace(), consistency),
                        host -> !troubled || host.health().condition().isTrouble()));
        return ExitCode.OK.number();
    }
}
