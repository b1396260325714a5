// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal.loop;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs failures where the caller must continue. Logging can throw, for example at a full heap; the entry is then lost. Stateless. */
public final class FailureLog {

    private FailureLog() {}

    /** Logs a warning. {@code format} has one placeholder, for {@code argument}. Never throws. */
    public static void warn(Logger log, String format, Object argument, Throwable failure) {
        try {
            log.warn(format, argument, failure);
        } catch (Throwable e) {
            // There is no other place to report this.
        }
    }

    /** Logs a failure of the client itself. Never throws. */
    static void unexpected(Throwable failure) {
        try {
            // No static logger: this class is probably first used when the heap is full, and a static initializer that
            // fails then would leave the class unusable.
            LoggerFactory.getLogger(FailureLog.class)
                    .error("unexpected failure in the client; please report it", failure);
        } catch (Throwable e) {
            // There is no other place to report this.
        }
    }
}
