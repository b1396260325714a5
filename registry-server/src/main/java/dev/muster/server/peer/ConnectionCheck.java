// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.peer;

import dev.muster.server.peer.ChannelPool.PooledChannel;
import dev.muster.server.peer.ClientPortTester.Outcome;
import dev.muster.server.task.Platform;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects and replaces the dead connections of a pool. A timeout alone cannot distinguish them from connections to an overloaded
 * node, and closing those would add to the load. So a connection is dead only if its probe stays unanswered well after a later
 * probe on a new connection was answered, and no thread of the node is stuck in other work. The state is accessed only by the
 * periodic checks (ticks), which run one at a time, and only while a request waits.
 */
final class ConnectionCheck {
    private static final Logger LOG = LoggerFactory.getLogger(ConnectionCheck.class);
    private static final Duration TICK = Duration.ofMillis(250);

    /** A port that has not answered on a new connection after so many ticks may be unreachable. */
    private static final int UNREACHABLE_TICKS = 3;

    /** The minimum number of ticks to wait for an answer on the old connection after the new one has answered. */
    private static final int MIN_PATIENCE = 2;

    private static final int MAX_PATIENCE = 64;

    /**
     * If a connection was replaced within this period, the next silent connection gets twice as long to answer. On a slow link a
     * probe waits behind a large request, so the replaced connection may not have been dead.
     */
    private static final Duration CALM = Duration.ofSeconds(20);

    private final ChannelPool pool;
    private final String address;
    private final ClientPortTester probes;
    private final Platform platform;
    private final Runnable onUnreachable;
    private final Map<PooledChannel, Silence> silences = new HashMap<>();

    /** The latest probe on a new connection. All connections that are silent at the same time share it. */
    private CompletableFuture<Outcome> newestTrial = CompletableFuture.completedFuture(Outcome.CLOSED);

    private CompletableFuture<Outcome> newestConfirmation = CompletableFuture.completedFuture(Outcome.CLOSED);
    private int raisedPatience = MIN_PATIENCE;
    private long lastReplacement;

    private ConnectionCheck(
            ChannelPool pool, String address, NodeConnector connector, Platform platform, Runnable onUnreachable) {
        this.pool = pool;
        this.address = address;
        this.probes = new ClientPortTester(connector);
        this.platform = platform;
        this.onUnreachable = onUnreachable;
    }

    /** Checks the pool from now on. {@code onUnreachable} runs repeatedly while a new connection gets no answer either. */
    static void start(
            ChannelPool pool, String address, NodeConnector connector, Platform platform, Runnable onUnreachable) {
        ConnectionCheck check = new ConnectionCheck(pool, address, connector, platform, onUnreachable);
        pool.onSent(new LoadAwareTicks(platform, TICK, check::tick)::start);
    }

    private boolean tick(boolean isOverloaded) {
        List<PooledChannel> channels = pool.channels();
        silences.keySet().retainAll(channels);
        for (PooledChannel pooled : channels) {
            Silence silence = silences.get(pooled);
            if (pooled.traffic().takeReceived() || !pooled.traffic().isWaiting()) {
                silences.remove(pooled);
            } else if (!isOverloaded && silence == null) {
                silences.put(pooled, new Silence(pooled));
            } else if (!isOverloaded && silence != null) {
                silence.examine();
            }
        }
        return channels.stream().anyMatch(pooled -> pooled.traffic().isWaiting());
    }

    private CompletableFuture<Outcome> startTrial() {
        if (newestTrial.isDone()) {
            newestTrial = probes.onNewConnection(address);
        }
        return newestTrial;
    }

    private CompletableFuture<Outcome> startConfirmation() {
        if (newestConfirmation.isDone()) {
            newestConfirmation = probes.throughAllThreads(address);
        }
        return newestConfirmation;
    }

    /** The examination of one connection on which nothing has arrived for a tick. */
    private final class Silence {
        private final PooledChannel pooled;
        private final CompletableFuture<Outcome> probe;
        private final int patience =
                platform.nanos() - lastReplacement < CALM.toNanos() ? raisedPatience : MIN_PATIENCE;

        private @Nullable CompletableFuture<Outcome> trial;
        private @Nullable CompletableFuture<Outcome> confirmation;
        private int ticksOfTrial;
        private int ticksAfterTrial;

        Silence(PooledChannel pooled) {
            this.pooled = pooled;
            this.probe = probes.on(pooled.channel());
        }

        void examine() {
            if (probe.isDone() && probe.join() != Outcome.UNREACHABLE) {
                pooled.traffic().onReceived();
            } else if (trial == null) {
                trial = startTrial();
                ticksOfTrial = 0;
            } else if (trial.isDone()) {
                afterTrial(trial.join());
            } else if (++ticksOfTrial >= UNREACHABLE_TICKS) {
                onUnreachable.run();
            }
        }

        private void afterTrial(Outcome outcome) {
            if (outcome != Outcome.ANSWERED) {
                trial = null;
                pool.discardIfUnused(pooled);
                if (outcome == Outcome.UNREACHABLE) {
                    onUnreachable.run();
                }
            } else if (confirmation == null) {
                confirmation = startConfirmation();
                ticksAfterTrial = 1;
            } else if (!confirmation.isDone()) {
                ticksAfterTrial = 0;
            } else if (confirmation.join() != Outcome.ANSWERED) {
                trial = null;
                confirmation = null;
            } else if (++ticksAfterTrial >= patience + ticksOfTrial) {
                LOG.info(
                        "a connection to the node at {} delivers nothing, while a new one works; this node replaces it",
                        address);
                raisedPatience = Math.min(MAX_PATIENCE, 2 * patience);
                lastReplacement = platform.nanos();
                pool.discard(pooled);
            }
        }
    }
}
