// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli;

import dev.muster.cli.context.Context;
import dev.muster.cli.context.ExitCode;
import dev.muster.cli.output.LockView;
import dev.muster.cli.output.Output;
import dev.muster.client.LockStatus;
import dev.muster.config.DurationText;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code muster locks}: shows which processes hold locks, and takes locks away. */
@Command(name = "locks", header = "Shows who holds locks, and takes them away.")
final class LocksCommand {
    private final Context context;

    LocksCommand(Context context) {
        this.context = context;
    }

    /** Warns that locks are global if the user has selected a namespace. */
    static void warnAboutNamespace(Context context) {
        String namespace = context.settings().namespace();
        if (!Set.of("", "default", "locks").contains(namespace)) {
            context.console()
                    .printMessage(
                            "warning: locks are global, and the namespace " + namespace
                                    + " does not separate them; put it into the name of the lock, and leave out --namespace and MUSTER_NAMESPACE");
        }
    }

    @Command(
            name = "ls",
            header = "Lists the locks that are not free.",
            description =
                    "The state is 'held' while the owner renews the lock, 'kept' if it lasts for a fixed time, and 'revoked' if it "
                            + "was taken away and is blocked until its owner has stopped. EXPIRES is the time until it is free "
                            + "without a renewal.")
    int ls() {
        return context.run(client -> {
            List<LockStatus> locks = client.lockAdmin().list().toList();
            Output output = context.output();
            output.list(LockView.COLUMNS, locks, () -> LockView.document(locks));
            if (locks.isEmpty()) {
                output.printMessage("no lock is held");
            }
        });
    }

    @Command(
            name = "revoke",
            header = "Takes a lock away from its holder.",
            description =
                    "The lock is granted again when the holder has stopped and released it, or when its time is over. Exits "
                            + "with 4 if the lock is free.")
    int revoke(
            @Parameters(paramLabel = "NAME", description = "The lock.") String name,
            @Option(
                            names = "--now",
                            description =
                                    "Grants the lock again at once. WARNING: if the holder still runs, two processes "
                                            + "then work at the same time. Use it only if you know that the holder has stopped.")
                    boolean now) {
        warnAboutNamespace(context);
        Duration delay = context.callWithClient(client -> client.lockAdmin().revoke(name, now));
        String next = delay.isZero()
                ? "it can be acquired now"
                : "it can be acquired when its holder has stopped, in " + DurationText.human(delay) + " at the latest";
        context.output()
                .result(
                        "revoked the lock " + name + ": " + next,
                        List.of(Long.toString(delay.toMillis())),
                        () -> LockView.revoked(name, delay));
        return ExitCode.OK.number();
    }
}
