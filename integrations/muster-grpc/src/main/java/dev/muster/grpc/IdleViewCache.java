// SPDX-License-Identifier: Apache-2.0
package dev.muster.grpc;

import dev.muster.client.ServiceView;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.Optional;

/**
 * Keeps the service views (live instance lists) of idle channels open for reuse. gRPC shuts down the name resolver of a channel that
 * has no calls, and starts a new resolver with the next call. The new resolver takes its view from here, so it has a list even while
 * no node of the registry is reachable. Thread-safe.
 */
final class IdleViewCache {
    static final int MAX_VIEWS = 100;

    private final Deque<Parked> views = new ArrayDeque<>();

    private record Parked(String service, ServiceView view) {}

    /** Removes a view of this service and returns it, if there is one. */
    synchronized Optional<ServiceView> take(String service) {
        for (Iterator<Parked> each = views.iterator(); each.hasNext(); ) {
            Parked parked = each.next();
            if (parked.service.equals(service)) {
                each.remove();
                return Optional.of(parked.view);
            }
        }
        return Optional.empty();
    }

    /** Adds a view. Closes the one that was added first if there are too many. */
    synchronized void add(String service, ServiceView view) {
        views.addLast(new Parked(service, view));
        if (views.size() > MAX_VIEWS) {
            views.removeFirst().view.close();
        }
    }
}
