// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal.loop;

import dev.muster.client.MusterException;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The futures for which the application waits. A restart completes them, because it drops the tasks that would have done so.
 * Thread-safe.
 */
public final class PendingCalls {
    private final AtomicLong numbers = new AtomicLong();
    private final Map<Long, Call> calls = new ConcurrentHashMap<>();

    /** The kind of a call, which determines how a restart of the event loop completes its future. */
    public enum Kind {
        /** Fails as not applied. */
        READ,
        /** Fails with an unknown outcome. */
        WRITE,
        /** Completes normally, because closing continues in the background. */
        CLOSE
    }

    private record Call(LoopGeneration generation, Kind kind, CompletableFuture<?> result) {}

    PendingCalls() {}

    /** Adds a call that began in this generation. */
    void add(LoopGeneration generation, Kind kind, CompletableFuture<?> result) {
        Long number = numbers.incrementAndGet();
        calls.put(number, new Call(generation, kind, result));
        var unused = result.whenComplete((value, failure) -> calls.remove(number));
    }

    /** Ends the calls of generations that have ended, the oldest first. */
    void endInterrupted(MusterException cause) {
        for (Map.Entry<Long, Call> entry : new TreeMap<>(calls).entrySet()) {
            if (entry.getValue().generation().hasEnded()) {
                end(entry.getValue(), cause);
                calls.remove(entry.getKey());
            }
        }
    }

    private static void end(Call call, MusterException cause) {
        if (call.kind() == Kind.CLOSE) {
            call.result().complete(null);
        } else if (call.kind() == Kind.READ) {
            call.result().completeExceptionally(cause);
        } else {
            call.result()
                    .completeExceptionally(new MusterException(
                            MusterException.Reason.UNKNOWN_OUTCOME,
                            MusterException.Fate.UNKNOWN,
                            cause.detail() + "; the write may have been executed",
                            0,
                            cause.getCause()));
        }
    }
}
