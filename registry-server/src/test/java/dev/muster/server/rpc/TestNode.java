// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.rpc;

import dev.muster.internal.v1.FetchDigestsResponse;
import dev.muster.internal.v1.IdentifyRequest;
import dev.muster.internal.v1.IdentifyResponse;
import dev.muster.internal.v1.ReportRequest;
import dev.muster.server.Hang;
import dev.muster.server.RegistryServices;
import dev.muster.server.health.NodeHealth;
import dev.muster.server.history.EventHistory;
import dev.muster.server.metrics.NodeMetrics;
import dev.muster.server.peer.PeerCalls;
import dev.muster.server.replica.Peer;
import dev.muster.server.replica.Replica;
import dev.muster.server.replica.Replicas;
import dev.muster.server.replica.SingleReplica;
import dev.muster.server.rpc.service.LocalNode;
import dev.muster.server.rpc.service.NodeInfo;
import dev.muster.server.rpc.service.PeerDirectory;
import dev.muster.server.tls.NodeTls;
import dev.muster.v1.ClusterGrpc;
import dev.muster.v1.LeasesGrpc;
import dev.muster.v1.RegistryGrpc;
import io.grpc.BindableService;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;

/** A node at a real loopback port, with a channel to it. */
public final class TestNode implements AutoCloseable {
    final List<Throwable> failures = new CopyOnWriteArrayList<>();
    final NodeHealth health = new NodeHealth();
    final NodeMetrics metrics = new NodeMetrics("1.0-test");
    public final RpcServer server;
    public final Replica replica;
    public final ManagedChannel channel;
    private final PeerCalls calls = new PeerCalls(NodeTls.OFF);
    private final RegistryServices services;
    /** Applies the log of a leader that stands alone. */
    final ThreadPoolExecutor applying;

    private TestNode(String name, Function<RpcServer, Replica> replica, ThreadPoolExecutor applying, RpcConfig config) {
        this.applying = applying;
        NodeInfo info = new NodeInfo(name, "disk-" + name, "group-1", "1.0-test");
        this.server = RpcServer.open(
                config, new LocalNode(info, health, new Peers(name)), metrics, (task, cause) -> failures.add(cause));
        this.replica = replica.apply(server);
        this.services = RegistryServices.start(this.replica, server.services(), calls, EventHistory.Options.inMemory());
        this.channel = connect();
    }

    /** A leader that stands alone. */
    public static TestNode leader() {
        return leader(config());
    }

    public static TestNode leader(RpcConfig config) {
        return leader(config, rpc -> {});
    }

    /** {@code beforeServing} gets the port when it is open. */
    static TestNode leader(RpcConfig config, Consumer<RpcServer> beforeServing) {
        ThreadPoolExecutor applying = oneThread();
        return new TestNode(
                "node-1",
                rpc -> {
                    beforeServing.accept(rpc);
                    return Replicas.start(
                            new Peer("node-1", "disk-1", "127.0.0.1:1", "127.0.0.1:" + rpc.port()), s -> s, applying);
                },
                applying,
                config);
    }

    /** A node with any replica. */
    static TestNode of(Replica replica) {
        return new TestNode(replica.node(), rpc -> replica, oneThread(), config());
    }

    /** The configuration of a port that the system selects. */
    public static RpcConfig config() {
        return RpcConfig.at(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
    }

    private static ThreadPoolExecutor oneThread() {
        return new ThreadPoolExecutor(1, 1, 0, TimeUnit.SECONDS, new LinkedBlockingQueue<>());
    }

    public String address() {
        return "127.0.0.1:" + server.port();
    }

    SingleReplica single() {
        return (SingleReplica) replica;
    }

    /** A further connection. */
    ManagedChannel connect() {
        return NettyChannelBuilder.forTarget(address())
                .usePlaintext()
                .maxInboundMessageSize(64 * 1024 * 1024)
                .build();
    }

    RegistryGrpc.RegistryBlockingStub registry() {
        return RegistryGrpc.newBlockingStub(channel).withDeadlineAfter(Hang.SECONDS, TimeUnit.SECONDS);
    }

    LeasesGrpc.LeasesBlockingStub leases() {
        return LeasesGrpc.newBlockingStub(channel).withDeadlineAfter(Hang.SECONDS, TimeUnit.SECONDS);
    }

    ClusterGrpc.ClusterBlockingStub cluster() {
        return ClusterGrpc.newBlockingStub(channel).withDeadlineAfter(Hang.SECONDS, TimeUnit.SECONDS);
    }

    /** Adds a service that runs on the threads of the connections. */
    public void add(BindableService service) {
        server.services().addUnprotected(service);
    }

    @Override
    public void close() {
        channel.shutdownNow();
        server.stopAccepting();
        services.close();
        calls.close();
        server.close();
        replica.close();
        applying.shutdown();
    }

    /** Answers whoever asks. */
    record Peers(String name) implements PeerDirectory {
        @Override
        public IdentifyResponse identify(IdentifyRequest request) {
            return IdentifyResponse.newBuilder().setNode(name).build();
        }

        @Override
        public CompletableFuture<Void> report(ReportRequest request) {
            return CompletableFuture.completedFuture(null);
        }

        @Override
        public FetchDigestsResponse digests() {
            return FetchDigestsResponse.newBuilder().setNode(name).build();
        }
    }
}
