// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests.memory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.net.InetAddresses;
import dev.muster.testing.TestNode;
import dev.muster.tests.RawNode;
import dev.muster.v1.BatchRequest;
import dev.muster.v1.Change;
import dev.muster.v1.Endpoint;
import dev.muster.v1.GrantLeaseRequest;
import dev.muster.v1.Instance;
import dev.muster.v1.InstanceKey;
import dev.muster.v1.KeepAliveRequest;
import dev.muster.v1.RegisterRequest;
import io.grpc.StatusRuntimeException;

/** The smallest instances, each with an address of its own. They give the most hosts and losses for a quota. */
final class Pods {
    /** Lets the nodes remove many expired instances at once. */
    static final String SETTING = "expiry.budget-percent=100";

    private static final int PER_BATCH = 125;
    private static final int PER_LEASE = 1_000;

    private final TestNode leader;
    private final RawNode raw;
    private int count;

    Pods(TestNode leader, RawNode raw) {
        this.leader = leader;
        this.raw = raw;
    }

    /** Registers pods, each in a service of its own, and waits until their leases have expired. */
    void lose(int pods) {
        long before = instances();
        for (int end = count + pods; count < end; ) {
            long lease = raw.leases()
                    .grant(GrantLeaseRequest.newBuilder().setTtlMillis(5_000).build())
                    .getLease();
            for (int i = 0; i < PER_LEASE; i += PER_BATCH) {
                register("job-", 1, lease);
                raw.leases()
                        .keepAlive(
                                KeepAliveRequest.newBuilder().addLeases(lease).build());
            }
        }
        await().until(() -> instances() == before);
    }

    private long instances() {
        return leader.status().instances();
    }

    /** Registers pods, ten in a service, until the quota is full. */
    void fill() {
        try {
            while (true) {
                register("pods-", 10, 0);
            }
        } catch (StatusRuntimeException refused) {
            assertThat(refused).hasMessageStartingWith("RESOURCE_EXHAUSTED: the memory quota");
        }
    }

    private void register(String prefix, int perService, long lease) {
        BatchRequest.Builder batch = BatchRequest.newBuilder();
        for (int i = 0; i < PER_BATCH; i++, count++) {
            String host = InetAddresses.toAddrString(InetAddresses.fromInteger(0x7f100000 + count));
            Instance.Builder pod = Instance.newBuilder()
                    .setKey(InstanceKey.newBuilder()
                            .setService(prefix + count / perService)
                            .setId("pod-" + count))
                    .addEndpoints(Endpoint.newBuilder()
                            .setName("http")
                            .setProtocol("http")
                            .setHost(host)
                            .setPort(80));
            batch.addChanges(Change.newBuilder()
                    .setRegister(RegisterRequest.newBuilder().setInstance(pod).setLease(lease)));
        }
        raw.registry().batch(batch.build());
    }
}
