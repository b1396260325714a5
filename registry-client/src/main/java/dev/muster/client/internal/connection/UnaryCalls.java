// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal.connection;

import dev.muster.client.internal.loop.EventLoop;
import dev.muster.client.internal.mapping.ErrorMapper;
import dev.muster.client.internal.routing.RoutingTimeouts;
import dev.muster.v1.ClusterGrpc;
import dev.muster.v1.StatusRequest;
import dev.muster.v1.StatusResponse;
import io.grpc.MethodDescriptor;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/**
 * Unary calls: reads, administration, and writes outside the session.
 *
 * <p>Each is a {@link UnaryCall} of one {@link CallPolicy}, and ends within the request timeout. Unless the caller names the node, a
 * node outside of the {@link HomeCluster} counts as one that has failed. Thread-safe.
 */
public final class UnaryCalls {
    /**
     * The timeout of the reconnection attempt that all hedged calls share while no node is reachable. When it has passed, each waiting
     * hedged call makes one attempt of its own.
     */
    private static final Duration RECONNECTION_TIME = Duration.ofSeconds(10);

    /** A call that gRPC has not ended this long after its deadline is aborted. Also the interval of the check for such calls. */
    private static final Duration OVERDUE_TIME = Duration.ofSeconds(1);

    private final EventLoop loop;
    private final NodePool nodePool;
    private final Duration timeout;
    private final Reachability reachability;
    private final UnaryCall.Context context;
    private final LeaderCalls leader;
    private final DirectWrites writes;

    /** This field and those below are confined to the event loop. */
    private final Set<UnaryCall<?, ?>> activeCalls = new LinkedHashSet<>();

    @SuppressWarnings("UndefinedEquals") // Justification: a CompletableFuture equals only itself.
    private final Set<CompletableFuture<?>> hedgedCalls = new LinkedHashSet<>();

    private CompletableFuture<?> probe = CompletableFuture.completedFuture(null);
    private CompletableFuture<?> reconnection = CompletableFuture.completedFuture(null);
    private boolean isOverdueCheckScheduled;
    private boolean closed;

    /** The node of one attempt of a {@link #hedge}. */
    public interface Node {
        String address();

        /** Calls the node once. The result completes on the event loop. */
        <Q, R> CompletableFuture<R> call(MethodDescriptor<Q, R> method, Q request);
    }

    public UnaryCalls(
            EventLoop loop, NodePool nodePool, Duration timeout, RandomGenerator random, Supplier<HomeCluster> home) {
        ClusterIdentityCheck guard = new ClusterIdentityCheck(home, nodePool);
        this.loop = loop;
        this.nodePool = nodePool;
        this.timeout = timeout;
        this.reachability = new Reachability(loop);
        this.context = new UnaryCall.Context(loop, nodePool, guard, reachability, this::attemptTimeout);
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
        boolean isQuick = request instanceof StatusRequest;
        return start(
                new AnyNodeRead(new AttemptNodeSelector(loop, nodePool), context.attemptTimeout(), isQuick),
                method,
                request,
                deadlineNanos);
    }

    /** Returns how long a read waits for one node: a share of the request timeout, so that a hanging node leaves time for the others. */
    public Duration attemptTimeout() {
        Duration share = timeout.dividedBy(nodePool.addresses().size() + 1L);
        return RoutingTimeouts.longer(share, RoutingTimeouts.MIN_ATTEMPT_TIMEOUT);
    }

    /** Returns the API for writes that need other retry rules than {@link #write}. */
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
        CallPolicy kind = new AnyNodeWrite(new AttemptNodeSelector(loop, nodePool), context.attemptTimeout(), attempts);
        UnaryCall<Q, R> call = new UnaryCall<>(context, kind, method, request, deadlineNanos);
        run(call);
        return call.answer();
    }

    /**
     * Finds a responsive node before a write, if there is a choice, because a write without an idempotency key cannot be moved away from
     * a node that hangs. Completes on the event loop: with the status of that node, or with null if none was asked.
     */
    CompletableFuture<?> selectAnsweringNode(boolean needsStatus, long deadlineNanos) {
        boolean hasChoice = nodePool.addresses().size() > 1;
        boolean hasAnswered = reachability.hasJustSucceeded(nodePool.home());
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

    /**
     * Asks the node for its status. With a {@link TlsMismatchDetector} it returns an empty status instead of failing: no node can be found,
     * and the write itself reports why.
     */
    private CompletableFuture<StatusResponse> askUnlessTlsMismatch(Node node) {
        return askForStatus(node)
                .exceptionallyCompose(failure -> nodePool.tlsMismatch().isPresent()
                        ? CompletableFuture.completedFuture(StatusResponse.getDefaultInstance())
                        : CompletableFuture.failedFuture(failure));
    }

    static CompletableFuture<StatusResponse> askForStatus(Node node) {
        return node.call(ClusterGrpc.getStatusMethod(), StatusRequest.getDefaultInstance());
    }

    /**
     * Returns the shared reconnection attempt for which all hedged calls wait while no node is reachable. Empty if a hedged call
     * can try by itself.
     */
    private Optional<CompletableFuture<?>> reconnection() {
        if (!reachability.areAllUnreachable(nodePool.addresses())) {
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
        return start(new OneNodeCall(address, false), method, request, loop.nanoTime() + timeout.toNanos());
    }

    /**
     * Asks a node for its status in the background, with a timeout of at least {@link RoutingTimeouts#PROBE_TIMEOUT}. A request timeout that
     * is shorter than the TLS handshake of a busy node would abort each attempt, and the repeated handshakes would keep that node
     * busy.
     */
    CompletableFuture<StatusResponse> probeNode(String address) {
        long deadline = loop.nanoTime()
                + RoutingTimeouts.longer(timeout, RoutingTimeouts.PROBE_TIMEOUT).toNanos();
        return start(
                new OneNodeCall(address, false),
                ClusterGrpc.getStatusMethod(),
                StatusRequest.getDefaultInstance(),
                deadline);
    }

    /** Writes to the node at this address, with one attempt. */
    public <Q, R> CompletableFuture<R> writeNode(String address, MethodDescriptor<Q, R> method, Q request) {
        return start(new OneNodeCall(address, true), method, request, loop.nanoTime() + timeout.toNanos());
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
        loop.whenDone(result, (value, failure) -> hedgedCalls.remove(result));
        new HedgedCall<>(loop, nodePool, this, operation, outage, plan, result).start();
        return result;
    }

    /** Fails all unanswered calls. Called on the event loop. */
    public void close() {
        closed = true;
        List.copyOf(activeCalls).forEach(call -> call.abort("the client was closed before the registry answered"));
        List.copyOf(hedgedCalls).forEach(result -> result.completeExceptionally(ErrorMapper.clientClosed()));
    }

    /** Begins a call that ends at this time of the loop's clock. */
    <Q, R> CompletableFuture<R> start(CallPolicy kind, MethodDescriptor<Q, R> method, Q request, long deadlineNanos) {
        UnaryCall<Q, R> call = new UnaryCall<>(context, kind, method, request, deadlineNanos);
        loop.execute(() -> run(call));
        return call.answer();
    }

    private void run(UnaryCall<?, ?> call) {
        if (closed) {
            call.answer().completeExceptionally(ErrorMapper.clientClosed());
        } else {
            activeCalls.add(call);
            call.start(() -> activeCalls.remove(call));
            scheduleOverdueCheck();
        }
    }

    private void scheduleOverdueCheck() {
        if (!isOverdueCheckScheduled && !activeCalls.isEmpty()) {
            isOverdueCheckScheduled = true;
            loop.schedule(OVERDUE_TIME, this::abortOverdueCalls);
        }
    }

    /** Ends calls that gRPC has not ended at their deadline. An {@link Error} inside gRPC or Netty can lose a call without a trace. */
    private void abortOverdueCalls() {
        isOverdueCheckScheduled = false;
        long limit = loop.nanoTime() - OVERDUE_TIME.toNanos();
        List.copyOf(activeCalls).forEach(call -> call.abortIfDueBefore(limit));
        scheduleOverdueCheck();
    }
}
