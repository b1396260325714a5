// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.rpc;

import dev.muster.server.replica.PartitionDetector;
import dev.muster.server.replica.PartitionStreamCloser;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.netty.channel.Channel;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;

/**
 * Makes xDS clients leave a node that is cut off from the majority. After a failed stream, a gRPC client opens the next
 * one on the same connection. After a closed connection or GOAWAY, it begins with its first address again. It tries the
 * next address only if an attempt to connect fails before the server has sent its HTTP/2 settings. So the node closes
 * the connection, and {@linkplain ConnectionRefusals refuses} the next attempt. Thread-safe.
 *
 * <p>Refusing all connections for some time would shut out the other programs of the client's host. A separate port for
 * xDS would change all bootstrap files, and closing that port would deny new clients their first list of instances.
 */
final class XdsConnections implements ServerInterceptor {
    /**
     * How long an xDS stream that starts on a cut-off node is served. It is long because a client that finds no other
     * node has no stream for a few seconds, and cannot follow further services meanwhile.
     */
    static final Duration STAY = Duration.ofSeconds(30);

    private final PartitionDetector contact;
    private final PartitionStreamCloser streamCloser;
    private final ConnectionRefusals refusals;
    /**
     * All connections of the port by remote address. All are tracked, because only the first call on a connection shows
     * whether it belongs to an xDS client.
     */
    private final Map<SocketAddress, Channel> connections = new ConcurrentHashMap<>();

    XdsConnections(PartitionDetector contact, PartitionStreamCloser streamCloser, ConnectionRefusals refusals) {
        this.contact = contact;
        this.streamCloser = streamCloser;
        this.refusals = refusals;
    }

    /** Returns whether the port should accept this new connection. */
    boolean admit(Channel connection) {
        if (!(connection.remoteAddress() instanceof InetSocketAddress client)) {
            // The client has closed it already.
            return false;
        }
        if (refusals.take(client.getAddress()) && contact.isCutOff()) {
            return false;
        }
        connections.put(client, connection);
        connection.closeFuture().addListener(closed -> connections.remove(client, connection));
        return true;
    }

    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        SocketAddress client = call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR);
        ServerCall<Q, R> observed = new SimpleForwardingServerCall<>(call) {
            @Override
            public void close(Status status, Metadata trailers) {
                super.close(status, trailers);
                // Disconnects the client at once, because a node that has never caught up has nothing to serve.
                if (status.getCode() == Status.Code.UNAVAILABLE && contact.isCutOff()) {
                    dismiss(client);
                }
            }
        };
        ServerCall.Listener<Q> listener = next.startCall(observed, headers);
        PartitionStreamCloser.Stay stay = streamCloser.add(STAY, cutOff -> dismiss(client));
        return new SimpleForwardingServerCallListener<>(listener) {
            @Override
            public void onCancel() {
                stay.remove();
                super.onCancel();
            }

            @Override
            public void onComplete() {
                stay.remove();
                super.onComplete();
            }
        };
    }

    private void dismiss(@Nullable SocketAddress client) {
        if (client instanceof InetSocketAddress address) {
            Channel connection = connections.remove(address);
            if (connection != null) {
                refusals.add(address.getAddress());
                close(connection);
            }
        }
    }

    /** Returns the connection from this address; null if there is none. */
    @Nullable
    Channel from(SocketAddress client) {
        return connections.get(client);
    }

    /** Closes the connection from this address, if there is one. */
    void close(SocketAddress client) {
        Channel connection = connections.get(client);
        if (connection != null) {
            close(connection);
        }
    }

    private static void close(Channel connection) {
        try {
            connection.eventLoop().execute(() -> ConnectionCloseObserver.abort(connection));
        } catch (RejectedExecutionException portIsClosed) {
            // The connection has ended with the port.
        }
    }
}
