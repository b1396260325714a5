// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.http;

import dev.muster.bridge.HttpBridge;
import dev.muster.config.HostPort;
import dev.muster.memory.MemoryBudget;
import dev.muster.server.config.ServerConfig;
import dev.muster.server.metrics.MetricsPage;
import dev.muster.server.metrics.Probes;
import dev.muster.server.peer.PeerCalls;
import dev.muster.server.rpc.BridgeCallerFactory;
import dev.muster.server.rpc.FileDescriptorShare;
import dev.muster.server.rpc.RpcServer;
import dev.muster.server.tls.NodeTls;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The HTTP ports that the configuration of a node asks for. The node also works without them, so a port that cannot be opened
 * is only a warning. Not thread-safe.
 */
public final class HttpPorts implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(HttpPorts.class);
    private static final int MONITORING_BYTES = 16 * 1024 * 1024;

    private final List<HttpPort> ports = new ArrayList<>();
    private final List<String> warnings = new ArrayList<>();

    private HttpPorts() {}

    /**
     * Opens the ports.
     *
     * @param rpc the client port, which executes the calls of the API
     * @param calls calls other nodes
     * @param bridges answer requests of {@code clients} for paths that are not in the API
     */
    public static HttpPorts open(
            ServerConfig config,
            NodeTls tls,
            RpcServer rpc,
            PeerCalls calls,
            MetricsPage metrics,
            Probes probes,
            List<HttpBridge> bridges,
            BridgeCallerFactory clients) {
        HttpPorts ports = new HttpPorts();
        List<String> hosts = Stream.of(
                        Stream.of(config.listen().host(), config.advertise()),
                        config.peers().stream().map(peer -> peer.client().host()),
                        config.http().hosts().stream())
                .flatMap(names -> names)
                .toList();
        if (config.http().enabled()) {
            Router all = HttpRoutes.all(
                    rpc.localCalls(),
                    rpc.version(),
                    calls::status,
                    metrics,
                    rpc.services().metrics()::census,
                    probes,
                    clients,
                    new BridgeRoutes(bridges, clients));
            ports.open(
                    config.listenHttp(),
                    FileDescriptorShare.HTTP_PORT,
                    rpc.services().budget(),
                    tls,
                    hosts,
                    all);
        }
        config.http()
                .monitoring()
                .ifPresent(address -> ports.open(
                        address,
                        FileDescriptorShare.MONITORING_PORT,
                        monitoringBudget(),
                        NodeTls.OFF,
                        hosts,
                        HttpRoutes.monitoring(metrics, probes)));
        return ports;
    }

    /** Opens only the monitoring port, if there is one, with only the probes. For a node that cannot start yet. */
    public static HttpPorts openProbes(ServerConfig config, Probes probes) {
        HttpPorts ports = new HttpPorts();
        Router router = new Router(MonitoringRoutes.probes(probes), Router.NOT_FOUND);
        config.http()
                .monitoring()
                .ifPresent(address -> ports.open(
                        address,
                        FileDescriptorShare.MONITORING_PORT,
                        monitoringBudget(),
                        NodeTls.OFF,
                        List.of(),
                        router));
        return ports;
    }

    /**
     * Returns a separate budget for the monitoring port. Probes have to pass even while clients use all of the node's budget, because a
     * failed probe makes the platform restart the node.
     */
    private static MemoryBudget monitoringBudget() {
        return new MemoryBudget(MONITORING_BYTES, System::nanoTime);
    }

    private void open(
            HostPort address,
            FileDescriptorShare share,
            MemoryBudget budget,
            NodeTls tls,
            Collection<String> hosts,
            Router router) {
        try {
            HttpPort port = HttpPort.open(
                    new InetSocketAddress(address.host(), address.port()), share, budget, tls, hosts, router);
            ports.add(port);
            LOG.info("an HTTP port is open at {}", new HostPort(address.host(), port.port()));
        } catch (IOException e) {
            String warning = "the HTTP port " + address + " cannot be opened: " + e.getMessage()
                    + "; end the program that uses it, or change the settings http and http.monitoring";
            warnings.add(warning);
            LOG.warn(warning);
        }
    }

    /** Warnings for the operator: one sentence for each port that could not be opened. */
    public List<String> warnings() {
        return List.copyOf(warnings);
    }

    /** Accepts no further connections. */
    @Override
    public void close() {
        ports.forEach(HttpPort::close);
    }
}
