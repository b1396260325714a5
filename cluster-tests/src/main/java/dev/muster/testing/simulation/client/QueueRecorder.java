// SPDX-License-Identifier: Apache-2.0
package dev.muster.testing.simulation.client;

import dev.muster.status.ErrorStatus;
import dev.muster.testing.history.QueueCall;
import dev.muster.testing.history.Span;
import dev.muster.v1.AcquireLockRequest;
import dev.muster.v1.LocksGrpc;
import dev.muster.v1.Reason;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.time.Duration;
import java.util.List;
import java.util.function.LongSupplier;

/** Records the requests for locks that one client sends. Not thread-safe. */
final class QueueRecorder implements ClientInterceptor {
    private final String client;
    private final LongSupplier clock;
    private final List<QueueCall> calls;

    QueueRecorder(String client, LongSupplier clock, List<QueueCall> calls) {
        this.client = client;
        this.clock = clock;
        this.calls = calls;
    }

    @Override
    public <Q, R> ClientCall<Q, R> interceptCall(MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
        ClientCall<Q, R> call = next.newCall(method, options);
        return method.getFullMethodName().equals(LocksGrpc.getAcquireMethod().getFullMethodName())
                ? new Recorded<>(call)
                : call;
    }

    private final class Recorded<Q, R> extends SimpleForwardingClientCall<Q, R> {
        private int index = -1;

        Recorded(ClientCall<Q, R> call) {
            super(call);
        }

        @Override
        public void start(Listener<R> listener, Metadata headers) {
            super.start(
                    new SimpleForwardingClientCallListener<R>(listener) {
                        @Override
                        public void onClose(Status status, Metadata trailers) {
                            ended(ErrorStatus.error(status.asRuntimeException(trailers))
                                    .filter(error -> error.getReason() == Reason.REASON_CONFLICT)
                                    .isPresent());
                            super.onClose(status, trailers);
                        }
                    },
                    headers);
        }

        @Override
        public void sendMessage(Q message) {
            AcquireLockRequest request = (AcquireLockRequest) message;
            index = calls.size();
            calls.add(new QueueCall(
                    client,
                    request.getName(),
                    request.getContender(),
                    new Span(clock.getAsLong(), Span.OPEN),
                    Duration.ofMillis(request.getWaitMillis()),
                    false));
            super.sendMessage(message);
        }

        private void ended(boolean refused) {
            if (index >= 0) {
                QueueCall sent = calls.get(index);
                Span span = new Span(sent.span().from(), clock.getAsLong());
                calls.set(index, new QueueCall(client, sent.lock(), sent.contender(), span, sent.maxWait(), refused));
            }
        }
    }
}
