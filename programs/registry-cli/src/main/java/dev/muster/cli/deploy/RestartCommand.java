// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli.deploy;

import dev.muster.cli.context.Context;
import dev.muster.hosts.ServiceCommand;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code muster restart}. */
@Command(
        name = "restart",
        header = "Replaces the processes of a service, host by host.",
        description =
                "Works like a deployment of the same release, so it runs the command 'before' of the manifest. Stops at the first host that fails.")
public final class RestartCommand implements Callable<Integer> {
    private final Context context;

    @Mixin
    private final ChangeOptions change = new ChangeOptions();

    public RestartCommand(Context context) {
        this.context = context;
    }

    @Override
    public Integer call() {
        return change.run(context, "restart", new ServiceCommand.Restart());
    }
}
