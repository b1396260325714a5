// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal.view;

import dev.muster.client.MusterException;
import dev.muster.client.internal.connection.ConnectionComponents;
import dev.muster.client.internal.connection.ConnectionMonitor;
import dev.muster.client.internal.connection.HomeCluster;
import dev.muster.client.internal.connection.NodePool;
import dev.muster.client.internal.connection.NodeProber;
import dev.muster.client.internal.connection.NodeStream;
import dev.muster.client.internal.loop.Backoff;
import dev.muster.client.internal.loop.EventLoop;
import dev.muster.client.internal.mapping.ErrorMapper;
import dev.muster.client.internal.mapping.ErrorMapper.CallFailure;
import dev.muster.client.internal.mapping.OverdueErrors;
import dev.muster.client.internal.mapping.RetryRule;
import dev.muster.client.internal.routing.RoutedTraffic;
import dev.muster.client.internal.routing.Router;
import dev.muster.client.internal.routing.RoutingTimeouts;
import dev.muster.client.internal.view.ServiceListCopy.FrameResult;
import dev.muster.v1.Error;
import dev.muster.v1.Header;
import dev.muster.v1.Reason;
import dev.muster.v1.RegistryGrpc;
import dev.muster.v1.Subscribe;
import dev.muster.v1.Unsubscribe;
import dev.muster.v1.WatchDelta;
import dev.muster.v1.WatchError;
import dev.muster.v1.WatchGrpc;
import dev.muster.v1.WatchHello;
import dev.muster.v1.WatchHelloReply;
import dev.muster.v1.WatchRequest;
import dev.muster.v1.WatchResponse;
import dev.muster.v1.WatchSnapshot;
import io.grpc.stub.ClientCalls;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The stream that updates all views of a client, from its home node. Confined to the event loop, except for {@link #problem}.
 *
 * <p><b>Failover.</b> When a stream ends or becomes silent, the client opens the next one at another node. Each view
 * resumes there with its token, which is valid at every node of the cluster, and keeps its list in the meantime. When
 * the client leaves its {@link HomeCluster}, all views start with a complete list.
 *
 * <p><b>Outdated nodes.</b> A node without contact with a majority keeps sending frames, with a growing age. The client takes its
 * lists, and then tries the other nodes. If all of them are outdated, it rotates through them slowly.
 *
 * <p><b>Progress frames.</b> A progress frame concerns the subscriptions that the node knew when it sent the frame. A
 * view applies it only after its own first frame of this stream, because earlier changes for the view may still be on
 * their way.
 *
 * <p><b>Flow control.</b> The client requests the next frame when it has processed the previous one. A slow client
 * therefore receives fewer and larger deltas instead of a growing queue.
 */
public final class WatchStream {

    /**
     * The pause before the client subscribes again to a view that the node has refused for lack of resources or of a permission. It is
     * long, because many views may have been refused.
     */
    static final Duration RESUBSCRIBE_PAUSE = Duration.ofSeconds(5);

    private static final Logger LOG = LoggerFactory.getLogger(WatchStream.class);

    private final EventLoop loop;
    private final NodePool nodePool;
    private final HomeCluster cluster;
    private final ConnectionMonitor monitor;
    private final Router router;
    private final RoutedTraffic traffic = new RoutedTraffic(this::move);
    private final String clientName;
    private final Backoff backoff;
    private final Set<LiveView> views = new LinkedHashSet<>();
    private final DeniedViews denied;

    private @Nullable Stream stream;
    private EventLoop.@Nullable Timer retryTimer;
    /** The number of consecutive streams that delivered nothing. */
    private int failures;
    /** Why the last stream ended; null after a success. */
    private @Nullable MusterException problem;

    /** The number of streams that have reached a node with outdated state, since the last frame from an up-to-date node. */
    private int oldNodes;

    /** When the last stream failed that had served a view, by the loop's clock. */
    private long movedNanos;

    /** When an up-to-date node last sent a frame, or the first view was added, by the loop's clock. */
    private volatile long confirmedNanos;

    private volatile boolean hasViews;
    private boolean closed;

    public WatchStream(ConnectionComponents connections, String clientName) {
        this.loop = connections.loop();
        this.nodePool = connections.nodePool();
        this.router = nodePool.router();
        this.cluster = connections.home();
        this.monitor = connections.monitor();
        this.clientName = clientName;
        this.backoff = nodePool.newBackoff();
        // Reopen the stream when a denied view becomes permitted: a stream keeps the access token with which it was
        // opened, and the permission may have come with a new token.
        this.denied = new DeniedViews(
                loop,
                RESUBSCRIBE_PAUSE,
                request -> connections.calls().readNode(nodePool.home(), RegistryGrpc.getLookupMethod(), request),
                this::reopen);
        this.movedNanos = loop.nanoTime() - RoutingTimeouts.SILENCE_TIMEOUT.toNanos();
        cluster.addListener(reason -> restartViews());
    }

    /** Returns an error if the client has views and their confirmation is overdue; otherwise empty. Thread-safe. */
    public Optional<MusterException> problem() {
        long nanos = hasViews ? loop.nanoTime() - confirmedNanos : 0;
        return nanos < RoutingTimeouts.STALE_VIEW.toNanos()
                ? Optional.empty()
                : Optional.of(OverdueErrors.problem("confirmed the views", nanos, ""));
    }

    /** Continues to update a view after a restart of the client. The cause is reported as the problem until a frame arrives. */
    void resume(LiveView view, MusterException cause) {
        if (views.isEmpty()) {
            problem = cause;
            monitor.interrupted(ConnectionMonitor.Stream.VIEWS, cause);
        }
        view.resume(cluster);
        add(view);
    }

    /** Starts to update a view. */
    void add(LiveView view) {
        if (closed) {
            view.fail(ErrorMapper.clientClosed());
        } else if (views.add(view)) {
            if (!hasViews) {
                confirmedNanos = loop.nanoTime();
                hasViews = true;
            }
            view.setProblem(problem);
            loop.schedule(RoutingTimeouts.HELLO_TIMEOUT, view::loadFromDisk);
            if (allNodesFailed()) {
                view.loadFromDisk();
            }
            if (stream != null) {
                stream.subscribe(view);
            } else if (retryTimer == null) {
                connect();
            }
        }
    }

    /** Stops updating a view. */
    void remove(LiveView view) {
        if (views.remove(view)) {
            denied.remove(view);
            view.writeFinalList();
            view.fail(ErrorMapper.unavailable("the view was closed"));
            if (stream != null) {
                stream.unsubscribe(view);
            }
            if (views.isEmpty()) {
                closeStream();
            }
        }
    }

    /** Makes all views write their latest lists to disk. */
    public void writeFinalLists() {
        views.forEach(LiveView::writeFinalList);
    }

    /** Removes all views and ends the stream. */
    public void close() {
        closed = true;
        List.copyOf(views).forEach(this::remove);
        closeStream();
    }

    private void closeStream() {
        hasViews = false;
        router.ended(traffic);
        monitor.closed(ConnectionMonitor.Stream.VIEWS);
        if (retryTimer != null) {
            retryTimer.cancel();
            retryTimer = null;
        }
        if (stream != null) {
            stream.node.cancel();
            stream = null;
        }
    }

    private void connect() {
        retryTimer = null;
        Stream next = new Stream();
        stream = next;
        next.open();
    }

    private void streamEnded(NodeStream<WatchRequest, WatchResponse> from, CallFailure failure) {
        LOG.debug("the watch stream to {} ended: {}", from.address(), failure.error());
        if (stream != null && !stream.startedViews.isEmpty()) {
            movedNanos = loop.nanoTime();
        }
        stream = null;
        nodePool.failed(from.route(), failure);
        router.ended(traffic);
        failures++;
        problem = failure.exception(from.address());
        permittedViews().forEach(view -> view.setProblem(problem));
        monitor.failed(ConnectionMonitor.Stream.VIEWS, from.address(), failure);
        if (allNodesFailed()) {
            views.forEach(LiveView::loadFromDisk);
        }
        retryTimer = loop.schedule(backoff.next(), this::connect);
        cluster.failed(from.address(), failure);
    }

    private List<LiveView> permittedViews() {
        return views.stream().filter(view -> !denied.contains(view)).toList();
    }

    /** Returns whether every node was tried since the last success. */
    private boolean allNodesFailed() {
        return failures >= nodePool.addresses().size();
    }

    private void restartViews() {
        views.forEach(view -> view.copy().acceptAnyHistory());
        reopen();
    }

    /**
     * Reopens the stream on the router's request, unless a large list is arriving. On a slow link such a list delays other answers,
     * and would never arrive if it were restarted each time.
     */
    private void move() {
        if (stream != null && !stream.node.isReceiving()) {
            reopen();
        }
    }

    private void reopen() {
        if (stream != null) {
            stream.node.cancel();
            connect();
        }
    }

    private void resetFailures() {
        backoff.reset();
        failures = 0;
        problem = null;
    }

    private WatchRequest hello() {
        return WatchRequest.newBuilder()
                .setHello(WatchHello.newBuilder().setClientName(clientName).setClusterId(cluster.id()))
                .build();
    }

    /** One stream to one node, with its subscriptions. */
    private final class Stream {
        private final NodeStream<WatchRequest, WatchResponse> node =
                new NodeStream<>(loop, router.routeViews(traffic), this::frameReceived, WatchStream.this::streamEnded);
        private final Map<Long, LiveView> viewsByWatchId = new HashMap<>();
        private final Map<LiveView, Long> watchIds = new LinkedHashMap<>();
        private final Set<LiveView> startedViews = new LinkedHashSet<>();
        private long nextWatch = 1;

        /** The interval of progress frames; 0 if the node has not told it. */
        private int progressMillis;
        /** The timer for leaving an outdated node; null while the node is current. */
        private EventLoop.@Nullable Timer leaveTimer;

        void open() {
            node.open(observer -> ClientCalls.asyncBidiStreamingCall(
                    nodePool.channel(node.route()).newCall(WatchGrpc.getOpenMethod(), node.allowLongFrames()),
                    observer));
            node.send(hello());
            permittedViews().forEach(this::subscribe);
            node.expectFrameWithin(RoutingTimeouts.HELLO_TIMEOUT);
        }

        void subscribe(LiveView view) {
            long watch = nextWatch++;
            viewsByWatchId.put(watch, view);
            watchIds.put(view, watch);
            startedViews.remove(view);
            send(WatchRequest.newBuilder()
                    .setSubscribe(Subscribe.newBuilder()
                            .setWatch(watch)
                            .setNamespace(view.namespace())
                            .setService(view.service())
                            .setResumeToken(view.copy().token())));
        }

        void unsubscribe(LiveView view) {
            Long watch = watchIds.remove(view);
            startedViews.remove(view);
            if (watch != null) {
                viewsByWatchId.remove(watch);
                send(WatchRequest.newBuilder()
                        .setUnsubscribe(Unsubscribe.newBuilder().setWatch(watch)));
            }
        }

        private void send(WatchRequest.Builder request) {
            node.send(request.build());
        }

        private void frameReceived(NodeStream<WatchRequest, WatchResponse> from, WatchResponse response) {
            router.heard(from.route());
            switch (response.getResponseCase()) {
                case HELLO -> helloReceived(response.getHello());
                case SNAPSHOT -> snapshot(response.getSnapshot());
                case DELTA -> delta(response.getDelta());
                case PROGRESS -> progress(response.getProgress().getHeader());
                case ERROR -> subscriptionRefused(response.getError());
                case RESPONSE_NOT_SET -> LOG.debug("{} sent a frame of an unknown type", from.address());
            }
            if (leaveTimer == null) {
                confirmedNanos = loop.nanoTime();
                router.viewsWork();
            }
            from.expectFrameWithin(silenceTimeout());
            from.requestNext();
        }

        /**
         * Returns how long the node may be silent before the views move. Moves are at least {@link RoutingTimeouts#SILENCE_TIMEOUT} apart,
         * because all nodes may be overloaded, and each move adds load.
         */
        private Duration silenceTimeout() {
            if (progressMillis <= 0) {
                return RoutingTimeouts.SILENCE_TIMEOUT;
            }
            long untilNextMove = RoutingTimeouts.SILENCE_TIMEOUT.toNanos() - (loop.nanoTime() - movedNanos);
            return Duration.ofNanos(Math.max(
                    RoutingTimeouts.PROGRESS_GRACE.plusMillis(progressMillis).toNanos(), untilNextMove));
        }

        private void checkAge(Header header) {
            boolean known = header.getAgeMillis() >= 0;
            if (NodeProber.isCurrent(header)) {
                oldNodes = 0;
                if (leaveTimer != null) {
                    leaveTimer.cancel();
                    leaveTimer = null;
                }
            } else if (leaveTimer == null) {
                oldNodes++;
                boolean hurry = known && oldNodes < nodePool.addresses().size();
                leaveTimer = loop.schedule(hurry ? RoutingTimeouts.SHORT_STAY : RoutingTimeouts.LONG_STAY, this::leave);
            }
        }

        private void leave() {
            fail(ErrorMapper.error(
                    Reason.REASON_UNAVAILABLE, "the node cannot confirm with a majority that its lists are current"));
        }

        private void fail(Error error) {
            node.fail(CallFailure.reported(error));
        }

        private void helloReceived(WatchHelloReply hello) {
            progressMillis = hello.getProgressMillis();
            checkAge(hello.getHeader());
            cluster.greeted(node.address(), hello.getClusterId(), hello.getHeader())
                    .ifPresentOrElse(this::fail, () -> monitor.works(ConnectionMonitor.Stream.VIEWS, node.address()));
        }

        private void snapshot(WatchSnapshot snapshot) {
            LiveView view = viewsByWatchId.get(snapshot.getWatch());
            if (view != null) {
                frameApplied(view, view.copy().snapshot(snapshot), snapshot.getHeader());
            }
        }

        private void delta(WatchDelta delta) {
            LiveView view = viewsByWatchId.get(delta.getWatch());
            if (view != null) {
                frameApplied(view, view.copy().delta(delta), delta.getHeader());
            }
        }

        private void progress(Header header) {
            for (LiveView view : startedViews) {
                frameApplied(view, view.copy().progress(header), header);
            }
        }

        private void frameApplied(LiveView view, FrameResult result, Header header) {
            resetFailures();
            checkAge(header);
            if (result == FrameResult.GAP) {
                unsubscribe(view);
                view.copy().clearToken();
                subscribe(view);
                return;
            }
            startedViews.add(view);
            if (result == FrameResult.STALE) {
                LOG.debug("{} sent an outdated frame for the view of {}", node.address(), view.service());
            } else {
                view.frameApplied(result, afterTransfer(header));
            }
        }

        /** Adds the transfer time of a large list to the age in its header. */
        private Header afterTransfer(Header header) {
            long millis = node.extension().toMillis();
            return millis == 0 || header.getAgeMillis() < 0
                    ? header
                    : header.toBuilder()
                            .setAgeMillis(header.getAgeMillis() + millis)
                            .build();
        }

        private void subscriptionRefused(WatchError refusal) {
            LiveView view = viewsByWatchId.get(refusal.getWatch());
            Error error = refusal.getError();
            if (error.getReason() == Reason.REASON_PERMISSION_DENIED) {
                if (view != null) {
                    unsubscribe(view);
                    denied.add(view, CallFailure.reported(error).exception(node.address()));
                }
                return;
            }
            if (view == null || RetryRule.ANY_CALL.isRetryable(error.getReason())) {
                // The node cannot serve this view now, and probably not the other views either. End the stream, so that
                // all views resume at another node.
                fail(error);
                return;
            }
            watchIds.remove(view);
            viewsByWatchId.remove(refusal.getWatch());
            startedViews.remove(view);
            if (error.getReason() == Reason.REASON_INVALID || error.getReason() == Reason.REASON_UNSUPPORTED) {
                views.remove(view);
                view.fail(ErrorMapper.exception(error));
            } else {
                MusterException refused = ErrorMapper.exception(error);
                if (view.problem()
                        .filter(known -> known.reason() == refused.reason())
                        .isEmpty()) {
                    LOG.warn(
                            "{} refused the view of {}; retrying: {}",
                            node.address(),
                            view.service(),
                            error.getMessage());
                }
                view.setProblem(refused);
                loop.schedule(RESUBSCRIBE_PAUSE, () -> resubscribe(view));
                if (error.getTryAnotherNode()) {
                    router.viewRefused();
                }
            }
        }

        private void resubscribe(LiveView view) {
            if (node.isOpen() && views.contains(view) && !watchIds.containsKey(view)) {
                subscribe(view);
            }
        }
    }
}
