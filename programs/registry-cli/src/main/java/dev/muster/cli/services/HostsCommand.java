// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli.services;

import dev.muster.cli.context.CliException;
import dev.muster.cli.context.Context;
import dev.muster.cli.context.ExitCode;
import dev.muster.cli.health.LostHostRemover;
import dev.muster.cli.output.FleetView;
import dev.muster.cli.output.JsonFields;
import dev.muster.client.Consistency;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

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

    @Command(
            name = "forget",
            header = "Forgets a host that is gone for good, with its units.",
            description = "The host is then no problem any more. If its keeper returns, it is listed again. "
                    + "The losses of its services stay; see 'muster losses acknowledge --host'. Exits with 4 if its keeper is "
                    + "registered, or if the host is unknown.")
    int forget(
            @Parameters(paramLabel = "HOST", description = "The name of its keeper, as in 'muster ps'.") String host) {
        if (!context.callWithClient(client -> LostHostRemover.forget(client, host))) {
            throw new CliException(
                    ExitCode.REFUSED, "found no lost host " + host + "; 'muster ps' shows the names of the hosts");
        }
        context.output()
                .result(
                        "forgot " + host,
                        List.of(host),
                        () -> new JsonFields().text("host", host).toObject());
        return ExitCode.OK.number();
    }
}
