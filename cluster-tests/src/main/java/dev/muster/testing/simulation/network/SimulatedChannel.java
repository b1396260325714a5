// SPDX-License-Identifier: Apache-2.0
package dev.muster.testing.simulation.network;

import dev.muster.server.peer.ChannelPool;
import dev.muster.testing.simulation.kernel.Host;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ClientInterceptors;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.net.ConnectException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A channel to one address, with the states of gRPC's channels. Calls wait while it connects, which lasts as long as the process at the
 * address hangs. After a failed attempt they fail at once, until a later attempt succeeds.
 */
final class SimulatedChannel extends ManagedChannel {
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(2);

    /** This and the next two are from gRPC's "Connection Backoff Protocol". */
    private static final Duration FIRST_BACKOFF = Duration.ofSeconds(1);

    private static final Duration LONGEST_BACKOFF = Duration.ofMinutes(2);
    private static final double BACKOFF_FACTOR = 1.6;

    private final SimulatedNetwork network;
    private final Host host;
    private final String address;
    private final Channel intercepted;
    private final Set<ClientEnd<?, ?>> calls = new LinkedHashSet<>();
    private final Queue<ClientEnd<?, ?>> waiting = new ArrayDeque<>();
    private ConnectivityState state = ConnectivityState.IDLE;
    private @Nullable Connection connection;
    private Status lastFailure = Status.UNAVAILABLE;
    private Duration backoff = FIRST_BACKOFF;
    private boolean connecting;
    private boolean shutdown;

    SimulatedChannel(SimulatedNetwork network, Host host, String address, List<ClientInterceptor> interceptors) {
        this.network = network;
        this.host = host;
        this.address = address;
        this.intercepted = ClientInterceptors.intercept(new Wire(), interceptors);
    }

    @Override
    public <Q, R> ClientCall<Q, R> newCall(MethodDescriptor<Q, R> method, CallOptions options) {
        return intercepted.newCall(method, options);
    }

    private final class Wire extends Channel {
        @Override
        public <Q, R> ClientCall<Q, R> newCall(MethodDescriptor<Q, R> method, CallOptions options) {
            return new ClientEnd<>(SimulatedChannel.this, host, method, options);
        }

        @Override
        public String authority() {
            return address;
        }
    }

    void start(ClientEnd<?, ?> call) {
        if (shutdown) {
            call.fail(Status.UNAVAILABLE.withDescription("Channel shutdown invoked"));
        } else if (state == ConnectivityState.TRANSIENT_FAILURE) {
            call.fail(lastFailure);
        } else {
            calls.add(call);
            waiting.add(call);
            if (state == ConnectivityState.READY) {
                beginWaitingCalls();
            } else {
                state = ConnectivityState.CONNECTING;
                connect();
            }
        }
    }

    void ended(ClientEnd<?, ?> call) {
        calls.remove(call);
        waiting.remove(call);
        beginWaitingCalls();
        closeIfUnused();
    }

    /** A node accepts a limited number of calls on one connection. */
    private void beginWaitingCalls() {
        while (state == ConnectivityState.READY
                && connection != null
                && !waiting.isEmpty()
                && calls.size() - waiting.size() < ChannelPool.MAX_CALLS_PER_CONNECTION) {
            waiting.remove().begin(connection);
        }
    }

    private void connect() {
        if (!connecting && !isTerminated() && state != ConnectivityState.READY && state != ConnectivityState.IDLE) {
            connecting = true;
            host.schedule(network.delay(), this::knock);
        }
    }

    private void knock() {
        String target = network.resolve(address);
        Optional<SimulatedNetwork.Port> port = network.port(target);
        if (!network.connects(host.name(), target)) {
            host.schedule(CONNECT_TIMEOUT, () -> failed("connection timed out"));
        } else if (port.isEmpty() || network.isRefused(host.name())) {
            failed("Connection refused");
        } else {
            Connection opened = new Connection(network, host, port.get(), this::lost);
            connection = opened;
            // The operating system has accepted it. The channel is ready when the process has answered.
            opened.toServer(() -> opened.toClient(this::ready));
            closeIfUnused();
        }
    }

    private void ready() {
        connecting = false;
        state = ConnectivityState.READY;
        backoff = FIRST_BACKOFF;
        beginWaitingCalls();
    }

    private void failed(String why) {
        backOff(Status.UNAVAILABLE
                .withDescription("io exception")
                .withCause(new ConnectException(why + ": " + address)));
    }

    private void lost() {
        connection = null;
        Status status = Status.UNAVAILABLE.withDescription("Network closed for unknown reason");
        if (connecting) {
            backOff(status);
        } else {
            state = ConnectivityState.IDLE;
            failAll(status);
        }
    }

    private void backOff(Status failure) {
        connecting = false;
        state = ConnectivityState.TRANSIENT_FAILURE;
        lastFailure = failure;
        host.schedule(backoff, this::connect);
        backoff = Duration.ofNanos(Math.min((long) (backoff.toNanos() * BACKOFF_FACTOR), LONGEST_BACKOFF.toNanos()));
        failAll(failure);
    }

    private void failAll(Status status) {
        waiting.clear();
        List.copyOf(calls).forEach(call -> call.fail(status));
    }

    private void closeIfUnused() {
        if (isTerminated() && connection != null) {
            connection.close();
        }
    }

    @Override
    public void resetConnectBackoff() {
        backoff = FIRST_BACKOFF;
        connect();
    }

    @Override
    public ConnectivityState getState(boolean requestConnection) {
        if (requestConnection && state == ConnectivityState.IDLE && !shutdown) {
            state = ConnectivityState.CONNECTING;
            connect();
        }
        return shutdown ? ConnectivityState.SHUTDOWN : state;
    }

    @Override
    public String authority() {
        return address;
    }

    @Override
    public ManagedChannel shutdown() {
        shutdown = true;
        closeIfUnused();
        return this;
    }

    @Override
    public ManagedChannel shutdownNow() {
        shutdown();
        failAll(Status.UNAVAILABLE.withDescription("Channel shutdownNow invoked"));
        return this;
    }

    @Override
    public boolean isShutdown() {
        return shutdown;
    }

    @Override
    public boolean isTerminated() {
        return shutdown && calls.isEmpty();
    }

    /** Does not wait: nothing happens while the only thread is here. */
    @Override
    public boolean awaitTermination(long timeout, TimeUnit unit) {
        return isTerminated();
    }
}
