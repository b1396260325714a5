// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.util.Collections;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;

/** Counts calls at the client. A node sees them later, and does not know when its answers have arrived. Thread-safe. */
public final class CallCounter implements ClientInterceptor {
    private final AtomicInteger streams = new AtomicInteger();
    /** The address of each unanswered call. */
    private final Queue<String> unanswered = new ConcurrentLinkedQueue<>();

    /** The address of each stream that has neither delivered a frame nor ended. */
    private final Queue<String> newStreams = new ConcurrentLinkedQueue<>();

    /** The number of streams that the client has begun. */
    public int streams() {
        return streams.get();
    }

    /** The number of unary calls whose end the client has not received. */
    int unanswered() {
        return unanswered.size();
    }

    /** The number of those calls to this node. */
    public int unanswered(String address) {
        return Collections.frequency(unanswered, address);
    }

    /** Whether a stream to this node has neither delivered a frame nor ended. */
    public boolean awaitsFirstFrame(String address) {
        return newStreams.contains(address);
    }

    @Override
    public <Q, R> ClientCall<Q, R> interceptCall(MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
        ClientCall<Q, R> call = next.newCall(method, options);
        boolean unary = method.getType() == MethodDescriptor.MethodType.UNARY;
        if (!unary) {
            streams.incrementAndGet();
        }
        return new SimpleForwardingClientCall<Q, R>(call) {
            @Override
            public void start(ClientCall.Listener<R> listener, Metadata headers) {
                String address = next.authority();
                super.start(unary ? counting(listener, address) : untilFirstFrame(listener, address), headers);
            }
        };
    }

    private <R> ClientCall.Listener<R> untilFirstFrame(ClientCall.Listener<R> listener, String address) {
        newStreams.add(address);
        return new SimpleForwardingClientCallListener<R>(listener) {
            private boolean isNew = true;

            @Override
            public void onMessage(R frame) {
                super.onMessage(frame);
                heard();
            }

            @Override
            public void onClose(Status status, Metadata trailers) {
                super.onClose(status, trailers);
                heard();
            }

            private void heard() {
                if (isNew) {
                    isNew = false;
                    newStreams.remove(address);
                }
            }
        };
    }

    private <R> ClientCall.Listener<R> counting(ClientCall.Listener<R> listener, String address) {
        unanswered.add(address);
        return new SimpleForwardingClientCallListener<R>(listener) {
            @Override
            public void onClose(Status status, Metadata trailers) {
                super.onClose(status, trailers);
                unanswered.remove(address);
            }
        };
    }
}
