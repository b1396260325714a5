// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal.session;

import dev.muster.client.internal.loop.EventLoop;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Fails writes without an answer at their deadline. All writes share one timer. Confined to the event loop. */
final class WriteTimeouts {
    private final EventLoop loop;
    private final Consumer<List<PendingWrite>> onExpired;

    /** Unanswered writes in order of their deadlines. All have the same timeout, so this is the order of submission. */
    private final ArrayDeque<PendingWrite> pending = new ArrayDeque<>();

    private EventLoop.@Nullable Timer timer;

    WriteTimeouts(EventLoop loop, Consumer<List<PendingWrite>> onExpired) {
        this.loop = loop;
        this.onExpired = onExpired;
    }

    /** Adds a write, unless it has no deadline. */
    void add(PendingWrite write) {
        if (write.hasDeadline()) {
            pending.add(write);
            if (timer == null) {
                schedule(write);
            }
        }
    }

    /** Removes answered writes from the front of the queue. */
    void removeAnswered() {
        for (PendingWrite first = pending.peek(); first != null && first.isDone(); first = pending.peek()) {
            pending.remove();
        }
    }

    /** Removes all writes and stops the timer. */
    void clear() {
        pending.clear();
        if (timer != null) {
            timer.cancel();
        }
    }

    private void schedule(PendingWrite first) {
        Duration remaining = Duration.ofNanos(Math.max(1, first.remainingNanos(loop.nanoTime())));
        timer = loop.schedule(remaining, this::failExpired);
    }

    private void failExpired() {
        timer = null;
        List<PendingWrite> expired = new ArrayList<>();
        for (PendingWrite first = pending.peek(); first != null; first = pending.peek()) {
            if (!first.isDone() && first.remainingNanos(loop.nanoTime()) > 0) {
                schedule(first);
                break;
            }
            expired.add(pending.remove());
        }
        onExpired.accept(expired);
    }
}
