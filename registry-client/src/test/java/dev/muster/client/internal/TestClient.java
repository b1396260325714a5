// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal;

import static org.awaitility.Awaitility.await;

import dev.muster.client.Change;
import dev.muster.client.ClientOptions;
import dev.muster.client.InstanceKey;
import dev.muster.client.MusterClient;
import dev.muster.client.ServiceInstance;
import dev.muster.client.WriteResult;
import dev.muster.client.internal.connection.ChannelFactory;
import dev.muster.client.internal.loop.ManualEventLoop;
import dev.muster.client.internal.loop.NettyEventLoop;
import io.grpc.netty.shaded.io.netty.channel.EventLoopGroup;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/** A client of scripted nodes. The test controls its clock, and it connects to the first node first. */
public final class TestClient implements AutoCloseable {
    public static final Duration TTL = Duration.ofSeconds(9);
    public static final Duration TIMEOUT = Duration.ofSeconds(4);

    /** The deadlines of unary calls pass in real time. No pause of a busy machine is as long as this timeout. */
    public static final Duration LONG_TIMEOUT = Duration.ofSeconds(20);

    /** The clock runs a little faster than real time, so that answers still arrive before their deadlines. */
    private static final Duration STEP = Duration.ofMillis(25);

    private static final Duration POLL = Duration.ofMillis(5);

    private static final EventLoopGroup GROUP = NettyEventLoop.group("test-io");
    /** Without jitter every pause is zero. */
    private static final RandomGenerator NO_PAUSE = () -> 0;

    public final ManualEventLoop loop = new ManualEventLoop();
    public final CallCounter calls = new CallCounter();
    public final MusterClient client;
    private final Duration timeout;

    public TestClient(FakeNode... nodes) {
        this(Optional.empty(), nodes);
    }

    /** Creates a client that stores the lists of its views in this folder. */
    public TestClient(Optional<Path> diskCache, FakeNode... nodes) {
        this(diskCache, true, TIMEOUT, addresses(nodes));
    }

    private TestClient(Optional<Path> diskCache, boolean discovery, Duration timeout, List<String> endpoints) {
        this.timeout = timeout;
        client = new GrpcClient(
                new ClientOptions(endpoints, "test", "default", TTL, timeout, diskCache, discovery),
                loop,
                NO_PAUSE,
                address -> ChannelFactory.connect(address, 0, Optional.empty(), GROUP, List.of(calls)));
    }

    /** Creates a client that uses only these nodes. */
    public static TestClient withoutDiscovery(FakeNode... nodes) {
        return withoutDiscovery(TIMEOUT, nodes);
    }

    /** Creates a client with this request timeout that uses only these nodes. */
    public static TestClient withoutDiscovery(Duration timeout, FakeNode... nodes) {
        return withoutDiscovery(timeout, addresses(nodes));
    }

    /** Creates a client with this request timeout that uses only these endpoints. */
    public static TestClient withoutDiscovery(Duration timeout, List<String> endpoints) {
        return new TestClient(Optional.empty(), false, timeout, endpoints);
    }

    /** Creates a client with this request timeout. */
    public static TestClient withTimeout(Duration timeout, FakeNode... nodes) {
        return new TestClient(Optional.empty(), true, timeout, addresses(nodes));
    }

    private static List<String> addresses(FakeNode... nodes) {
        return Arrays.stream(nodes).map(FakeNode::address).toList();
    }

    /**
     * Advances the clock, and waits until the client has acted on the answers to its unary calls. A node that is slow
     * in real time is thus not slow on this clock.
     *
     * @param hanging the number of calls that the nodes do not answer
     */
    public void advanceAndAwaitAnswers(Duration time, int hanging) {
        loop.advance(time);
        await().pollInterval(POLL).until(() -> calls.unanswered() <= hanging);
        // One task processes an answer, and another one opens the next stream.
        loop.run(() -> {});
        loop.run(() -> {});
    }

    /** Returns the addresses of the nodes that the client may use. */
    public List<String> nodes() {
        return ((GrpcClient) client).nodePool().addresses();
    }

    /** Advances the clock until the client knows exactly these nodes. */
    public void awaitNodes(Collection<String> addresses) {
        await().pollInterval(POLL).until(() -> {
            loop.advance(STEP);
            return Set.copyOf(nodes()).equals(Set.copyOf(addresses));
        });
    }

    /** Submits a write. The id of the instance identifies it. */
    public CompletableFuture<WriteResult> write(String id) {
        return client.writeAsync(Change.deregister(InstanceKey.of("payments", id)));
    }

    /** Opens session 11 at this node, and makes it so busy that it wants to be at the leader. */
    public FakeSession busySession(FakeNode node, String leader) {
        List<CompletableFuture<WriteResult>> writes =
                Stream.generate(() -> write("busy")).limit(20).toList();
        FakeSession stream = node.nextSession();
        stream.answerHello(11, leader, FakeSession.EPOCH);
        stream.requests(writes.size()).forEach(request -> stream.accept(request, 99));
        writes.forEach(CompletableFuture::join);
        return stream;
    }

    /** Submits a write and ignores its result. */
    public void startWrite(String id) {
        var unused = write(id);
    }

    public static ServiceInstance instance(String id) {
        return ServiceInstance.of("payments", id).endpoint("grpc", "10.0.0.5", 8080);
    }

    @Override
    public void close() {
        CompletableFuture<Void> closing = CompletableFuture.runAsync(client::close);
        await().until(() -> {
            loop.advance(timeout);
            return closing.isDone();
        });
        closing.join();
        // The clock has jumped over the time for which the client waits for the disk.
        await().until(() -> loop.hasEnded("muster-client-disk"));
        loop.close();
    }
}
