// SPDX-License-Identifier: Apache-2.0
package dev.muster.bridge.xds;

import com.google.protobuf.ByteString;
import dev.muster.bridge.View;
import dev.muster.core.RegistryState;
import dev.muster.core.catalog.ServiceEntry;
import dev.muster.core.name.ServiceName;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The resources of all names as of one state of the registry. All clients that follow a service share its assignment, which is encoded
 * again only when the service has changed. Confined to one thread.
 */
final class Resources {
    /** Names that end like this begin with a service and its namespace, as in DNS: {@code orders.test.ns.muster}. */
    private static final String OTHER_NAMESPACE = ".ns.muster";

    private final Map<Key, Shared> assignments = new HashMap<>();
    private RegistryState state = RegistryState.empty();
    private int round;

    /** The name as the client has written it, because the assignment has to contain it. */
    private record Key(String namespace, String name) {}

    /** The assignment of a service at this revision. */
    private static final class Shared {
        private final ServiceName service;
        private final long epoch;
        private final long revision;
        private final ByteString assignment;
        private int usedInRound;

        Shared(ServiceName service, RegistryState state, String name) {
            ServiceEntry entry = state.catalog().service(service);
            this.service = service;
            this.epoch = state.epochOrdinal();
            this.revision = revision(entry);
            this.assignment = Assignment.of(name, entry);
        }

        boolean isCurrent(RegistryState state) {
            return epoch == state.epochOrdinal()
                    && revision == revision(state.catalog().service(service));
        }

        private static long revision(@Nullable ServiceEntry entry) {
            return entry == null ? 0 : entry.revision();
        }
    }

    /** Advances to a newer state, and returns whether a client may need another assignment than before. */
    boolean advance(RegistryState newer) {
        boolean sameRules = newer.access() == state.access();
        state = newer;
        return !sameRules || assignments.values().stream().anyMatch(known -> !known.isCurrent(newer));
    }

    /** The revision of the state. */
    long revision() {
        return state.revision();
    }

    /**
     * Returns a resource.
     *
     * @param namespace the namespace of names without one
     * @param view decides whether the client may read the service; otherwise, it has no instances
     */
    ByteString get(ResourceType type, String namespace, String name, View view) {
        return switch (type) {
            case LISTENER -> Routes.listener(name);
            case CLUSTER -> Routes.cluster(name);
            case ASSIGNMENT -> assignment(new Key(namespace, name), view);
        };
    }

    /** Forgets the assignments that no client has needed since the last call. */
    void removeUnused() {
        assignments.values().removeIf(shared -> shared.usedInRound != round);
        round++;
    }

    /** Forgets everything, because there are no clients. */
    void clear() {
        assignments.clear();
        state = RegistryState.empty();
    }

    private ByteString assignment(Key key, View view) {
        ServiceName service = service(key.namespace(), key.name());
        if (!view.includes(service)) {
            return Assignment.of(key.name(), null);
        }
        Shared known = assignments.get(key);
        if (known == null || !known.isCurrent(state)) {
            known = new Shared(service, state, key.name());
            assignments.put(key, known);
        }
        known.usedInRound = round;
        return known.assignment;
    }

    private static ServiceName service(String namespace, String name) {
        if (!name.endsWith(OTHER_NAMESPACE)) {
            return ServiceName.of(namespace, name);
        }
        String both = name.substring(0, name.length() - OTHER_NAMESPACE.length());
        int dot = both.lastIndexOf('.');
        return ServiceName.of(both.substring(dot + 1), both.substring(0, Math.max(0, dot)));
    }
}
