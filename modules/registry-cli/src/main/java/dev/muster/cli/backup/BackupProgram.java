// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli.backup;

import dev.muster.cli.context.CliException;
import dev.muster.cli.context.Context;
import dev.muster.cli.context.ExitCode;
import dev.muster.cli.output.Durations;
import dev.muster.host.Deadline;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** Hands a backup to the program of the user, which copies it elsewhere. Stateless. */
final class BackupProgram {
    /** How much later the guard of the group kills the program, in case this process cannot. */
    private static final Duration GUARD_DELAY = Duration.ofMinutes(1);

    /** The exit code after SIGKILL. */
    private static final int KILLED = 128 + 9;

    private BackupProgram() {}

    /**
     * Runs the program with everything that it starts.
     *
     * @throws CliException if it fails, or does not end in time and is killed
     */
    static void run(Context context, Path program, Path backup, Duration time) {
        String name = "--then " + program;
        List<String> command = List.of(program.toString(), backup.toString());
        Deadline deadline = context.deadline(time);
        try (CommandGroup group = CommandGroup.start(command, time.plus(GUARD_DELAY))) {
            // If this process has stalled, the guard has killed the program already.
            if (!group.ends(time) || (group.exitCode().join() == KILLED && deadline.isExpired())) {
                throw new CliException(
                        ExitCode.ERROR,
                        name + ": killed, because it still ran after " + Durations.human(time)
                                + "; see why it hangs, or let it copy in the background");
            }
            int exitCode = group.exitCode().join();
            if (exitCode != 0) {
                throw new CliException(
                        ExitCode.ERROR,
                        name + ": ended with " + exitCode
                                + " (expected: 0); the output of 'muster backup run' contains what it printed");
            }
        }
    }
}
