// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.control;

import dev.muster.host.control.RefusalException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;

/** Waits for the work that a command has passed to another thread. Stateless. */
public final class TaskWaiter {
    /** The timeout of a task. Shorter than that of a connection, so that the client still gets an answer. */
    private static final int TIMEOUT_SECONDS = 8;

    private TaskWaiter() {}

    /**
     * Returns the result of the task.
     *
     * @throws RefusalException if the task has refused the command
     * @throws IllegalArgumentException if the task has thrown one
     * @throws NoResultException if the task takes too long, or fails in another way
     */
    public static <T> T waitFor(CompletableFuture<T> task) {
        try {
            return task.orTimeout(TIMEOUT_SECONDS, TimeUnit.SECONDS).join();
        } catch (CompletionException e) {
            Throwable cause = e.getCause();
            if (cause instanceof RefusalException || cause instanceof IllegalArgumentException) {
                throw (RuntimeException) cause;
            }
            throw new NoResultException("the keeper did not answer in time: " + cause, e);
        }
    }
}
