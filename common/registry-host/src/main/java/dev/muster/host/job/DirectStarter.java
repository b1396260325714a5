// SPDX-License-Identifier: Apache-2.0
package dev.muster.host.job;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Starts the command as a child of the JVM, which passes on only the three standard descriptors. Not thread-safe.
 *
 * <p>The command also gets a higher open-file limit, and does not receive SIGQUIT. An argument that is not valid UTF-8 is refused
 * with exit code 3.
 */
final class DirectStarter implements Starter {
    private final List<String> command;
    private @Nullable Process process;

    DirectStarter(List<String> command) {
        ArgumentEncodingCheck.check(command);
        this.command = command;
    }

    @Override
    public long wrapper() {
        return ProcessHandle.current().pid();
    }

    @Override
    public void start(List<String> prefix, List<String> guard, Consumer<String> signals, Runnable changed) {
        ProcessBuilder builder = new ProcessBuilder(
                        Stream.concat(prefix.stream(), command.stream()).toList())
                .inheritIO();
        restoreLocale(builder.environment());
        process = HelperProcesses.start(builder);
        var _ = process.onExit().thenRun(changed);
    }

    /** Restores the caller's {@code LC_ALL}, which the launcher may have overridden for the JVM. */
    private static void restoreLocale(Map<String, String> environment) {
        String ofCaller = System.getProperty("muster.locale");
        if (ofCaller != null) {
            environment.put("LC_ALL", ofCaller);
            environment.remove("LC_ALL", "");
        }
    }

    @Override
    public OptionalLong first() {
        return process == null ? OptionalLong.empty() : OptionalLong.of(process.pid());
    }

    @Override
    public int exitCode() {
        return Objects.requireNonNull(process).onExit().join().exitValue();
    }

    @Override
    public void finished() {}
}
