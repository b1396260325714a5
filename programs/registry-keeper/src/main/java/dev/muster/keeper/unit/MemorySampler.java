// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.unit;

import dev.muster.keeper.process.ProcessId;
import dev.muster.keeper.process.ResidentMemory;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Periodically measures the resident memory of a process that has a memory limit. A measurement can block, so it runs
 * on a worker thread. Confined to the keeper's event loop.
 */
final class MemorySampler {
    private static final Duration PERIOD = Duration.ofSeconds(2);

    private final Executor workers;
    private @Nullable CompletableFuture<Optional<Long>> running;
    private Instant next = Instant.MIN;

    MemorySampler(Executor workers) {
        this.workers = workers;
    }

    /** Starts a measurement if one is due. Returns the resident memory in bytes if a measurement has just succeeded. */
    Optional<Long> poll(ProcessId process, Instant now) {
        CompletableFuture<Optional<Long>> last = running;
        if (last != null && last.isDone()) {
            running = null;
            return last.isCompletedExceptionally() ? Optional.empty() : last.join();
        }
        if (last == null && !now.isBefore(next)) {
            next = now.plus(PERIOD);
            running = CompletableFuture.supplyAsync(
                    () -> Optional.ofNullable(
                            ResidentMemory.of(List.of(process.pid())).get(process.pid())),
                    workers);
        }
        return Optional.empty();
    }
}
