// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli;

import dev.muster.cli.context.Context;
import dev.muster.cli.context.ExitCode;
import dev.muster.cli.output.LockView;
import dev.muster.cli.output.Output;
import dev.muster.client.LockHolder;
import java.util.List;
import java.util.Set;
import picocli.CommandLine.Command;

/** {@code muster locks}: shows which processes hold locks. */
@Command(name = "locks", header = "Shows who holds locks.")
final class LocksCommand {
    private final Context context;

    LocksCommand(Context context) {
        this.context = context;
    }

    /** Warns a user who may expect that a namespace has locks of its own. */
    static void warnAboutNamespace(Context context) {
        String namespace = context.settings().namespace();
        if (!Set.of("", "default", "locks").contains(namespace)) {
            context.console()
                    .talk(
                            "warning: locks are global, and the namespace " + namespace
                                    + " does not separate them; put it into the name of the lock, and leave out --namespace and MUSTER_NAMESPACE");
        }
    }

    @Command(
            name = "ls",
            header = "Lists the locks that are held.",
            description =
                    "To take a lock away from its holder, deregister the instance that represents it: 'muster services "
                            + "deregister --namespace locks NAME/holder'. The holder notices that at once if it runs.")
    int ls() {
        return context.withClient(client -> {
                    List<LockHolder> locks = client.locks().toList();
                    Output output = context.output();
                    output.list(LockView.COLUMNS, locks, () -> LockView.document(locks));
                    if (locks.isEmpty()) {
                        output.talk("no lock is held");
                    }
                    return ExitCode.OK;
                })
                .number();
    }
}
