// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.lock;

import dev.muster.internal.v1.Command;
import dev.muster.v1.AcquireLockRequest;
import dev.muster.v1.AcquireLockResponse;
import dev.muster.v1.ReleaseLockRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * A contender (one attempt of a client to acquire a lock) in the queue of that lock. It has several open calls if the client has
 * repeated its request at another node. It has none between two calls of a client that splits a long wait into short calls and
 * keeps its place in the queue. Confined to the event loop.
 */
final class Waiter {
    /** How long a contender keeps its place in the queue between two calls. */
    private static final Duration PLACE_TIME = Duration.ofSeconds(1);

    /** Identifies a contender. Equal contender strings of different principals are different contenders. */
    record Id(String identity, String contender) {}

    private final LockCall<AcquireLockRequest, AcquireLockResponse> first;
    private final List<LockCall<AcquireLockRequest, AcquireLockResponse>> calls = new ArrayList<>(1);
    private long placeEnd;

    Waiter(LockCall<AcquireLockRequest, AcquireLockResponse> first) {
        this.first = first;
        this.placeEnd = first.arrival();
    }

    static Id idOf(LockCall<AcquireLockRequest, AcquireLockResponse> call) {
        return new Id(call.identity(), call.request().getContender());
    }

    Id id() {
        return idOf(first);
    }

    /** The command that grants the lock to this contender. */
    Command.Builder grant() {
        return first.command().setAcquireLock(first.request());
    }

    /** The command that releases the lock for a contender that has left before it learned of the grant. */
    Command.Builder release() {
        return first.command()
                .setReleaseLock(ReleaseLockRequest.newBuilder()
                        .setName(first.request().getName())
                        .setContender(first.request().getContender()));
    }

    /**
     * Adds a call. If the contender's place in the queue was reserved until its next call, that reservation ends, so the
     * contender leaves the queue if this call is cancelled.
     */
    void add(LockCall<AcquireLockRequest, AcquireLockResponse> call) {
        calls.add(call);
        placeEnd = call.arrival();
    }

    void keepPlace(long now) {
        placeEnd = now + PLACE_TIME.toNanos();
    }

    /** Whether a call is waiting, or the contender's place is still reserved for its next call. */
    boolean isPresent(long now) {
        calls.removeIf(call -> call.answer().isDone());
        return !calls.isEmpty() || now < placeEnd;
    }

    /** Whether the wait of a call is over. */
    boolean isOverdue(long now) {
        for (LockCall<AcquireLockRequest, AcquireLockResponse> call : calls) {
            if (isOver(call, now)) {
                return true;
            }
        }
        return false;
    }

    /** Removes and returns the calls whose wait is over. */
    List<LockCall<AcquireLockRequest, AcquireLockResponse>> takeOverdue(long now) {
        if (!isOverdue(now)) {
            return List.of();
        }
        var overdue = calls.stream().filter(call -> isOver(call, now)).toList();
        calls.removeIf(call -> isOver(call, now));
        return overdue;
    }

    List<LockCall<AcquireLockRequest, AcquireLockResponse>> calls() {
        return calls;
    }

    void fail(Throwable failure) {
        calls.forEach(call -> call.fail(failure));
    }

    private static boolean isOver(LockCall<AcquireLockRequest, AcquireLockResponse> call, long now) {
        return now - call.arrival()
                >= TimeUnit.MILLISECONDS.toNanos(call.request().getWaitMillis());
    }
}
