// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli.deploy;

import dev.muster.cli.context.Context;
import dev.muster.hosts.ServiceCommand;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code muster rollback}. */
@Command(
        name = "rollback",
        header = "Returns a service to its previous release on its hosts.",
        description =
                "Chooses the newest earlier release that has served on all hosts, and failed on none. The secrets stay as they are.")
public final class RollbackCommand implements Callable<Integer> {
    private final Context context;

    @Mixin
    private final ChangeOptions change = new ChangeOptions();

    @Option(
            names = "--to",
            paramLabel = "RELEASE",
            description = "Another release that has served; 'muster history' lists them.")
    private @Nullable String release;

    public RollbackCommand(Context context) {
        this.context = context;
    }

    @Override
    public Integer call() {
        return change.run(context, "rollback", new ServiceCommand.Rollback(Optional.ofNullable(release)));
    }
}
