// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal.lock;

import dev.muster.client.MusterException;
import dev.muster.client.internal.mapping.ErrorMapper;
import java.time.Duration;

/**
 * What a {@link QueuedAttempt} asks for. The times are those of the loop's clock.
 *
 * @param name the name of the lock
 * @param ttl the time for which a renewal extends the lock
 * @param owner describes this process
 * @param host the name of this host
 * @param waitEnd the end of the wait for another holder to release the lock
 * @param end the deadline for the registry's answer
 */
record AcquireParameters(String name, Duration ttl, String owner, String host, long waitEnd, long end) {
    private static final Duration MAX_WAIT = Duration.ofDays(36_500);

    /** Caps a duration at about 100 years, so that it fits into the nanosecond clock. */
    static Duration limited(Duration time) {
        return time.compareTo(MAX_WAIT) > 0 ? MAX_WAIT : time;
    }

    /** The failure of an attempt that has no definite answer. */
    MusterException unanswered(String detail) {
        return ErrorMapper.unavailable("no node has answered the request for the lock " + name + " (" + detail + ")");
    }
}
