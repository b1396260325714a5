// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.testing;

import dev.muster.config.HostPort;
import dev.muster.core.Limits;
import dev.muster.internal.v1.FetchDigestsResponse;
import dev.muster.internal.v1.Genesis;
import dev.muster.internal.v1.IdentifyRequest;
import dev.muster.internal.v1.IdentifyResponse;
import dev.muster.internal.v1.ReportRequest;
import dev.muster.server.RegistryServices;
import dev.muster.server.health.NodeHealth;
import dev.muster.server.history.EventHistory;
import dev.muster.server.metrics.NodeMetrics;
import dev.muster.server.peer.PeerCalls;
import dev.muster.server.replica.Peer;
import dev.muster.server.replica.ReplicaException;
import dev.muster.server.replica.SingleReplica;
import dev.muster.server.rpc.RpcConfig;
import dev.muster.server.rpc.RpcServer;
import dev.muster.server.rpc.service.LocalNode;
import dev.muster.server.rpc.service.NodeInfo;
import dev.muster.server.rpc.service.PeerDirectory;
import dev.muster.server.tls.NodeTls;
import dev.muster.v1.Reason;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.random.RandomGenerator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An in-memory registry with one node, for tests of programs that use a registry. It runs in the process of the test,
 * listens on a free loopback port and behaves like a cluster. It loses its data when it is closed.
 *
 * <pre>{@code
 * try (MusterTestServer registry = MusterTestServer.start();
 *         MusterClient muster = MusterClient.connect(registry.endpoint())) {
 *     ...
 * }
 * }</pre>
 *
 * Thread-safe.
 */
public final class MusterTestServer implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(MusterTestServer.class);
    private static final String NODE = "test";
    private static final String GROUP = "registry";

    private final ExecutorService apply = Executors.newSingleThreadExecutor(runnable -> {
        Thread thread = new Thread(runnable, "muster-test-apply");
        thread.setDaemon(true);
        return thread;
    });
    private final PeerCalls calls = new PeerCalls(NodeTls.OFF);
    private final String endpoint;
    private final SingleReplica replica;
    private RpcServer rpc;
    private RegistryServices services;
    private boolean running = true;

    private MusterTestServer() {
        this.rpc = open(0);
        this.endpoint = "127.0.0.1:" + rpc.port();
        this.replica = SingleReplica.start(
                new Peer(NODE, NODE, endpoint, endpoint), genesis(), System::currentTimeMillis, apply);
        this.services = serve(replica, rpc, calls);
    }

    private static RpcServer open(int port) {
        return RpcServer.open(
                RpcConfig.at(new InetSocketAddress(InetAddress.getLoopbackAddress(), port)),
                new LocalNode(new NodeInfo(NODE, NODE, GROUP, "test"), new NodeHealth(), new NoPeers()),
                new NodeMetrics("test"),
                MusterTestServer::onTaskFailure);
    }

    private static RegistryServices serve(SingleReplica replica, RpcServer rpc, PeerCalls calls) {
        return RegistryServices.start(replica, rpc.services(), calls, EventHistory.Options.inMemory());
    }

    private static void onTaskFailure(String task, Throwable cause) {
        LOG.error("background task {} failed", task, cause);
    }

    /** Starts a registry. It is ready for clients when this method returns. */
    public static MusterTestServer start() {
        return new MusterTestServer();
    }

    private static Genesis genesis() {
        return Genesis.newBuilder()
                .setClusterId(UUID.randomUUID().toString())
                .setEpochId(RandomGenerator.getDefault().nextLong())
                .setEpochOrdinal(1)
                .setFeatureLevel(Limits.FEATURE_LEVEL)
                .setSettings(Limits.defaultSettings())
                .build();
    }

    /** The address for clients, as host:port. */
    public String endpoint() {
        return endpoint;
    }

    /**
     * Stops the registry, as if all nodes had failed. Clients lose their connections, and the data stays. Has no effect on a
     * stopped registry.
     */
    public synchronized void stop() {
        if (running) {
            running = false;
            rpc.stopAccepting();
            services.close();
            rpc.close();
        }
    }

    /**
     * Ends an outage that {@link #stop} began. The registry has the same address and the same data. Sessions have their full
     * time to live again. Has no effect on a running registry.
     *
     * @throws IllegalStateException if the registry is closed
     */
    public synchronized void restart() {
        if (apply.isShutdown()) {
            throw new IllegalStateException("the registry is closed (expected: restart() after stop())");
        }
        if (!running) {
            rpc = open(HostPort.parse(endpoint).port());
            services = serve(replica, rpc, calls);
            running = true;
        }
    }

    /** Stops the registry and discards its data. Further calls have no effect. */
    @Override
    public synchronized void close() {
        if (!apply.isShutdown()) {
            stop();
            calls.close();
            replica.close();
            apply.shutdown();
        }
    }

    /** Answers requests of other nodes; a test server has none. */
    private static final class NoPeers implements PeerDirectory {
        @Override
        public IdentifyResponse identify(IdentifyRequest request) {
            return IdentifyResponse.newBuilder()
                    .setNode(NODE)
                    .setStorageId(NODE)
                    .build();
        }

        @Override
        public CompletableFuture<Void> report(ReportRequest request) {
            return refuse("a test server accepts no reports of other nodes");
        }

        @Override
        public FetchDigestsResponse digests() {
            return FetchDigestsResponse.getDefaultInstance();
        }

        private static CompletableFuture<Void> refuse(String reason) {
            return CompletableFuture.failedFuture(ReplicaException.of(Reason.REASON_UNSUPPORTED, reason));
        }
    }
}
