// SPDX-License-Identifier: Apache-2.0
package dev.muster.testing.history;

/**
 * A client that held a lock. It certainly held the lock in this interval, which lies within the real one. Immutable.
 *
 * @param client the client
 * @param lock the name of the lock
 * @param token the fencing token
 * @param from a time after the client acquired the lock, {@link System#nanoTime}
 * @param until a time before the client lost or released the lock
 */
public record LockHistory(String client, String lock, long token, long from, long until) {}
