// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.rpc;

import dev.muster.memory.MemoryBudget;
import dev.muster.server.peer.ChannelPool;
import dev.muster.server.replica.Leadership;
import dev.muster.server.replica.Statuses;
import dev.muster.status.ErrorStatus;
import dev.muster.v1.Error;
import dev.muster.v1.Reason;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A call that this node forwards to the leader message by message. Flow control applies end to end, so that a slow client
 * or a slow leader causes no queue on this node. Thread-safe.
 *
 * <p>If the connection to the leader fails, a unary call fails with UNAVAILABLE if the request was not sent, and with
 * UNKNOWN_OUTCOME otherwise.
 */
final class ForwardedCall<ReqT, RespT> {
    /** Status codes with which gRPC itself rejects a call before a handler has seen it. */
    private static final Set<Status.Code> REJECTED_BY_GRPC = Set.of(
            Status.Code.UNIMPLEMENTED,
            Status.Code.RESOURCE_EXHAUSTED,
            Status.Code.UNAUTHENTICATED,
            Status.Code.PERMISSION_DENIED);

    private static final String LEADERSHIP_MOVED = "leadership moved";
    private static final String LEADER_LOST = "this node has lost contact with it";
    private static final String NO_MEMORY = "this node has no memory for its answers";

    /** The call from the client. Also the lock for calls to it. */
    private final ServerCall<ReqT, RespT> caller;

    private final ClientCall<ReqT, RespT> leader;
    private final String address;
    private final ChannelPool.Lease lease;
    private final Consumer<ForwardedCall<?, ?>> onEnd;
    private final MemoryBudget budget;
    private final LeaderBuffers buffers;
    private final SendTracer tracer = new SendTracer();
    private final AtomicBoolean closed = new AtomicBoolean();
    private final AtomicBoolean leaderPaused = new AtomicBoolean();
    private final AtomicBoolean callerPaused = new AtomicBoolean();
    /**
     * Whether the call to the leader has started; gRPC accepts no cancellation before that. Guarded by {@code caller}.
     */
    private boolean started;
    /** Why this node has cancelled the call to the leader; null if it has not. */
    private volatile @Nullable String cancellation;
    /** The new leader, if leadership has moved away from the node to which this call was forwarded. */
    private volatile Leadership successor = Leadership.unknown(0);

    ForwardedCall(
            ServerCall<ReqT, RespT> caller,
            String address,
            ChannelPool.Lease lease,
            CallOptions options,
            MemoryBudget budget,
            Executor executor,
            Consumer<ForwardedCall<?, ?>> onEnd) {
        this.caller = caller;
        this.address = address;
        this.lease = lease;
        this.onEnd = onEnd;
        this.budget = budget;
        // Cancels on the executor, because another call may evict this one while it holds its own lock.
        this.buffers = new LeaderBuffers(budget, !isUnary(), () -> executor.execute(() -> cancel(NO_MEMORY)));
        this.leader = lease.channel()
                .newCall(
                        caller.getMethodDescriptor(),
                        options.withStreamTracerFactory(tracer).withStreamTracerFactory(buffers));
    }

    ServerCall.Listener<ReqT> start(Metadata metadata) {
        synchronized (caller) {
            started = true;
            leader.start(new FromLeader(), metadata);
            if (cancellation != null) {
                leader.cancel(cancellation, null);
            }
        }
        leader.request(1);
        caller.request(1);
        return new FromCaller();
    }

    /** Ends the call if it was forwarded to a former leader. */
    void onNewLeader(Leadership leadership) {
        if (leadership.leads() || !address.equals(leadership.leaderAddress())) {
            successor = leadership;
            cancel(LEADERSHIP_MOVED);
        }
    }

    /** Ends the call because this node hears no leader. */
    void onLeaderLost() {
        cancel(LEADER_LOST);
    }

    /**
     * Cancels the call to the leader. The caller is answered only when that call has ended, because only then is it
     * certain whether the request was sent.
     */
    private void cancel(String why) {
        synchronized (caller) {
            if (!isEnding()) {
                cancellation = why;
                if (started) {
                    leader.cancel(why, null);
                }
            }
        }
    }

    /** Whether the call to the leader accepts no further message. */
    private boolean isEnding() {
        return closed.get() || cancellation != null;
    }

    private void close(StatusRuntimeException status) {
        close(status.getStatus(), Statuses.trailers(status));
    }

    private void close(Status status, Metadata trailers) {
        synchronized (caller) {
            if (release()) {
                caller.close(status, trailers);
            }
        }
    }

    /** Releases the channel. Returns false if this has happened before. */
    private boolean release() {
        boolean first = closed.compareAndSet(false, true);
        if (first) {
            lease.close();
            buffers.close();
            onEnd.accept(this);
        }
        return first;
    }

    private Error unknown(String why) {
        return Statuses.error(
                Reason.REASON_UNKNOWN_OUTCOME,
                "the call was forwarded to " + address + ", which did not answer (" + why
                        + "): it may have been executed, or may be executed later; read before you repeat it");
    }

    private static Error notLeader(Leadership leadership) {
        return Statuses.error(Reason.REASON_NOT_LEADER, LEADERSHIP_MOVED + "; use the new leader").toBuilder()
                .setLeader(leadership.leaderAddress())
                .setTerm(leadership.term())
                .build();
    }

    /**
     * Whether the call is safely repeated at a new leader: by the client if it is a session stream, or by this node if
     * it is a {@link RepeatableCall}.
     */
    boolean isRepeatable() {
        return !isUnary() || caller instanceof RepeatableCall;
    }

    private boolean isUnary() {
        return caller.getMethodDescriptor().getType().clientSendsOneMessage();
    }

    private Error broken(String why) {
        return tracer.isSent() && isUnary()
                ? unknown(why)
                : Statuses.error(
                        Reason.REASON_UNAVAILABLE,
                        "the leader at " + address + " cannot be reached (" + why + "); try again");
    }

    private final class FromCaller extends ServerCall.Listener<ReqT> {
        @Override
        public void onMessage(ReqT message) {
            synchronized (caller) {
                if (isEnding()) {
                    return;
                }
                leader.sendMessage(message);
            }
            if (leader.isReady()) {
                caller.request(1);
            } else {
                callerPaused.set(true);
                requestFromCaller();
            }
        }

        @Override
        public void onHalfClose() {
            synchronized (caller) {
                if (!isEnding()) {
                    leader.halfClose();
                }
            }
        }

        @Override
        public void onCancel() {
            synchronized (caller) {
                release();
            }
            leader.cancel("the caller has disconnected", null);
        }

        @Override
        public void onReady() {
            requestFromLeader();
        }
    }

    private void requestFromCaller() {
        if (leader.isReady() && callerPaused.compareAndSet(true, false)) {
            caller.request(1);
        }
    }

    private void requestFromLeader() {
        if (caller.isReady() && leaderPaused.compareAndSet(true, false)) {
            buffers.release();
            leader.request(1);
        }
    }

    private final class FromLeader extends ClientCall.Listener<RespT> {
        @Override
        public void onHeaders(Metadata headers) {
            synchronized (caller) {
                if (!closed.get()) {
                    caller.sendHeaders(headers);
                }
            }
        }

        @Override
        public void onMessage(RespT message) {
            buffers.onDelivered();
            synchronized (caller) {
                if (!closed.get()) {
                    caller.sendMessage(message);
                }
            }
            if (caller.isReady()) {
                leader.request(1);
            } else {
                buffers.onPaused();
                leaderPaused.set(true);
                requestFromLeader();
            }
        }

        @Override
        public void onClose(Status status, Metadata trailers) {
            budget.shortages().onFailure(status.getCause());
            Optional<Error> error =
                    status.isOk() ? Optional.empty() : ErrorStatus.error(status.asRuntimeException(trailers));
            String cancelled = cancellation;
            if (error.isPresent() && error.get().getTryAnotherNode()) {
                // Removes the hint to try another node, which would forward the call to the same leader.
                close(ErrorStatus.of(
                        error.get().toBuilder().clearTryAnotherNode().build()));
            } else if (status.isOk() || error.isPresent() || REJECTED_BY_GRPC.contains(status.getCode())) {
                close(status, trailers);
            } else if (NO_MEMORY.equals(cancelled) && !isUnary()) {
                close(BudgetedCall.status(caller.getMethodDescriptor(), budget.refusal("the answers of the leader")));
            } else if (LEADERSHIP_MOVED.equals(cancelled) && !isUnary()) {
                close(ErrorStatus.of(notLeader(successor)));
            } else {
                close(ErrorStatus.of(broken(cancelled == null ? Statuses.text(status) : cancelled)));
            }
        }

        @Override
        public void onReady() {
            requestFromCaller();
        }
    }
}
