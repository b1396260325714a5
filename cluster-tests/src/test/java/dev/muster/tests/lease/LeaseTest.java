// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests.lease;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.muster.client.LookupResult;
import dev.muster.client.MusterClient;
import dev.muster.client.ServiceInstance;
import dev.muster.testing.ClusterTest;
import dev.muster.testing.HoldRegistration;
import dev.muster.testing.JavaChild;
import dev.muster.testing.Machine;
import dev.muster.testing.TestCluster;
import dev.muster.testing.TestNode;
import dev.muster.tests.RawNode;
import dev.muster.v1.Endpoint;
import dev.muster.v1.GrantLeaseRequest;
import dev.muster.v1.Instance;
import dev.muster.v1.InstanceKey;
import dev.muster.v1.KeepAliveRequest;
import dev.muster.v1.RegisterRequest;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Clients that stop sending keep-alives: a killed process, a paused process, or most instances of a service at the same
 * time.
 */
@ClusterTest(settings = {"expiry.window=20s", "expiry.hold=5s"})
final class LeaseTest {
    private static final Logger LOG = LoggerFactory.getLogger(LeaseTest.class);
    private static final Duration TTL = Duration.ofSeconds(3);

    /** The expiry budget depends on the size of a service, so no instance may expire before all are registered. */
    private static final Duration FLEET_TTL = Duration.ofSeconds(8);

    private static final Duration MAX_ELECTION_TIME = Duration.ofMillis(1_300);
    private static final Duration POLL = Duration.ofMillis(50);

    @Test
    void killedProcessIsListedUntilItsLeaseExpires(TestCluster cluster) {
        MusterClient observer = cluster.client();
        JavaChild process = startHolder(cluster, "alone", "a");

        process.kill();
        long killed = System.nanoTime();
        awaitGone(observer, "alone", TTL.plusSeconds(1).plus(MAX_ELECTION_TIME));

        Duration listed = Duration.ofNanos(System.nanoTime() - killed);
        LOG.info("killed process with a lease of {} ms was listed for {} ms", TTL.toMillis(), listed.toMillis());
        assertThat(listed)
                .as("the last keep-alive was at most half a TTL before the kill")
                .isGreaterThan(TTL.dividedBy(2));
    }

    @Test
    void killedProcessExpiresInTimeAlthoughTheLeaderIsKilledToo(TestCluster cluster) {
        MusterClient observer = cluster.client();
        JavaChild process = startHolder(cluster, "with-leader", "a");
        TestNode leader = cluster.awaitLeader();

        process.kill();
        long killed = System.nanoTime();
        leader.kill();
        awaitGone(observer, "with-leader", TTL.plusSeconds(1).plus(MAX_ELECTION_TIME.multipliedBy(2)));

        assertThat(Duration.ofNanos(System.nanoTime() - killed))
                .as("the new leader extends the lease to its full TTL")
                .isGreaterThanOrEqualTo(TTL);
    }

    @Tag("long")
    @Test
    void pausedProcessIsFencedByItsReplacement(TestCluster cluster) {
        MusterClient observer = cluster.client();
        JavaChild older = startHolder(cluster, "replaced", "a");
        older.pause();
        awaitGone(observer, "replaced", TTL.multipliedBy(3));

        JavaChild replacement = JavaChild.start(
                cluster.folder(),
                "replacement",
                HoldRegistration.class.getName(),
                holderArguments(cluster, "replaced", "a"));
        cluster.closedWithCluster(replacement::kill);
        replacement.awaitOutput("STATE REGISTERED", Duration.ofSeconds(60));
        ServiceInstance listed = observer.lookup("replaced").instances().get(0);
        older.resume();

        older.awaitOutput("STATE FENCED", Duration.ofSeconds(60));
        await().during(Duration.ofSeconds(2))
                .atMost(Duration.ofSeconds(30))
                .until(() -> observer.lookup("replaced").instances().equals(List.of(listed)));
        assertThat(replacement.output()).doesNotContain("FENCED");
    }

    @Tag("long")
    @Test
    void expiryBudgetHoldsInstancesWhenMostOfAServiceExpires(TestCluster cluster) {
        MusterClient observer = cluster.client();
        List<Long> leases = new ArrayList<>();
        try (RawNode node = RawNode.at(cluster.awaitLeader().endpoint())) {
            for (int i = 0; i < 10; i++) {
                leases.add(register(node, "fleet", "i" + i, FLEET_TTL));
            }
            ScheduledExecutorService timer = keepAlive(node, leases.subList(0, 1));
            try {
                await("five of the nine silent instances have expired, and four are held")
                        .atMost(FLEET_TTL.plusSeconds(10))
                        .pollInterval(POLL)
                        .until(() -> observer.lookup("fleet").held() == 4);
                LookupResult held = observer.lookup("fleet");
                LOG.info(
                        "9 of 10 silent: {} listed, {} of them held",
                        held.instances().size(),
                        held.held());
                assertThat(held.instances()).hasSize(5);
                assertThat(observer.services("", dev.muster.client.Consistency.LINEARIZABLE))
                        .filteredOn(service -> service.service().equals("fleet"))
                        .singleElement()
                        .satisfies(service -> assertThat(service.held()).isEqualTo(held.held()));
                assertThat(cluster.awaitLeader().status().heldLeases())
                        .as("held leases of all services")
                        .isGreaterThanOrEqualTo(held.held());

                await("the hold ends")
                        .atMost(Duration.ofSeconds(15))
                        .pollInterval(POLL)
                        .until(() -> observer.lookup("fleet").held() == 0);
                assertThat(observer.lookup("fleet").instances())
                        .extracting(ServiceInstance::id)
                        .containsExactly("i0");
            } finally {
                timer.shutdownNow();
            }
        }
    }

    @Tag("long")
    @Test
    void heldInstanceStaysListedWhenItsOwnerReturns(TestCluster cluster) {
        MusterClient observer = cluster.client();
        List<Long> leases = new ArrayList<>();
        try (RawNode node = RawNode.at(cluster.awaitLeader().endpoint())) {
            for (int i = 0; i < 10; i++) {
                leases.add(register(node, "sleepers", "i" + i, FLEET_TTL));
            }
            await("some are held")
                    .atMost(FLEET_TTL.plusSeconds(10))
                    .pollInterval(POLL)
                    .until(() -> observer.lookup("sleepers").held() > 0);
            List<String> listed = observer.lookup("sleepers").instances().stream()
                    .map(ServiceInstance::id)
                    .toList();
            List<Long> alive = listed.stream()
                    .map(id -> leases.get(Integer.parseInt(id.substring(1))))
                    .toList();
            ScheduledExecutorService timer = keepAlive(node, alive);
            try {
                await("no instance is held")
                        .atMost(Duration.ofSeconds(3))
                        .pollInterval(POLL)
                        .until(() -> {
                            LookupResult result = observer.lookup("sleepers");
                            return result.held() == 0 && result.instances().size() == listed.size();
                        });
                await("the instances stay listed after the hold")
                        .during(Duration.ofSeconds(6))
                        .atMost(Duration.ofSeconds(30))
                        .pollInterval(Duration.ofMillis(200))
                        .until(() -> observer.lookup("sleepers").instances().size() == listed.size());
            } finally {
                timer.shutdownNow();
            }
        }
    }

    private static JavaChild startHolder(TestCluster cluster, String service, String id) {
        JavaChild process = JavaChild.start(
                cluster.folder(),
                service + "-" + id,
                HoldRegistration.class.getName(),
                holderArguments(cluster, service, id));
        cluster.closedWithCluster(() -> {
            if (process.isAlive()) {
                process.kill();
            }
        });
        process.awaitOutput("STATE REGISTERED", Duration.ofSeconds(60));
        return process;
    }

    private static List<String> holderArguments(TestCluster cluster, String service, String id) {
        return List.of(String.join(",", cluster.endpoints()), service, id, Long.toString(TTL.toMillis()));
    }

    private static void awaitGone(MusterClient observer, String service, Duration timeout) {
        await(service + " is empty")
                .atMost(Machine.isFitForTiming() ? timeout : timeout.multipliedBy(3))
                .pollInterval(POLL)
                .ignoreException(dev.muster.client.MusterException.class)
                .until(() -> observer.lookup(service).instances().isEmpty());
    }

    private static long register(RawNode node, String service, String id, Duration ttl) {
        long lease = node.leases()
                .grant(GrantLeaseRequest.newBuilder()
                        .setTtlMillis((int) ttl.toMillis())
                        .build())
                .getLease();
        var unused = node.registry()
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
        return lease;
    }

    private static ScheduledExecutorService keepAlive(RawNode node, List<Long> leases) {
        ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
        KeepAliveRequest request =
                KeepAliveRequest.newBuilder().addAllLeases(leases).build();
        var unused = timer.scheduleAtFixedRate(
                () -> {
                    try {
                        var unusedAnswer = node.leases().keepAlive(request);
                    } catch (StatusRuntimeException e) {
                        // An exception would cancel the timer.
                        LOG.info("a keep-alive was not answered: {}", e.getStatus());
                    }
                },
                0,
                500,
                TimeUnit.MILLISECONDS);
        return timer;
    }
}
