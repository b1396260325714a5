// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests.lease;

import dev.muster.testing.TestCluster;
import dev.muster.tests.RawNode;
import dev.muster.v1.Endpoint;
import dev.muster.v1.GrantLeaseRequest;
import dev.muster.v1.Instance;
import dev.muster.v1.InstanceKey;
import dev.muster.v1.KeepAliveRequest;
import dev.muster.v1.RegisterRequest;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The instances {@code i0}, {@code i1}, ... of a service. Each has a lease, which is renewed only on request. Not thread-safe. */
final class Fleet implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Fleet.class);
    private static final long KEEP_ALIVE_MILLIS = 500;

    private final RawNode node;
    private final Map<String, Long> leases = new HashMap<>();
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();

    private Fleet(RawNode node) {
        this.node = node;
    }

    /** Registers the instances at the leader. The fleet is closed with the cluster. */
    static Fleet register(TestCluster cluster, String service, int instances, Duration ttl) {
        Fleet fleet = cluster.closedWithCluster(
                new Fleet(RawNode.at(cluster.awaitLeader().endpoint())));
        for (int i = 0; i < instances; i++) {
            fleet.register(service, "i" + i, ttl);
        }
        return fleet;
    }

    /** Renews the leases of these instances from now on. */
    void keepAlive(List<String> ids) {
        KeepAliveRequest request = KeepAliveRequest.newBuilder()
                .addAllLeases(ids.stream().map(leases::get).toList())
                .build();
        var _ = timer.scheduleAtFixedRate(() -> send(request), 0, KEEP_ALIVE_MILLIS, TimeUnit.MILLISECONDS);
    }

    @Override
    public void close() {
        timer.shutdownNow();
        node.close();
    }

    private void register(String service, String id, Duration ttl) {
        long lease = node.leases()
                .grant(GrantLeaseRequest.newBuilder()
                        .setTtlMillis((int) ttl.toMillis())
                        .build())
                .getLease();
        var _ = node.registry()
                .register(RegisterRequest.newBuilder()
                        .setLease(lease)
                        .setInstance(Instance.newBuilder()
                                .setKey(InstanceKey.newBuilder()
                                        .setService(service)
                                        .setId(id))
                                .addEndpoints(Endpoint.newBuilder()
                                        .setName("grpc")
                                        .setProtocol("grpc")
                                        .setHost("10.0.0.1")
                                        .setPort(8080)))
                        .build());
        leases.put(id, lease);
    }

    private void send(KeepAliveRequest request) {
        try {
            var _ = node.leases().keepAlive(request);
        } catch (StatusRuntimeException e) {
            // An exception would cancel the timer.
            LOG.info("a keep-alive was not answered: {}", e.getStatus());
        }
    }
}
