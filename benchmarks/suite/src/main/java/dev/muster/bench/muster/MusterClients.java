// SPDX-License-Identifier: Apache-2.0
package dev.muster.bench.muster;

import dev.muster.bench.system.Clients;
import dev.muster.v1.ClientFrame;
import dev.muster.v1.ClientHello;
import dev.muster.v1.Endpoint;
import dev.muster.v1.Instance;
import dev.muster.v1.InstanceKey;
import dev.muster.v1.RegisterRequest;
import dev.muster.v1.Reply;
import dev.muster.v1.Request;
import dev.muster.v1.ServerFrame;
import dev.muster.v1.ServerHello;
import dev.muster.v1.SessionsGrpc;
import io.grpc.ManagedChannel;
import io.grpc.stub.StreamObserver;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntUnaryOperator;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Clients with a session stream each, which they open and resume as the Java client does. */
final class MusterClients implements Clients {
    private static final int TTL_MILLIS = 600_000;

    private final List<Client> clients;

    /** Creates clients without connecting them. {@code port} returns the port of the node for a client. */
    MusterClients(int count, IntUnaryOperator port) {
        clients = IntStream.range(0, count)
                .mapToObj(number -> new Client(number, MusterCluster.channel(port.applyAsInt(number))))
                .toList();
    }

    @Override
    public CompletableFuture<?> write(int client) {
        return clients.get(client).write();
    }

    @Override
    public void close() {
        clients.forEach(client -> client.channel.shutdownNow());
    }

    /** A client with at most one write at a time. All methods are synchronized. */
    private static final class Client {
        private final int number;
        private final ManagedChannel channel;
        private ServerHello session = ServerHello.getDefaultInstance();
        private long generation;
        /** The sequence of the next write. A write that failed is repeated with its sequence. */
        private long sequence = 1;

        private @Nullable StreamObserver<ClientFrame> stream;
        private CompletableFuture<Reply> answer = new CompletableFuture<>();

        private Client(int number, ManagedChannel channel) {
            this.number = number;
            this.channel = channel;
        }

        synchronized CompletableFuture<Reply> write() {
            answer = new CompletableFuture<>();
            ClientFrame.Builder frame =
                    ClientFrame.newBuilder().setAckBelow(sequence).addRequests(request());
            StreamObserver<ClientFrame> open = stream;
            if (open == null) {
                generation++;
                open = SessionsGrpc.newStub(channel).open(new Incoming(generation));
                stream = open;
                frame.setHello(ClientHello.newBuilder()
                        .setClientName("benchmark")
                        .setSession(session.getSession())
                        .setGeneration(generation)
                        .setTtlMillis(TTL_MILLIS)
                        .setClusterId(session.getClusterId())
                        .setEpochId(session.getHeader().getEpochId()));
            }
            open.onNext(frame.build());
            return answer;
        }

        private Request request() {
            return Request.newBuilder()
                    .setCorrelation(sequence)
                    .setSequence(sequence)
                    .setRegister(RegisterRequest.newBuilder()
                            .setInstance(Instance.newBuilder()
                                    .setKey(InstanceKey.newBuilder()
                                            .setService("clients")
                                            .setId("i-" + number))
                                    .addEndpoints(Endpoint.newBuilder()
                                            .setName("grpc")
                                            .setProtocol("grpc")
                                            .setHost("10.0.0.1")
                                            .setPort(8080))))
                    .build();
        }

        private synchronized void received(ServerFrame frame) {
            if (frame.hasHello()) {
                session = frame.getHello();
            }
            for (Reply reply : frame.getRepliesList()) {
                if (reply.getResult().hasRegister()) {
                    sequence++;
                    answer.complete(reply);
                } else {
                    answer.completeExceptionally(new IllegalStateException(
                            "refused: " + reply.getResult().getError()));
                }
            }
            if (frame.hasEnd()) {
                answer.completeExceptionally(new IllegalStateException("the stream ended: " + frame.getEnd()));
            }
        }

        private synchronized void ended(long endedGeneration, Throwable cause) {
            if (endedGeneration == generation) {
                stream = null;
                answer.completeExceptionally(cause);
            }
        }

        /** Receives the frames of one stream. */
        private final class Incoming implements StreamObserver<ServerFrame> {
            private final long ownGeneration;

            private Incoming(long ownGeneration) {
                this.ownGeneration = ownGeneration;
            }

            @Override
            public void onNext(ServerFrame frame) {
                received(frame);
            }

            @Override
            public void onError(Throwable failure) {
                ended(ownGeneration, failure);
            }

            @Override
            public void onCompleted() {
                ended(ownGeneration, new IllegalStateException("the node closed the stream"));
            }
        }
    }
}
