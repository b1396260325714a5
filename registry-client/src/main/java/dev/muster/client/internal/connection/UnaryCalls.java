// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal.connection;

import dev.muster.client.MusterException;
import dev.muster.client.MusterException.Fate;
import dev.muster.client.internal.loop.Backoff;
import dev.muster.client.internal.loop.EventLoop;
import dev.muster.client.internal.loop.Futures;
import dev.muster.client.internal.mapping.ErrorMapper;
import dev.muster.client.internal.mapping.ErrorMapper.CallFailure;
import dev.muster.client.internal.mapping.Retry;
import dev.muster.client.internal.routing.Route;
import dev.muster.client.internal.routing.Router;
import dev.muster.client.internal.routing.Times;
import dev.muster.client.internal.routing.Traffic;
import dev.muster.v1.ClusterGrpc;
import dev.muster.v1.Error;
import dev.muster.v1.Reason;
import dev.muster.v1.StatusRequest;
import dev.muster.v1.StatusResponse;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.MethodDescriptor;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Unary calls: reads, administration, and writes outside the session.
 *
 * <p>A read is tried at one node after the other until the request timeout, and so is a write that is safe to repeat.
 * Any other write is repeated only if the previous attempt was certainly not executed.
 * Unless the caller names the node, a node outside of the {@link HomeCluster}
 * counts as one that has failed. A call for which a node has no memory goes on at the others. The home stays, because
 * that node still serves the streams that it has admitted. Thread-safe.
 */
public final class UnaryCalls {
    /**
     * The minimum time for one attempt. Each attempt of a read gets only a share of the request timeout, so that a
     * hanging node leaves time for the others.
     */
    private static final Duration MIN_ATTEMPT_TIMEOUT = Duration.ofMillis(100);

    /** After this time the hedged calls that wait for a connection try by themselves once. */
    private static final Duration RECONNECTION_TIME = Duration.ofSeconds(10);

    private static final Duration RECENTLY = Duration.ofSeconds(1);

    private final EventLoop loop;
    private final NodePool nodePool;
    private final Duration timeout;
    private final ClusterIdentityCheck guard;
    private final LeaderCalls leader;
    private final DirectWrites writes;
    private final Router router;

    /** This field and those below are confined to the event loop. */
    private final Set<Call<?, ?>> activeCalls = new LinkedHashSet<>();

    private final Set<CompletableFuture<?>> hedgedCalls = new LinkedHashSet<>();
    private CompletableFuture<?> probe = CompletableFuture.completedFuture(null);
    /** The addresses to which a connection has failed since any node has last answered. */
    private final Set<String> unreachable = new HashSet<>();

    private CompletableFuture<?> reconnection = CompletableFuture.completedFuture(null);
    private String answeredAddress = "";
    private long answeredNanos;
    private boolean closed;

    /** The node of one attempt of a {@link #hedge}. */
    public interface Node {
        String address();

        /** Calls the node once. The result completes on the event loop. */
        <Q, R> CompletableFuture<R> call(MethodDescriptor<Q, R> method, Q request);
    }

    public UnaryCalls(
            EventLoop loop, NodePool nodePool, Duration timeout, RandomGenerator random, Supplier<HomeCluster> home) {
        this.guard = new ClusterIdentityCheck(home, nodePool);
        this.loop = loop;
        this.nodePool = nodePool;
        this.router = nodePool.router();
        this.timeout = timeout;
        this.leader = new LeaderCalls(loop, nodePool, this, guard);
        this.writes = new DirectWrites(loop, this, timeout, random);
    }

    /** Returns the hedged calls that begin at the leader. */
    public LeaderCalls leader() {
        return leader;
    }

    /** Reads from any node, and from the others if that one cannot answer. */
    public <Q, R> CompletableFuture<R> read(MethodDescriptor<Q, R> method, Q request) {
        return read(method, request, loop.nanoTime() + timeout.toNanos());
    }

    /** Like {@link #read(MethodDescriptor, Object)}, with a deadline of the loop's clock. */
    public <Q, R> CompletableFuture<R> read(MethodDescriptor<Q, R> method, Q request, long deadlineNanos) {
        return start(new Call<>(method, request, true, null, deadlineNanos));
    }

    /** Returns how long a read waits for one node before it tries the next. */
    public Duration attemptTimeout() {
        Duration share = timeout.dividedBy(nodePool.addresses().size() + 1L);
        return Times.longer(share, MIN_ATTEMPT_TIMEOUT);
    }

    /** Returns the writes that need another treatment than {@link #write}. */
    public DirectWrites writes() {
        return writes;
    }

    /** Writes through any node, with an automatic idempotency key. */
    public <Q, R> CompletableFuture<R> write(MethodDescriptor<Q, R> method, Q request) {
        return writes.keyed(method, request);
    }

    /** Makes the attempts of a write. Called on the event loop, where the result completes. */
    <Q, R> CompletableFuture<R> attemptWrite(
            MethodDescriptor<Q, R> method, Q request, WriteAttempts attempts, long deadlineNanos) {
        Call<Q, R> call = new Call<>(method, request, false, null, deadlineNanos);
        call.write = attempts;
        call.run();
        return call.answer;
    }

    /**
     * A write without a key cannot leave a node that hangs, so writes go to one that has just answered, if there is a
     * choice. Completes on the event loop: with the status of that node, or with null if none was asked.
     */
    CompletableFuture<?> selectAnsweringNode(boolean needsStatus, long deadlineNanos) {
        boolean hasChoice = nodePool.addresses().size() > 1;
        boolean hasAnswered =
                nodePool.home().equals(answeredAddress) && loop.nanoTime() - answeredNanos < RECENTLY.toNanos();
        if (!needsStatus && (hasAnswered || !hasChoice)) {
            return CompletableFuture.completedFuture(null);
        }
        if (probe.isDone()) {
            probe = hasChoice
                    ? hedge(deadlineNanos, this::askUnlessTlsMismatch)
                    : read(ClusterGrpc.getStatusMethod(), StatusRequest.getDefaultInstance(), deadlineNanos);
        }
        return probe;
    }

    /** With a {@link TlsMismatch} there is no node to find, and the write reports why. */
    private CompletableFuture<StatusResponse> askUnlessTlsMismatch(Node node) {
        return askForStatus(node)
                .exceptionallyCompose(failure -> nodePool.tlsMismatch().isPresent()
                        ? CompletableFuture.completedFuture(StatusResponse.getDefaultInstance())
                        : CompletableFuture.failedFuture(failure));
    }

    static CompletableFuture<StatusResponse> askForStatus(Node node) {
        return node.call(ClusterGrpc.getStatusMethod(), StatusRequest.getDefaultInstance());
    }

    /** While no node can be reached, all hedged calls wait for one that looks for a node. Empty if a hedged call can try by itself. */
    private Optional<CompletableFuture<?>> reconnection() {
        if (!unreachable.containsAll(nodePool.addresses())) {
            return Optional.empty();
        }
        if (reconnection.isDone()) {
            reconnection = hedge(
                    plan(loop.nanoTime() + RECONNECTION_TIME.toNanos()), UnaryCalls::askForStatus, Optional::empty);
        }
        return Optional.of(reconnection);
    }

    /** Reads from the node at this address, with one attempt. */
    public <Q, R> CompletableFuture<R> readNode(String address, MethodDescriptor<Q, R> method, Q request) {
        return start(new Call<>(method, request, true, address, loop.nanoTime() + timeout.toNanos()));
    }

    /**
     * Asks a node for its status on behalf of no caller. A request timeout that is shorter than the TLS handshake of a busy
     * node would abort each attempt, and the repeated handshakes would keep that node busy.
     */
    CompletableFuture<StatusResponse> probeNode(String address) {
        long deadline =
                loop.nanoTime() + Times.longer(timeout, Times.PROBE_TIMEOUT).toNanos();
        return start(
                new Call<>(ClusterGrpc.getStatusMethod(), StatusRequest.getDefaultInstance(), true, address, deadline));
    }

    /** Writes to the node at this address, with one attempt. */
    public <Q, R> CompletableFuture<R> writeNode(String address, MethodDescriptor<Q, R> method, Q request) {
        return start(new Call<>(method, request, false, address, loop.nanoTime() + timeout.toNanos()));
    }

    /**
     * Runs an operation that is safe to repeat, at several nodes if the first one is slow; see {@link HedgedCall}. An operation that
     * fails with {@code WRONG_CLUSTER} continues at the next node. At the deadline the result fails with {@code UNAVAILABLE},
     * whatever the attempts have changed. Called on the event loop, where the operation runs and the result completes.
     */
    public <R> CompletableFuture<R> hedge(long deadlineNanos, Function<Node, CompletableFuture<R>> operation) {
        return hedge(plan(deadlineNanos), operation);
    }

    private HedgedCall.Plan plan(long deadlineNanos) {
        return new HedgedCall.Plan(nodePool.home(), winner -> {}, loop.nanoTime(), deadlineNanos);
    }

    <R> CompletableFuture<R> hedge(HedgedCall.Plan plan, Function<Node, CompletableFuture<R>> operation) {
        return hedge(plan, operation, this::reconnection);
    }

    @SuppressWarnings("CollectionUndefinedEquality") // Futures are compared by identity.
    private <R> CompletableFuture<R> hedge(
            HedgedCall.Plan plan,
            Function<Node, CompletableFuture<R>> operation,
            Supplier<Optional<CompletableFuture<?>>> outage) {
        if (closed) {
            return CompletableFuture.failedFuture(ErrorMapper.clientClosed());
        }
        CompletableFuture<R> result = new CompletableFuture<>();
        hedgedCalls.add(result);
        Futures.whenDone(result, (value, failure) -> hedgedCalls.remove(result));
        new HedgedCall<>(loop, nodePool, this, operation, outage, plan, result).start();
        return result;
    }

    /**
     * One attempt of a hedged call. It is repeated only if the node limits the rate of requests. Cancelling the result cancels the call.
     *
     * @param waits whether the call may stay at the node for long
     * @param hasAlternative whether the hedged call has a node left to try; lack of memory is then {@code UNAVAILABLE}
     * @param isOutrun whether another attempt has given the result
     */
    <Q, R> CompletableFuture<R> step(
            String address,
            MethodDescriptor<Q, R> method,
            Q request,
            Duration limit,
            boolean waits,
            boolean hasAlternative,
            BooleanSupplier isOutrun) {
        Call<Q, R> call = new Call<>(method, request, true, address, loop.nanoTime() + limit.toNanos());
        call.isStep = true;
        call.isOutrun = isOutrun;
        call.waits = waits;
        call.hasAlternative = hasAlternative;
        return start(call);
    }

    /** Fails all unanswered calls. Called on the event loop. */
    public void close() {
        closed = true;
        List.copyOf(activeCalls).forEach(Call::cancel);
        List.copyOf(hedgedCalls).forEach(result -> result.completeExceptionally(ErrorMapper.clientClosed()));
    }

    private <Q, R> CompletableFuture<R> start(Call<Q, R> call) {
        loop.execute(call::run);
        return call.answer;
    }

    /** One call with its attempts. Confined to the event loop. */
    private final class Call<Q, R> {
        private final MethodDescriptor<Q, R> method;
        private final Q request;
        private final boolean read;
        private final @Nullable String fixedAddress;
        private final CompletableFuture<R> answer = new CompletableFuture<>();
        private final long deadline;
        private final Backoff backoff = nodePool.newBackoff();
        private WriteAttempts write = WriteAttempts.single();
        private boolean isStep;
        private boolean waits;
        private boolean hasAlternative;
        private BooleanSupplier isOutrun = () -> false;
        private final long startNanos = loop.nanoTime();
        private NodeChannels.@Nullable Lane lane;
        private int tooOldAnswers;
        private int unsupportedAnswers;
        private @Nullable CallFailure lastAnswer;
        /** Whether any attempt has passed a message to a connection. Set on gRPC's thread. */
        private volatile boolean sent;
        /** Whether an attempt has received a long part of an answer. A share of the timeout may never be enough for all of it. */
        private volatile boolean hasLongAnswer;
        /** The node of the current attempt. The next one begins after the end of this one. */
        private String address = "";

        private @Nullable Route route;
        private @Nullable ClientCall<?, ?> current;
        private final Traffic traffic = new Traffic(this::abandonAttempt);
        private boolean isAbandoned;

        /** The node of the next attempt, once a node has had no memory for this call. */
        private @Nullable String detour;

        /** When each node that had no memory may be asked again, by the loop's clock. */
        private final Map<String, Long> fullUntil = new HashMap<>();

        Call(MethodDescriptor<Q, R> method, Q request, boolean read, @Nullable String fixedAddress, long deadline) {
            this.method = method;
            this.request = request;
            this.read = read;
            this.fixedAddress = fixedAddress;
            this.deadline = deadline;
        }

        void run() {
            if (closed) {
                answer.completeExceptionally(ErrorMapper.clientClosed());
                return;
            }
            activeCalls.add(this);
            Futures.whenDone(
                    answer,
                    (value, failure) -> loop.execute(() -> {
                        activeCalls.remove(this);
                        leaveLane();
                        if (isWithdrawn() && current != null) {
                            current.cancel("the caller has given up", null);
                        }
                        if (value != null) {
                            router.served(traffic);
                            if (!read) {
                                router.written(route());
                            }
                            nodePool.answered(route());
                            unreachable.clear();
                            answeredAddress = address;
                            answeredNanos = loop.nanoTime();
                        }
                        router.ended(traffic);
                        if (value instanceof StatusResponse status
                                && (isStep || fixedAddress == null)
                                && guard.includes(status)) {
                            router.leaderNamed(route(), status.getLeaderAddress(), status.getTerm());
                        }
                    }));
            attempt();
        }

        private Route route() {
            return Objects.requireNonNull(route);
        }

        /** Whether the router may end an attempt early. Other reads may take long at a healthy node. */
        private boolean isMovable() {
            return fixedAddress == null && (write.isRepeatable() || request instanceof StatusRequest);
        }

        /** The next attempt follows the end of this one: only then is it certain whether the request was sent. */
        private void abandonAttempt() {
            backoff.reset();
            if (current != null) {
                isAbandoned = true;
                current.cancel("the client uses another node or leader", null);
            }
        }

        private boolean isWithdrawn() {
            return isStep && answer.isCancelled();
        }

        void cancel() {
            String detail = "the client was closed before the registry answered";
            answer.completeExceptionally(read ? ErrorMapper.unavailable(detail) : ErrorMapper.unknownOutcome(detail));
        }

        private void attempt() {
            if (answer.isDone()) {
                return;
            }
            address = fixedAddress == null ? Objects.requireNonNullElse(detour, nodePool.home()) : fixedAddress;
            if (fixedAddress == null && guard.needsCheck(address)) {
                checkNode();
            } else {
                sendRequest();
            }
        }

        private void checkNode() {
            send(
                    ClusterGrpc.getStatusMethod(),
                    StatusRequest.getDefaultInstance(),
                    Times.shorter(attemptTimeout(), remainingTime()),
                    new ResponseObserver<>(
                            status -> loop.execute(() -> {
                                if (!guard.admits(address, status)) {
                                    otherClusterAnswered(Reason.REASON_UNAVAILABLE);
                                } else if (!answer.isDone()) {
                                    sendRequest();
                                }
                            }),
                            // The request itself has not been sent.
                            failure -> attemptFailed(
                                    new CallFailure(failure.error(), failure.answered(), false, failure.tls()))));
        }

        private void sendRequest() {
            Consumer<R> answered =
                    fixedAddress == null ? response -> loop.execute(() -> check(response)) : answer::complete;
            send(method, request, remainingTime(), new ResponseObserver<>(answered, this::attemptFailed));
        }

        private void check(R response) {
            if (guard.admits(address, response)) {
                answer.complete(response);
            } else {
                // The write was executed in a cluster that the client may still follow.
                otherClusterAnswered(read ? Reason.REASON_UNAVAILABLE : Reason.REASON_UNKNOWN_OUTCOME);
            }
        }

        private void otherClusterAnswered(Reason reason) {
            String message =
                    "the node at " + address + " belongs to a cluster that was replaced, or to another one than the"
                            + " session and the views of this client; the client follows a restore by itself;"
                            + " if this lasts, check its endpoints, or restart this process";
            nodePool.failed(route(), CallFailure.reported(Reason.REASON_WRONG_CLUSTER, message));
            attemptFailed(CallFailure.reported(reason, message));
        }

        private <S, A> void send(MethodDescriptor<S, A> called, S message, Duration limit, StreamObserver<A> observer) {
            route = router.route(traffic, address);
            isAbandoned = false;
            if (isMovable()) {
                router.awaits(traffic, Duration.ZERO);
            }
            CallOptions options = CallOptions.DEFAULT
                    .withDeadline(loop.deadlineAfter(limit))
                    .withStreamTracerFactory(new ProgressTracer(() -> sent = true, () -> hasLongAnswer = true));
            try {
                ClientCall<S, A> call = write.withKey(channel()).newCall(called, options);
                ClientCalls.asyncUnaryCall(call, message, observer);
                current = call;
            } catch (IllegalArgumentException e) {
                answer.completeExceptionally(new MusterException(
                        MusterException.Reason.INVALID,
                        Fate.NOT_APPLIED,
                        "address: " + address + " (expected: host:port)",
                        0,
                        e));
            } catch (RuntimeException | LinkageError e) {
                answer.completeExceptionally(new MusterException(
                        MusterException.Reason.INTERNAL,
                        Fate.UNKNOWN,
                        "the call to " + address + " failed: " + e,
                        0,
                        e));
            }
        }

        private Channel channel() {
            if (!waits) {
                return nodePool.channel(route());
            }
            leaveLane();
            lane = nodePool.channels(route()).enter();
            return lane.channel();
        }

        private void leaveLane() {
            if (lane != null) {
                lane.leave();
                lane = null;
            }
        }

        private Duration remainingTime() {
            Duration remaining = Duration.ofNanos(Math.max(1, deadline - loop.nanoTime()));
            if (!read) {
                return write.timeLimit(attemptTimeout(), remaining);
            }
            return fixedAddress == null && !hasLongAnswer ? Times.shorter(attemptTimeout(), remaining) : remaining;
        }

        private void attemptFailed(CallFailure failure) {
            if (isWithdrawn()) {
                return;
            }
            if (sent) {
                write.failed(address, failure);
            }
            if (isAbandoned && !failure.answered()) {
                attempt();
                return;
            }
            // A node that lacks the method has answered, too. The hedged call goes on there with another one.
            if (failure.answered() || (isStep && failure.error().getReason() == Reason.REASON_UNSUPPORTED)) {
                lastAnswer = failure;
                unreachable.clear();
                nodePool.answered(route());
                router.leaderNamed(
                        route(), failure.error().getLeader(), failure.error().getTerm());
                if (isNodeSpecific(failure) && !isOutrun.getAsBoolean()) {
                    nodePool.failed(route(), failure);
                } else if (failure.error().getRetryAfterMillis() > 0) {
                    router.ended(traffic);
                }
            } else if (!(isOutrun.getAsBoolean() && route().wasHeardAfter(startNanos))) {
                // Otherwise the node lives, and has probably forwarded this attempt to a former leader.
                unreachable.add(address);
                guard.connectionFailed(address);
                nodePool.failed(route(), failure);
            }
            Optional<MusterException> mismatch = nodePool.tlsMismatch();
            if (mismatch.isPresent() && fixedAddress == null && !failure.delivered()) {
                answer.completeExceptionally(mismatch.get());
                return;
            }
            if (hasAlternative && failure.error().getTryAnotherNode()) {
                answer.completeExceptionally(ErrorMapper.unavailable(failure.describe(address)));
                return;
            }
            Duration pause = planNextAttempt(failure.error());
            boolean retry = fixedAddress == null
                    ? isRetryable(failure)
                    : isStep && failure.error().getRetryAfterMillis() > 0;
            // A write that runs into its deadline has an unknown outcome, while the fate is certain now.
            Duration needed = read ? pause : pause.plus(MIN_ATTEMPT_TIMEOUT);
            if (retry && deadline - loop.nanoTime() > needed.toNanos()) {
                loop.schedule(pause, this::attempt);
            } else if (read && lastAnswer != null && deadline - loop.nanoTime() <= 0) {
                // The last attempt got only the rest of the time. What a node has said explains more.
                fail(lastAnswer);
            } else {
                fail(failure);
            }
        }

        /** Continues a detour or begins one. Returns the pause before the next attempt. */
        private Duration planNextAttempt(Error error) {
            Duration pause = backoff.next();
            Duration requested = Duration.ofMillis(error.getRetryAfterMillis());
            if (fixedAddress == null && (error.getTryAnotherNode() || (detour != null && requested.isZero()))) {
                long now = loop.nanoTime();
                fullUntil.put(address, now + requested.toNanos());
                detour = router.nodes().nextAfter(address);
                requested = Duration.ofNanos(fullUntil.getOrDefault(detour, now) - now);
            }
            return Times.longer(requested, pause);
        }

        private boolean isRetryable(CallFailure failure) {
            if (failure.error().getRetryAfterMillis() > 0) {
                return true;
            }
            Reason reason = failure.error().getReason();
            if (reason == Reason.REASON_UNSUPPORTED && !failure.answered()) {
                // During an upgrade, another node may have the method.
                return read && ++unsupportedAnswers < nodePool.addresses().size();
            }
            if (!failure.answered()) {
                return reason == Reason.REASON_UNAVAILABLE && (read || write.isRepeatable() || !failure.delivered());
            }
            if (reason == Reason.REASON_TOO_OLD) {
                return read && ++tooOldAnswers < nodePool.addresses().size();
            }
            return (read || write.isRepeatable()) ? Retry.READ.isRetryable(reason) : Retry.ANY_CALL.isRetryable(reason);
        }

        private boolean isNodeSpecific(CallFailure failure) {
            return Retry.ANY_CALL.isRetryable(failure.error().getReason())
                    || failure.error().getReason() == Reason.REASON_TOO_OLD;
        }

        private void fail(CallFailure failure) {
            Fate fate = read || !sent ? Fate.NOT_APPLIED : failure.writeFate();
            MusterException exception = ErrorMapper.exception(failure.error(), fate);
            answer.completeExceptionally(
                    failure.answered()
                            ? exception
                            : new MusterException(
                                    fate == Fate.UNKNOWN ? MusterException.Reason.UNKNOWN_OUTCOME : exception.reason(),
                                    fate,
                                    failure.describe(address)
                                            + (hasLongAnswer
                                                    ? "; a long answer had begun to arrive, so raise the timeout"
                                                    : "")
                                            + earlierRefusal(),
                                    0,
                                    failure.cause()));
        }

        /** The deadline usually ends the last attempt of a write that was refused again and again. The refusal explains more. */
        private String earlierRefusal() {
            return read || lastAnswer == null
                    ? ""
                    : "; an earlier attempt was refused: " + lastAnswer.error().getMessage();
        }
    }

    /** Passes a response on in gRPC's thread, and a failure on the event loop. */
    private final class ResponseObserver<A> implements StreamObserver<A> {
        private final Consumer<A> answered;
        private final Consumer<CallFailure> failed;

        ResponseObserver(Consumer<A> answered, Consumer<CallFailure> failed) {
            this.answered = answered;
            this.failed = failed;
        }

        @Override
        public void onNext(A response) {
            answered.accept(response);
        }

        @Override
        public void onError(Throwable thrown) {
            loop.execute(() -> failed.accept(ErrorMapper.callFailure(thrown)));
        }

        @Override
        public void onCompleted() {}
    }
}
