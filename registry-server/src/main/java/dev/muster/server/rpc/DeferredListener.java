// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.rpc;

import io.grpc.ServerCall;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The listener of a call whose handler starts later, in {@link #resume}. It buffers the events of the call until then.
 * gRPC delivers no message before that, because none was requested. But messages that the handler requests while it
 * starts can arrive before the handler has returned its listener. Thread-safe.
 */
final class DeferredListener<ReqT> extends ServerCall.Listener<ReqT> {
    private final Queue<ReqT> early = new ArrayDeque<>();
    private final CompletableFuture<ServerCall.Listener<ReqT>> resumed = new CompletableFuture<>();
    private ServerCall.@Nullable Listener<ReqT> delegate;
    private boolean halfClosed;
    private boolean cancelled;

    /** Starts the handler, unless the caller has cancelled the call. */
    synchronized void resume(Supplier<ServerCall.Listener<ReqT>> handler) {
        if (cancelled) {
            return;
        }
        ServerCall.Listener<ReqT> listener = handler.get();
        delegate = listener;
        try {
            listener.onReady();
            for (ReqT message = early.poll(); message != null; message = early.poll()) {
                listener.onMessage(message);
            }
            if (halfClosed) {
                listener.onHalfClose();
            }
        } finally {
            resumed.complete(listener);
        }
    }

    @Override
    public synchronized void onMessage(ReqT message) {
        if (delegate != null) {
            delegate.onMessage(message);
        } else {
            early.add(message);
        }
    }

    @Override
    public synchronized void onHalfClose() {
        if (delegate != null) {
            delegate.onHalfClose();
        } else {
            halfClosed = true;
        }
    }

    @Override
    public synchronized void onCancel() {
        if (delegate != null) {
            delegate.onCancel();
        } else {
            cancelled = true;
        }
    }

    /**
     * Passes the completion on without taking the lock. For in-process calls this runs on the thread that closes the
     * call, which holds a lock that the handler needs.
     */
    @Override
    public void onComplete() {
        var _ = resumed.thenAccept(ServerCall.Listener::onComplete);
    }

    @Override
    public synchronized void onReady() {
        if (delegate != null) {
            delegate.onReady();
        }
    }
}
