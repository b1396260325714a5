// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal.keyspace;

import dev.muster.client.internal.connection.ConnectionComponents;
import dev.muster.client.internal.connection.HomeCluster;
import dev.muster.client.internal.loop.BlockingCalls;
import dev.muster.client.internal.loop.RestartingLoop;
import dev.muster.client.internal.session.ClientSession;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The keyspaces from which a client takes numbers. Thread-safe, except for the methods that the event loop calls. */
public final class OpenKeyspaces implements HomeCluster.Listener {
    private static final Duration MAX_RESERVE = Duration.ofDays(1);

    private final KeyspaceComponents context;
    private final ConcurrentMap<Id, PrefetchedKeys> open = new ConcurrentHashMap<>();

    private record Id(String name, @Nullable Duration reserve) {}

    public OpenKeyspaces(
            RestartingLoop loop,
            BlockingCalls blocking,
            Supplier<ClientSession> session,
            Supplier<ConnectionComponents> connections,
            Duration timeout) {
        LeaderSilenceTracker contact = new LeaderSilenceTracker(loop, session);
        context = new KeyspaceComponents(
                loop,
                blocking,
                session,
                connections,
                new KeySetRequests(loop, session, connections, contact),
                contact,
                timeout);
    }

    /**
     * Opens the keyspace, or increments its reference count if it is open. If {@code reserve} is null, only a keyspace with a rate
     * gets a reserve.
     */
    public PrefetchedKeys hold(String name, @Nullable Duration reserve) {
        if (reserve != null && (reserve.isNegative() || reserve.compareTo(MAX_RESERVE) > 0)) {
            throw new IllegalArgumentException("reserve: " + reserve + " (expected: 0 to 24 hours)");
        }
        return open.compute(
                new Id(name, reserve),
                (id, known) -> known != null && known.hold()
                        ? known
                        : new PrefetchedKeys(name, reserve, context, keys -> open.remove(id, keys)));
    }

    public List<String> names() {
        return open.keySet().stream().map(Id::name).distinct().sorted().toList();
    }

    /** Does nothing: the session reports its own end, and {@link #epochSeen} reports the next cluster. */
    @Override
    public void clusterLeft(String reason) {}

    @Override
    public void epochSeen(long epochId) {
        open.values().forEach(keys -> keys.epochSeen(epochId));
    }

    /** Closes all keyspaces. Called on the event loop. */
    public CompletableFuture<Void> closeAsync() {
        return CompletableFuture.allOf(List.copyOf(open.values()).stream()
                .map(PrefetchedKeys::closeAsync)
                .toArray(CompletableFuture[]::new));
    }
}
