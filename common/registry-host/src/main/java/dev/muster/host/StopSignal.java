// SPDX-License-Identifier: Apache-2.0
package dev.muster.host;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;

/**
 * The request of the user to stop the command: Ctrl-C or SIGTERM. A command that runs until the user stops it waits in
 * {@link #await}, cleans up and returns its own exit code. The signal ends all other commands immediately. Thread-safe.
 */
public final class StopSignal {
    /** A timeout that in effect never expires. It is about 100 years, which still fits into a {@code long} of nanoseconds. */
    public static final Duration UNLIMITED = Duration.ofDays(36_500);

    private static final int FAILED = 1;
    private static final Duration CLEAN_UP_TIMEOUT = Duration.ofSeconds(15);

    private final CompletableFuture<Void> requested = new CompletableFuture<>();
    private final CompletableFuture<Integer> commandEnded = new CompletableFuture<>();
    private volatile boolean awaited;
    private volatile boolean failed;

    /** Registers the shutdown hook that receives the signals. */
    public void install() {
        Runtime.getRuntime().addShutdownHook(new Thread(this::onShutdown, "muster-stop"));
    }

    /** Asks the command to stop. */
    public void request() {
        requested.complete(null);
    }

    /** Runs the action when the user stops the command, before the signal ends the process. */
    public void onRequest(Runnable action) {
        var _ = requested.thenRun(() -> {
            if (!commandEnded.isDone()) {
                action.run();
            }
        });
    }

    /** Reports that the command has ended with this exit code. */
    public void commandEnded(int exitCode) {
        commandEnded.complete(exitCode);
    }

    /** Makes the process end with an error, whatever the command returns after it has cleaned up. */
    public void fail() {
        failed = true;
    }

    /** Passes the names of signals to the receiver from now on. They no longer end this process. */
    public void passOn(Consumer<String> receiver) {
        SignalHandlers.receive(receiver);
        var _ = requested.thenRun(() -> receiver.accept("TERM"));
    }

    /**
     * Waits until the user stops the command, the event completes or the time is over. From the first call on, the
     * command handles the signal itself.
     *
     * @return whether the user stopped the command or the event completed; false after the timeout
     * @throws RuntimeException the exception of the event
     */
    public boolean await(CompletableFuture<?> event, Duration timeout) {
        awaited = true;
        try {
            CompletableFuture.anyOf(requested, event).get(timeout.toNanos(), TimeUnit.NANOSECONDS);
            return true;
        } catch (TimeoutException e) {
            return false;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return true;
        } catch (ExecutionException e) {
            throw e.getCause() instanceof RuntimeException failure ? failure : new IllegalStateException(e.getCause());
        }
    }

    private void onShutdown() {
        boolean alreadyEnded = commandEnded.isDone();
        request();
        if (awaited && !alreadyEnded) {
            int exitCode = commandEnded
                    .completeOnTimeout(FAILED, CLEAN_UP_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                    .join();
            // The JVM would end with the exit code of the signal. This call ends it with the exit code of the command.
            Runtime.getRuntime().halt(failed ? FAILED : exitCode);
        } else if (failed) {
            Runtime.getRuntime().halt(FAILED);
        }
    }
}
