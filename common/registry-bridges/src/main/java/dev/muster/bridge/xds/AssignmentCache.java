// SPDX-License-Identifier: Apache-2.0
package dev.muster.bridge.xds;

import com.google.protobuf.ByteString;
import dev.muster.bridge.ClientView;
import dev.muster.core.Limits;
import dev.muster.core.RegistryState;
import dev.muster.core.catalog.ServiceEntry;
import dev.muster.core.name.ServiceName;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Caches the encoded endpoints of all subscribed services, as of one state of the registry. All clients of one kind that subscribe to a
 * service share one encoding, whichever name they use for the service. The endpoints are encoded again only when the service has changed.
 * Confined to one thread.
 */
final class AssignmentCache {
    /** Names that end like this begin with a service and its namespace, as in DNS: {@code orders.test.ns.muster}. */
    private static final String OTHER_NAMESPACE = ".ns.muster";

    /** The length of such a name with the longest service and the longest namespace. */
    static final int MAX_NAME_BYTES = 2 * Limits.MAX_NAME_CHARS + 1 + OTHER_NAMESPACE.length();

    private final Map<Key, Shared> assignments = new HashMap<>();
    private final HostNameWarnings hostNames;
    private RegistryState state = RegistryState.empty();
    private int round;

    AssignmentCache(Consumer<String> warnings) {
        this.hostNames = new HostNameWarnings(warnings);
    }

    private record Key(ServiceName service, ClientKind client) {}

    /** The endpoints of a service at this revision. */
    private static final class Shared {
        private final ServiceName service;
        private final long epoch;
        private final long revision;
        private final ByteString endpoints;
        private int usedInRound;

        Shared(ServiceName service, ClientKind client, RegistryState state, HostNameWarnings hostNames) {
            ServiceEntry entry = state.catalog().service(service);
            this.service = service;
            this.epoch = state.epochId();
            this.revision = revision(entry);
            this.endpoints = AssignmentEncoder.endpoints(entry, client, host -> hostNames.leftOut(service, host));
        }

        boolean isCurrent(RegistryState state) {
            return epoch == state.epochId()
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
     * Returns the {@link AssignmentEncoder#endpoints} for a name.
     *
     * @param namespace the namespace of names without one
     * @param view decides whether the client may read the service; otherwise, it has no instances
     */
    ByteString endpoints(String namespace, String name, ClientKind client, ClientView view) {
        if (client == ClientKind.GRPC_JAVA) {
            ByteString shared = endpoints(namespace, name, ClientKind.GRPC, view);
            return shared.isEmpty() ? AssignmentEncoder.NOWHERE : shared;
        }
        ServiceName service = service(namespace, name);
        if (!view.includes(service)) {
            return ByteString.EMPTY;
        }
        Key key = new Key(service, client);
        Shared known = assignments.get(key);
        if (known == null || !known.isCurrent(state)) {
            known = new Shared(service, client, state, hostNames);
            assignments.put(key, known);
        }
        known.usedInRound = round;
        return known.endpoints;
    }

    /** The number of assignments that are kept. */
    int size() {
        return assignments.size();
    }

    /** Runs {@code updates}, which updates all clients, and then drops the cached assignments that it has not used. */
    void retainUsedBy(Runnable updates) {
        round++;
        updates.run();
        assignments.values().removeIf(shared -> shared.usedInRound != round);
    }

    /** Forgets everything, because there are no clients. */
    void clear() {
        assignments.clear();
        state = RegistryState.empty();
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
