// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal.connection;

import dev.muster.client.MusterException;
import dev.muster.client.MusterException.Fate;
import dev.muster.client.internal.loop.Backoff;
import dev.muster.client.internal.loop.EventLoop;
import dev.muster.client.internal.mapping.ErrorMapper;
import dev.muster.client.internal.mapping.ErrorMapper.CallFailure;
import dev.muster.client.internal.mapping.RetryRule;
import dev.muster.client.internal.routing.Route;
import dev.muster.client.internal.routing.RoutedTraffic;
import dev.muster.client.internal.routing.Router;
import dev.muster.client.internal.routing.RoutingTimeouts;
import dev.muster.v1.ClusterGrpc;
import dev.muster.v1.Error;
import dev.muster.v1.Reason;
import dev.muster.v1.StatusRequest;
import dev.muster.v1.StatusResponse;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.MethodDescriptor;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One unary call. Sends its attempts one after the other, reports their results to the router, and determines the fate of a call
 * that fails. Its {@link CallPolicy} decides about nodes, time limits and retries. Confined to the event loop.
 *
 * @param <Q> the type of the request
 * @param <R> the type of the response
 */
final class UnaryCall<Q, R> {
    /** What all calls of a client share. {@code attemptTimeout} returns how long a read waits for one node. */
    record Context(
            EventLoop loop,
            NodePool nodePool,
            ClusterIdentityCheck guard,
            Reachability reachability,
            Supplier<Duration> attemptTimeout) {}

    private final Context context;
    private final EventLoop loop;
    private final NodePool nodePool;
    private final Router router;
    private final ClusterIdentityCheck guard;
    private final CallPolicy kind;
    private final MethodDescriptor<Q, R> method;
    private final Q request;
    private final long startNanos;
    private final long deadline;
    private final Backoff backoff;
    private final CompletableFuture<R> answer = new CompletableFuture<>();
    private final RoutedTraffic traffic = new RoutedTraffic(this::abandonAttempt);

    /** The route of the current attempt. The next attempt begins after the end of this one. */
    private @Nullable Route route;

    private @Nullable ClientCall<?, ?> current;
    /** Whether the router has ended the current attempt. */
    private boolean isAbandoned;
    /** The last failure that came from a node, and not from the connection. */
    private @Nullable CallFailure lastAnswer;
    /** Whether any attempt has passed a message to a connection. Set on gRPC's thread. */
    private volatile boolean sent;
    /** Whether an attempt has begun to receive a large response. Set on gRPC's thread. */
    private volatile boolean hasLongAnswer;

    /** Creates a call that ends at this time of the loop's clock. Thread-safe. */
    UnaryCall(Context context, CallPolicy kind, MethodDescriptor<Q, R> method, Q request, long deadline) {
        this.context = context;
        this.loop = context.loop();
        this.nodePool = context.nodePool();
        this.router = nodePool.router();
        this.guard = context.guard();
        this.kind = kind;
        this.method = method;
        this.request = request;
        this.startNanos = loop.nanoTime();
        this.deadline = deadline;
        this.backoff = nodePool.newBackoff();
    }

    /** Returns the response, or a {@link MusterException}. Completing it prevents further attempts. Thread-safe. */
    CompletableFuture<R> answer() {
        return answer;
    }

    /** Begins the first attempt. {@code onEnd} runs when the call has its result. */
    void start(Runnable onEnd) {
        loop.whenDone(
                answer,
                (response, failure) -> loop.execute(() -> {
                    onEnd.run();
                    ended(response);
                }));
        attempt();
    }

    /** Ends the call without an answer. The fate of a write is then unknown. */
    void abort(String detail) {
        answer.completeExceptionally(
                kind.isWrite() ? ErrorMapper.unknownOutcome(detail) : ErrorMapper.unavailable(detail));
    }

    /** Ends the call without an answer if its deadline is before this time of the loop's clock. */
    void abortIfDueBefore(long nanos) {
        if (deadline - nanos < 0 && route != null) {
            abort(address() + ": no answer in time");
        }
    }

    private void ended(@Nullable R response) {
        kind.ended();
        if (isWithdrawn() && current != null) {
            current.cancel("the caller has given up", null);
        }
        if (response != null) {
            router.served(traffic);
            if (kind.isWrite()) {
                router.written(route());
            }
            nodePool.answered(route());
            context.reachability().succeeded(address());
        }
        router.ended(traffic);
        if (response instanceof StatusResponse status && !(kind instanceof OneNodeCall) && guard.includes(status)) {
            router.leaderNamed(route(), status.getLeaderAddress(), status.getTerm());
        }
    }

    private boolean isWithdrawn() {
        return kind instanceof HedgeStep && answer.isCancelled();
    }

    private Route route() {
        return Objects.requireNonNull(route);
    }

    private String address() {
        return route().address();
    }

    // ---- sending ----------------------------------------------------------------------------------------------------

    private void attempt() {
        if (answer.isDone()) {
            return;
        }
        String address = kind.address();
        if (kind.selectsNode() && guard.needsCheck(address)) {
            checkNode(address);
        } else {
            sendRequest(address);
        }
    }

    /** Asks the node for its cluster, and sends the request if that is the client's. */
    private void checkNode(String address) {
        send(
                address,
                ClusterGrpc.getStatusMethod(),
                StatusRequest.getDefaultInstance(),
                RoutingTimeouts.shorter(context.attemptTimeout().get(), timeLimit()),
                new ResponseObserver<>(
                        status -> {
                            if (!guard.admits(address, status)) {
                                otherClusterAnswered(Reason.REASON_UNAVAILABLE);
                            } else if (!answer.isDone()) {
                                sendRequest(address);
                            }
                        },
                        // The request itself has not been sent.
                        failure -> attemptFailed(
                                new CallFailure(failure.error(), failure.answered(), false, failure.tls()))));
    }

    private void sendRequest(String address) {
        send(
                address,
                method,
                request,
                timeLimit(),
                new ResponseObserver<>(this::responseReceived, this::attemptFailed));
    }

    private Duration timeLimit() {
        return kind.timeLimit(Duration.ofNanos(Math.max(1, deadline - loop.nanoTime())), hasLongAnswer);
    }

    private <S, A> void send(
            String address, MethodDescriptor<S, A> called, S message, Duration limit, StreamObserver<A> observer) {
        route = router.route(traffic, address);
        isAbandoned = false;
        if (kind.isMovable()) {
            router.awaits(traffic, Duration.ZERO);
        }
        CallOptions options = CallOptions.DEFAULT
                .withDeadline(loop.deadlineAfter(limit))
                .withStreamTracerFactory(new ProgressTracer(() -> sent = true, () -> hasLongAnswer = true));
        try {
            ClientCall<S, A> call = kind.channel(nodePool, route()).newCall(called, options);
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
                    MusterException.Reason.INTERNAL, Fate.UNKNOWN, "the call to " + address + " failed: " + e, 0, e));
        }
    }

    /**
     * Cancels the current attempt. The next attempt begins only after gRPC has reported the end of this one, because only then is it
     * certain whether the request was sent.
     */
    private void abandonAttempt() {
        backoff.reset();
        if (current != null) {
            isAbandoned = true;
            current.cancel("the client uses another node or leader", null);
        }
    }

    // ---- results ----------------------------------------------------------------------------------------------------

    private void responseReceived(R response) {
        if (!kind.selectsNode() || guard.admits(address(), response)) {
            answer.complete(response);
        } else {
            // The outcome of a write is unknown: it was executed in a cluster to which the client may still switch.
            otherClusterAnswered(kind.isWrite() ? Reason.REASON_UNKNOWN_OUTCOME : Reason.REASON_UNAVAILABLE);
        }
    }

    private void otherClusterAnswered(Reason reason) {
        String message =
                "the node at " + address() + " belongs to a cluster that was replaced, or to another one than the"
                        + " session and the views of this client; the client follows a restore by itself;"
                        + " if this lasts, check its endpoints, or restart this process";
        nodePool.failed(route(), CallFailure.reported(Reason.REASON_WRONG_CLUSTER, message));
        attemptFailed(CallFailure.reported(reason, message));
    }

    private void attemptFailed(CallFailure failure) {
        if (isWithdrawn()) {
            return;
        }
        if (sent) {
            kind.failedAfterSending(address(), failure);
        }
        if (isAbandoned && !failure.answered()) {
            attempt();
            return;
        }
        if (failure.answered()) {
            reportRefusal(failure);
        } else {
            reportSilence(failure);
        }
        kind.finalFailure(address(), failure)
                .ifPresentOrElse(answer::completeExceptionally, () -> retryOrFail(failure));
    }

    private void reportRefusal(CallFailure failure) {
        Error error = failure.error();
        lastAnswer = failure;
        context.reachability().refused();
        nodePool.answered(route());
        router.leaderNamed(route(), error.getLeader(), error.getTerm());
        boolean concernsNode =
                RetryRule.ANY_CALL.isRetryable(error.getReason()) || error.getReason() == Reason.REASON_TOO_OLD;
        if (concernsNode && !kind.isOutrun()) {
            nodePool.failed(route(), failure);
        } else if (error.getRetryAfterMillis() > 0) {
            router.ended(traffic);
        }
    }

    private void reportSilence(CallFailure failure) {
        // Mark the node as failed, unless this attempt lost the race of a hedged call and the node has responded to
        // something else meanwhile. Such a node has probably forwarded the attempt to a former leader.
        if (!(kind.isOutrun() && route().wasHeardAfter(startNanos))) {
            context.reachability().failed(address());
            guard.connectionFailed(address());
            nodePool.failed(route(), failure);
        }
    }

    private void retryOrFail(CallFailure failure) {
        Optional<Duration> pause = kind.retryAfter(address(), failure, backoff.next());
        long remaining = deadline - loop.nanoTime();
        // Retry a write only if enough time is left for a whole attempt. An attempt that runs into the deadline would
        // turn a certain outcome into an unknown one.
        Duration attemptTime = kind.isWrite() ? RoutingTimeouts.MIN_ATTEMPT_TIMEOUT : Duration.ZERO;
        if (pause.isPresent() && remaining > pause.get().plus(attemptTime).toNanos()) {
            loop.schedule(pause.get(), this::attempt);
        } else if (!kind.isWrite() && lastAnswer != null && remaining <= 0) {
            // Report the last error from a node. It explains more than the timeout of the last attempt, which got only
            // the remaining time.
            fail(lastAnswer);
        } else {
            fail(failure);
        }
    }

    private void fail(CallFailure failure) {
        Fate fate = kind.isWrite() && sent ? failure.writeFate() : Fate.NOT_APPLIED;
        MusterException exception = ErrorMapper.exception(failure.error(), fate);
        answer.completeExceptionally(
                failure.answered()
                        ? exception
                        : new MusterException(
                                fate == Fate.UNKNOWN ? MusterException.Reason.UNKNOWN_OUTCOME : exception.reason(),
                                fate,
                                failure.describe(address())
                                        + (hasLongAnswer
                                                ? "; a long answer had begun to arrive, so raise the timeout"
                                                : "")
                                        + earlierAnswer(),
                                0,
                                failure.cause()));
    }

    /** Quotes a node's last answer to a write. It explains more than the deadline that has ended the last attempt. */
    private String earlierAnswer() {
        if (!kind.isWrite() || lastAnswer == null) {
            return "";
        }
        return (lastAnswer.writeFate() == Fate.UNKNOWN
                        ? "; the outcome of an earlier attempt is unknown: "
                        : "; an earlier attempt was refused: ")
                + lastAnswer.error().getMessage();
    }

    /** Passes the result of an attempt from gRPC's thread to the event loop. */
    private final class ResponseObserver<A> implements StreamObserver<A> {
        private final Consumer<A> answered;
        private final Consumer<CallFailure> failed;

        ResponseObserver(Consumer<A> answered, Consumer<CallFailure> failed) {
            this.answered = answered;
            this.failed = failed;
        }

        @Override
        public void onNext(A response) {
            loop.execute(() -> answered.accept(response));
        }

        @Override
        public void onError(Throwable thrown) {
            loop.execute(() -> failed.accept(ErrorMapper.callFailure(thrown)));
        }

        @Override
        public void onCompleted() {}
    }
}
