// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.watch;

import dev.muster.core.RegistryState;
import dev.muster.core.catalog.ServiceEntry;
import dev.muster.core.name.ServiceName;
import dev.muster.response.ListElements;
import dev.muster.response.ListMessage;
import dev.muster.response.Payload;
import dev.muster.v1.Header;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A service with at least one watcher on this node: its content in the last state that the hub processed, and a cache
 * of the lists and short frames that the watchers share. Confined to the event loop of the hub.
 */
final class WatchedService {
    /**
     * The maximum number of entries in each of the two caches, for changes and for delta frames. A small cache is
     * enough, because the clients' copies of the service are at few different revisions.
     */
    private static final int MAX_CACHED_DELTAS = 8;

    /**
     * The maximum size of a delta that is cached in encoded form. A larger one is written from the state for each
     * watcher.
     */
    private static final int MAX_ENCODED_BYTES = 64 * 1024;

    private final ServiceName name;
    private final Set<Watcher> watchers = new LinkedHashSet<>();
    private final Map<Long, Changes> changes = new LinkedHashMap<>();
    private final Map<DeltaKey, Payload> deltaFrames = new LinkedHashMap<>();
    private @Nullable ListElements instances;
    private @Nullable ServiceEntry entry;

    WatchedService(ServiceName name, RegistryState state) {
        this.name = name;
        this.entry = state.catalog().service(name);
    }

    ServiceName name() {
        return name;
    }

    Set<Watcher> watchers() {
        return watchers;
    }

    @Nullable
    ServiceEntry entry() {
        return entry;
    }

    /** Updates the content to this state. Returns whether the list of instances may have changed. */
    boolean advance(RegistryState state) {
        ServiceEntry before = entry;
        ServiceEntry now = state.catalog().service(name);
        entry = now;
        if (now == before || sameList(before, now)) {
            return false;
        }
        clearCaches();
        return true;
    }

    /**
     * Drops the cached lists and frames, which watchers need only for a short time. Otherwise each service that has
     * changed once would keep its frames.
     */
    void clearCaches() {
        changes.clear();
        deltaFrames.clear();
        instances = null;
    }

    /** All instances, for a snapshot. */
    ListElements instances() {
        ListElements known = instances;
        if (known == null) {
            known = ListElements.of(entry == null ? List.of() : entry.instances());
            instances = known;
        }
        return known;
    }

    /**
     * Everything that determines the bytes of a delta frame of this service.
     *
     * @param watch the id of the watch in its stream
     * @param fromRevision the revision of the last frame of the watch
     * @param serviceRevision the revision of the service in the copy of the client
     */
    record DeltaKey(long watch, long fromRevision, long serviceRevision, Header header) {}

    /**
     * Returns the delta frame from the cache, or encodes and caches it. Most streams have a single watch with the same
     * id, so they receive the same bytes.
     */
    Payload deltaFrame(DeltaKey key, Supplier<ListMessage> create) {
        Payload frame = deltaFrames.get(key);
        if (frame == null) {
            frame = create.get();
            if (watchers.size() == 1) {
                return frame;
            }
            if (frame.size() <= MAX_ENCODED_BYTES) {
                frame = new Payload.Encoded(frame.toByteString());
            }
            if (deltaFrames.size() == MAX_CACHED_DELTAS) {
                deltaFrames.clear();
            }
            deltaFrames.put(key, frame);
        }
        return frame;
    }

    /** The instances that have changed after a revision, and the ids of those that were removed. */
    record Changes(ListElements changed, List<String> removed) {}

    Changes changesSince(long revision) {
        Changes known = changes.get(revision);
        if (known == null) {
            List<String> removed = new ArrayList<>();
            if (entry != null) {
                entry.removedSince(revision).forEach(tombstone -> removed.add(tombstone.id()));
            }
            known = new Changes(ListElements.of(entry == null ? List.of() : entry.changedSince(revision)), removed);
            if (changes.size() < MAX_CACHED_DELTAS) {
                changes.put(revision, known);
            }
        }
        return known;
    }

    /**
     * Whether two versions of the service are known to have the same list of instances. If the service no longer
     * exists, the list is unchanged only if it was empty before. It usually was, unless the registry removed the
     * instances and discarded their tombstones between the two versions.
     */
    private static boolean sameList(@Nullable ServiceEntry before, @Nullable ServiceEntry now) {
        if (before == null) {
            return false;
        }
        return now == null ? before.size() == 0 : now.revision() == before.revision();
    }
}
