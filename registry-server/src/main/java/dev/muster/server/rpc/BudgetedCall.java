// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.rpc;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import dev.muster.memory.MemoryBudget;
import dev.muster.response.Payload;
import dev.muster.server.replica.Statuses;
import dev.muster.server.rpc.service.ParsedSize;
import dev.muster.status.ErrorStatus;
import dev.muster.v1.BackupsGrpc;
import dev.muster.v1.Error;
import dev.muster.v1.Reason;
import dev.muster.v1.SessionsGrpc;
import dev.muster.v1.WatchGrpc;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.protobuf.ProtoMethodDescriptorSupplier;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Counts the messages of a call in the {@link MemoryBudget}. A response counts until the client has taken it: gRPC copies it completely
 * into buffers outside of the heap, however slowly the client reads. An {@linkplain DeferredParsingRegistry encoded request} counts from before it
 * is parsed until the call ends or its handler asks for the next one. Thread-safe.
 */
final class BudgetedCall<Q, R> extends SimpleForwardingServerCall<Q, R> {
    /** The ready threshold of gRPC: a stream is ready while fewer bytes are buffered. */
    private static final int READY_BYTES = 32 * 1024;

    /** The read-only methods whose responses can be large, in addition to those whose names begin with "List". */
    private static final Set<String> READS = Set.of("Lookup", "Explain", "Ledger", "Summarize");

    private final MemoryBudget budget;
    private final MemoryBudget.Share own;
    private final Runnable abort;

    /**
     * The eviction callback. All shares of this call use the same instance, because the budget sums them by that
     * identity.
     */
    private final Runnable evict = this::abortIfHolding;

    private final boolean isUnary;
    private final AtomicReference<MemoryBudget.Share> request = new AtomicReference<>(MemoryBudget.Share.NONE);

    /**
     * Serializes sending and closing. A request can be refused while the handler sends on another thread, and a gRPC
     * call is not thread-safe.
     */
    private final Object sending = new Object();

    private volatile boolean isRefused;

    /** Guarded by {@link #sending}. */
    private boolean isClosed;

    // This object guards the following fields.
    private final List<MemoryBudget.Share> unsent = new ArrayList<>(0);
    private boolean hasEnded;

    /** {@code own} is the memory of the call itself. {@code abort} ends the call and discards its buffers. */
    BudgetedCall(ServerCall<Q, R> call, MemoryBudget budget, MemoryBudget.Share own, Runnable abort) {
        super(call);
        this.budget = budget;
        this.own = own;
        this.abort = abort;
        this.isUnary = call.getMethodDescriptor().getType() == MethodType.UNARY;
    }

    /**
     * Converts a refusal to a status. Streams get UNAVAILABLE, because clients give up after LIMIT but reopen a stream
     * that was unavailable.
     */
    static StatusRuntimeException status(MethodDescriptor<?, ?> method, Error refusal) {
        return ErrorStatus.of(
                method.getType() == MethodType.UNARY
                        ? refusal
                        : refusal.toBuilder()
                                .setReason(Reason.REASON_UNAVAILABLE)
                                .build());
    }

    @Override
    public void sendMessage(R message) {
        if (isRefused) {
            return;
        }
        int size = sizeOf(message);
        if (size <= BudgetInterceptor.CALL_BYTES) {
            send(message);
            if (!isUnary && !isReady()) {
                hold(force(READY_BYTES));
            }
            return;
        }
        MemoryBudget.Share share = mayRefuse(size) ? budget.forAnswer(size, evict) : force(size);
        if (share == null) {
            refuse(budget.refusal(size));
            return;
        }
        try {
            send(message);
        } finally {
            hold(share);
        }
    }

    /**
     * Reserves memory for a response even beyond the budget. Backups are exempt from eviction by the circuit breaker:
     * they are few, each holds one chunk, and the operator of a node that is short of memory needs a backup.
     */
    private MemoryBudget.Share force(int size) {
        boolean isBackup = BackupsGrpc.SERVICE_NAME.equals(getMethodDescriptor().getServiceName());
        return budget.force(size).and(budget.holders().add(isBackup ? 0 : size, evict));
    }

    private void send(R message) {
        try {
            synchronized (sending) {
                if (isOpen()) {
                    super.sendMessage(message);
                }
            }
        } catch (OutOfMemoryError noBuffer) {
            // gRPC has closed the call. The error is not rethrown, because errors on the calling thread may stop the
            // node.
            isRefused = true;
            budget.shortages().onFailure(noBuffer);
            abort.run();
        }
    }

    @Override
    public void sendHeaders(Metadata headers) {
        synchronized (sending) {
            if (isOpen()) {
                super.sendHeaders(headers);
            }
        }
    }

    /** Closes the call; later calls have no effect. An interceptor can close a call while its handler sends or closes on another thread. */
    @Override
    public void close(Status status, Metadata trailers) {
        synchronized (sending) {
            if (isOpen()) {
                isClosed = true;
                super.close(status, trailers);
            }
        }
    }

    /** The caller holds {@link #sending}. */
    private boolean isOpen() {
        return !isRefused && !isClosed;
    }

    private void refuse(Error error) {
        StatusRuntimeException refusal = status(getMethodDescriptor(), error);
        synchronized (sending) {
            if (!isClosed) {
                close(refusal.getStatus(), Statuses.trailers(refusal));
                isRefused = true;
            }
        }
    }

    @Override
    public void request(int count) {
        if (!getMethodDescriptor().getType().clientSendsOneMessage()) {
            request.getAndSet(MemoryBudget.Share.NONE).close();
        }
        super.request(count);
    }

    /** Returns whether there is room for the request. Otherwise the call ends. */
    private boolean admit(Q message) {
        long bytes = message instanceof ByteString encoded ? parsedSize(encoded) : 0;
        if (bytes <= BudgetInterceptor.CALL_BYTES / 2) {
            return true;
        }
        MemoryBudget.Share share = budget.forRequest(bytes, evict);
        if (share == null) {
            refuse(budget.requestRefusal(bytes));
            return false;
        }
        request.getAndSet(share).close();
        return true;
    }

    /**
     * Estimates the heap bytes of the parsed request. Session frames count with their encoded size, because a session
     * parses and counts its requests itself.
     */
    private long parsedSize(ByteString encoded) {
        MethodDescriptor<Q, R> method = getMethodDescriptor();
        return !SessionsGrpc.SERVICE_NAME.equals(method.getServiceName())
                        && method.getSchemaDescriptor() instanceof ProtoMethodDescriptorSupplier schema
                ? ParsedSize.of(schema.getMethodDescriptor().getInputType(), encoded)
                : encoded.size();
    }

    private static int sizeOf(Object message) {
        if (message instanceof Payload payload) {
            return payload.size();
        }
        return message instanceof MessageLite encoded ? encoded.getSerializedSize() : 0;
    }

    /**
     * Whether a response may be refused for lack of memory. Of unary responses, only those of reads may: the result of
     * a write is short and has to arrive. A stream is ended only for a large message. Watch streams are never ended,
     * because their frames have already waited for memory, and neither are backups, whose number is limited.
     */
    private boolean mayRefuse(int size) {
        MethodDescriptor<Q, R> method = getMethodDescriptor();
        if (isUnary) {
            return method.getSchemaDescriptor() instanceof ProtoMethodDescriptorSupplier schema
                    && isRead(schema.getMethodDescriptor().getName());
        }
        return size > MemoryBudget.SMALL_ANSWER_BYTES
                && !WatchGrpc.SERVICE_NAME.equals(method.getServiceName())
                && !BackupsGrpc.SERVICE_NAME.equals(method.getServiceName());
    }

    private static boolean isRead(String method) {
        return method.startsWith("List") || READS.contains(method);
    }

    private void hold(MemoryBudget.Share share) {
        synchronized (this) {
            unsent.add(share);
        }
        releaseIfSent();
    }

    /**
     * Releases the memory of the responses if they have been sent, and returns whether none is buffered any more. A
     * unary response counts as sent when the call is complete.
     */
    private boolean releaseIfSent() {
        List<MemoryBudget.Share> waiting;
        boolean isOver;
        synchronized (this) {
            waiting = List.copyOf(unsent);
            isOver = hasEnded;
        }
        // isReady() is called after the list was copied, so that its result covers all messages in the copy.
        boolean isSent = isOver || waiting.isEmpty() || (!isUnary && isReady());
        if (isSent && !waiting.isEmpty()) {
            waiting.forEach(MemoryBudget.Share::close);
            synchronized (this) {
                unsent.removeAll(waiting);
            }
        }
        return isSent;
    }

    private void abortIfHolding() {
        if (!releaseIfSent() || !MemoryBudget.Share.NONE.equals(request.get())) {
            budget.shortages().onEviction(getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR));
            abort.run();
        }
    }

    private void end() {
        synchronized (this) {
            hasEnded = true;
        }
        releaseIfSent();
        request.getAndSet(MemoryBudget.Share.NONE).close();
        own.close();
    }

    /** Returns the listener that gRPC has to call in place of that of the handler. */
    ServerCall.Listener<Q> observe(ServerCall.Listener<Q> handler) {
        return new SimpleForwardingServerCallListener<>(handler) {
            @Override
            public void onMessage(Q message) {
                if (!isRefused && admit(message)) {
                    super.onMessage(message);
                }
            }

            @Override
            public void onHalfClose() {
                if (!isRefused) {
                    super.onHalfClose();
                }
            }

            @Override
            public void onReady() {
                releaseIfSent();
                super.onReady();
            }

            @Override
            public void onCancel() {
                end();
                super.onCancel();
            }

            @Override
            public void onComplete() {
                end();
                if (isRefused) {
                    // The handler has not ended the call, so it has to clean up as if the client had.
                    super.onCancel();
                } else {
                    super.onComplete();
                }
            }
        };
    }
}
