// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal;

import static dev.muster.client.internal.Outcomes.done;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.muster.client.ClientOptions;
import dev.muster.client.MusterClient;
import dev.muster.client.ServiceInstance;
import dev.muster.client.ServiceSnapshot;
import dev.muster.client.ServiceView;
import dev.muster.client.internal.connection.ChannelFactory;
import dev.muster.client.internal.loop.NettyEventLoop;
import io.grpc.netty.shaded.io.netty.channel.IoEvent;
import io.grpc.netty.shaded.io.netty.channel.IoRegistration;
import io.grpc.netty.shaded.io.netty.channel.socket.nio.NioSocketChannel;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The real threads of a client: they outlast the end of Netty's loop, and end with {@code close}. */
@Timeout(60)
final class ClientThreadsTest {
    private final FakeNode node = new FakeNode();

    @AfterEach
    void close() {
        node.close();
    }

    @Test
    void viewContinuesAfterAnErrorHasEndedTheLoopOfNetty() {
        NettyEventLoop loop = new NettyEventLoop();
        try (MusterClient client = new GrpcClient(
                options(),
                loop,
                new SplittableRandom(1),
                address -> ChannelFactory.connect(address, 0, Optional.empty(), loop, List.of()))) {
            ServiceView view = client.view("payments");
            FakeWatch first = serve(10, "a");
            done(view.ready());

            failInNetty(loop);

            done(first.ended);
            serve(11, "b");
            await().untilAsserted(() ->
                    assertThat(view.instances()).extracting(ServiceInstance::id).containsExactly("b"));
        }
    }

    /** Connects a channel whose handling of the I/O event throws, as it does when logging fails at a full heap. */
    private void failInNetty(NettyEventLoop loop) {
        NioSocketChannel failing = new NioSocketChannel() {
            @Override
            protected AbstractNioUnsafe newUnsafe() {
                return new NioByteUnsafe() {
                    @Override
                    public void handle(IoRegistration registration, IoEvent event) {
                        throw new OutOfMemoryError("planned");
                    }
                };
            }
        };
        var unusedRegistration = loop.group().register(failing).syncUninterruptibly();
        var unused = failing.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), node.port()));
    }

    @Test
    @SuppressWarnings("ReferenceEquality") // Justification: thread groups have only an identity.
    void closeEndsAllThreadsOfTheClient(@TempDir Path cache) throws InterruptedException {
        // Threads belong to the group of the thread that starts them. The node and Netty's global executor are not the
        // client's.
        ThreadGroup application = new ThreadGroup("application");
        CompletableFuture<List<String>> remaining = new CompletableFuture<>();
        Thread main = new Thread(application, () -> {
            try (MusterClient client = MusterClient.builder()
                    .endpoints("localhost:" + node.port())
                    .diskCache(cache)
                    .connect()) {
                CompletableFuture<ServiceSnapshot> received = new CompletableFuture<>();
                var unused = client.view("payments").onChange(received::complete);
                done(received);
            }
            remaining.complete(Thread.getAllStackTraces().keySet().stream()
                    .filter(thread -> thread.getThreadGroup() == application && thread != Thread.currentThread())
                    .map(Thread::getName)
                    .filter(name -> !name.startsWith("globalEventExecutor"))
                    .toList());
        });
        main.start();

        serve(10, "a");

        assertThat(done(remaining)).isEmpty();
        main.join();
    }

    @Test
    void failingSupplierOfTheTokenEndsOnlyItsStream() {
        AtomicInteger calls = new AtomicInteger();
        try (MusterClient client = MusterClient.builder()
                .endpoints(node.address())
                .token(() -> {
                    if (calls.incrementAndGet() == 1) {
                        throw new IllegalStateException("the vault is locked");
                    }
                    return "token";
                })
                .connect()) {
            ServiceView view = client.view("payments");
            FakeWatch stream = node.nextWatch();

            assertThat(view.problem().orElseThrow())
                    .hasMessageContaining("the supplier of the token failed")
                    .hasMessageContaining("the vault is locked");
            stream.answerHello();
            stream.snapshot(stream.subscription().getWatch(), 10, "a");
            done(view.ready());
        }
    }

    private ClientOptions options() {
        return new ClientOptions(
                List.of(node.address()), "test", "default", TestClient.TTL, TestClient.TIMEOUT, Optional.empty());
    }

    private FakeWatch serve(long revision, String id) {
        FakeWatch stream = node.nextWatch();
        stream.answerHello();
        stream.snapshot(stream.subscription().getWatch(), revision, id);
        return stream;
    }
}
