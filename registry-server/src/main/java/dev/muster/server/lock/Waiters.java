// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.lock;

import dev.muster.v1.AcquireLockRequest;
import dev.muster.v1.AcquireLockResponse;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The contenders for one lock in the order of their arrival. A hand-over takes constant time. Confined to the event loop. */
final class Waiters {
    private final Map<Waiter.Id, Waiter> waiters = new LinkedHashMap<>();

    /** Adds the call to its contender. A contender that is new, or had gone, gets the last place. */
    Waiter add(LockCall<AcquireLockRequest, AcquireLockResponse> call) {
        Waiter.Id id = Waiter.idOf(call);
        Waiter waiter = waiters.get(id);
        if (waiter == null || !waiter.isPresent(call.arrival())) {
            waiters.remove(id);
            waiter = new Waiter(call);
            waiters.put(id, waiter);
        }
        waiter.add(call);
        return waiter;
    }

    /** The contender that has waited longest. */
    @Nullable
    Waiter first(long now) {
        for (Iterator<Waiter> all = waiters.values().iterator(); all.hasNext(); all.remove()) {
            Waiter waiter = all.next();
            if (waiter.isPresent(now)) {
                return waiter;
            }
        }
        return null;
    }

    /**
     * The first contender, if it has a waiting call; otherwise null. A contender that is between two calls is not granted the
     * lock, because it may never call again, and the lock would then stay blocked.
     */
    @Nullable
    Waiter next(long now) {
        Waiter first = first(now);
        return first == null || first.calls().isEmpty() ? null : first;
    }

    @Nullable
    Waiter remove(Waiter.Id id) {
        return waiters.remove(id);
    }

    /** Removes the contenders that have gone, and returns the others. */
    List<Waiter> present(long now) {
        waiters.values().removeIf(waiter -> !waiter.isPresent(now));
        return List.copyOf(waiters.values());
    }

    boolean isEmpty() {
        return waiters.isEmpty();
    }
}
