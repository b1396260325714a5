// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli;

import dev.muster.cli.context.CommandSettings;
import dev.muster.cli.context.Connector;
import dev.muster.cli.output.Console;
import dev.muster.client.MusterClient;
import dev.muster.host.StopSignal;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.OutputStreamWriter;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.OptionalInt;
import java.util.logging.LogManager;

/**
 * The entry point of the commands. Connects {@link Program} to the arguments, the environment, the standard streams in
 * UTF-8, and the signals of the process. Started by the launcher {@code bin/muster}.
 */
public final class Main {
    private Main() {}

    /** Runs the command and ends the process with its exit code. */
    public static void main(String[] arguments) {
        Instant now = Instant.now();
        ClassPreloader preloading = preload();
        Instant started = Instant.EPOCH.plus(
                Long.getLong("muster.started", ChronoUnit.MICROS.between(Instant.EPOCH, now)), ChronoUnit.MICROS);
        StopSignal stop = new StopSignal();
        stop.install();
        Console console = new Console(
                writer(FileDescriptor.out),
                writer(FileDescriptor.err),
                Terminal::ask,
                Boolean.getBoolean("muster.terminal")
                        ? OptionalInt.of(Integer.getInteger("muster.terminal.width", 0))
                        : OptionalInt.empty());
        Thread.setDefaultUncaughtExceptionHandler(new OutOfMemoryHandler(console, stop, System::exit));
        Program program = new Program(
                SlowStartTimeout.extendTimeout(System.getenv(), started, now),
                console,
                (settings, sessionTtl) -> {
                    preloading.await();
                    return connect(settings, sessionTtl);
                },
                stop,
                System::nanoTime);
        int exitCode = program.run(arguments);
        stop.commandEnded(exitCode);
        System.exit(exitCode);
    }

    private static ClassPreloader preload() {
        String list = System.getProperty("muster.preload");
        return list == null || Runtime.getRuntime().availableProcessors() == 1
                ? ClassPreloader.NONE
                : ClassPreloader.start(Path.of(list), ClassLoader.getSystemClassLoader());
    }

    private static MusterClient connect(CommandSettings settings, Duration sessionTtl) {
        if (!"1".equals(System.getenv("MUSTER_DEBUG"))) {
            // Disables logging, because log messages of libraries would mix with the output of the command.
            LogManager.getLogManager().reset();
        }
        return Connector.connectToRegistry(settings, sessionTtl);
    }

    private static PrintWriter writer(FileDescriptor descriptor) {
        return new PrintWriter(new OutputStreamWriter(new FileOutputStream(descriptor), StandardCharsets.UTF_8));
    }
}
