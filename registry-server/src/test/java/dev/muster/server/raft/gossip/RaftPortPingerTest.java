// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.raft.gossip;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.muster.server.raft.Fake;
import dev.muster.server.raft.election.ElectionTurns;
import dev.muster.server.raft.log.EntryVerifier;
import dev.muster.server.raft.preflight.VoteStore;
import dev.muster.server.raft.rpc.FollowerReadiness;
import dev.muster.server.raft.rpc.LogDivergence;
import dev.muster.server.raft.rpc.PeerRequests;
import dev.muster.server.raft.snapshot.SnapshotReceiver;
import dev.muster.server.raft.snapshot.SnapshotStore;
import dev.muster.server.raft.timeout.FailoverTimings;
import dev.muster.server.raft.transport.PeerConnector;
import dev.muster.server.raft.transport.PeerSecurity;
import dev.muster.server.raft.transport.PeerServer;
import dev.muster.server.raft.transport.PingRequestType;
import dev.muster.server.storage.DataFolder;
import dev.muster.v1.StatusResponse;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Random;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class RaftPortPingerTest {
    @TempDir
    private Path folder;

    @Test
    void pingWithoutAThreadFailsItsFutureAndNotItsCaller() {
        RaftPortPinger ports = new RaftPortPinger(new PeerConnector(PeerSecurity.PLAINTEXT));
        ports.close();
        assertThat(ports.ping("127.0.0.1:1")).isCompletedExceptionally();
    }

    /** Release 0.1.0 answers pings, too, although it does not send any. */
    @Test
    void nodeAnswersAPingAndAClosedPortRefusesIt() throws IOException {
        try (RaftPortPinger ports = new RaftPortPinger(new PeerConnector(PeerSecurity.PLAINTEXT))) {
            String address;
            try (DataFolder data = DataFolder.open(folder.resolve("data"), "n1", "test", new Random(1));
                    PeerServer server = new PeerServer(
                            new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                            PeerSecurity.PLAINTEXT,
                            new PeerRequests(
                                    (RaftServer) Fake.of(Map.of(), RaftServer.class),
                                    new VoteStore(folder.resolve("none"), folder, (cause, message, why) -> {}),
                                    new FailoverTimings(System::nanoTime),
                                    new FollowerReadiness(
                                            () -> Duration.ofSeconds(1),
                                            () -> TermIndex.INITIAL_VALUE,
                                            System::nanoTime),
                                    new SnapshotReceiver(new SnapshotStore(data), (cause, message, why) -> {}),
                                    new LogDivergence(data, (cause, message, why) -> {}),
                                    new EntryVerifier(),
                                    new ElectionTurns(Duration.ZERO, System::nanoTime)))) {
                server.start();
                address = "127.0.0.1:" + server.address().getPort();
                assertThat(ports.connectAndPing(address).join().health()).isEmpty();
                StatusResponse health =
                        StatusResponse.newBuilder().setDiskMillis(3).build();
                server.answerPings(PingRequestType.HEALTH, content -> health.toByteArray());
                assertThat(ports.ping(address).join().health()).contains(health);
            }
            // A ping that is sent before the pinger has noticed the end of its connection fails in another way.
            await().untilAsserted(
                            () -> assertThatThrownBy(() -> ports.ping(address).join())
                                    .hasRootCauseInstanceOf(ConnectException.class));
        }
    }
}
