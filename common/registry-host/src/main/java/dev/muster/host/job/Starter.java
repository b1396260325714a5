// SPDX-License-Identifier: Apache-2.0
package dev.muster.host.job;

import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.function.Consumer;

/** Starts the command of {@code muster lock}. Use it once. */
public interface Starter {
    /**
     * Returns a starter that delegates to the launcher script {@code bin/muster}, if that is still running as the parent of this process.
     * Otherwise returns a starter that starts the command from this process.
     *
     * @param typed how many words at the end of the command were given directly as the last arguments of this process, and not in an
     *     argument file
     * @throws IllegalArgumentException if the command would get other bytes than the caller has given
     */
    static Starter of(Map<String, String> environment, List<String> command, int typed) {
        String launcher = environment.getOrDefault(LauncherStarter.VARIABLE, "");
        return launcher.isEmpty() ? new DirectStarter(command) : LauncherStarter.connect(launcher, command, typed);
    }

    /**
     * Returns the pid of the wrapper: the {@code muster lock} process that the caller has started, which is the launcher script or this
     * JVM.
     */
    long wrapper();

    /**
     * Starts the command.
     *
     * @param prefix the arguments to put before the command
     * @param guard a command that kills the job
     * @param signals receives the signals to the wrapper that this process does not receive itself
     * @param changed runs when the first process has started or ended
     */
    void start(List<String> prefix, List<String> guard, Consumer<String> signals, Runnable changed);

    /** Returns the id of the first process, or empty while it is not known. */
    OptionalLong first();

    /**
     * Returns the code with which this process has to exit so that the caller gets the command's exit code. The command must have
     * ended.
     */
    int exitCode();

    /** Reports that no process of the job is left. */
    void finished();
}
