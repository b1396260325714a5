// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal.view;

import dev.muster.client.InstanceStatus;
import dev.muster.client.MusterException;
import dev.muster.client.Position;
import dev.muster.client.ServiceInstance;
import dev.muster.client.ServiceSnapshot;
import dev.muster.client.ServiceView;
import dev.muster.client.Subscription;
import dev.muster.client.internal.connection.HomeCluster;
import dev.muster.client.internal.connection.NodeProber;
import dev.muster.client.internal.loop.BlockingCalls;
import dev.muster.client.internal.loop.EventLoop;
import dev.muster.client.internal.loop.Listeners;
import dev.muster.client.internal.loop.RestartingLoop;
import dev.muster.client.internal.mapping.ErrorMapper;
import dev.muster.client.internal.mapping.OverdueErrors;
import dev.muster.client.internal.routing.RoutingTimeouts;
import dev.muster.v1.Header;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The public side of a {@link ServiceListCopy}: an immutable list that the event loop replaces when it changes, and the
 * time at which it was last confirmed. Reading is thread-safe, the rest is confined to the event loop.
 *
 * <p>With a {@link DiskCache} the view also stores its list on disk: the first list immediately, later ones at most
 * once a second, and the last one when the view or the client is closed. It reads the stored list if no node sends one.
 * The underlying copy is not affected by that. The list of a node replaces the stored one unless it is older, as the list of a
 * restarted node is until that node has applied its log.
 */
public final class LiveView implements ServiceView {
    /** The minimum time between two writes of a changing list. */
    static final Duration WRITE_INTERVAL = Duration.ofSeconds(1);
    /** After this time an unchanged list is written again, to store its newer time of confirmation. */
    static final Duration REFRESH_INTERVAL = Duration.ofSeconds(30);

    private static final Logger LOG = LoggerFactory.getLogger(LiveView.class);
    private static final Duration FOREVER = ChronoUnit.FOREVER.getDuration();

    private final String namespace;
    private final String service;
    private final Duration timeout;
    private final RestartingLoop loop;
    private final BlockingCalls blocking;
    private final Consumer<LiveView> onClose;
    private final long createdNanos;
    private final Listeners<ServiceSnapshot> listeners;
    private final @Nullable DiskCache cache;
    private final CompletableFuture<ServiceView> ready = new CompletableFuture<>();

    private ServiceListCopy copy = new ServiceListCopy();
    private volatile @Nullable ServiceSnapshot current;
    private volatile @Nullable Confirmation confirmation;
    /** The failure that keeps frames from arriving; null if none is known. */
    private volatile @Nullable MusterException problem;

    private boolean diskRead;
    private boolean diskAnswered;
    private long diskAnswerNanos;
    /** The header of the last frame, kept while the stored list is read from disk to be compared with the node's list; otherwise null. */
    private @Nullable Header uncompared;

    private boolean writeScheduled;
    private long lastWriteNanos;
    /** Whether the last write to the disk cache included the time at which the list was confirmed. */
    private boolean lastWriteHadAge;

    /** The revision up to which the list is known to be complete, and when that was last confirmed, by the loop's clock. */
    private record Confirmation(long revision, boolean ageKnown, long nanos) {}

    public LiveView(
            String namespace,
            String service,
            Duration timeout,
            RestartingLoop loop,
            BlockingCalls blocking,
            Executor callbacks,
            @Nullable DiskCache cache,
            Consumer<LiveView> onClose) {
        this.namespace = namespace;
        this.service = service;
        this.timeout = timeout;
        this.loop = loop;
        this.blocking = blocking;
        this.onClose = onClose;
        this.listeners = new Listeners<>(loop::submit, callbacks);
        this.cache = cache;
        this.createdNanos = loop.nanoTime();
        this.lastWriteNanos = createdNanos - REFRESH_INTERVAL.toNanos();
    }

    @Override
    public String namespace() {
        return namespace;
    }

    @Override
    public String service() {
        return service;
    }

    @Override
    public ServiceSnapshot snapshot() {
        ServiceSnapshot now = current;
        return now == null ? awaitFirstSnapshot() : now;
    }

    @Override
    public Optional<ServiceSnapshot> current() {
        return Optional.ofNullable(current);
    }

    @Override
    public long revision() {
        Confirmation known = confirmation;
        return known == null ? 0 : known.revision;
    }

    @Override
    public Duration age() {
        Confirmation known = confirmation;
        return known == null || !known.ageKnown
                ? FOREVER
                : Duration.ofNanos(Math.max(0, loop.nanoTime() - known.nanos));
    }

    @Override
    public boolean isFromDisk() {
        ServiceSnapshot now = current;
        return now != null && now.fromDisk();
    }

    @Override
    public Optional<MusterException> problem() {
        return loop.problem().or(() -> Optional.ofNullable(problem)).or(this::overdue);
    }

    private Optional<MusterException> overdue() {
        Duration unconfirmed = RoutingTimeouts.shorter(age(), Duration.ofNanos(loop.nanoTime() - createdNanos));
        return unconfirmed.compareTo(RoutingTimeouts.STALE_VIEW) < 0
                ? Optional.empty()
                : Optional.of(OverdueErrors.problem("confirmed the list of " + service, unconfirmed.toNanos(), ""));
    }

    @Override
    public CompletableFuture<ServiceView> ready() {
        return ready.copy();
    }

    @Override
    public Subscription onChange(Consumer<ServiceSnapshot> listener) {
        return listeners.add(listener, () -> current);
    }

    @Override
    public void close() {
        onClose.accept(this);
    }

    // ---- event loop -------------------------------------------------------------------------------------------------

    public ServiceListCopy copy() {
        return copy;
    }

    /** Prepares the view for a new stream after a restart of the client. It keeps the list that the application has seen. */
    void resume(HomeCluster home) {
        ServiceSnapshot shown = current;
        uncompared = null;
        writeScheduled = false;
        copy = shown == null || shown.fromDisk()
                ? new ServiceListCopy()
                : copy.resetTo(
                        shown,
                        revision(),
                        !home.id().isEmpty()
                                && home.epochId() == shown.position().epochId());
        if (shown == null) {
            diskRead = false;
            diskAnswered = false;
        } else {
            listeners.resume(shown);
            ready.complete(this);
        }
    }

    /** Publishes the effect of a frame that the copy has processed. */
    void frameApplied(ServiceListCopy.FrameResult result, Header header) {
        problem = null;
        ServiceSnapshot shown = current;
        if (shown == null && cache != null && !diskAnswered && !NodeProber.isCurrent(header)) {
            uncompared = header;
            loadFromDisk();
            return;
        }
        uncompared = null;
        if (shown != null && shown.fromDisk() && isCopyOlderThan(shown, header)) {
            return;
        }
        if (result == ServiceListCopy.FrameResult.CHANGED || shown == null || shown.fromDisk()) {
            ServiceSnapshot next = newSnapshot();
            Confirmation confirmed = confirmation(header);
            current = next;
            confirmation = confirmed;
            scheduleWrite(WRITE_INTERVAL);
            listeners.publish(next);
            ready.complete(this);
        } else {
            confirmation = confirmation(header);
            scheduleWrite(lastWriteHadAge || age().equals(FOREVER) ? REFRESH_INTERVAL : Duration.ZERO);
        }
    }

    /**
     * Returns whether the node's list is older than the list stored on disk, which then stays in use. If the epochs differ, the list of
     * a node that a majority has recently confirmed is never older, because that node belongs to the current cluster. In the same
     * epoch, a lower revision is older, unless a majority has confirmed the node after the stored list was read: then the node does not
     * lag, but all nodes were reset to an earlier copy of their data.
     */
    private boolean isCopyOlderThan(ServiceSnapshot stored, Header header) {
        Position position = stored.position();
        if (position.epochId() != copy.epochId()) {
            return !NodeProber.isCurrent(header)
                    && Long.compareUnsigned(copy.epochOrdinal(), position.epochOrdinal()) <= 0;
        }
        boolean isConfirmedSinceRead = header.getAgeMillis() >= 0
                && TimeUnit.MILLISECONDS.toNanos(header.getAgeMillis()) < loop.nanoTime() - diskAnswerNanos;
        return copy.revision() < position.revision() && !isConfirmedSinceRead;
    }

    /** Sets the reason why no frames arrive; null if there is none. */
    void setProblem(@Nullable MusterException current) {
        problem = current;
    }

    /** Reads the last known list from disk, because no node has sent one. */
    void loadFromDisk() {
        if (cache == null || diskRead || current != null) {
            return;
        }
        diskRead = true;
        loop.whenDone(
                cache.read(namespace, service),
                (cached, failure) -> loop.execute(() -> diskAnswered(cached == null ? Optional.empty() : cached)));
    }

    private void diskAnswered(Optional<DiskCache.CachedList> cached) {
        diskAnswered = true;
        diskAnswerNanos = loop.nanoTime();
        Header header = uncompared;
        if (current != null) {
            return;
        }
        if (cached.isPresent()
                && (header == null || isCopyOlderThan(cached.get().list(), header))) {
            showCachedList(cached.get());
        } else if (header != null) {
            frameApplied(ServiceListCopy.FrameResult.CHANGED, header);
        }
    }

    private void showCachedList(DiskCache.CachedList cached) {
        boolean ageKnown = cached.confirmedAtMillis() != DiskCache.UNKNOWN_TIME;
        long ageMillis = ageKnown ? Math.max(0, loop.epochMillis() - cached.confirmedAtMillis()) : 0;
        LOG.warn(
                "no node sends the list of {}; using the stored list until one does (age: {})",
                service,
                ageKnown ? ageMillis + " ms" : "unknown");
        confirmation = new Confirmation(
                cached.list().position().revision(),
                ageKnown,
                loop.nanoTime() - TimeUnit.MILLISECONDS.toNanos(ageMillis));
        ServiceSnapshot list = cached.list();
        ServiceSnapshot stored = new ServiceSnapshot(
                list.namespace(), list.service(), list.position(), list.all(), list.serving(), true);
        current = stored;
        listeners.publish(stored);
        ready.complete(this);
    }

    /**
     * Writes the list to the disk cache if the last write is older than {@code pause}. Otherwise, if the list has changed, schedules a
     * write for the end of the pause, which stores the list as it is then.
     */
    private void scheduleWrite(Duration pause) {
        if (cache == null || writeScheduled) {
            return;
        }
        long remaining = pause.toNanos() - (loop.nanoTime() - lastWriteNanos);
        if (remaining <= 0) {
            write(cache);
        } else if (pause.equals(WRITE_INTERVAL)) {
            writeScheduled = true;
            loop.schedule(Duration.ofNanos(remaining), () -> write(cache));
        }
    }

    private void write(DiskCache to) {
        writeScheduled = false;
        lastWriteNanos = loop.nanoTime();
        ServiceSnapshot list = current;
        if (list != null && !list.fromDisk()) {
            Duration age = age();
            lastWriteHadAge = !age.equals(FOREVER);
            to.write(new DiskCache.CachedList(
                    list, lastWriteHadAge ? loop.epochMillis() - age.toMillis() : DiskCache.UNKNOWN_TIME));
        }
    }

    /** Writes the latest list if it is newer than the last write. Called when no more frames will arrive. */
    void writeFinalList() {
        if (cache != null && (writeScheduled || loop.nanoTime() - lastWriteNanos >= WRITE_INTERVAL.toNanos())) {
            write(cache);
        }
    }

    /** Fails the wait for the first list, because no frames will arrive. */
    void fail(MusterException error) {
        problem = error;
        ready.completeExceptionally(error);
    }

    private ServiceSnapshot newSnapshot() {
        Position position = new Position(copy.epochId(), copy.epochOrdinal(), copy.revision());
        return snapshot(namespace, service, position, copy.instances());
    }

    /** Creates a snapshot for the application. */
    static ServiceSnapshot snapshot(String namespace, String service, Position position, List<ServiceInstance> all) {
        List<ServiceInstance> serving = all.stream()
                .filter(instance -> instance.status() == InstanceStatus.UP)
                .toList();
        return new ServiceSnapshot(namespace, service, position, all, serving);
    }

    /**
     * Returns the revision and time up to which the list is confirmed after a frame. The time is now minus the age of the node's state,
     * which the header contains. If an earlier frame has confirmed a later time, that time is kept.
     */
    private Confirmation confirmation(Header header) {
        Confirmation before = confirmation;
        boolean ageKnown = header.getAgeMillis() >= 0;
        long nanos = loop.nanoTime() - TimeUnit.MILLISECONDS.toNanos(header.getAgeMillis());
        if (before != null && before.ageKnown && (!ageKnown || before.nanos - nanos > 0)) {
            ageKnown = true;
            nanos = before.nanos;
        }
        return new Confirmation(copy.revision(), ageKnown, nanos);
    }

    private ServiceSnapshot awaitFirstSnapshot() {
        CompletableFuture<ServiceView> first = ready.copy();
        EventLoop.Timer timer = loop.schedule(
                timeout,
                () -> first.completeExceptionally(ErrorMapper.unavailable("no list of " + service + " within "
                        + timeout.toMillis() + " ms"
                        + problem().map(known -> " (" + known.detail() + ")").orElse(""))));
        try {
            blocking.awaitRead(first);
        } finally {
            timer.cancel();
        }
        return snapshot();
    }
}
