// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.peer;

import dev.muster.server.replica.Leadership;
import dev.muster.server.replica.Replica;
import dev.muster.server.replica.ReplicaListener;
import dev.muster.server.task.Platform;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Knows which node serves writes: this node, or another one at a known address. During an election callers can wait for
 * the new leader. Thread-safe; no method blocks.
 */
public final class LeaderLocator implements ReplicaListener {
    /** The maximum wait for a leader: longer than an election, shorter than the timeout of a call. */
    static final Duration TIMEOUT = Duration.ofSeconds(2);

    private final Replica replica;
    private final Platform platform;
    private final Map<Long, CompletableFuture<Leadership>> waiting = new ConcurrentHashMap<>();
    private final AtomicLong waits = new AtomicLong();

    private LeaderLocator(Replica replica, Platform platform) {
        this.replica = replica;
        this.platform = platform;
    }

    /** Starts to follow the replica. Waiting callers continue in the executor of the platform. */
    public static LeaderLocator start(Replica replica, Platform platform) {
        LeaderLocator locator = new LeaderLocator(replica, platform);
        replica.addListener(locator);
        return locator;
    }

    public Leadership now() {
        return replica.leadership();
    }

    /** Whether a node that serves writes is known. */
    public boolean isKnown() {
        return isKnown(now());
    }

    /** Whether this node has won the election but does not serve writes yet. */
    public boolean isBecomingLeader() {
        return !now().leads() && replica.isElected();
    }

    /**
     * Completes when the leader is known, or after {@link #TIMEOUT} with an unknown leader. Completes at once on a node that
     * is not a member: it may not learn of a leader for a long time, so its callers should use another node.
     */
    public CompletableFuture<Leadership> await() {
        if (isKnown() || !isMember()) {
            return CompletableFuture.completedFuture(now());
        }
        CompletableFuture<Leadership> known = new CompletableFuture<>();
        long wait = waits.incrementAndGet();
        waiting.put(wait, known);
        var _ = known.whenComplete((leadership, failure) -> waiting.remove(wait));
        if (isKnown()) {
            known.complete(now());
        }
        return platform.withTimeout(known, TIMEOUT).handleAsync((leadership, timeout) -> now(), platform.executor());
    }

    private boolean isMember() {
        return replica.members().stream().anyMatch(member -> member.node().equals(replica.node()));
    }

    @Override
    public void onLeadership(Leadership leadership) {
        if (isKnown(leadership)) {
            waiting.values().forEach(known -> known.complete(leadership));
        }
    }

    private boolean isKnown(Leadership leadership) {
        return leadership.leads()
                || (!leadership.leaderAddress().isEmpty()
                        && !leadership.leader().equals(replica.node()));
    }
}
