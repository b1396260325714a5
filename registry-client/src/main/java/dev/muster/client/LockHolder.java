// SPDX-License-Identifier: Apache-2.0
package dev.muster.client;

import java.time.Instant;

/**
 * A lock that some process holds.
 *
 * @param lock the name of the lock
 * @param owner the process that holds it, as it describes itself
 * @param token the fencing token, see {@link MusterLock#token}
 * @param since when the process acquired the lock, according to the leader's clock
 */
public record LockHolder(String lock, String owner, long token, Instant since) {}
