// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.history;

import dev.muster.server.replica.Failures;
import dev.muster.server.replica.ReplicaException;
import dev.muster.v1.Event;
import dev.muster.v1.Reason;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Reads events in chunks, from this node or else from another one. After each chunk, other tasks of the event loop can
 * run. Confined to the event loop.
 */
final class EventReader {
    static final int CHUNK_EVENTS = 256;
    static final int CHUNK_BYTES = 256 * 1024;

    private final LocalEvents local;
    private final RemoteEvents remote;
    private final Executor loop;

    EventReader(LocalEvents local, RemoteEvents remote, Executor loop) {
        this.local = local;
        this.remote = remote;
        this.loop = loop;
    }

    /**
     * Reads one chunk of consecutive events. Forwards, it starts with the first event of the range; backwards, it ends
     * with the last one. Never returns an empty list: fails with NOT_RETAINED if no node has that event, and with
     * UNAVAILABLE if a node that did not answer may have it.
     */
    CompletableFuture<List<Event>> read(SequenceRange range, boolean backwards) {
        List<Event> events = local.read(range, backwards, CHUNK_EVENTS);
        if (!events.isEmpty()) {
            return CompletableFuture.completedFuture(events);
        }
        long required = backwards ? range.last() : range.first();
        String retained = "this node keeps " + local.oldest() + " to " + local.newest();
        return remote.read(local.epoch(), range, backwards)
                .thenApplyAsync(answer -> requireEvents(required, retained, answer), loop);
    }

    /** Returns the exception with which {@link #read} failed, without the wrapper that the future adds. */
    static Throwable causeOf(@Nullable Throwable failure) {
        return failure == null ? new IllegalStateException("no events") : Failures.unwrap(failure);
    }

    static boolean isNotRetained(Throwable cause) {
        return cause instanceof ReplicaException exception
                && exception.error().getReason() == Reason.REASON_NOT_RETAINED;
    }

    private static List<Event> requireEvents(long required, String retained, RemoteEvents.Answer answer) {
        if (!answer.events().isEmpty()) {
            return answer.events();
        }
        if (!answer.complete()) {
            throw ReplicaException.of(
                    Reason.REASON_UNAVAILABLE,
                    "event " + required + " is not on any of the nodes that answered (" + retained + answer.retained()
                            + "); try again when all nodes run");
        }
        throw ReplicaException.of(
                Reason.REASON_NOT_RETAINED,
                "event " + required + " is not retained any more (" + retained + answer.retained()
                        + "); start with an event that is retained");
    }
}
