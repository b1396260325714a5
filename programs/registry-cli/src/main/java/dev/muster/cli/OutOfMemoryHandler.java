// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli;

import dev.muster.cli.context.ExitCode;
import dev.muster.cli.context.MemoryShortage;
import dev.muster.cli.output.Console;
import dev.muster.host.StopSignal;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.IntConsumer;

/**
 * Ends a command with a one-line message if any of its threads dies of an {@code OutOfMemoryError}. Otherwise the other threads would
 * wait for that thread, or continue without its work. Other failures are printed as the JVM prints them. Thread-safe.
 */
final class OutOfMemoryHandler implements Thread.UncaughtExceptionHandler {
    private static final int RESERVE_BYTES = 256 << 10;
    private static final byte[] NOTHING = {};

    private final Thread command = Thread.currentThread();
    private final Console console;
    private final StopSignal stop;
    private final IntConsumer exit;
    private final AtomicBoolean isReported = new AtomicBoolean();

    // Justification: it is only held, so that there is memory for the message while other threads keep theirs.
    @SuppressWarnings("UnusedVariable")
    private volatile byte[] reserve = new byte[RESERVE_BYTES];

    /**
     * Creates the handler; must be called on the thread that runs the command. {@code exit} ends the process, and a command that is
     * still running then cleans up as it does after a signal.
     */
    OutOfMemoryHandler(Console console, StopSignal stop, IntConsumer exit) {
        this.console = console;
        this.stop = stop;
        this.exit = exit;
    }

    @Override
    public void uncaughtException(Thread thread, Throwable failure) {
        reserve = NOTHING;
        if (thread.equals(command)) {
            stop.commandEnded(ExitCode.ERROR.number());
        }
        OutOfMemoryError error = MemoryShortage.in(failure).orElse(null);
        if (error == null) {
            console.printMessage("Exception in thread \"" + thread.getName() + "\"");
            console.trace(failure);
        } else if (!isReported.getAndSet(true)) {
            try {
                stop.fail();
                console.printMessage(MemoryShortage.message(error));
            } finally {
                exit.accept(ExitCode.ERROR.number());
            }
        }
    }
}
