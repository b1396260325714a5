// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.watch;

import dev.muster.core.RegistryState;
import dev.muster.core.name.ServiceName;
import dev.muster.memory.MemoryBudget;
import dev.muster.response.Payload;
import dev.muster.server.replica.Freshness;
import dev.muster.server.replica.Replica;
import dev.muster.server.replica.ReplicaListener;
import dev.muster.server.task.EventLoop;
import dev.muster.v1.Header;
import dev.muster.v1.WatchProgress;
import dev.muster.v1.WatchResponse;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Sends changes of services to all watches on this node. After each frame, the copy of a client equals the registry's
 * list at the revision of that frame, and revisions never decrease. Thread-safe; the work runs on the event loop.
 *
 * <p>How it works:
 *
 * <ul>
 *   <li>The hub compares states and does not use events. Each round compares every watched service in the newest state
 *       with the state of the last round. A watcher of a changed service receives the difference between its copy and
 *       the newest state. A skipped frame therefore loses nothing; the next frame contains its changes.
 *   <li>There are no queues. If a stream cannot send, its watchers are marked as behind. When it can send again, each
 *       of them receives one frame from the position of its copy to the current state. A slow client gets fewer and
 *       larger deltas and uses no additional memory.
 *   <li>The expensive part of a frame, the list of changes, is created once for each service and start
 *       revision.
 *   <li>A long frame is written from the state into the buffers of the connection. It waits until the {@link MemoryBudget} has
 *       room for these.
 *   <li>After an idle period a round starts immediately, otherwise {@link #WINDOW} after the last one. If the last
 *       round combined several changes, the pause is a multiple of the duration of that round. Under a high rate of
 *       changes, rounds therefore use only a fraction of a core, and each frame combines more changes.
 *   <li>A copy starts over with a snapshot if the registry has discarded the tombstones of removals that it does not
 *       contain, or if it belongs to another epoch.
 *   <li>A progress frame is sent only if no watch of the stream has pending changes. Its age is determined before the
 *       state is read, so the state is never older than the frame says.
 * </ul>
 */
public final class WatchHub implements ReplicaListener {
    /** The shortest time between two rounds. */
    static final Duration WINDOW = Duration.ofMillis(5);
    /** The interval of progress frames. It lets a client leave a silent node before its lists are 5 seconds old. */
    public static final Duration PROGRESS_INTERVAL = Duration.ofSeconds(2);

    /**
     * The time after which a progress frame is due. It is half a tick shorter than the interval, so that a small delay
     * does not postpone the frame by a whole tick.
     */
    static final Duration PROGRESS_DUE = PROGRESS_INTERVAL.minusMillis(500);
    /** The time that this node has to reach the revision of a copy that the client received from another node. */
    static final Duration CATCH_UP_TIMEOUT = Duration.ofSeconds(5);

    private static final Duration TICK = Duration.ofSeconds(1);
    /** The time to wait for the read barrier of a tick before progress frames are sent. */
    private static final Duration BARRIER_WAIT = Duration.ofMillis(200);
    /** Progress frames are sent in this many batches, because many streams may be due at the same time. */
    private static final int PROGRESS_BATCHES = 16;
    /** The time between two batches. All batches fit between two ticks. */
    private static final Duration BATCH_INTERVAL = Duration.ofMillis(40);
    /** The retry delay for frames for which there was no memory. */
    private static final Duration MEMORY_RETRY = Duration.ofMillis(100);

    /** The longest pause after a round, as a multiple of its duration. */
    private static final long MAX_PAUSE_FACTOR = 8;

    private final Replica replica;
    private final Freshness freshness;
    private final EventLoop loop;
    private final String groupId;
    private final LongConsumer lagNanos;
    private final MemoryBudget budget;

    private final AtomicBoolean roundQueued = new AtomicBoolean();
    private final AtomicInteger watches = new AtomicInteger();
    private final Map<ServiceName, WatchedService> services = new HashMap<>();
    private final Set<WatchSubscriptions> streams = new LinkedHashSet<>();
    /** Whether there is any stream. Written on the event loop. */
    private volatile boolean watched;

    /** The newest state that the hub has compared with its predecessor. */
    private RegistryState current;
    /** The header for all frames of a round; null until the first frame needs it. */
    private @Nullable Header header;

    private boolean isRetryScheduled;

    /** The time of the change for which the next round was queued. */
    private volatile long queuedAt;
    /** The earliest start of the next round. */
    private volatile long nextRound;

    private WatchHub(
            Replica replica,
            Freshness freshness,
            EventLoop loop,
            String groupId,
            LongConsumer lagNanos,
            MemoryBudget budget) {
        this.replica = replica;
        this.freshness = freshness;
        this.loop = loop;
        this.groupId = groupId;
        this.lagNanos = lagNanos;
        this.budget = budget;
        this.current = replica.state();
        this.nextRound = loop.nanos();
    }

    /**
     * Starts a hub. It runs until the event loop is closed.
     *
     * @param lagNanos receives for each round the time since its first change
     */
    public static WatchHub start(
            Replica replica,
            Freshness freshness,
            EventLoop loop,
            String groupId,
            LongConsumer lagNanos,
            MemoryBudget budget) {
        WatchHub hub = new WatchHub(replica, freshness, loop, groupId, lagNanos, budget);
        replica.addListener(hub);
        loop.every(TICK, hub::tick);
        return hub;
    }

    /** Opens a stream that can contain several watches. */
    public WatchSubscriptions open(WatchSink sink) {
        WatchSubscriptions stream = new WatchSubscriptions(this, sink, loop);
        loop.execute(() -> {
            streams.add(stream);
            watched = true;
        });
        return stream;
    }

    /** The number of watches on this node. */
    public int watches() {
        return watches.get();
    }

    @Override
    public void onApplied(RegistryState state) {
        if (watched && roundQueued.compareAndSet(false, true)) {
            long now = loop.nanos();
            queuedAt = now;
            long wait = nextRound - now;
            if (wait <= 0) {
                loop.execute(this::runQueuedRound);
            } else {
                loop.schedule(Duration.ofNanos(wait), this::runQueuedRound);
            }
        }
    }

    // All methods below are confined to the event loop.

    /** The state from which all frames are encoded until the next round. */
    RegistryState state() {
        return current;
    }

    /** Discards the cached header, so that the next frame contains the current age of the state. */
    void refreshHeader() {
        header = null;
    }

    /** The header of the current state. All frames of a round share it. */
    Header header() {
        Header cached = header;
        if (cached == null) {
            cached = current.header(freshness.ageMillisOf(current.revision()));
            header = cached;
        }
        return cached;
    }

    MemoryBudget budget() {
        return budget;
    }

    /** Starts a round soon, because a frame waits for memory. */
    void retrySoon() {
        if (!isRetryScheduled) {
            isRetryScheduled = true;
            loop.schedule(MEMORY_RETRY, () -> {
                isRetryScheduled = false;
                runRound();
            });
        }
    }

    long history() {
        return ResumeToken.history(current.clusterId(), groupId);
    }

    /** Processes the newest state of the replica and marks the watchers of changed services as behind. */
    void catchUp() {
        refreshHeader();
        RegistryState now = replica.state();
        RegistryState before = current;
        boolean sameEpoch = now.epochId() == before.epochId();
        if (now == before || (sameEpoch && now.revision() < before.revision())) {
            return;
        }
        if (now.catalog() != before.catalog() || !sameEpoch) {
            services.values().forEach(service -> advance(service, now, before, sameEpoch));
        }
        current = now;
    }

    /** Returns the service as of {@link #state()}. The hub removes it when its last watcher is removed. */
    WatchedService service(ServiceName name) {
        return services.computeIfAbsent(name, missing -> new WatchedService(missing, current));
    }

    boolean isWatched(ServiceName name) {
        return services.containsKey(name);
    }

    void add(Watcher watcher) {
        watcher.service().watchers().add(watcher);
        watches.incrementAndGet();
    }

    void remove(Watcher watcher) {
        WatchedService service = watcher.service();
        if (service.watchers().remove(watcher)) {
            watches.decrementAndGet();
        }
        if (service.watchers().isEmpty()) {
            services.remove(service.name());
        }
    }

    void closed(WatchSubscriptions stream) {
        streams.remove(stream);
        watched = !streams.isEmpty();
    }

    private void advance(WatchedService service, RegistryState now, RegistryState before, boolean sameEpoch) {
        boolean changed = service.advance(now);
        for (Watcher watcher : service.watchers()) {
            if (!sameEpoch) {
                watcher.startOver();
            } else if (changed) {
                watcher.changedAfter(before.revision());
            } else {
                continue;
            }
            watcher.owner().markBehind(watcher);
        }
    }

    private void runQueuedRound() {
        long firstChange = queuedAt;
        roundQueued.set(false);
        runRound();
        lagNanos.accept(loop.nanos() - firstChange);
    }

    private void runRound() {
        long started = loop.nanos();
        long revisionBefore = current.revision();
        try {
            catchUp();
            for (WatchSubscriptions stream : List.copyOf(streams)) {
                stream.flush();
            }
        } finally {
            long ended = loop.nanos();
            long pauseFactor = Math.max(1, Math.min(MAX_PAUSE_FACTOR, current.revision() - revisionBefore));
            nextRound = ended + Math.max(WINDOW.toNanos(), pauseFactor * (ended - started));
        }
    }

    private void tick() {
        if (!watched) {
            // Releases the reference to the old state, which would otherwise stay in memory.
            catchUp();
            return;
        }
        runRound();
        services.values().forEach(WatchedService::clearCaches);
        var _ = freshness.linearize();
        loop.schedule(BARRIER_WAIT, this::sendProgress);
    }

    /**
     * Sends progress frames to the streams that are due. Does not wait for the read barrier: if the barrier has not
     * completed, the frames report a higher age of the state. Sends a limited number of frames at once and schedules
     * the next batch, because many progress frames would delay the frames with changes.
     */
    private void sendProgress() {
        long age = freshness.ageMillis();
        catchUp();
        Payload frame = new Payload.Encoded(WatchResponse.newBuilder()
                .setProgress(WatchProgress.newBuilder().setHeader(current.header(age)))
                .build()
                .toByteString());
        int remaining = streams.size() / PROGRESS_BATCHES + 1;
        for (WatchSubscriptions stream : List.copyOf(streams)) {
            if (remaining == 0) {
                loop.schedule(BATCH_INTERVAL, this::sendProgress);
                return;
            }
            remaining -= stream.sendProgress(frame) ? 1 : 0;
        }
    }
}
