// SPDX-License-Identifier: Apache-2.0
package dev.muster.bench.muster;

import com.google.protobuf.ByteString;
import dev.muster.bench.system.Clients;
import dev.muster.bench.system.KeptWatch;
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
import dev.muster.v1.Subscribe;
import dev.muster.v1.WatchGrpc;
import dev.muster.v1.WatchHello;
import dev.muster.v1.WatchRequest;
import dev.muster.v1.WatchResponse;
import io.grpc.ManagedChannel;
import io.grpc.stub.StreamObserver;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Clients with a session stream each, which they open and resume as the Java client does. */
final class MusterClients implements Clients {
    private static final int TTL_MILLIS = 600_000;

    private final List<Client> clients;

    /** Distributes the clients over these ports. */
    record Factory(List<Integer> ports, Habit habit) implements Clients.Factory {
        @Override
        public Clients create(int first, int count) {
            return new MusterClients(IntStream.range(first, first + count)
                    .mapToObj(number ->
                            new Client(number, MusterCluster.channel(ports.get(number % ports.size())), habit))
                    .toList());
        }
    }

    private MusterClients(List<Client> clients) {
        this.clients = clients;
    }

    @Override
    public CompletableFuture<?> write(int client) {
        Client writer = clients.get(client);
        return CompletableFuture.allOf(writer.write(), writer.watch.open());
    }

    @Override
    public void renew(int client) {
        clients.get(client).renew();
    }

    @Override
    public void close() {
        clients.forEach(client -> client.channel.shutdownNow());
    }

    /** A watch that resumes with the token of its last frame. */
    private static final class Watch extends KeptWatch implements StreamObserver<WatchResponse> {
        private final ManagedChannel channel;
        private final String service;
        private volatile ByteString token = ByteString.EMPTY;

        private Watch(ManagedChannel channel, String service) {
            this.channel = channel;
            this.service = service;
        }

        @Override
        protected void subscribe() {
            StreamObserver<WatchRequest> requests = WatchGrpc.newStub(channel).open(this);
            requests.onNext(WatchRequest.newBuilder()
                    .setHello(WatchHello.newBuilder().setClientName("benchmark"))
                    .build());
            requests.onNext(WatchRequest.newBuilder()
                    .setSubscribe(Subscribe.newBuilder()
                            .setWatch(1)
                            .setService(service)
                            .setResumeToken(token))
                    .build());
        }

        @Override
        public void onNext(WatchResponse frame) {
            if (frame.hasSnapshot() || frame.hasDelta()) {
                token = frame.hasDelta()
                        ? frame.getDelta().getResumeToken()
                        : frame.getSnapshot().getResumeToken();
                activated();
            } else if (frame.hasError()) {
                ended(new IllegalStateException("refused: " + frame.getError()));
            }
        }

        @Override
        public void onError(Throwable failure) {
            ended(failure);
        }

        @Override
        public void onCompleted() {
            ended(new IllegalStateException("the node closed the watch"));
        }
    }

    /** A client with at most one write at a time. All methods are synchronized. */
    private static final class Client {
        private final int number;
        private final ManagedChannel channel;
        private final KeptWatch watch;
        private ServerHello session = ServerHello.getDefaultInstance();
        private long generation;
        /** The sequence of the next write. A write that failed is repeated with its sequence. */
        private long sequence = 1;

        private @Nullable StreamObserver<ClientFrame> stream;
        private CompletableFuture<Reply> answer = new CompletableFuture<>();

        private Client(int number, ManagedChannel channel, Habit habit) {
            this.number = number;
            this.watch = habit == Habit.WATCHING ? new Watch(channel, Clients.service(number)) : KeptWatch.NONE;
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
                if (answer.isDone()) {
                    // A channel without a connection fails the call at once, on this thread.
                    return answer;
                }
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

        synchronized void renew() {
            if (stream != null) {
                stream.onNext(ClientFrame.newBuilder()
                        .setKeepAlive(true)
                        .setAckBelow(sequence)
                        .build());
            }
        }

        private Request request() {
            return Request.newBuilder()
                    .setCorrelation(sequence)
                    .setSequence(sequence)
                    .setRegister(RegisterRequest.newBuilder()
                            .setInstance(Instance.newBuilder()
                                    .setKey(InstanceKey.newBuilder()
                                            .setService(Clients.service(number))
                                            .setId("i-" + number))
                                    // A registration that changes nothing would have no event.
                                    .putMetadata("written", Long.toString(sequence))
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
