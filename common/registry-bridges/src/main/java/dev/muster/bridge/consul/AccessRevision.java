// SPDX-License-Identifier: Apache-2.0
package dev.muster.bridge.consul;

import dev.muster.core.RegistryState;
import dev.muster.core.access.AccessControl;
import dev.muster.core.event.EventRecord;
import dev.muster.core.event.EventRing;
import dev.muster.v1.EventType;
import org.jspecify.annotations.Nullable;

/**
 * Finds a revision since which the access rules have not changed, as a lower bound for the index of Consul's blocking queries. That
 * revision is equal on all nodes, and rises with each change of the rules. It can only be found by scanning the ring buffer of events, so
 * the result is cached. Confined to the thread of the renderer.
 *
 * <p>When the event of the last change has left the ring, a later revision is used, so blocking queries return spuriously once in
 * 10,000 events. The alternatives are worse: the revision at which a node notices a change differs between nodes, so each query behind
 * a load balancer would return at once; and the revision of the whole state would end all queries with each write.
 */
final class AccessRevision {
    private AccessControl searchedRules = AccessControl.empty();
    private long searchedEpoch;
    private @Nullable EventRecord lastChange;

    /** Returns the revision; 0 if the rules are those of a new cluster. */
    long of(RegistryState state) {
        EventRing events = state.events();
        if (!state.access().equals(searchedRules) || state.epochId() != searchedEpoch) {
            searchedRules = state.access();
            searchedEpoch = state.epochId();
            lastChange = lastChange(events);
        }
        if (lastChange != null && lastChange.sequence() >= events.firstSequence()) {
            return lastChange.toEvent().getRevision();
        }
        if (state.access().isEmpty() || events.firstSequence() == 1) {
            return 0;
        }
        // The change is older than all events in the ring, so any of them will do. Pick one that stays the same as long
        // as possible.
        long sequence = events.lastSequence() / events.size() * events.size();
        return events.from(sequence).iterator().next().toEvent().getRevision();
    }

    /**
     * Returns the last event that changed the access rules. A restore counts too, because the events before it have the revisions of
     * another epoch.
     */
    private static @Nullable EventRecord lastChange(EventRing events) {
        EventRecord last = null;
        for (EventRecord event : events.from(events.firstSequence())) {
            if (event.hasType(EventType.EVENT_TYPE_ACCESS_CHANGED) || event.hasType(EventType.EVENT_TYPE_RESTORED)) {
                last = event;
            }
        }
        return last;
    }
}
