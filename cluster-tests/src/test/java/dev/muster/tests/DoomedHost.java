// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests;

import dev.muster.testing.TestCluster;
import dev.muster.v1.BatchRequest;
import dev.muster.v1.Endpoint;
import dev.muster.v1.GrantLeaseRequest;
import dev.muster.v1.InstanceKey;
import dev.muster.v1.KeepAliveRequest;
import java.time.Duration;
import java.util.List;

/** Registers instances under a lease that nobody renews afterwards. Stateless. */
public final class DoomedHost {
    private static final int BATCH = 100;

    private DoomedHost() {}

    /** Registers one instance at the host for each entry of the list. They expire together after the TTL. */
    public static void register(TestCluster cluster, String host, List<String> services, Duration ttl) {
        try (RawNode node = RawNode.at(cluster.awaitLeader().endpoint())) {
            long lease = node.leases()
                    .grant(GrantLeaseRequest.newBuilder()
                            .setTtlMillis((int) ttl.toMillis())
                            .build())
                    .getLease();
            for (int first = 0; first < services.size(); first += BATCH) {
                BatchRequest.Builder batch = BatchRequest.newBuilder();
                for (int i = first; i < Math.min(services.size(), first + BATCH); i++) {
                    batch.addChangesBuilder()
                            .getRegisterBuilder()
                            .setLease(lease)
                            .getInstanceBuilder()
                            .setKey(InstanceKey.newBuilder()
                                    .setService(services.get(i))
                                    .setId("doomed-" + i))
                            .addEndpoints(Endpoint.newBuilder()
                                    .setName("http")
                                    .setProtocol("http")
                                    .setHost(host)
                                    .setPort(8_000 + i));
                }
                var _ = node.registry().batch(batch.build());
                var unusedRenewal = node.leases()
                        .keepAlive(
                                KeepAliveRequest.newBuilder().addLeases(lease).build());
            }
        }
    }
}
