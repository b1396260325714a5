// SPDX-License-Identifier: Apache-2.0
package dev.muster.bench.system;

import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeoutException;

/** Waits for conditions. Stateless. */
public final class Waiting {
    private Waiting() {}

    /**
     * Tests the condition every 20 ms until it is true. An exception counts as false.
     *
     * @param description names the condition in the message of a timeout
     */
    public static void until(String description, Duration timeout, Callable<Boolean> condition) throws Exception {
        long end = System.nanoTime() + timeout.toNanos();
        Exception last = null;
        while (System.nanoTime() < end) {
            try {
                if (condition.call()) {
                    return;
                }
            } catch (InterruptedException e) {
                throw e;
            } catch (Exception e) {
                last = e;
            }
            Thread.sleep(20);
        }
        TimeoutException exception = new TimeoutException(description + ": not reached within " + timeout);
        if (last != null) {
            exception.addSuppressed(last);
        }
        throw exception;
    }
}
