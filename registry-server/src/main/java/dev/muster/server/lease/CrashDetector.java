// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.lease;

import com.google.common.collect.Comparators;
import dev.muster.core.Limits;
import dev.muster.core.RegistryState;
import dev.muster.core.apply.Registry;
import dev.muster.core.catalog.InstanceRecord;
import dev.muster.core.catalog.Suspects;
import dev.muster.core.event.EventRecord;
import dev.muster.internal.v1.ClearSuspicion;
import dev.muster.internal.v1.Command;
import dev.muster.internal.v1.ReportDisconnectRequest;
import dev.muster.internal.v1.Stamp;
import dev.muster.server.replica.Leadership;
import dev.muster.server.replica.Replica;
import dev.muster.server.replica.ReplicaListener;
import dev.muster.server.task.EventLoop;
import dev.muster.server.task.Platform;
import dev.muster.v1.ClientHello;
import dev.muster.v1.EventType;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Decides on the leader which client sessions are suspected of having crashed; their instances then get no calls. A suspicion
 * needs evidence: a client that has asked for crash detection has closed the connection of its newest stream, and has opened no
 * other stream within a grace period. In any doubtful case there is no suspicion, and the lease expires as usual.
 *
 * <p>Any leader can clear a suspicion, not only the one that raised it: it does so whenever a session is suspected in the
 * replicated state and has a stream at this leader. Thread-safe; the work runs on the event loop.
 *
 * <p>While a client stays away, the same leader hides its instances again as soon as they serve and their service can
 * spare them. After each false suspicion, the grace of that session becomes four times as long, for an hour, at the
 * present leader.
 */
public final class CrashDetector implements ReplicaListener {
    /**
     * How late the timer of the grace period may fire and still raise a suspicion. A longer delay shows that this node was paused
     * or overloaded, so it may not yet have read the hello message of a client that has reconnected.
     */
    private static final Duration MAX_LATENESS = Duration.ofMillis(100);

    private static final Duration RETRY_INTERVAL = Duration.ofMillis(100);
    private static final Duration MAX_GRACE = Duration.ofMillis(Limits.MAX_TTL_MILLIS);
    private static final int GRACE_FACTOR = 4;
    private static final Duration LONGER_GRACE_LASTS = Duration.ofHours(1);

    /** A session that has had a stream at this node. */
    private static final class Client {
        private long generation;
        private boolean wantsDetection;
        private int streams;
        private Duration grace;
        private long clearedNanos;

        Client(Duration grace) {
            this.grace = grace;
        }
    }

    private final Replica replica;
    private final LeaseReaper reaper;
    private final Platform platform;
    private final EventLoop loop;
    private final Duration firstGrace;
    private final Runnable onFalseSuspicion;
    private final DisconnectBurstDetector burst;
    private final Map<Long, Client> clients = new HashMap<>();

    /** The disconnect report of each session whose client has not reconnected, by session id. */
    private final Map<Long, ReportDisconnectRequest> missing = new HashMap<>();

    private final Set<Long> clearing = new HashSet<>();

    /** The suspects of the last applied state. Confined to the thread that applies the log. */
    private @Nullable Suspects seen;

    /**
     * Creates a detector. The caller adds it to the listeners of the replica.
     *
     * @param loop the event loop on which {@code reaper} runs
     * @param firstGrace the initial grace period of each session; zero if this node raises no suspicions
     */
    public CrashDetector(
            Replica replica,
            LeaseReaper reaper,
            Platform platform,
            EventLoop loop,
            Duration firstGrace,
            Runnable onFalseSuspicion) {
        this.replica = replica;
        this.reaper = reaper;
        this.platform = platform;
        this.loop = loop;
        this.firstGrace = firstGrace;
        this.onFalseSuspicion = onFalseSuspicion;
        this.burst = new DisconnectBurstDetector(firstGrace.multipliedBy(2));
    }

    /** Records that this leader has accepted a stream of the session, which lasts until {@code end} completes. */
    public void onStream(long session, ClientHello hello, CompletableFuture<Void> end) {
        loop.execute(() -> {
            if (!exists(session)) {
                return;
            }
            Client client = clients.computeIfAbsent(session, id -> new Client(firstGrace));
            client.generation = Math.max(client.generation, hello.getGeneration());
            client.wantsDetection = hello.getCrashDetection();
            client.streams++;
            var _ = end.thenRunAsync(() -> client.streams--, loop);
            missing.remove(session);
            clearConnected();
        });
    }

    /** Records that the client has closed the connection of a stream without a goodbye, at any node. */
    public void onDisconnect(ReportDisconnectRequest evidence) {
        loop.execute(() -> {
            Client client = clients.get(evidence.getSession());
            if (client == null || firstGrace.isZero() || !exists(evidence.getSession())) {
                return;
            }
            if (burst.add(evidence.getSession(), loop.nanos())) {
                missing.clear();
            } else if (client.wantsDetection && evidence.getGeneration() == client.generation) {
                if (loop.nanos() - client.clearedNanos > LONGER_GRACE_LASTS.toNanos()) {
                    client.grace = firstGrace;
                }
                missing.put(evidence.getSession(), evidence);
                awaitReturn(evidence, client);
            }
        });
    }

    private void awaitReturn(ReportDisconnectRequest evidence, Client client) {
        long latest = platform.nanos() + client.grace.plus(MAX_LATENESS).toNanos();
        platform.scheduleBehindConnections(client.grace, () -> {
            boolean isOnTime = platform.nanos() - latest <= 0;
            // The hello message of a reconnecting client waits for a read barrier. Wait for one here too, so that the
            // grace period does not end while such a message is still waiting.
            var _ = replica.linearize()
                    .whenCompleteAsync(
                            (nothing, failure) -> endGrace(evidence, client, isOnTime && failure == null), loop);
        });
    }

    private void endGrace(ReportDisconnectRequest evidence, Client client, boolean isOnTime) {
        if (!missing.remove(evidence.getSession(), evidence) || client.streams > 0 || !maySuspect(evidence)) {
            return;
        }
        if (isOnTime) {
            Command.Builder suspect = newCommand();
            suspect.getSuspectSessionBuilder()
                    .setSession(evidence.getSession())
                    .setGraceMillis(Math.toIntExact(client.grace.toMillis()));
            if (!Registry.apply(replica.state(), suspect.build()).events().isEmpty()) {
                var _ = replica.submit(suspect.build());
            }
        }
        // Check again after another grace period: a service that cannot spare the instance now may be able to later.
        missing.put(evidence.getSession(), evidence);
        awaitReturn(evidence, client);
    }

    private boolean maySuspect(ReportDisconnectRequest evidence) {
        return evidence.getTerm() == reaper.term()
                && !reaper.delaysExpiries()
                && !platform.hasWaitingConnections()
                && replica.state().catalog().countUnderLease(evidence.getSession()) > 0;
    }

    private void clearConnected() {
        for (InstanceRecord suspect : replica.state().catalog().suspects().all()) {
            Client client = clients.get(suspect.lease());
            if (client != null && client.streams > 0 && reaper.term() != 0 && clearing.add(suspect.lease())) {
                clear(suspect.lease(), client);
            }
        }
    }

    private void clear(long session, Client client) {
        var _ = replica.submit(newCommand()
                        .setClearSuspicion(ClearSuspicion.newBuilder().setSession(session))
                        .build())
                .whenCompleteAsync(
                        (result, failure) -> {
                            if (failure == null && !result.hasError()) {
                                client.grace = Comparators.min(client.grace.multipliedBy(GRACE_FACTOR), MAX_GRACE);
                                client.clearedNanos = loop.nanos();
                                onFalseSuspicion.run();
                            }
                            loop.schedule(RETRY_INTERVAL, () -> {
                                clearing.remove(session);
                                clearConnected();
                            });
                        },
                        loop);
    }

    private Command.Builder newCommand() {
        return Command.newBuilder()
                .setStamp(Stamp.newBuilder()
                        .setTerm(reaper.term())
                        .setNode(replica.node())
                        .setPrincipal(replica.node()));
    }

    private boolean exists(long session) {
        return replica.state().sessions().get(session) != null;
    }

    @Override
    public void onApplied(RegistryState state) {
        if (state.catalog().suspects() != seen) {
            seen = state.catalog().suspects();
            loop.execute(this::clearConnected);
        }
    }

    @Override
    public void onEvents(List<EventRecord> events) {
        for (EventRecord event : events) {
            if (event.hasType(EventType.EVENT_TYPE_SESSION_EXPIRED)
                    || event.hasType(EventType.EVENT_TYPE_SESSION_CLOSED)) {
                loop.execute(() -> clients.remove(event.lease()));
            }
        }
    }

    @Override
    public void onLeadership(Leadership leadership) {
        loop.execute(() -> {
            // Drop ended sessions here too, because a follower that installs a snapshot misses their events.
            clients.keySet().removeIf(session -> !exists(session));
            clearConnected();
        });
    }
}
