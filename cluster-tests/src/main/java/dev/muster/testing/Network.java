// SPDX-License-Identifier: Apache-2.0
package dev.muster.testing;

import dev.muster.testing.TcpProxy.Direction;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;

/**
 * The network of a cluster, with a {@link TcpProxy} in front of each port. Nodes and clients know only the addresses of
 * the proxies. Requires that all addresses in 127/8 belong to the host, as on Linux. A partition
 * also requires nodes that are processes, see {@link ConnectionOwners}. Thread-safe.
 */
public final class Network implements AutoCloseable {
    /** The address of the proxies. The nodes listen on the same ports of 127.0.0.1. */
    static final String HOST = "127.0.0.2";

    private static final int LOSS_INTERVAL = 5;
    private static final Duration RETRANSMISSION_TIME = Duration.ofMillis(200);

    private final TestCluster cluster;
    private final Map<TestNode, TcpProxy> clientPorts = new LinkedHashMap<>();
    private final Map<TestNode, TcpProxy> raftPorts = new LinkedHashMap<>();

    Network(TestCluster cluster) {
        this.cluster = cluster;
        List<TestNode> nodes = cluster.nodes();
        for (TestNode node : nodes) {
            clientPorts.put(node, createProxy(node.port(), nodes));
            raftPorts.put(node, createProxy(node.port() + 1, nodes));
        }
    }

    /** Returns the proxy of a node's client port. */
    public TcpProxy clientPort(TestNode node) {
        return find(clientPorts, node);
    }

    /** Returns the proxy of a node's Raft port. */
    public TcpProxy raftPort(TestNode node) {
        return find(raftPorts, node);
    }

    /** Returns the proxies of all client ports. */
    public List<TcpProxy> clientPorts() {
        return List.copyOf(clientPorts.values());
    }

    /** Returns the addresses of the client proxies, each {@code host:port}. */
    public String[] endpoints() {
        return clientPorts.values().stream().map(TcpProxy::endpoint).toArray(String[]::new);
    }

    /** Partitions a node from all other nodes in both directions. Clients still reach it. */
    public void isolate(TestNode node) {
        preparePartition();
        for (TestNode other : clientPorts.keySet()) {
            if (other != node) {
                partition(node, other);
                partition(other, node);
            }
        }
    }

    /** Makes the host of a node vanish for nodes and clients: it sends nothing, and completes no TCP handshake. */
    public void silence(TestNode node) {
        isolate(node);
        raftPort(node).silence();
        clientPort(node).silence();
    }

    /** Makes both ports of a node refuse new connections, as they do without a proxy when its process has exited. */
    public void refuse(TestNode node) {
        raftPort(node).refuse();
        clientPort(node).refuse();
    }

    /** Blocks the client port of a node for everybody but the node itself, as a firewall does. */
    public void blockClientPort(TestNode node) {
        cutClients(node);
        clientPorts.keySet().stream()
                .filter(other -> other != node)
                .forEach(other -> clientPort(node).dropDataOf(other.name()));
    }

    /** Partitions two nodes from each other in both directions. Clients and other nodes still reach both. */
    public void cut(TestNode one, TestNode other) {
        preparePartition();
        partition(one, other);
        partition(other, one);
    }

    /** Partitions a node from the clients that use the proxies. The other nodes still reach it. */
    public void cutClients(TestNode node) {
        preparePartition();
        clientPort(node).dropDataOf(ConnectionOwners.NO_NODE);
    }

    /**
     * Partitions the nodes so that each one reaches only its two neighbours in a ring. In a cluster of five nodes, each
     * node still reaches a majority.
     */
    public void ring() {
        preparePartition();
        List<TestNode> nodes = List.copyOf(clientPorts.keySet());
        for (int i = 0; i < nodes.size(); i++) {
            for (int j = 0; j < nodes.size(); j++) {
                int steps = Math.floorMod(i - j, nodes.size());
                if (steps > 1 && steps < nodes.size() - 1) {
                    partition(nodes.get(i), nodes.get(j));
                }
            }
        }
    }

    /**
     * Simulates the loss of one in five packets between the nodes. TCP hides the loss: all later data waits for the
     * retransmission, which takes 200 ms, the minimum on Linux.
     */
    public void losePackets() {
        for (TcpProxy proxy : raftPorts.values()) {
            for (Direction direction : Direction.values()) {
                proxy.delayEach(LOSS_INTERVAL, direction, RETRANSMISSION_TIME);
            }
        }
    }

    /** Returns the number of delayed chunks between the nodes. */
    public long delayedChunks() {
        return raftPorts.values().stream()
                .mapToLong(proxy -> proxy.delayedChunks(Direction.REQUESTS) + proxy.delayedChunks(Direction.REPLIES))
                .sum();
    }

    /** Returns the number of dropped bytes on all connections. */
    public long droppedBytes() {
        return all().stream()
                .mapToLong(proxy -> proxy.droppedBytes(Direction.REQUESTS) + proxy.droppedBytes(Direction.REPLIES))
                .sum();
    }

    /** Returns the number of dropped bytes on client connections in this direction. */
    public long droppedClientBytes(Direction direction) {
        return clientPorts.values().stream()
                .mapToLong(proxy -> proxy.droppedBytes(direction))
                .sum();
    }

    /** Ends all faults. */
    public void heal() {
        all().forEach(TcpProxy::heal);
    }

    @Override
    public void close() {
        all().forEach(TcpProxy::close);
    }

    /** Drops all data on connections from one node to the other. */
    private void partition(TestNode from, TestNode to) {
        clientPort(to).dropDataOf(from.name());
        raftPort(to).dropDataOf(from.name());
    }

    /** Without this, a partition would begin with a pause of all connections, which can outlast a short fault. */
    private void preparePartition() {
        cluster.requireProcesses("a partition");
        all().forEach(TcpProxy::identifyCallers);
    }

    private List<TcpProxy> all() {
        List<TcpProxy> all = new ArrayList<>(clientPorts.values());
        all.addAll(raftPorts.values());
        return all;
    }

    private static TcpProxy createProxy(int port, List<TestNode> nodes) {
        return TcpProxy.create(new InetSocketAddress(HOST, port), port, new ConnectionOwners(nodes));
    }

    private static TcpProxy find(Map<TestNode, TcpProxy> proxies, TestNode node) {
        TcpProxy proxy = proxies.get(node);
        if (proxy == null) {
            throw new NoSuchElementException("proxy of " + node + " (it has: " + proxies.keySet() + ")");
        }
        return proxy;
    }
}
