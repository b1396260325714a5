// SPDX-License-Identifier: Apache-2.0
package dev.muster.client;

import java.time.Duration;
import java.util.stream.Stream;

/** Lists locks, and takes them away from their holders. Thread-safe. */
public interface LockAdmin {
    /**
     * Returns the locks that are not free and that the caller may read, ordered by name. The stream reads them in pages while it is
     * consumed, and throws a {@link MusterException} if one cannot be read.
     */
    Stream<LockStatus> list();

    /**
     * Takes a lock away from its holder. The lock is granted again when the holder has closed it, or when it expires.
     *
     * @param now grants the lock again at once, which is safe only if the holder has stopped
     * @return the longest time until the lock is granted again, unless the leader changes
     * @throws IllegalArgumentException if the name does not follow the rules for names of services
     * @throws MusterException with the reason {@code NOT_FOUND} if the lock is free
     */
    Duration revoke(String name, boolean now);
}
