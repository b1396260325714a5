// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal.connection;

import dev.muster.client.internal.loop.Futures;
import dev.muster.client.internal.loop.PendingCalls.Kind;
import dev.muster.client.internal.loop.RestartingLoop;
import io.grpc.MethodDescriptor;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Makes {@link UnaryCalls} on behalf of the application. Each call uses the current {@link ConnectionComponents}, and fails if the client's event
 * loop restarts before the call has ended. Thread-safe.
 */
public final class ApplicationCalls {
    private final RestartingLoop loop;
    private final Supplier<ConnectionComponents> connections;

    public ApplicationCalls(RestartingLoop loop, Supplier<ConnectionComponents> connections) {
        this.loop = loop;
        this.connections = connections;
    }

    /** Reads from any node, and from the others if that one cannot answer; see {@link UnaryCalls#read(MethodDescriptor, Object)}. */
    public <Q, R> CompletableFuture<R> read(MethodDescriptor<Q, R> method, Q request) {
        return loop.call(Kind.READ, () -> current().read(method, request));
    }

    /** Reads from the node at this address, with one attempt; see {@link UnaryCalls#readNode}. */
    public <Q, R> CompletableFuture<R> readNode(String address, MethodDescriptor<Q, R> method, Q request) {
        return loop.call(Kind.READ, () -> current().readNode(address, method, request));
    }

    /** Writes through any node, with an automatic idempotency key; see {@link UnaryCalls#write}. */
    public <Q, R> CompletableFuture<R> write(MethodDescriptor<Q, R> method, Q request) {
        return loop.call(Kind.WRITE, () -> current().write(method, request));
    }

    /**
     * Like {@link #write(MethodDescriptor, Object)}, but converts the response, and returns a future that can be
     * {@linkplain Futures#forCaller handed to the application}: it fails with the original exception, and cancelling it does not cancel
     * the write.
     */
    public <Q, R, T> CompletableFuture<T> write(MethodDescriptor<Q, R> method, Q request, Function<R, T> result) {
        return loop.call(Kind.WRITE, () -> Futures.forCaller(loop, current().write(method, request), result));
    }

    /** Sends a write that is safe to retry because a second execution changes nothing; see {@link DirectWrites#idempotent}. */
    public <Q, R> CompletableFuture<R> writeIdempotent(MethodDescriptor<Q, R> method, Q request) {
        return loop.call(Kind.WRITE, () -> current().writes().idempotent(method, request));
    }

    /** Sends a write that is retried only if it was certainly not executed; see {@link DirectWrites#single}. */
    public <Q, R> CompletableFuture<R> writeOnce(MethodDescriptor<Q, R> method, Q request) {
        return loop.call(Kind.WRITE, () -> current().writes().single(method, request));
    }

    /** Writes to the node at this address, with one attempt; see {@link UnaryCalls#writeNode}. */
    public <Q, R> CompletableFuture<R> writeNode(String address, MethodDescriptor<Q, R> method, Q request) {
        return loop.call(Kind.WRITE, () -> current().writeNode(address, method, request));
    }

    private UnaryCalls current() {
        return connections.get().calls();
    }
}
