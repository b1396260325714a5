// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests;

import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.client.MusterClient;
import dev.muster.testing.ClusterTest;
import dev.muster.testing.QuietMachine;
import dev.muster.testing.TestCluster;
import dev.muster.testing.TestNode;
import dev.muster.testing.Workload;
import dev.muster.v1.Subscribe;
import dev.muster.v1.WatchHello;
import dev.muster.v1.WatchRequest;
import dev.muster.v1.WatchResponse;
import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.ClientResponseObserver;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Idle connections, and a client that does not read its watches. Neither may affect other clients. */
@ClusterTest
final class SlowClientsTest {
    private static final Logger LOG = LoggerFactory.getLogger(SlowClientsTest.class);
    private static final int SOCKETS = 1_000;
    private static final int SLOW_WATCHES = 200;
    private static final int ROUNDS = 9;

    @Test
    @Tag("system")
    @Timeout(value = 3, unit = TimeUnit.MINUTES)
    void idleSocketsAndASlowWatcherDoNotBlockOtherClients(TestCluster cluster) {
        Workload writers = cluster.startWriters(2).awaitMore(50);
        TestNode leader = cluster.awaitLeader();
        int logged = leader.logText().length();
        MusterClient client = cluster.clientOf(leader);
        try (SlowClients slowClients = SlowClients.at(leader)) {
            writers.awaitMore(500);
            assertThat(lookupMicros(client, 500)).isNotEmpty();
            assertThat(slowClients.sockets).hasSize(SOCKETS);
        }
        assertThat(cluster.awaitLeader()).isSameAs(leader);
        writers.awaitMore(500);
        assertThat(leader.logText().substring(logged)).doesNotContain("Stream Error");
    }

    @Test
    @Tag("nightly")
    @Tag("timed")
    @ExtendWith(QuietMachine.class)
    @Timeout(value = 3, unit = TimeUnit.MINUTES)
    void idleSocketsAndASlowWatcherHardlyDelayOtherClients(TestCluster cluster) {
        Workload writers = cluster.startWriters(2).awaitMore(500);
        TestNode leader = cluster.awaitLeader();
        MusterClient client = cluster.clientOf(leader);
        lookupMicros(client, 5_000);
        double[] baseline = new double[ROUNDS];
        double[] loaded = new double[ROUNDS];
        // The measurements alternate, so that other load on the host affects both.
        for (int round = 0; round < ROUNDS; round++) {
            baseline[round] = p99(client);
            try (SlowClients slowClients = SlowClients.at(leader)) {
                writers.awaitMore(500);
                loaded[round] = p99(client);
                assertThat(slowClients.sockets).hasSize(SOCKETS);
            }
        }
        LOG.info(
                "p99 of lookups: {} us, with {} idle sockets and a slow watcher {} us",
                median(baseline),
                SOCKETS,
                median(loaded));
        assertThat(median(loaded)).isLessThanOrEqualTo(1.5 * median(baseline));
    }

    private static double p99(MusterClient client) {
        long[] micros = lookupMicros(client, 1_000);
        Arrays.sort(micros);
        return micros[micros.length * 99 / 100];
    }

    private static double median(double[] values) {
        double[] sorted = values.clone();
        Arrays.sort(sorted);
        return sorted[sorted.length / 2];
    }

    private static long[] lookupMicros(MusterClient client, int count) {
        long[] micros = new long[count];
        for (int i = 0; i < count; i++) {
            long start = System.nanoTime();
            client.lookup("load-1");
            micros[i] = (System.nanoTime() - start) / 1_000;
        }
        return micros;
    }

    /** Connections without requests, and a stream with watches that never reads a response. */
    private static final class SlowClients implements AutoCloseable {
        final List<Socket> sockets = new ArrayList<>();
        private final RawNode watcher;

        private SlowClients(RawNode watcher) {
            this.watcher = watcher;
        }

        static SlowClients at(TestNode node) {
            SlowClients slowClients = new SlowClients(RawNode.at(node.endpoint()));
            try {
                for (int i = 0; i < SOCKETS; i++) {
                    slowClients.sockets.add(new Socket(InetAddress.getLoopbackAddress(), node.port()));
                }
            } catch (IOException e) {
                slowClients.close();
                throw new UncheckedIOException(e);
            }
            slowClients.watchWithoutReading();
            return slowClients;
        }

        private void watchWithoutReading() {
            var requests = watcher.watch().open(new ClientResponseObserver<WatchRequest, WatchResponse>() {
                @Override
                public void beforeStart(ClientCallStreamObserver<WatchRequest> stream) {
                    stream.disableAutoRequestWithInitial(0);
                }

                @Override
                public void onNext(WatchResponse response) {
                    throw new AssertionError("unrequested response: " + response);
                }

                @Override
                public void onError(Throwable failure) {
                    LOG.info("the server closed the stream of the slow watcher: {}", failure.toString());
                }

                @Override
                public void onCompleted() {
                    LOG.info("the server closed the stream of the slow watcher");
                }
            });
            requests.onNext(WatchRequest.newBuilder()
                    .setHello(WatchHello.newBuilder().setClientName("slow"))
                    .build());
            for (int watch = 1; watch <= SLOW_WATCHES; watch++) {
                requests.onNext(WatchRequest.newBuilder()
                        .setSubscribe(Subscribe.newBuilder().setWatch(watch).setService("load-" + watch % 16))
                        .build());
            }
        }

        @Override
        public void close() {
            watcher.close();
            for (Socket socket : sockets) {
                try {
                    socket.close();
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            }
        }
    }
}
