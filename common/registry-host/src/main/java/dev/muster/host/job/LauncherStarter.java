// SPDX-License-Identifier: Apache-2.0
package dev.muster.host.job;

import java.io.BufferedReader;
import java.io.FileOutputStream;
import java.io.FileReader;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Lets {@code bin/muster} start the command, so that it inherits everything from the caller. The launcher is the parent of this
 * process, and {@link #VARIABLE} has its id and the descriptors of two pipes. Thread-safe.
 *
 * <p>This class sends two argument lists: first the command of a watchdog, which the launcher runs to kill the job if this process is
 * killed; then the number of arguments that the launcher appends from the end of its own command line, followed by the arguments to put
 * before them. A last empty line says that the job is over.
 *
 * <p>The launcher sends lines: {@code started ID}, {@code ended}, and the names of the signals that it receives. If this process
 * exits with 0, the launcher exits with the command's exit code.
 *
 * <p>The command gets its arguments byte for byte, also one that begins with an at sign, and also without {@code --}.
 * It also inherits the locale and the ignored signals. The launcher starts the command only on Linux with Bash 4.4 or
 * newer, and if the word {@code lock} is not in an argument file.
 */
final class LauncherStarter implements Starter {
    static final String VARIABLE = "MUSTER_LOCK_LAUNCHER";

    private static final String STARTED = "started ";
    private static final String ENDED = "ended";

    private final long launcher;
    private final OutputStream orders;
    private final List<String> untyped;
    private final int typed;

    private volatile Consumer<String> signals = LauncherStarter::endWithoutCommand;
    private volatile Runnable changed = () -> {};
    private volatile OptionalLong first = OptionalLong.empty();
    private volatile boolean starting;

    private LauncherStarter(long launcher, OutputStream orders, List<String> untyped, int typed) {
        this.launcher = launcher;
        this.orders = orders;
        this.untyped = untyped;
        this.typed = typed;
    }

    static LauncherStarter connect(String variable, List<String> command, int typed) {
        List<String> untyped = command.subList(0, command.size() - typed);
        ArgumentEncodingCheck.check(untyped);
        String[] words = variable.split(" ", -1);
        try {
            BufferedReader reports =
                    new BufferedReader(new FileReader("/dev/fd/" + words[1], StandardCharsets.US_ASCII));
            LauncherStarter starter = new LauncherStarter(
                    Long.parseLong(words[0]), new FileOutputStream("/dev/fd/" + words[2]), untyped, typed);
            Thread reader = new Thread(() -> starter.read(reports), "muster-launcher");
            reader.setDaemon(true);
            reader.start();
            return starter;
        } catch (IOException e) {
            throw new JobException("cannot reach the launcher: " + e.getMessage() + "; do not set " + VARIABLE, e);
        }
    }

    private void read(BufferedReader reports) {
        try (reports) {
            for (String line = reports.readLine(); line != null; line = reports.readLine()) {
                if (line.startsWith(STARTED)) {
                    first = OptionalLong.of(Long.parseLong(line.substring(STARTED.length())));
                } else if (!line.equals(ENDED)) {
                    signals.accept(line);
                }
                changed.run();
            }
        } catch (IOException broken) {
            // Treated like EOF.
        }
        if (!starting) {
            endWithoutCommand("TERM");
        }
    }

    /** Exits while still waiting for the lock, with the exit code that the signal would cause. */
    private static void endWithoutCommand(String signal) {
        System.exit(SignalCodes.exitCode(signal));
    }

    @Override
    public long wrapper() {
        return launcher;
    }

    @Override
    public void start(List<String> prefix, List<String> guard, Consumer<String> signals, Runnable changed) {
        this.signals = signals;
        this.changed = changed;
        starting = true;
        List<String> words = Stream.of(List.of(Integer.toString(typed)), prefix, untyped)
                .flatMap(List::stream)
                .toList();
        send(encode(guard) + encode(words));
    }

    private static String encode(List<String> words) {
        return words.stream().collect(Collectors.joining("\0", words.size() + "\0", "\0"));
    }

    private void send(String text) {
        try {
            orders.write(text.getBytes(Charset.defaultCharset()));
        } catch (IOException launcherEnded) {
            // The launcher has exited, which the supervisor sees in the process table.
        }
    }

    @Override
    public OptionalLong first() {
        return first;
    }

    @Override
    public int exitCode() {
        return 0;
    }

    @Override
    public void finished() {
        send("\n");
    }
}
