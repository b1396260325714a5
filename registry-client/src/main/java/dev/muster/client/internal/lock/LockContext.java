// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal.lock;

import dev.muster.client.internal.connection.ConnectionComponents;
import dev.muster.client.internal.connection.HomeCluster;
import dev.muster.client.internal.connection.LeaderCalls;
import dev.muster.client.internal.loop.BlockingCalls;
import dev.muster.client.internal.loop.RestartingLoop;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/** The components of a client that its locks use. {@code connections} is a supplier, because a restart of the event loop replaces them. */
public record LockContext(
        RestartingLoop loop,
        Supplier<ConnectionComponents> connections,
        BlockingCalls blocking,
        RandomGenerator random,
        Duration requestTimeout) {

    /** The maximum duration of one hedged call. It limits how many calls can pile up at a silent node. */
    private static final Duration LONGEST_RACE = Duration.ofSeconds(10);

    LeaderCalls leader() {
        return connections.get().calls().leader();
    }

    HomeCluster home() {
        return connections.get().home();
    }

    /** Returns the deadline for the next hedged call of an operation that can be repeated until {@code limit}. */
    long callDeadline(long limit) {
        return callDeadline(loop.nanoTime(), limit);
    }

    /** Like {@link #callDeadline(long)}, for an operation whose answer is not due before {@code due}. */
    long callDeadline(long due, long limit) {
        return Math.min(limit, due + LONGEST_RACE.toNanos());
    }

    /**
     * Releases a lock. {@code hedged} sends the release as a hedged call, and gets the deadline of that call as its argument. The result
     * completes when the registry has answered, or the request timeout has passed. Without an answer, the call is retried in the
     * background as long as {@code useful} returns true.
     */
    CompletableFuture<Void> release(String lock, LongFunction<CompletableFuture<?>> hedged, BooleanSupplier useful) {
        return new LockRelease(loop, requestTimeout, lock, hedged, useful).start();
    }
}
