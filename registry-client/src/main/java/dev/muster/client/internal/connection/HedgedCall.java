// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal.connection;

import dev.muster.client.MusterException;
import dev.muster.client.MusterException.Reason;
import dev.muster.client.internal.loop.Backoff;
import dev.muster.client.internal.loop.EventLoop;
import dev.muster.client.internal.loop.Futures;
import dev.muster.client.internal.mapping.ErrorMapper;
import dev.muster.client.internal.mapping.RetryRule;
import dev.muster.client.internal.routing.RoutedTraffic;
import dev.muster.client.internal.routing.RoutingTimeouts;
import io.grpc.MethodDescriptor;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Hedged requests: an operation that is safe to repeat, and that one silent node must not delay. If an attempt takes longer than
 * a small part of the whole time, another one begins at the next node. The first result counts. Earlier attempts go on, so the
 * operation also succeeds if all nodes are slow. Confined to the event loop.
 *
 * @param <R> the type of the result
 */
final class HedgedCall<R> {
    /**
     * The hedge delay (the time until the next attempt begins) is the total time divided by this number. The number is high enough for
     * several attempts at each node, because a working follower also does not answer while its leader hangs.
     */
    private static final int TURNS = 16;

    /** The minimum timeout of a call. It must not be too short, because a timeout marks the node as unreachable. */
    private static final Duration MIN_CALL_TIMEOUT = Duration.ofSeconds(1);

    private final EventLoop loop;
    private final NodePool nodePool;
    private final UnaryCalls calls;
    private final Backoff backoff;
    private final Function<UnaryCalls.Node, CompletableFuture<R>> operation;
    private final Supplier<Optional<CompletableFuture<?>>> outage;
    private final Plan plan;

    /** The time between the moment at which an answer is due and the deadline. */
    private final Duration time;

    private final CompletableFuture<R> result;

    /** The calls that were sent. */
    private final List<CompletableFuture<?>> steps = new ArrayList<>();

    private final RoutedTraffic traffic = new RoutedTraffic(this::attemptAtHome);
    private EventLoop.Timer dueTimer = EventLoop.Timer.NONE;
    private String nextAddress;
    private EventLoop.Timer nextAttempt = EventLoop.Timer.NONE;
    private String problem = "";
    private int attempts;
    private boolean metOtherCluster;
    private boolean waitsForNode;
    private boolean hasWinner;

    /**
     * The first node, the callback for the winning node, and the time limits of a hedged call. No node counts as slow before
     * {@code dueNanos}, because the operation may block there until then.
     */
    record Plan(String first, Consumer<String> onWinner, long dueNanos, long deadlineNanos) {}

    /**
     * Creates a hedged call. Completing {@code result} ends it, and cancelling {@code result} also cancels the calls in flight.
     * While no node is reachable, {@code outage} returns a future to wait for before the next attempt.
     */
    HedgedCall(
            EventLoop loop,
            NodePool nodePool,
            UnaryCalls calls,
            Function<UnaryCalls.Node, CompletableFuture<R>> operation,
            Supplier<Optional<CompletableFuture<?>>> outage,
            Plan plan,
            CompletableFuture<R> result) {
        this.loop = loop;
        this.nodePool = nodePool;
        this.calls = calls;
        this.backoff = nodePool.newBackoff();
        this.operation = operation;
        this.outage = outage;
        this.plan = plan;
        this.time = Duration.ofNanos(Math.max(0, plan.deadlineNanos() - plan.dueNanos()));
        this.result = result;
        this.nextAddress = plan.first();
    }

    void start() {
        EventLoop.Timer end = loop.schedule(untilDue().plus(time), this::timeOut);
        loop.whenDone(result, (value, failure) -> {
            end.cancel();
            dueTimer.cancel();
            nodePool.router().ended(traffic);
            nextAttempt.cancel();
            if (result.isCancelled()) {
                steps.forEach(step -> step.cancel(false));
            }
        });
        attempt();
    }

    private void timeOut() {
        String detail = problem.isEmpty() ? plan.first() + ": no answer in time" : problem;
        result.completeExceptionally(ErrorMapper.unavailable(detail));
    }

    private void retry() {
        if (result.isDone() || waitsForNode) {
            return;
        }
        outage.get().ifPresentOrElse(this::attemptWhenOver, this::attempt);
    }

    private void attemptWhenOver(CompletableFuture<?> wait) {
        waitsForNode = true;
        loop.whenDone(wait, (value, failure) -> {
            waitsForNode = false;
            attemptAtHome();
        });
    }

    private void attemptAtHome() {
        nextAddress = nodePool.home();
        attempt();
    }

    /**
     * Tells the router when the answer is due, so that it can search for a better connection. Needed if there is only one address,
     * where all attempts share one connection.
     */
    private void awaitAnswer(String address) {
        dueTimer.cancel();
        if (untilDue().isZero()) {
            nodePool.router().route(traffic, address);
            nodePool.router().awaits(traffic, Duration.ZERO);
        } else {
            dueTimer = loop.schedule(untilDue(), () -> awaitAnswer(address));
        }
    }

    private void attempt() {
        if (result.isDone()) {
            return;
        }
        attempts++;
        String address = nextAddress;
        if (nodePool.addresses().size() == 1) {
            awaitAnswer(address);
        }
        List<String> addresses = nodePool.addresses();
        nextAddress = addresses.get((addresses.indexOf(address) + 1) % addresses.size());
        attemptAfter(untilDue().plus(hedgeDelay()));
        CompletableFuture<R> attempt =
                CompletableFuture.completedFuture(new Attempt(address)).thenCompose(operation);
        loop.whenDone(attempt, (value, failure) -> attemptEnded(address, value, failure));
    }

    private void attemptEnded(String address, @Nullable R value, @Nullable Throwable failure) {
        if (result.isDone()) {
            return;
        }
        if (failure instanceof MusterException refusal && RetryRule.HEDGED_CALL.isRetryable(refusal.reason())) {
            // Prefer WRONG_CLUSTER in the error message: it explains more than the nodes that do not answer.
            if (refusal.reason() == Reason.WRONG_CLUSTER || !metOtherCluster) {
                metOtherCluster = refusal.reason() == Reason.WRONG_CLUSTER;
                problem = refusal.detail();
            }
            attemptAfter(RoutingTimeouts.shorter(backoff.next(), hedgeDelay()));
            return;
        }
        nodePool.router().served(traffic);
        hasWinner = true;
        plan.onWinner().accept(address);
        if (!address.equals(plan.first())) {
            nodePool.router().outrun(plan.first(), address);
        }
        if (failure == null) {
            result.complete(value);
        } else {
            result.completeExceptionally(failure);
        }
    }

    private void attemptAfter(Duration pause) {
        nextAttempt.cancel();
        nextAttempt = loop.schedule(pause, this::retry);
    }

    private Duration untilDue() {
        return Duration.ofNanos(Math.max(0, plan.dueNanos() - loop.nanoTime()));
    }

    private Duration hedgeDelay() {
        return RoutingTimeouts.clamp(
                time.dividedBy(TURNS), RoutingTimeouts.MIN_HEDGE_DELAY, RoutingTimeouts.MAX_HEDGE_DELAY);
    }

    /**
     * Returns the timeout of one RPC. If the client has only one address, it is half of the available time. That address may lead to
     * several nodes, as with a load balancer, and the timeout forces a new connection in case the router's search for a better one has
     * not replaced it.
     */
    private Duration callTimeout() {
        return untilDue()
                .plus(RoutingTimeouts.longer(
                        MIN_CALL_TIMEOUT, nodePool.addresses().size() == 1 ? time.dividedBy(2) : time));
    }

    /** Sends the calls of one attempt. Refuses further calls once the hedged call has ended. */
    private final class Attempt implements UnaryCalls.Node {
        private final String address;

        Attempt(String address) {
            this.address = address;
        }

        @Override
        public String address() {
            return address;
        }

        @Override
        public <Q, A> CompletableFuture<A> call(MethodDescriptor<Q, A> method, Q request) {
            if (result.isDone()) {
                return CompletableFuture.failedFuture(new CancellationException());
            }
            HedgeStep step = new HedgeStep(
                    address,
                    !untilDue().isZero(),
                    attempts < nodePool.addresses().size(),
                    () -> hasWinner);
            CompletableFuture<A> call = calls.start(
                    step, method, request, loop.nanoTime() + callTimeout().toNanos());
            steps.add(call);
            CompletableFuture<A> answer = new CompletableFuture<>();
            loop.whenDone(call, (value, failure) -> loop.execute(() -> Futures.forward(loop, call, answer)));
            return answer;
        }
    }
}
