// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.server.Hang;
import dev.muster.server.RegistryServices;
import dev.muster.server.health.NodeHealth;
import dev.muster.server.history.EventHistory;
import dev.muster.server.metrics.NodeMetrics;
import dev.muster.server.peer.PeerCalls;
import dev.muster.server.replica.PartitionDetector;
import dev.muster.server.replica.PartitionStreamCloser;
import dev.muster.server.replica.Replicas;
import dev.muster.server.replica.ScriptedReplica;
import dev.muster.server.rpc.service.LocalNode;
import dev.muster.server.rpc.service.NodeInfo;
import dev.muster.server.task.FakeEventLoop;
import dev.muster.server.task.FakePlatform;
import dev.muster.server.tls.NodeTls;
import dev.muster.v1.BackupsGrpc;
import dev.muster.v1.EventsGrpc;
import dev.muster.v1.FollowBackupRequest;
import dev.muster.v1.FollowBackupResponse;
import dev.muster.v1.Subscribe;
import dev.muster.v1.TailEventsRequest;
import dev.muster.v1.TailEventsResponse;
import dev.muster.v1.WatchGrpc;
import dev.muster.v1.WatchHello;
import dev.muster.v1.WatchRequest;
import dev.muster.v1.WatchResponse;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.inprocess.InProcessChannelBuilder;
import io.grpc.inprocess.InProcessServerBuilder;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The streams of a node that loses its contact with the majority, in virtual time. */
final class CutOffStreamsTest {
    /** Covers the interval of the checks. */
    private static final Duration MARGIN = Duration.ofMillis(500);

    private final FakeEventLoop loop = new FakeEventLoop();
    private final ScriptedReplica replica = new ScriptedReplica(Replicas.inline());
    private final PeerCalls calls = new PeerCalls(NodeTls.OFF);
    private final RpcServices rpc = new RpcServices(
            TestNode.config(),
            new LocalNode(
                    new NodeInfo(replica.node(), "disk-1", "group-1", "1.0-test"),
                    new NodeHealth(),
                    new TestNode.Peers(replica.node())),
            new NodeMetrics("1.0-test"),
            new FakePlatform(loop),
            address -> {
                throw new AssertionError("a leader forwards nothing");
            });
    private final RegistryServices services =
            RegistryServices.start(replica, rpc, calls, EventHistory.Options.inMemory());
    private Server server;
    private ManagedChannel channel;

    @BeforeEach
    void start() throws IOException {
        String name = InProcessServerBuilder.generateName();
        server = InProcessServerBuilder.forName(name)
                .directExecutor()
                .fallbackHandlerRegistry(rpc.methods())
                .build()
                .start();
        channel = InProcessChannelBuilder.forName(name).directExecutor().build();
        Replicas.registered(replica, "orders", "a", 0);
    }

    @AfterEach
    void stop() {
        channel.shutdownNow();
        server.shutdownNow();
        rpc.endStreams();
        services.close();
        calls.close();
        assertThat(loop.failures()).isEmpty();
    }

    @Test
    void watchEndsWhenTheNodeIsCutOff() {
        TestStream<WatchRequest, WatchResponse> watch = watch();
        loop.advance(Duration.ofSeconds(10));

        replica.losesReadiness("no leader is known");
        loop.advance(PartitionDetector.LIMIT.minus(MARGIN));
        assertThat(watch.ended).isNotDone();
        loop.advance(MARGIN.multipliedBy(2));

        assertThat(watch.ended).isDone();
        assertSentAway(watch);
    }

    @Test
    void electionsEndNoWatch() {
        TestStream<WatchRequest, WatchResponse> watch = watch();

        for (int election = 0; election < 3; election++) {
            replica.losesReadiness("no leader is known");
            loop.advance(PartitionDetector.LIMIT.minus(MARGIN));
            replica.regainsReadiness();
            loop.advance(MARGIN);
        }

        assertThat(watch.ended).isNotDone();
    }

    @Test
    void clientThatComesToANodeThatIsCutOffGetsItsListAndStaysForAWhile() {
        cutOff();

        TestStream<WatchRequest, WatchResponse> watch = watch();
        loop.advance(PartitionStreamCloser.MIN_STAY.minus(MARGIN));
        assertThat(watch.take(WatchResponse::hasSnapshot).getSnapshot().getInstancesCount())
                .isOne();
        assertThat(watch.ended).isNotDone();
        loop.advance(MARGIN.multipliedBy(2));

        assertThat(watch.ended).isDone();
        assertSentAway(watch);
    }

    @Test
    void watchStaysIfTheContactReturns() {
        cutOff();
        TestStream<WatchRequest, WatchResponse> watch = watch();

        replica.regainsReadiness();
        loop.advance(PartitionStreamCloser.MIN_STAY.multipliedBy(2));

        assertThat(watch.ended).isNotDone();
    }

    @Test
    void tailOfEventsEnds() {
        TestStream<TailEventsRequest, TailEventsResponse> tail = new TestStream<>(observer -> {
            EventsGrpc.newStub(channel).tail(TailEventsRequest.getDefaultInstance(), observer);
            return null;
        });

        cutOff();

        assertThat(tail.take().getResumeToken().isEmpty()).isFalse();
        assertSentAway(tail);
    }

    @Test
    void continuousBackupEndsWhenItHasAllThatTheNodeHas() {
        TestStream<FollowBackupRequest, FollowBackupResponse> backup = new TestStream<>(observer -> {
            BackupsGrpc.newStub(channel).follow(FollowBackupRequest.getDefaultInstance(), observer);
            return null;
        });
        assertThat(backup.take().getBaseBegins()).isTrue();

        cutOff();

        assertThat(backup.take(FollowBackupResponse::getBaseEnds).getHeader().getRevision())
                .isEqualTo(replica.state().revision());
        assertSentAway(backup);
    }

    private void cutOff() {
        replica.losesReadiness("no leader is known");
        loop.advance(PartitionDetector.LIMIT.plus(MARGIN));
    }

    private TestStream<WatchRequest, WatchResponse> watch() {
        TestStream<WatchRequest, WatchResponse> stream = new TestStream<>(WatchGrpc.newStub(channel)::open);
        stream.send(WatchRequest.newBuilder()
                .setHello(WatchHello.getDefaultInstance())
                .build());
        stream.send(WatchRequest.newBuilder()
                .setSubscribe(Subscribe.newBuilder().setWatch(1).setService("orders"))
                .build());
        return stream;
    }

    private static void assertSentAway(TestStream<?, ?> stream) {
        Status status = stream.ended
                .handle((normally, failure) -> failure == null ? Status.OK : Status.fromThrowable(failure))
                .orTimeout(Hang.SECONDS, TimeUnit.SECONDS)
                .join();
        assertThat(status.getCode()).isEqualTo(Status.Code.UNAVAILABLE);
        assertThat(status.getDescription()).contains("no contact with a majority");
    }
}
