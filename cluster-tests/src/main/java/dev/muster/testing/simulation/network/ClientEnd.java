// SPDX-License-Identifier: Apache-2.0
package dev.muster.testing.simulation.network;

import com.google.protobuf.MessageOrBuilder;
import com.google.protobuf.TextFormat;
import dev.muster.testing.simulation.kernel.Host;
import dev.muster.testing.simulation.kernel.Timer;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ClientStreamTracer;
import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.Deadline;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.io.InputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The caller's end of a call. It has the deadline of its options and of its context, and ends with that context. */
final class ClientEnd<Q, R> extends ClientCall<Q, R> {
    private final SimulatedChannel channel;
    private final Host host;
    private final MethodDescriptor<Q, R> method;
    private final CallOptions options;
    private final Context context = Context.current();
    private final Context.CancellationListener contextListener =
            cancelled -> fail(Objects.requireNonNull(Contexts.statusFromCancelled(cancelled)));
    private final Inbox inbox;
    private final Window window;
    /** What the caller has sent before there was a connection. */
    private final List<Consumer<Stream>> unsent = new ArrayList<>();

    private Listener<R> listener = new Listener<>() {};
    private Metadata headers = new Metadata();
    private @Nullable Stream stream;
    private @Nullable Timer deadlineTimer;
    private boolean started;
    private boolean halfClosed;
    private boolean cancelled;
    private boolean ended;

    /** The call on its connection. */
    private record Stream(Connection connection, ServerEnd<?, ?> server, List<ClientStreamTracer> tracers) {}

    ClientEnd(SimulatedChannel channel, Host host, MethodDescriptor<Q, R> method, CallOptions options) {
        this.channel = channel;
        this.host = host;
        this.method = method;
        this.options = options;
        this.inbox = new Inbox(host, this::deliver);
        this.window = new Window(() -> Objects.requireNonNull(stream).connection.toClient(this::becameReady));
    }

    @Override
    public void start(Listener<R> responses, Metadata requestHeaders) {
        check(!started && !cancelled, "it was started or cancelled");
        started = true;
        listener = responses;
        headers = requestHeaders;
        Duration timeLeft = timeLeft();
        Status exceeded = Status.DEADLINE_EXCEEDED.withDescription("deadline exceeded");
        if (timeLeft != null && timeLeft.compareTo(Duration.ZERO) <= 0) {
            fail(exceeded);
        } else if (timeLeft != null) {
            deadlineTimer = host.schedule(timeLeft, () -> fail(exceeded));
        }
        context.addListener(contextListener, Runnable::run);
        if (!ended) {
            channel.start(this);
        }
    }

    private @Nullable Duration timeLeft() {
        Deadline own = options.getDeadline();
        Deadline inherited = context.getDeadline();
        Deadline first = own == null ? inherited : inherited == null ? own : own.minimum(inherited);
        if (first == null) {
            return null;
        }
        // Throws if the deadline has another ticker, such as the real clock.
        var _ = first.isBefore(Deadline.after(0, TimeUnit.NANOSECONDS, host.ticker()));
        return Duration.ofNanos(first.timeRemaining(TimeUnit.NANOSECONDS));
    }

    /** Sends the call on this connection. */
    void begin(Connection connection) {
        ServerEnd<?, ?> server = ServerEnd.of(connection, this, method.getFullMethodName());
        ClientStreamTracer.StreamInfo info = ClientStreamTracer.StreamInfo.newBuilder()
                .setCallOptions(options)
                .build();
        Stream opened = new Stream(
                connection,
                server,
                options.getStreamTracerFactories().stream()
                        .map(factory -> factory.newClientStreamTracer(info, headers))
                        .toList());
        stream = opened;
        Duration timeLeft = timeLeft();
        connection.toServer(() -> server.start(headers, timeLeft));
        unsent.forEach(step -> step.accept(opened));
        if (!method.getType().clientSendsOneMessage()) {
            host.execute(this::becameReady);
        }
    }

    @Override
    public void request(int count) {
        inbox.request(count);
    }

    @Override
    public void sendMessage(Q message) {
        check(started && !cancelled && !halfClosed, "it is not started, cancelled or half-closed");
        trace("sends", message);
        InputStream encoded = method.streamRequest(message);
        window.sent();
        send(to -> {
            to.tracers.forEach(tracer -> tracer.outboundMessage(0));
            to.connection.toServer(() -> to.server.received(encoded));
        });
    }

    @Override
    public void halfClose() {
        check(started && !cancelled && !halfClosed, "it is not started, cancelled or half-closed");
        halfClosed = true;
        send(to -> to.connection.toServer(to.server::halfClosed));
    }

    private void send(Consumer<Stream> step) {
        if (stream == null) {
            unsent.add(step);
        } else if (!ended) {
            step.accept(stream);
        }
    }

    @Override
    public void cancel(@Nullable String message, @Nullable Throwable cause) {
        cancelled = true;
        fail(Status.CANCELLED.withDescription(message).withCause(cause));
    }

    @Override
    public boolean isReady() {
        return stream != null && !ended && !halfClosed && window.isOpen();
    }

    /** Ends the call at this end, and tells the other one. */
    void fail(Status status) {
        if (!ended) {
            send(to -> to.connection.toServer(to.server::cancelled));
            end(status, new Metadata());
        }
    }

    private void end(Status status, Metadata trailers) {
        ended = true;
        inbox.close();
        context.removeListener(contextListener);
        if (deadlineTimer != null) {
            deadlineTimer.cancel();
        }
        channel.ended(this);
        if (!status.isOk()) {
            trace("ends with", status);
        }
        host.execute(context.wrap(() -> listener.onClose(status, trailers)));
    }

    Window window() {
        return window;
    }

    void receivedHeaders(Metadata responseHeaders) {
        if (!ended) {
            context.run(() -> listener.onHeaders(responseHeaders));
        }
    }

    void received(InputStream message) {
        inbox.add(message);
    }

    void receivedStatus(Status status, Metadata trailers) {
        inbox.end(() -> end(status, trailers));
    }

    private void deliver(InputStream encoded) {
        Objects.requireNonNull(stream).server.window().taken();
        R message = method.parseResponse(encoded);
        trace("gets", message);
        context.run(() -> listener.onMessage(message));
    }

    private void becameReady() {
        if (isReady()) {
            context.run(listener::onReady);
        }
    }

    private void check(boolean allowed, String why) {
        if (!allowed) {
            throw new IllegalStateException("a call of " + method.getFullMethodName() + " was misused: " + why);
        }
    }

    private void trace(String verb, Object what) {
        if (host.scheduler().trace().isDetailed()) {
            String text = what instanceof MessageOrBuilder message
                    ? TextFormat.printer().emittingSingleLine(true).printToString(message)
                    : what instanceof Status status ? status.getCode() + " " + status.getDescription() : "bytes";
            host.scheduler()
                    .trace(
                            host.name(),
                            "  " + method.getBareMethodName() + " at " + channel.authority() + " " + verb + " " + text);
        }
    }
}
