// SPDX-License-Identifier: Apache-2.0
package dev.muster.testing.simulation.network;

import dev.muster.server.rpc.DisconnectReporter;
import dev.muster.testing.simulation.kernel.Host;
import io.grpc.Attributes;
import io.grpc.Context;
import io.grpc.Deadline;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerMethodDefinition;
import io.grpc.Status;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** The handler's end of a call. Where gRPC would log an exception of a handler, this one ends the run. */
final class ServerEnd<Q, R> extends ServerCall<Q, R> {
    private final Connection connection;
    private final ClientEnd<?, ?> client;
    private final ServerMethodDefinition<Q, R> method;
    private final Host host;
    private final Inbox inbox;
    private final Window window;
    private Listener<Q> listener = new Listener<>() {};
    private Context.CancellableContext context = Context.ROOT.withCancellation();
    private boolean headersSent;
    private boolean closed;
    private boolean cancelled;

    private ServerEnd(Connection connection, ClientEnd<?, ?> client, ServerMethodDefinition<Q, R> method) {
        this.connection = connection;
        this.client = client;
        this.method = method;
        this.host = connection.port().host();
        this.inbox = new Inbox(host, this::deliver);
        this.window = new Window(() -> connection.toServer(this::becameReady));
    }

    static ServerEnd<?, ?> of(Connection connection, ClientEnd<?, ?> client, String name) {
        ServerMethodDefinition<?, ?> method = connection.port().services().lookupMethod(name);
        if (method == null) {
            throw new IllegalStateException(connection.port().host() + " has no method " + name);
        }
        return new ServerEnd<>(connection, client, method);
    }

    void start(Metadata headers, @Nullable Duration timeLeft) {
        connection.started(this);
        if (timeLeft != null) {
            context = Context.ROOT.withDeadline(
                    Deadline.after(timeLeft.toNanos(), TimeUnit.NANOSECONDS, host.ticker()), new HostTimers(host));
            // The caller's deadline began earlier, so it needs no message.
            context.addListener(expired -> cancelled(), host);
        }
        context.run(() -> listener = method.getServerCallHandler().startCall(this, headers));
        host.execute(this::becameReady);
    }

    void received(InputStream message) {
        inbox.add(message);
    }

    void halfClosed() {
        inbox.end(() -> context.run(listener::onHalfClose));
    }

    /** The caller has given up, or the connection has ended. */
    void cancelled() {
        if (!closed && !cancelled) {
            cancelled = true;
            end();
            context.cancel(Status.CANCELLED.withDescription("RPC cancelled").asRuntimeException());
            context.run(listener::onCancel);
        }
    }

    Window window() {
        return window;
    }

    private void deliver(InputStream encoded) {
        client.window().taken();
        Q message = method.getMethodDescriptor().parseRequest(encoded);
        context.run(() -> listener.onMessage(message));
    }

    private void becameReady() {
        if (isReady()) {
            context.run(listener::onReady);
        }
    }

    private void end() {
        inbox.close();
        connection.ended(this);
    }

    @Override
    public void request(int count) {
        inbox.request(count);
    }

    @Override
    public void sendHeaders(Metadata headers) {
        check(!headersSent && !closed, "it has sent its headers, or is closed");
        headersSent = true;
        send(() -> client.receivedHeaders(headers));
    }

    @Override
    public void sendMessage(R message) {
        check(headersSent && !closed, "it has sent no headers, or is closed");
        InputStream encoded = method.getMethodDescriptor().streamResponse(message);
        window.sent();
        send(() -> client.received(encoded));
    }

    @Override
    public void close(Status status, Metadata trailers) {
        check(!closed, "it is closed");
        closed = true;
        if (!cancelled) {
            end();
            // A cause does not cross the network.
            send(() -> client.receivedStatus(status.withCause(null), trailers));
            host.execute(() -> {
                context.run(listener::onComplete);
                context.cancel(null);
            });
        }
    }

    private void send(Runnable message) {
        if (!cancelled) {
            connection.toClient(message);
        }
    }

    private void check(boolean allowed, String why) {
        if (!allowed) {
            throw new IllegalStateException(
                    "a call of " + method.getMethodDescriptor().getFullMethodName() + " was misused: " + why);
        }
    }

    @Override
    public boolean isReady() {
        return !closed && !cancelled && window.isOpen();
    }

    @Override
    public boolean isCancelled() {
        return cancelled;
    }

    @Override
    public Attributes getAttributes() {
        return Attributes.newBuilder()
                .set(DisconnectReporter.CLOSED_BY_CLIENT, connection::isClosedByClient)
                .set(
                        Grpc.TRANSPORT_ATTR_REMOTE_ADDR,
                        InetSocketAddress.createUnresolved(connection.client().name(), 0))
                .build();
    }

    @Override
    public MethodDescriptor<Q, R> getMethodDescriptor() {
        return method.getMethodDescriptor();
    }
}
