// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.history;

import dev.muster.core.RegistryState;
import dev.muster.core.Rejection;
import dev.muster.core.StateRewind;
import dev.muster.memory.EarlierStates;
import dev.muster.memory.MemoryBudget;
import dev.muster.server.replica.ReplicaException;
import dev.muster.v1.Event;
import dev.muster.v1.EventType;
import dev.muster.v1.Moment;
import dev.muster.v1.Reason;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Computes the state of a past moment: undoes all later events, the newest first. Every node gets the same instances,
 * or fails with NOT_RETAINED. Moments before a restore are not available. Confined to the event loop; after each chunk
 * of events, other tasks can run.
 *
 * <p>Each event stores the instance as it was before the change. With only the new value, an instance that has not changed lately could
 * not be reconstructed. If the distant past is read often, cached states could reduce the events to undo.
 */
final class Rewind {
    private final EventReader reader;
    private final Executor loop;

    private final Moment moment;
    private final MemoryBudget budget;
    private final EarlierStates.Reader memory;
    private final StateRewind rewind;
    private final CompletableFuture<RegistryState> result = new CompletableFuture<>();
    private long next;
    private long undoneBytes;
    private volatile boolean isTooSlow;
    /** The oldest event that was undone. */
    private @Nullable Event oldest;

    Rewind(EventReader reader, Executor loop, RegistryState newest, Moment moment, MemoryBudget budget) {
        if (moment.getRevision() > newest.revision()) {
            throw Rejection.invalid(
                    "at.revision", moment.getRevision(), "at most " + newest.revision() + ", the newest of this node");
        }
        this.budget = budget;
        this.memory = budget.earlierStates().hold(() -> isTooSlow = true);
        this.reader = reader;
        this.loop = loop;

        this.moment = moment;
        this.rewind = new StateRewind(newest);
        this.next = newest.events().lastSequence();
    }

    CompletableFuture<RegistryState> run() {
        handleChunk(List.of(), null);
        return result.whenComplete((state, failure) -> memory.close());
    }

    private void readChunk() {
        if (next == 0) {
            result.complete(rewind.stateAt(0, 0));
            return;
        }
        SequenceRange range = new SequenceRange(Math.max(1, next - EventReader.CHUNK_EVENTS + 1), next);
        var _ = reader.read(range, true).whenCompleteAsync(this::handleChunk, loop);
    }

    private void handleChunk(@Nullable List<Event> events, @Nullable Throwable failure) {
        try {
            if (events == null) {
                result.completeExceptionally(explain(failure));
            } else if (!undo(events)) {
                reserveMemory();
                readChunk();
            }
        } catch (RuntimeException e) {
            result.completeExceptionally(e);
        }
    }

    /**
     * Charges the past state to the memory budget, or throws if it does not fit. The past state can be much larger than the
     * current one. It shares all unchanged data with the current one, so the charge is at most the size of the undone events.
     */
    private void reserveMemory() {
        if (isTooSlow) {
            throw new ReplicaException(EarlierStates.tooSlow());
        }
        if (!memory.owns(Math.min(undoneBytes, rewind.heapBytes()))) {
            throw new ReplicaException(budget.refusal("a further state of the past"));
        }
    }

    /** Undoes the events, the newest first. Returns whether the computation has ended. */
    private boolean undo(List<Event> events) {
        for (int i = events.size() - 1; i >= 0; i--) {
            Event event = events.get(i);
            if (isReached(event)) {
                result.complete(rewind.stateAt(event.getRevision(), event.getTimeMillis()));
                return true;
            }
            oldest = event;
            if (event.getType() == EventType.EVENT_TYPE_RESTORED) {
                result.completeExceptionally(notRetained(
                        event, "earlier changes belong to the cluster from whose backup this one was restored"));
                return true;
            }
            rewind.undo(event);
            undoneBytes += event.getSerializedSize();
            next = event.getSequence() - 1;
        }
        return false;
    }

    private boolean isReached(Event event) {
        return moment.hasRevision()
                ? event.getRevision() <= moment.getRevision()
                : event.getTimeMillis() <= moment.getTimeMillis();
    }

    private Throwable explain(@Nullable Throwable failure) {
        Throwable cause = EventReader.causeOf(failure);
        Event first = oldest;
        return first != null && EventReader.isNotRetained(cause)
                ? notRetained(first, "earlier events are not retained any more")
                : cause;
    }

    private ReplicaException notRetained(Event first, String reason) {
        return ReplicaException.of(
                Reason.REASON_NOT_RETAINED,
                "at: " + momentText() + " (expected: revision " + first.getRevision()
                        + " or a later one, or a time from " + Instant.ofEpochMilli(first.getTimeMillis()) + " on); "
                        + reason);
    }

    private String momentText() {
        return moment.hasRevision()
                ? "revision " + moment.getRevision()
                : Instant.ofEpochMilli(moment.getTimeMillis()).toString();
    }
}
