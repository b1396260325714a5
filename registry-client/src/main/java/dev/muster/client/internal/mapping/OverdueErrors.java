// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal.mapping;

import dev.muster.client.MusterException;
import java.util.concurrent.TimeUnit;

/**
 * Creates the errors for a session that the registry has not renewed in time, and for views that it has not confirmed in time. Callers
 * detect both from the clock alone, so that they are also reported while the client's event loop does not run. Stateless.
 */
public final class OverdueErrors {
    private OverdueErrors() {}

    /**
     * Creates the error for something that the registry has not done in time.
     *
     * @param what what the registry has not done, such as "renewed the session"
     * @param nanos for how long
     * @param knownCause the last failure in parentheses; empty if there has been none
     */
    public static MusterException problem(String what, long nanos, String knownCause) {
        return ErrorMapper.unavailable(
                "the registry has not " + what + " for " + TimeUnit.NANOSECONDS.toSeconds(nanos) + " s"
                        + (knownCause.isEmpty()
                                ? " (expected: a majority of working nodes, free processor time and memory for this process, and dependent"
                                        + " actions of the client's futures that do not block)"
                                : knownCause));
    }
}
