// SPDX-License-Identifier: Apache-2.0
package dev.muster.testing.simulation.node;

import dev.muster.core.Limits;
import dev.muster.internal.v1.FetchDigestsResponse;
import dev.muster.internal.v1.IdentifyRequest;
import dev.muster.internal.v1.IdentifyResponse;
import dev.muster.internal.v1.ReportRequest;
import dev.muster.server.RegistryServices;
import dev.muster.server.health.NodeHealth;
import dev.muster.server.health.NodeReports;
import dev.muster.server.history.EventHistory;
import dev.muster.server.history.Retention;
import dev.muster.server.leadership.StepDownReason;
import dev.muster.server.metrics.NodeMetrics;
import dev.muster.server.peer.PeerCalls;
import dev.muster.server.raft.config.RaftGroupConfig;
import dev.muster.server.replica.Peer;
import dev.muster.server.rpc.RpcConfig;
import dev.muster.server.rpc.RpcServices;
import dev.muster.server.rpc.service.LocalNode;
import dev.muster.server.rpc.service.NodeInfo;
import dev.muster.server.rpc.service.PeerDirectory;
import dev.muster.testing.simulation.kernel.Host;
import dev.muster.testing.simulation.log.SimulatedLog;
import dev.muster.testing.simulation.log.SimulatedReplica;
import dev.muster.testing.simulation.network.SimulatedNetwork;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** One run of a node: what {@code MusterServer} composes, without data folder, health checks, HTTP and bridges. */
final class NodeProcess {
    /** Nobody reads the metrics of a simulation, and creating them takes longer than the rest of a start. */
    private static final NodeMetrics METRICS = new NodeMetrics("simulated");

    /** Without TLS, and with the default limits. The address is not used. */
    private static final RpcConfig CONFIG = RpcConfig.at(new InetSocketAddress(0));

    /** The time between the end of the streams and that of the process. */
    private static final Duration STOP_TIME = Duration.ofMillis(20);

    private final Host host;
    private final SimulatedReplica replica;
    private final HostPlatform platform;
    private final NodeHealth health = new NodeHealth();
    private final RpcServices rpc;

    private boolean serves;

    NodeProcess(Peer self, Host host, SimulatedNetwork network, SimulatedLog log) {
        this.host = host;
        this.replica = log.start(host);
        this.platform = new HostPlatform(host, network);
        NodeInfo info = new NodeInfo(self.node(), self.storageId(), RaftGroupConfig.GROUP, "simulated");
        this.rpc = new RpcServices(
                CONFIG, new LocalNode(info, health, new Directory(self, log.clusterId())), METRICS, platform, platform);
        network.listen(host, self.clientAddress(), rpc.methods());
        String clusterId = replica.state().clusterId();
        if (clusterId.isEmpty() || clusterId.equals(log.clusterId())) {
            serve();
        } else {
            // No client may read a restored state before the new epoch has begun.
            var _ = replica.awaitRevision(1).thenRun(() -> platform.executor().execute(this::serve));
        }
    }

    Host host() {
        return host;
    }

    SimulatedReplica replica() {
        return replica;
    }

    boolean isReady() {
        return serves && host.isRunning() && health.notReady(replica).isEmpty();
    }

    /** Transfers the leadership, sends the clients to other nodes, and ends. */
    void stop() {
        host.execute(() -> {
            var _ = replica.transferLeadership("", StepDownReason.SHUTDOWN)
                    .whenComplete((transferred, failure) -> host.execute(this::endStreams));
        });
    }

    private void endStreams() {
        rpc.stopServing();
        rpc.endStreams();
        platform.schedule(STOP_TIME, host::kill);
    }

    private void serve() {
        PeerCalls calls = new PeerCalls(platform);
        EventHistory.Options events = new EventHistory.Options(
                Optional.empty(),
                Retention.DEFAULT,
                calls,
                report -> host.scheduler().trace(host.name(), "reports: " + report));
        var _ = RegistryServices.start(replica, rpc, calls, events);
        serves = true;
    }

    private final class Directory implements PeerDirectory {
        private final Peer self;
        private final String clusterId;

        private Directory(Peer self, String clusterId) {
            this.self = self;
            this.clusterId = clusterId;
        }

        @Override
        public IdentifyResponse identify(IdentifyRequest request) {
            return IdentifyResponse.newBuilder()
                    .setNode(self.node())
                    .setStorageId(self.storageId())
                    .setClusterId(clusterId)
                    .setLeads(replica.leadership().leads())
                    .setSupportedFeatureLevel(Limits.FEATURE_LEVEL)
                    .setFeatureLevel(replica.state().featureLevel())
                    .build();
        }

        @Override
        public CompletableFuture<Void> report(ReportRequest request) {
            return NodeReports.submit(replica, request.getNode(), request.getText());
        }

        @Override
        public FetchDigestsResponse digests() {
            return FetchDigestsResponse.newBuilder()
                    .setNode(self.node())
                    .setStorageId(self.storageId())
                    .setClusterId(clusterId)
                    .build();
        }
    }
}
