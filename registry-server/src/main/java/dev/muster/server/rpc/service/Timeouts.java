// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.rpc.service;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** Limits the waits of the services, with the timers of the node. Thread-safe. */
@FunctionalInterface
public interface Timeouts {
    /** Fails the future with a {@link java.util.concurrent.TimeoutException} unless it completes in time, and returns it. */
    <T> CompletableFuture<T> limit(CompletableFuture<T> future, Duration timeout);
}
