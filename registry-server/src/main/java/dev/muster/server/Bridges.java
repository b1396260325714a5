// SPDX-License-Identifier: Apache-2.0
package dev.muster.server;

import dev.muster.bridge.ChangeNotifier;
import dev.muster.bridge.FaultBarrier;
import dev.muster.bridge.HttpBridge;
import dev.muster.bridge.consul.ConsulBridge;
import dev.muster.bridge.consul.agent.AgentBridge;
import dev.muster.bridge.dns.DnsPort;
import dev.muster.bridge.dns.Zones;
import dev.muster.bridge.eureka.EurekaBridge;
import dev.muster.bridge.xds.DiscoveryService;
import dev.muster.config.HostPort;
import dev.muster.core.RegistryState;
import dev.muster.memory.BoundedCache;
import dev.muster.memory.MemoryBudget;
import dev.muster.server.config.ServerConfig;
import dev.muster.server.replica.Replica;
import dev.muster.server.replica.ReplicaListener;
import dev.muster.server.replica.Statuses;
import dev.muster.server.rpc.BridgeCallerFactory;
import dev.muster.server.rpc.FileDescriptorShare;
import dev.muster.server.rpc.RpcServer;
import dev.muster.server.rpc.access.LocalCaller;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The bridges (compatibility APIs for Eureka, Consul, DNS and xDS) that the configuration of a node enables. The node also works
 * without them, so a port that cannot be opened is only a warning. Thread-safe.
 */
final class Bridges implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Bridges.class);

    private final ChangeNotifier changes = new ChangeNotifier();
    private final List<HttpBridge> http;
    private final Optional<DnsPort> dns;
    private final Optional<DiscoveryService> xds;
    private final List<String> warnings = new ArrayList<>();

    private Bridges(ServerConfig config, RpcServer rpc, BridgeCallerFactory clients) {
        MemoryBudget budget = rpc.services().budget();
        List<HttpBridge> selected = new ArrayList<>();
        if (config.bridges().eureka()) {
            selected.add(new EurekaBridge(budget.cache()));
        }
        if (config.bridges().consul()) {
            String datacenter = config.bridges().consulDatacenter();
            ConsulBridge reads = new ConsulBridge(datacenter, changes, budget.cache());
            // The first bridge that covers a path gets the request.
            selected.add(new AgentBridge(
                    new AgentBridge.Options(config.bridges().consulRegistration(), datacenter, config.advertise()),
                    reads));
            selected.add(reads);
        }
        this.http = List.copyOf(selected);
        this.xds = config.bridges().xds()
                ? Optional.of(new DiscoveryService(clients::currentCaller, Statuses::of, budget))
                : Optional.empty();
        xds.ifPresent(rpc::add);
        this.dns = config.bridges().dns() ? openDns(config, clients, budget.cache()) : Optional.empty();
    }

    /** Adds the bridges to the client port, and opens the ports that they have themselves. */
    static Bridges open(ServerConfig config, RpcServer rpc, BridgeCallerFactory clients) {
        return new Bridges(config, rpc, clients);
    }

    private Optional<DnsPort> openDns(ServerConfig config, BridgeCallerFactory clients, BoundedCache cache) {
        HostPort address = config.listenDns();
        try {
            DnsPort port = DnsPort.open(
                    new InetSocketAddress(address.host(), address.port()),
                    new Zones(
                            config.bridges().dnsZones(), config.bridges().consulDatacenter(), System::nanoTime, cache),
                    FileDescriptorShare.DNS_PORT::maxConnections,
                    client -> clients.client(new LocalCaller(client, "", null, null)));
            LOG.info("the DNS port is open at {}", address);
            return Optional.of(port);
        } catch (IOException e) {
            String warning = "the DNS port " + address + " cannot be opened: " + e.getMessage()
                    + "; end the program that uses it, or change the settings dns and dns.listen";
            warnings.add(warning);
            LOG.warn(warning);
            return Optional.empty();
        }
    }

    /** The bridges for the HTTP port. */
    List<HttpBridge> http() {
        return http;
    }

    /** Warnings for the operator: one sentence for each port that could not be opened. */
    List<String> warnings() {
        return List.copyOf(warnings);
    }

    /** Subscribes the bridges to the changes of this replica, so that they can notify waiting clients. */
    void follow(Replica replica) {
        if (!http.isEmpty()) {
            follow(replica, changes::onChange);
        }
        xds.ifPresent(service -> follow(replica, service::onChange));
    }

    /**
     * Runs {@code onChange} after each applied change, and catches its exceptions. They must not propagate, because
     * {@code onChange} runs on the thread that applies the log, where any failure would end the node.
     */
    static void follow(Replica replica, Runnable onChange) {
        FaultBarrier faults = new FaultBarrier();
        replica.addListener(new ReplicaListener() {
            @Override
            public void onApplied(RegistryState state) {
                faults.contain(onChange);
            }
        });
    }

    @Override
    public void close() {
        dns.ifPresent(DnsPort::close);
    }
}
