// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.rpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.muster.bridge.IoThreads;
import dev.muster.memory.MemoryBudget;
import dev.muster.server.Hang;
import dev.muster.server.replica.PartitionDetector;
import dev.muster.server.replica.PartitionStreamCloser;
import dev.muster.v1.WatchGrpc;
import dev.muster.v1.WatchRequest;
import dev.muster.v1.WatchResponse;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Real connections in virtual time. A service that echoes stands for xDS. */
final class XdsConnectionsTest {
    private final AtomicLong nanos = new AtomicLong();
    private final PartitionDetector contact = new PartitionDetector(nanos::get);
    private final PartitionStreamCloser streamCloser = new PartitionStreamCloser(contact, nanos::get);
    private final IoThreads thread = new IoThreads("test", 1);
    private volatile boolean ready = true;
    private volatile boolean hasState = true;
    private volatile int members = 3;
    private Server server;
    private ManagedChannel channel;

    @BeforeEach
    void start() throws IOException {
        contact.follow(() -> ready);
        XdsConnections connections =
                new XdsConnections(contact, streamCloser, new ConnectionRefusals(() -> members, nanos::get));
        server = NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                .channelFactory(() ->
                        new BoundedServerChannel(() -> 100, new MemoryBudget(256 << 20, () -> 0), connections::admit))
                .bossEventLoopGroup(thread)
                .workerEventLoopGroup(thread)
                .directExecutor()
                .addService(new Echo())
                .intercept(connections)
                .build()
                .start();
        channel = NettyChannelBuilder.forAddress(server.getListenSockets().get(0))
                .usePlaintext()
                .build();
    }

    @AfterEach
    void stop() {
        channel.shutdownNow();
        server.shutdownNow();
        var _ = thread.shutdownGracefully(0, 0, TimeUnit.SECONDS);
    }

    @Test
    void connectionIsClosedAndTheNextAttemptIsRefused() throws IOException {
        assertServed(open());

        cutOff();

        awaitClosed();
        assertThat(isAccepted()).isFalse();
        assertThat(isAccepted()).as("a client that has found no other node").isTrue();
    }

    @Test
    void clientIsRefusedOnceForEachNodeOfAMinority() throws IOException {
        members = 5;
        assertServed(open());

        cutOff();

        awaitClosed();
        assertThat(isAccepted()).isFalse();
        assertThat(isAccepted()).isFalse();
        assertThat(isAccepted()).isTrue();
    }

    @Test
    void clientThatComesBackStaysLonger() {
        cutOff();
        TestStream<WatchRequest, WatchResponse> stream = open();
        assertServed(stream);

        advance(XdsConnections.STAY.minusSeconds(1));
        assertServed(stream);
        advance(Duration.ofSeconds(1));

        awaitClosed();
    }

    @Test
    void nodeThatHasNothingToServeClosesTheConnectionAtOnce() throws IOException {
        hasState = false;
        cutOff();
        TestStream<WatchRequest, WatchResponse> stream = open();

        stream.send(WatchRequest.getDefaultInstance());

        await().until(stream.ended::isCompletedExceptionally);
        awaitClosed();
        assertThat(isAccepted()).isFalse();
    }

    @Test
    void nobodyIsRefusedWhenTheContactIsBack() throws IOException {
        assertServed(open());
        cutOff();
        awaitClosed();

        ready = true;

        assertThat(isAccepted()).isTrue();
    }

    @Test
    void refusalExpiresIfTheClientDoesNotComeBack() throws IOException {
        assertServed(open());
        cutOff();
        awaitClosed();

        advance(ConnectionRefusals.VALIDITY);

        assertThat(isAccepted()).isTrue();
    }

    private void cutOff() {
        ready = false;
        advance(PartitionDetector.LIMIT);
    }

    private void advance(Duration time) {
        nanos.addAndGet(time.toNanos());
        streamCloser.check();
    }

    private TestStream<WatchRequest, WatchResponse> open() {
        return new TestStream<>(WatchGrpc.newStub(channel)::open);
    }

    private static void assertServed(TestStream<WatchRequest, WatchResponse> stream) {
        stream.send(WatchRequest.getDefaultInstance());
        assertThat(stream.take()).isEqualTo(WatchResponse.getDefaultInstance());
    }

    private void awaitClosed() {
        await().until(() -> channel.getState(false) == ConnectivityState.IDLE);
    }

    /** Whether the server sends its settings, which gRPC takes for success. */
    private boolean isAccepted() throws IOException {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), server.getPort())) {
            socket.setSoTimeout((int) TimeUnit.SECONDS.toMillis(Hang.SECONDS));
            return socket.getInputStream().read() >= 0;
        }
    }

    private final class Echo extends WatchGrpc.WatchImplBase {
        @Override
        public StreamObserver<WatchRequest> open(StreamObserver<WatchResponse> client) {
            return new StreamObserver<>() {
                @Override
                public void onNext(WatchRequest request) {
                    if (hasState) {
                        client.onNext(WatchResponse.getDefaultInstance());
                    } else {
                        client.onError(Status.UNAVAILABLE.asRuntimeException());
                    }
                }

                @Override
                public void onError(Throwable cancelled) {}

                @Override
                public void onCompleted() {}
            };
        }
    }
}
