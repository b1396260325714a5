// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.health;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.muster.server.RegistryServices;
import dev.muster.server.history.EventHistory;
import dev.muster.server.metrics.LinkFault;
import dev.muster.server.metrics.NodeMetrics;
import dev.muster.server.peer.PeerCalls;
import dev.muster.server.raft.gossip.RaftPortPinger;
import dev.muster.server.raft.transport.PeerConnector;
import dev.muster.server.raft.transport.PeerSecurity;
import dev.muster.server.raft.transport.PeerServer;
import dev.muster.server.raft.transport.PingRequestType;
import dev.muster.server.replica.Peer;
import dev.muster.server.replica.Replica;
import dev.muster.server.replica.Replicas;
import dev.muster.server.replica.ScriptedReplica;
import dev.muster.server.rpc.RpcConfig;
import dev.muster.server.rpc.RpcServer;
import dev.muster.server.rpc.service.LocalNode;
import dev.muster.server.rpc.service.NodeInfo;
import dev.muster.server.rpc.service.PeerDirectory;
import dev.muster.server.tls.NodeTls;
import dev.muster.v1.StatusResponse;
import dev.muster.v1.UnreachablePort;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The leader {@code node-1} monitors node {@code n2} over real ports. */
final class PeerMonitorTest {
    private final Replica other = Replicas.inline();
    private final ScriptedReplica leader = new ScriptedReplica(Replicas.inline());
    private final PeerCalls calls = new PeerCalls(NodeTls.OFF);
    private final List<String> reports = new ArrayList<>();
    private final RaftPortPinger raftPorts = new RaftPortPinger(new PeerConnector(PeerSecurity.PLAINTEXT));
    private final AtomicReference<CompletableFuture<?>> largePing =
            new AtomicReference<>(CompletableFuture.completedFuture(true));
    private final PeerMonitor monitor = new PeerMonitor(
            leader, calls::status, peer -> raftPorts.ping(peer.raftAddress()), peer -> largePing.get(), reports::add);
    private final RpcServer clientPort = RpcServer.open(
            RpcConfig.at(loopback(0)),
            new LocalNode(new NodeInfo("n2", "disk-2", "group-1", "1.0-test"), new NodeHealth(), (PeerDirectory)
                    Proxy.newProxyInstance(
                            PeerDirectory.class.getClassLoader(),
                            new Class<?>[] {PeerDirectory.class},
                            (proxy, method, arguments) -> {
                                throw new UnsupportedOperationException(method.getName());
                            })),
            new NodeMetrics("1.0-test"),
            (task, cause) -> {});
    private final RegistryServices services =
            RegistryServices.start(other, clientPort.services(), calls, EventHistory.Options.inMemory());
    private PeerServer raftPort = raftPort(0);
    private String raftAddress = "";

    @BeforeEach
    void join() throws IOException {
        raftPort.start();
        raftAddress = "127.0.0.1:" + raftPort.address().getPort();
        leader.members(List.of(
                leader.members().get(0), new Peer("n2", "disk-2", raftAddress, "127.0.0.1:" + clientPort.port())));
    }

    @AfterEach
    void close() throws IOException {
        raftPorts.close();
        services.close();
        calls.close();
        clientPort.close();
        raftPort.close();
    }

    @Test
    void raftPortThatDoesNotAnswerAlthoughTheNodeDoesIsReportedAndSoIsItsEnd() throws IOException {
        raftPort.close();
        awaitReport("LINK_DOWN: node-1 has not reached n2 at " + raftAddress + " (Raft) for 5 s: Connection refused");
        assertThat(monitor.unreachable())
                .containsExactly(UnreachablePort.newBuilder()
                        .setNode("n2")
                        .setAddress(raftAddress)
                        .setRaft(true)
                        .build());

        raftPort = raftPort(Integer.parseInt(raftAddress.substring(raftAddress.indexOf(':') + 1)));
        raftPort.start();
        awaitReport("LINK_DOWN is over: node-1 reaches n2 at " + raftAddress + " (Raft) again");
        assertThat(monitor.unreachable()).isEmpty();
        assertThat(reports).filteredOn(report -> report.startsWith("LINK_")).hasSize(2);
    }

    @Test
    void linkThatDropsOnlyLargePacketsIsReportedWithItsCause() {
        largePing.set(CompletableFuture.failedFuture(new IOException("Read timed out")));

        awaitReport("LINK_MTU: the MTU is probably wrong: small packets of node-1 reach n2 at " + raftAddress);
        assertThat(monitor.unreachable())
                .extracting(UnreachablePort::getAddress)
                .containsExactly(raftAddress);
        assertThat(monitor.linkFaults()).containsExactly(new LinkFault("n2", LinkFault.Traffic.LARGE_PACKETS));
        assertThat(monitor.urgentWarnings()).singleElement().asString().contains("MTU");

        largePing.set(CompletableFuture.completedFuture(true));
        awaitReport("LINK_MTU is over");
        assertThat(monitor.linkFaults()).isEmpty();
    }

    @Test
    void wrongMtuIsNamedAlthoughItAlsoBlocksTheClientPort() {
        clientPort.close();
        largePing.set(CompletableFuture.failedFuture(new IOException("Read timed out")));

        awaitReport("LINK_MTU: ");
        assertThat(monitor.urgentWarnings()).singleElement().asString().contains("; compare the MTU of both hosts");
    }

    @Test
    void cutLinkNamesBothPorts() throws IOException {
        clientPort.close();
        awaitReport("HOST_GREY: node n2 has not answered");
        assertThat(monitor.linkFaults()).containsExactly(new LinkFault("n2", LinkFault.Traffic.CLIENT_PORT));

        raftPort.close();

        await().pollInSameThread().untilAsserted(() -> {
            monitor.run();
            assertThat(monitor.unreachable())
                    .extracting(UnreachablePort::getRaft)
                    .containsExactly(false, true);
            assertThat(monitor.linkFaults()).isEmpty();
        });
    }

    @Test
    void nodeThatIsDownIsReportedOnce() throws IOException {
        String address = "127.0.0.1:" + clientPort.port();
        raftPort.close();
        clientPort.close();
        awaitReport("HOST_GREY: node n2 has not answered at " + address);
        for (int i = 0; i < 2 * HealthCheck.THRESHOLD; i++) {
            monitor.run();
        }
        assertThat(reports).hasSize(1);
        assertThat(reports.get(0)).doesNotContain("Exception", "REASON_", "\n");
    }

    @Test
    void healthInPingsReplacesStatusCallsUntilAnotherCallFails() {
        raftPort.answerPings(
                PingRequestType.HEALTH,
                content -> StatusResponse.newBuilder()
                        .setNode("n2")
                        .setReady(true)
                        .setDiskMillis(7)
                        .setHeapBytes(1234)
                        .setAppliedIndex(leader.progress().commitIndex())
                        .build()
                        .toByteArray());
        AtomicInteger questions = new AtomicInteger();
        var answer = new AtomicReference<>(CompletableFuture.completedFuture(StatusResponse.getDefaultInstance()));
        PeerMonitor quiet = new PeerMonitor(
                leader,
                address -> answer.get().whenComplete((status, failure) -> questions.incrementAndGet()),
                peer -> CompletableFuture.completedFuture(
                        raftPorts.ping(peer.raftAddress()).join()),
                peer -> largePing.get(),
                reports::add);

        for (int i = 0; i < HealthCheck.THRESHOLD + PeerMonitor.STATUS_INTERVAL; i++) {
            write(leader);
            quiet.run();
        }

        assertThat(questions).hasValue(HealthCheck.THRESHOLD + 1);
        assertThat(quiet.diskMillis()).containsEntry("n2", 7);
        assertThat(quiet.heapBytes()).containsExactly(1234L);
        assertThat(reports).isEmpty();

        answer.set(CompletableFuture.failedFuture(new IOException("refused")));
        quiet.onCallFailed(leader.members().get(1));
        for (int i = 0; i <= HealthCheck.THRESHOLD; i++) {
            quiet.run();
        }

        assertThat(reports).singleElement().asString().startsWith("HOST_GREY: node n2 has not answered");
    }

    @Test
    void logThatDoesNotAdvanceIsReportedAndSoIsItsEnd() {
        await("the stalled log of n2 is reported").pollInSameThread().until(() -> {
            write(leader);
            monitor.run();
            return reports.stream().anyMatch(report -> report.startsWith("LOG_STALLED: "));
        });
        assertThat(reports.get(reports.size() - 1))
                .startsWith("LOG_STALLED: the log of node n2 has not advanced for 5 s: it has applied log entry 1 of ");
        assertThat(monitor.warnings()).hasSize(1);

        while (other.progress().appliedIndex() < leader.progress().commitIndex()) {
            write(other);
        }
        awaitReport("LOG_STALLED is over: the log of node n2 advances");
        assertThat(monitor.warnings()).isEmpty();
    }

    private void awaitReport(String beginning) {
        await(beginning).pollInSameThread().pollInterval(Duration.ofMillis(20)).until(() -> {
            monitor.run();
            return reports.stream().anyMatch(report -> report.startsWith(beginning));
        });
    }

    private static void write(Replica replica) {
        NodeReports.submit(replica, "n1", "an entry").join();
    }

    private static PeerServer raftPort(int port) {
        return new PeerServer(loopback(port), PeerSecurity.PLAINTEXT, ping -> {
            throw new IOException("this server accepts no requests");
        });
    }

    private static InetSocketAddress loopback(int port) {
        return new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
    }
}
