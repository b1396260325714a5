// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal.session;

import dev.muster.client.ClientOptions;
import dev.muster.client.MusterException;
import dev.muster.client.MusterException.Fate;
import dev.muster.client.internal.connection.ConnectionComponents;
import dev.muster.client.internal.connection.ConnectionMonitor;
import dev.muster.client.internal.connection.HomeCluster;
import dev.muster.client.internal.connection.NodePool;
import dev.muster.client.internal.connection.NodeStream;
import dev.muster.client.internal.loop.Backoff;
import dev.muster.client.internal.loop.EventLoop;
import dev.muster.client.internal.mapping.ErrorMapper;
import dev.muster.client.internal.mapping.ErrorMapper.CallFailure;
import dev.muster.client.internal.mapping.MessageMapper;
import dev.muster.client.internal.mapping.OverdueErrors;
import dev.muster.client.internal.mapping.RetryRule;
import dev.muster.client.internal.routing.Route;
import dev.muster.client.internal.routing.RoutedTraffic;
import dev.muster.client.internal.routing.Router;
import dev.muster.client.internal.routing.RoutingTimeouts;
import dev.muster.encoded.v1.EncodedServerFrame;
import dev.muster.v1.ClientFrame;
import dev.muster.v1.ClientHello;
import dev.muster.v1.CloseSessionRequest;
import dev.muster.v1.Error;
import dev.muster.v1.InstanceKey;
import dev.muster.v1.Member;
import dev.muster.v1.Reason;
import dev.muster.v1.ReplacedInstance;
import dev.muster.v1.Request;
import dev.muster.v1.ServerHello;
import dev.muster.v1.SessionsGrpc;
import io.grpc.CallOptions;
import io.grpc.MethodDescriptor;
import io.grpc.stub.ClientCalls;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The session of this process with the registry: a lease, and a numbered sequence of writes that are each executed
 * exactly once while the session exists. Confined to the event loop, except for {@link #submit}, {@link #read},
 * {@link #problem}, {@link #overdue} and {@link #lastErrorSuffix}.
 *
 * <p><b>Exactly once.</b> {@link WriteWindow} orders the writes and resends them. The registry stores each outcome
 * until {@code ack_below} passes its sequence, so a write that arrives twice is executed once and answered twice. Each
 * new stream of a session has a higher generation. The registry ignores requests that an older stream may still
 * deliver.
 *
 * <p><b>End of a stream.</b> When a stream ends, for example because of a new leader, a lost connection or a silent
 * node, the session continues in the next stream, at the node that the {@link Router} selects. The first retry is immediate,
 * later ones use backoff. Only an answer resets the backoff, not an open stream.
 *
 * <p><b>Loss of the session.</b> The session is lost when its lease expires or the client leaves its {@link HomeCluster}.
 * The fate of writes that were sent is then unknown, and they fail with {@link Fate#UNKNOWN}. Unsent writes move to the
 * next session, after those that the listeners (the registrations) submit there first.
 *
 * <p><b>Silence.</b> The client sends a keep-alive at every third of the lease time. If the previous keep-alive is then
 * still unanswered and nothing else has arrived, it changes to another stream, with a third of the lease time left.
 * The router knows when an answer is due, and usually moves the session much earlier.
 */
public final class ClientSession {
    private static final MethodDescriptor<ClientFrame, EncodedServerFrame> OPEN =
            MessageMapper.withResponseType(SessionsGrpc.getOpenMethod(), EncodedServerFrame.getDefaultInstance());

    private static final Logger LOG = LoggerFactory.getLogger(ClientSession.class);

    private final EventLoop loop;
    private final NodePool nodePool;
    private final HomeCluster cluster;
    private final ConnectionMonitor monitor;
    private final CredentialExpiry credentialExpiry;
    private final ClientOptions options;
    private final Backoff backoff;

    private final Consumer<List<Member>> onMembers;

    private final SessionRequests requests;
    private final StreamFailures failures;

    private final Router router;
    private final RoutedTraffic traffic = new RoutedTraffic(this::reconnect);
    private final Set<SessionListener> listeners = new LinkedHashSet<>();

    private SessionLease lease;
    private volatile Phase phase = Phase.IDLE;
    /** When the session last left {@link Phase#IDLE}, by the loop's clock. */
    private volatile long wantedNanos;

    private @Nullable NodeStream<ClientFrame, EncodedServerFrame> stream;
    private EventLoop.Timer retryTimer = EventLoop.Timer.NONE;
    private long id;
    private long generation;
    private boolean crashDetection;
    /** Whether no caller was waiting when the current backoff began. A new write then cuts the backoff short. */
    private boolean pausesIdly;

    private HistoryId history = HistoryId.NONE;
    /** The members that the current stream has reported. */
    private List<Member> members = List.of();

    /**
     * Why the stream will be closed after its next keep-alive is acknowledged, which renews the lease; null if it will
     * not be.
     */
    private @Nullable Error errorAfterKeepAlive;

    private enum Phase {
        /** Nothing has needed the session yet. */
        IDLE,
        /** A stream is open but the node has not answered the hello. */
        CONNECTING,
        /** The stream works. */
        OPEN,
        /** The next stream is opened after a pause. */
        BACKING_OFF,
        /** The client is closed. */
        CLOSED
    }

    /** Creates a session. {@code readFallback} receives, on the event loop, lookups that the session cannot answer. */
    public ClientSession(ConnectionComponents connections, ClientOptions options, Consumer<PendingRead> readFallback) {
        this.loop = connections.loop();
        this.nodePool = connections.nodePool();
        this.cluster = connections.home();
        this.monitor = connections.monitor();
        this.router = nodePool.router();
        this.credentialExpiry = new CredentialExpiry(loop, CredentialExpiry::log);
        this.options = options;
        this.backoff = nodePool.newBackoff();
        this.lease = new SessionLease(loop, options.sessionTtl());
        this.failures = new StreamFailures(nodePool::addresses);
        this.onMembers = connections::membersConfirmed;
        this.requests = new SessionRequests(
                loop,
                options.requestTimeout(),
                connections.calls().attemptTimeout(),
                readFallback,
                failures::suffix,
                new RequestOwner());
        cluster.addListener(new ClusterListener());
    }

    /**
     * Continues the session that the client had before a restart of its event loop, so that the session keeps its instances and key
     * sets. The next stream has a higher generation, so the registry rejects requests that the old stream may still deliver.
     */
    public void continueFrom(ClientSession previous) {
        crashDetection = previous.crashDetection;
        if (crashDetection) {
            router.retryAfterReset();
        }
        lease = previous.lease;
        history = previous.history;
        // The failure that caused the restart may have come after the client had left its cluster, and before the
        // session was told.
        boolean isOfThisCluster =
                history.clusterId().isEmpty() || history.clusterId().equals(cluster.id());
        if (previous.exists() && isOfThisCluster) {
            id = previous.id;
            generation = previous.generation;
            requests.continueFrom(previous.requests);
        } else {
            lease.lost();
        }
    }

    /** Opens a stream after a restart of the client. The cause is reported as the client's problem until that stream works. */
    public void resume(MusterException cause) {
        if (phase == Phase.IDLE) {
            monitor.interrupted(ConnectionMonitor.Stream.SESSION, cause);
            connect();
        }
    }

    /** Opens the session before a write needs it. */
    public void open() {
        if (phase == Phase.IDLE) {
            connect();
        }
    }

    /** Submits a write. Thread-safe; the writes of one thread keep their order. */
    public PendingWrite submit(PendingWrite write) {
        requests.submit(write);
        return write;
    }

    /** Submits a lookup that the leader has to answer, to be sent on the session's stream. This never opens a session. Thread-safe. */
    public void read(PendingRead read) {
        requests.read(read);
    }

    /** Makes all further streams request crash detection. */
    public void enableCrashDetection() {
        crashDetection = true;
        router.retryAfterReset();
    }

    public void addListener(SessionListener listener) {
        if (phase == Phase.CLOSED) {
            listener.clientClosed();
        } else {
            listeners.add(listener);
        }
    }

    public void removeListener(SessionListener listener) {
        listeners.remove(listener);
    }

    /** Returns whether the registry has granted a session that is not known to be lost. */
    public boolean exists() {
        return id != 0;
    }

    /** Returns an error if renewals are overdue while the client needs the session; otherwise empty. Thread-safe. */
    public Optional<MusterException> problem() {
        return phase == Phase.IDLE || phase == Phase.CLOSED ? Optional.empty() : overdue(wantedNanos);
    }

    /**
     * Returns an error if the renewal of the lease is overdue; otherwise empty. {@code sinceNanos} is the time, by the loop's clock,
     * since which the caller has needed the session; earlier time does not count. Thread-safe.
     */
    public Optional<MusterException> overdue(long sinceNanos) {
        long nanos = lease.overdueNanos(sinceNanos);
        return nanos == 0
                ? Optional.empty()
                : Optional.of(OverdueErrors.problem("renewed the session", nanos, failures.suffix()));
    }

    /** Returns whether the session has a working stream. */
    public boolean isOpen() {
        return phase == Phase.OPEN;
    }

    /**
     * Returns the current connection problem in parentheses, to append to a message; empty if there is none.
     * Thread-safe.
     */
    public String lastErrorSuffix() {
        return failures.suffix();
    }

    /** Returns until when the current session certainly exists. */
    public SessionValidity validity() {
        return lease.validity();
    }

    /** Returns the cluster and epoch to which the session belongs. */
    public HistoryId history() {
        return history;
    }

    /** Closes the session at the registry after all submitted writes. Completes when that is answered. */
    public CompletableFuture<Void> end() {
        acceptRequests();
        if (id == 0 && requests.isIdle()) {
            return CompletableFuture.completedFuture(null);
        }
        PendingWrite last = PendingWrite.withoutDeadline(
                history -> Request.newBuilder().setCloseSession(CloseSessionRequest.getDefaultInstance()));
        return submit(last).answer().handle((result, lost) -> null);
    }

    /** Releases everything. Unanswered requests fail. */
    public void close() {
        acceptRequests();
        phase = Phase.CLOSED;
        retryTimer.cancel();
        router.ended(traffic);
        credentialExpiry.close();
        monitor.closed(ConnectionMonitor.Stream.SESSION);
        List<PendingWrite> unanswered = requests.close();
        if (stream != null) {
            stream.complete();
            stream = null;
        }
        lease.lost();
        // Iterate over a copy, because a listener removes itself during the call.
        List.copyOf(listeners).forEach(SessionListener::clientClosed);
        unanswered.forEach(write -> write.fail("the client was closed before the registry answered"));
    }

    private void acceptRequests() {
        requests.accept(phase == Phase.OPEN);
        boolean rests = phase == Phase.IDLE || (phase == Phase.BACKING_OFF && pausesIdly);
        if (rests && requests.hasUnsentWrites()) {
            connect();
        }
        sendPending();
    }

    /** Learns from the answers to requests whether the stream and the session work. */
    private final class RequestOwner implements SessionRequests.Owner {
        @Override
        public void requestsAdded() {
            acceptRequests();
        }

        @Override
        public void writeAnswered() {
            resetFailures();
        }

        @Override
        public void requestsRefused(Error error) {
            if (error.getReason() == Reason.REASON_UNAVAILABLE && !lease.isAcknowledged()) {
                // Renew the lease before ending the stream: the unavailability may last long, and repeat on each new
                // stream.
                errorAfterKeepAlive = error;
            } else {
                endStream(error);
            }
        }
    }

    /** Ends the session when the client leaves its cluster, and reports a refusal while only other clusters are serving. */
    private final class ClusterListener implements HomeCluster.Listener {
        @Override
        public void clusterLeft(String reason) {
            Error error = ErrorMapper.error(Reason.REASON_SESSION_UNKNOWN, reason);
            if (phase == Phase.BACKING_OFF) {
                loseSession(error);
            } else {
                endStream(error);
            }
        }

        @Override
        public void clusterMissing(MusterException problem) {
            reportRefusal(problem);
        }
    }

    // ---- streams ----------------------------------------------------------------------------------------------------

    private void connect() {
        retryTimer.cancel();
        if (phase == Phase.IDLE) {
            wantedNanos = loop.nanoTime();
        }
        phase = Phase.CONNECTING;
        Route route = router.routeSession(traffic);
        generation = id == 0 ? 1 : generation + 1;
        lease.helloSent();
        listeners.forEach(SessionListener::renewalSent);
        errorAfterKeepAlive = null;
        members = List.of();
        NodeStream<ClientFrame, EncodedServerFrame> opened =
                new NodeStream<>(loop, route, this::frameReceived, this::streamEnded);
        stream = opened;
        opened.onWritable(this::sendPending);
        opened.open(observer -> ClientCalls.asyncBidiStreamingCall(
                nodePool.channel(route).newCall(OPEN, CallOptions.DEFAULT), observer));
        opened.send(hello());
        opened.expectFrameWithin(helloTimeout());
        reportWait();
    }

    private ClientFrame hello() {
        ClientHello.Builder hello = ClientHello.newBuilder()
                .setClientName(options.clientName())
                .setClusterId(cluster.id())
                .setSession(id)
                .setGeneration(generation)
                .setCrashDetection(crashDetection)
                .setTtlMillis(Math.toIntExact(options.sessionTtl().toMillis()));
        if (id != 0) {
            hello.setEpochId(history.epochId());
        }
        return ClientFrame.newBuilder().setHello(hello).build();
    }

    private Duration helloTimeout() {
        return RoutingTimeouts.clamp(
                lease.ttl().dividedBy(3), RoutingTimeouts.MIN_HELLO_TIMEOUT, RoutingTimeouts.HELLO_TIMEOUT);
    }

    private void frameReceived(NodeStream<ClientFrame, EncodedServerFrame> from, EncodedServerFrame frame) {
        lease.frameReceived();
        router.heard(from.route());
        if (frame.hasHello() && phase == Phase.CONNECTING) {
            helloReceived(from, frame.getHello());
        }
        for (int i = 0; i < frame.getRepliesCount() && from.isOpen(); i++) {
            requests.replyReceived(frame.getReplies(i));
        }
        // While requests wait, only their answers prove that the route works.
        boolean progress = frame.getRepliesCount() > 0 || (!frame.hasEnd() && !requests.awaitsAnswer());
        if (progress && from.isOpen() && errorAfterKeepAlive == null) {
            router.served(traffic);
            router.requestsAnswered(frame.getRepliesCount());
        }
        for (ReplacedInstance replaced : frame.getReplacedList()) {
            List.copyOf(listeners).forEach(listener -> listener.instanceReplaced(replaced));
        }
        for (InstanceKey removed : frame.getRemovedList()) {
            List.copyOf(listeners).forEach(listener -> listener.instanceRemoved(removed));
        }
        if (frame.hasKeepAlive() && from.isOpen()) {
            members = frame.getMembersCount() > 0 ? frame.getMembersList() : members;
            onMembers.accept(members);
            keepAliveAcknowledged(frame.getKeepAlive().getUnknownCount());
        }
        if (frame.hasEnd()) {
            from.fail(CallFailure.reported(frame.getEnd()));
        } else if (phase == Phase.CONNECTING) {
            from.expectFrameWithin(helloTimeout());
        }
        from.requestNext();
        requests.removeAnswered();
        sendPending();
    }

    private void helloReceived(NodeStream<ClientFrame, EncodedServerFrame> from, ServerHello hello) {
        Optional<Error> otherCluster = cluster.greeted(from.address(), hello.getClusterId(), hello.getHeader());
        if (otherCluster.isPresent()) {
            endStream(otherCluster.get());
            return;
        }
        if (id == 0) {
            LOG.info(
                    "session {} opened at node {} of cluster {}",
                    hello.getSession(),
                    hello.getNode(),
                    hello.getClusterId());
        }
        boolean resumed = hello.getSession() == id;
        if (!resumed) {
            lease.granted(hello.getTtlMillis() == 0 ? lease.ttl() : Duration.ofMillis(hello.getTtlMillis()));
        }
        history = new HistoryId(hello.getClusterId(), hello.getHeader().getEpochId());
        id = hello.getSession();
        phase = Phase.OPEN;
        router.sessionAccepted(from.route(), hello.getLeader(), hello.getTerm());
        failures.accepted();
        monitor.works(ConnectionMonitor.Stream.SESSION, from.address());
        credentialExpiry.remains(hello.hasCredentialMillis() ? Duration.ofMillis(hello.getCredentialMillis()) : null);
        sendKeepAlive(from);
        if (resumed && hello.hasInstances() && hello.getInstances() < registeredInstances()) {
            List.copyOf(listeners).forEach(SessionListener::verifyNotReplaced);
        }
    }

    private long registeredInstances() {
        return listeners.stream().filter(SessionListener::isRegistered).count();
    }

    private void endStream(Error error) {
        if (stream != null) {
            stream.fail(CallFailure.reported(error));
        }
    }

    private void resetFailures() {
        backoff.reset();
        failures.clear();
        cluster.served();
    }

    private void streamEnded(NodeStream<ClientFrame, EncodedServerFrame> from, CallFailure failure) {
        LOG.debug("session {}: the stream to {} ended: {}", id, from.address(), failure.error());
        failures.add(from.address(), failure);
        stream = null;
        requests.streamEnded();
        monitor.failed(ConnectionMonitor.Stream.SESSION, from.address(), failure);
        if (!RetryRule.HEDGED_CALL.isRetryable(failure.exception(from.address()).reason())) {
            listeners.forEach(SessionListener::renewalRejected);
        }
        // Count only refused hellos. A stream that was already open may be ended just because it still uses an old
        // access token, while the next stream sends the new one.
        boolean refused = phase == Phase.CONNECTING && failure.isRefusal() && failures.isRefusedEverywhere();
        phase = Phase.BACKING_OFF;
        pausesIdly = !requests.awaitsAnswer();
        reportWait();
        Duration pause = router.sessionFailed(from.route(), failure, nodePool.isConnected(from.route()), lease.ttl())
                .plus(backoff.next());
        // Cap the delay, so that the lease is renewed in time.
        retryTimer = loop.schedule(
                RoutingTimeouts.clamp(pause, Duration.ZERO, lease.ttl().dividedBy(4)), this::connect);
        if (failures.endSession(failure.error().getReason())) {
            loseSession(failure.error());
        } else if (refused) {
            reportRefusal(failure.exception(from.address()));
        }
        cluster.failed(from.address(), failure);
    }

    private void reportRefusal(MusterException refusal) {
        List.copyOf(listeners).forEach(listener -> listener.sessionRefused(refusal));
    }

    /** Tells the router if the session is waiting for an answer, and how long it can wait before the router should probe the node. */
    private void reportWait() {
        if (phase == Phase.IDLE || phase == Phase.CLOSED) {
            return;
        }
        if (requests.awaitsAnswer()) {
            router.awaits(traffic, Duration.ZERO);
        } else if (phase != Phase.OPEN || !lease.isAcknowledged()) {
            router.awaits(traffic, lease.slack());
        }
    }

    private void loseSession(Error cause) {
        pausesIdly = false;
        if (id != 0) {
            LOG.info("session {} is lost: {}", id, cause.getMessage());
        }
        id = 0;
        generation = 0;
        lease.lost();
        failures.sessionLost();
        List<PendingWrite> sent = requests.sessionLost(() -> {
            // Iterate over a copy, because a listener may remove itself during the call.
            List.copyOf(listeners).forEach(SessionListener::sessionLost);
            acceptRequests();
        });
        if (!requests.hasUnsentWrites() && listeners.isEmpty()) {
            retryTimer.cancel();
            phase = Phase.IDLE;
            router.ended(traffic);
            monitor.closed(ConnectionMonitor.Stream.SESSION);
        }
        sent.forEach(write -> write.fail("the session ended before the registry answered"));
    }

    // ---- sending ----------------------------------------------------------------------------------------------------

    private void sendPending() {
        NodeStream<ClientFrame, EncodedServerFrame> to = stream;
        while (phase == Phase.OPEN && to != null && to.isReady()) {
            ClientFrame.Builder frame = ClientFrame.newBuilder();
            if (!requests.fill(frame, history)) {
                break;
            }
            to.send(frame.build());
        }
        reportWait();
    }

    // ---- keep-alives ------------------------------------------------------------------------------------------------

    private void sendKeepAlive(NodeStream<ClientFrame, EncodedServerFrame> to) {
        if (to != stream || phase != Phase.OPEN) {
            return;
        }
        Duration interval = lease.ttl().dividedBy(3);
        if (!lease.isSilent()) {
            to.expectFrameWithin(interval);
        }
        lease.keepAliveSent();
        listeners.forEach(SessionListener::renewalSent);
        to.send(ClientFrame.newBuilder()
                .setKeepAlive(true)
                .setAckBelow(requests.ackBelow())
                .build());
        loop.schedule(interval, () -> sendKeepAlive(to));
        reportWait();
    }

    private void keepAliveAcknowledged(int unknownLeases) {
        if (unknownLeases > 0) {
            endStream(ErrorMapper.error(Reason.REASON_SESSION_UNKNOWN, "the lease of session " + id + " ended"));
            return;
        }
        if (requests.areWritesAnswered()) {
            // While writes are unanswered, only their answers prove that the stream works.
            resetFailures();
        }
        lease.acknowledged().ifPresent(roundTrip -> {
            router.keepAliveAnswered(roundTrip);
            listeners.forEach(SessionListener::keepAliveAcknowledged);
        });
        if (errorAfterKeepAlive != null) {
            endStream(errorAfterKeepAlive);
        }
    }

    private void reconnect() {
        if (stream != null) {
            stream.cancel();
            requests.streamEnded();
        }
        backoff.reset();
        connect();
    }
}
