// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.rpc;

import dev.muster.core.access.RequestDefinitions;
import dev.muster.memory.MemoryBudget;
import dev.muster.server.peer.LeaderLink;
import dev.muster.server.peer.LeaderLocator;
import dev.muster.server.replica.Leadership;
import dev.muster.server.replica.ReplicaException;
import dev.muster.server.replica.ReplicaListener;
import dev.muster.server.replica.Statuses;
import dev.muster.server.rpc.access.Caller;
import dev.muster.server.rpc.service.OpenCalls;
import dev.muster.server.rpc.service.UnaryCallCompleter;
import dev.muster.server.task.Platform;
import dev.muster.v1.LocksGrpc;
import dev.muster.v1.Reason;
import io.grpc.CallOptions;
import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.StatusRuntimeException;
import io.grpc.protobuf.ProtoMethodDescriptorSupplier;
import java.time.Duration;
import java.util.concurrent.Executor;

/**
 * Forwards calls that only the leader can execute, so that clients can use any node. It forwards unary calls and complete
 * session streams. A call is forwarded at most once: if it arrives at a node that is not the leader, it fails with
 * NOT_LEADER. Thread-safe; no method blocks.
 */
final class Forwarder implements ServerInterceptor, ReplicaListener {
    /** The time for a former leader to answer its unary calls, and for a lost leader to be heard again. */
    private static final Duration FORMER_LEADER_TIMEOUT = Duration.ofSeconds(1);

    private final String self;
    private final LeaderLocator leader;
    private final LeaderLink link;
    private final Platform platform;
    private final MemoryBudget budget;
    private final OpenCalls<ForwardedCall<?, ?>> calls = new OpenCalls<>();

    Forwarder(String self, LeaderLocator leader, LeaderLink link, Platform platform, MemoryBudget budget) {
        this.self = self;
        this.leader = leader;
        this.link = link;
        this.platform = platform;
        this.budget = budget;
    }

    @Override
    public <ReqT, RespT> ServerCall.Listener<ReqT> interceptCall(
            ServerCall<ReqT, RespT> call, Metadata headers, ServerCallHandler<ReqT, RespT> next) {
        if (!isLeaderOnly(call.getMethodDescriptor()) || leader.now().leads()) {
            return next.startCall(call, headers);
        }
        boolean forwarded = Caller.current().forwarded();
        if (leader.isKnown()
                && !forwarded
                && RepeatableCall.isSafeToRepeat(call.getMethodDescriptor(), Caller.current())) {
            return routeRepeatable(call, headers, next);
        }
        // A session stream that another node has forwarded waits here for the election. If it were refused, its client
        // would try all other nodes, which would forward it here again.
        boolean isUnary = call.getMethodDescriptor().getType().clientSendsOneMessage();
        if (leader.isKnown() || (forwarded && isUnary && !leader.isBecomingLeader())) {
            return route(call, headers, next);
        }
        DeferredListener<ReqT> deferred = new DeferredListener<>();
        Runnable resume = Context.current().wrap(() -> resume(deferred, call, headers, next));
        var _ = leader.await().thenRun(() -> platform.executor().execute(resume));
        return deferred;
    }

    private <ReqT, RespT> ServerCall.Listener<ReqT> routeRepeatable(
            ServerCall<ReqT, RespT> call, Metadata headers, ServerCallHandler<ReqT, RespT> next) {
        long term = leader.now().term();
        Executor inContext = Context.current().fixedContextExecutor(platform.executor());
        RepeatableCall<ReqT, RespT> repeatable = new RepeatableCall<>(
                call,
                () -> leader.isKnown() && leader.now().term() > term,
                (request, again) -> inContext.execute(() -> resume(request, again, headers, next)));
        return repeatable.observe(route(repeatable, headers, next));
    }

    private static boolean isLeaderOnly(MethodDescriptor<?, ?> method) {
        return method.getSchemaDescriptor() instanceof ProtoMethodDescriptorSupplier schema
                && RequestDefinitions.of(schema.getMethodDescriptor().getInputType())
                        .leaderOnly();
    }

    /** Ends the call if its handler throws. gRPC does this only for handlers that start at once. */
    private <ReqT, RespT> void resume(
            DeferredListener<ReqT> deferred,
            ServerCall<ReqT, RespT> call,
            Metadata headers,
            ServerCallHandler<ReqT, RespT> next) {
        try {
            deferred.resume(() -> route(call, headers, next));
        } catch (RuntimeException defect) {
            reject(call, Statuses.of(defect));
            throw defect;
        }
    }

    /**
     * Ends the calls that were forwarded to a former leader, or to one that this node does not hear any more. The other
     * nodes may still reach a leader that this node does not hear, so callers should then use one of those nodes.
     *
     * <p>Session streams and each {@link RepeatableCall} are ended as soon as the new leader is known. Any other call
     * would end with an unknown outcome, so it first waits for {@link #FORMER_LEADER_TIMEOUT}: after an orderly
     * transfer, the former leader still answers it.
     */
    @Override
    public void onLeadership(Leadership leadership) {
        platform.executor().execute(() -> calls.forEach(this::leaveFormerLeader));
        platform.schedule(FORMER_LEADER_TIMEOUT, () -> endCalls(leadership));
    }

    private void leaveFormerLeader(ForwardedCall<?, ?> call) {
        Leadership now = leader.now();
        if (call.isRepeatable() && !now.leaderAddress().isEmpty()) {
            call.onNewLeader(now);
        }
    }

    private void endCalls(Leadership since) {
        if (!since.leaderAddress().equals(leader.now().leaderAddress())) {
            // The leader has changed again, and that change has scheduled its own call of this method.
            return;
        }
        if (since.leads() || !since.leaderAddress().isEmpty()) {
            calls.forEach(call -> call.onNewLeader(since));
        } else if (!leader.isKnown()) {
            calls.forEach(ForwardedCall::onLeaderLost);
            link.discardUndelivered();
        }
    }

    private <ReqT, RespT> ServerCall.Listener<ReqT> route(
            ServerCall<ReqT, RespT> call, Metadata headers, ServerCallHandler<ReqT, RespT> next) {
        Leadership now = leader.now();
        if (!now.leads() && !Caller.current().forwarded() && leader.isKnown()) {
            return forward(call, now.leaderAddress());
        }
        boolean stream = !call.getMethodDescriptor().getType().clientSendsOneMessage();
        if (now.leads() || stream || leader.isKnown()) {
            return next.startCall(call, headers);
        }
        reject(
                call,
                Statuses.of(ReplicaException.of(
                        Reason.REASON_UNAVAILABLE, "no leader is known; nothing was executed; try again")));
        return new ServerCall.Listener<>() {};
    }

    private static void reject(ServerCall<?, ?> call, StatusRuntimeException why) {
        call.close(why.getStatus(), Statuses.trailers(why));
    }

    private <ReqT, RespT> ServerCall.Listener<ReqT> forward(ServerCall<ReqT, RespT> call, String address) {
        MethodDescriptor<ReqT, RespT> method = call.getMethodDescriptor();
        CallOptions options = CallOptions.DEFAULT;
        // A wait for a lock gets no default deadline: the leader ends it, and this node ends the call if it loses that
        // leader.
        boolean waits =
                method.getFullMethodName().equals(LocksGrpc.getAcquireMethod().getFullMethodName());
        if (method.getType().clientSendsOneMessage() && Context.current().getDeadline() == null && !waits) {
            options = options.withDeadline(link.deadlineAfter(UnaryCallCompleter.DEFAULT_DEADLINE));
        }
        ForwardedCall<ReqT, RespT> forwarded = new ForwardedCall<>(
                call, address, link.take(address), options, budget, platform.executor(), calls::remove);
        calls.add(forwarded);
        return forwarded.start(Caller.current().forwardedBy(self));
    }
}
