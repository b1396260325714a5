// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli.deploy;

import dev.muster.cli.context.Context;
import dev.muster.hosts.ServiceCommand;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code muster undeploy}. */
@Command(
        name = "undeploy",
        header = "Removes a service from its hosts.",
        description =
                "Drains and stops it, and deletes its releases, secrets, heap dumps, certificate and home directory. Asks first if that directory has files. Ends the access of the service after its last host.")
public final class UndeployCommand implements Callable<Integer> {
    private final Context context;

    @Mixin
    private final ChangeOptions change = new ChangeOptions();

    @Option(names = "--yes", description = "Deletes the data without asking.")
    private boolean isConfirmed;

    @Option(names = "--keep-data", description = "Keeps the home directory, which a later deployment uses again.")
    private boolean keepsData;

    public UndeployCommand(Context context) {
        this.context = context;
    }

    @Override
    public Integer call() {
        ServiceCommand.Data data = keepsData
                ? ServiceCommand.Data.KEEP
                : isConfirmed ? ServiceCommand.Data.DELETE : ServiceCommand.Data.ASK;
        return change.run(context, "undeploy", new ServiceCommand.Undeploy(data));
    }
}
