// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests.lease;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.muster.client.LockRequest;
import dev.muster.client.MusterClient;
import dev.muster.client.MusterException;
import dev.muster.client.MusterLock;
import dev.muster.client.ServiceInstance;
import dev.muster.client.ServiceView;
import dev.muster.support.Child;
import dev.muster.testing.ClusterTest;
import dev.muster.testing.TestCluster;
import dev.muster.testing.TestNode;
import dev.muster.testing.Timed;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** How long the instances and the locks of a killed process last. */
@Tag("system")
@Timed
@ClusterTest
final class ExpiryTimesTest {
    private static final Logger LOG = LoggerFactory.getLogger(ExpiryTimesTest.class);
    private static final Duration TTL = Duration.ofSeconds(3);
    private static final Duration MAX_EXPIRY = TTL.plusSeconds(1);
    private static final Duration MAX_ELECTION_TIME = Duration.ofMillis(1_300);

    @Test
    void killedProcessIsListedForAtMostItsTtlAndASecond(TestCluster cluster) {
        MusterClient observer = cluster.client();
        Child process = Holders.ofRegistration(cluster, "alone", "alone", TTL);

        long killed = System.nanoTime();
        process.kill();

        // The last keep-alive was at most half a TTL before the kill.
        assertThat(timeUntilGone(observer, "alone", killed)).isBetween(TTL.dividedBy(2), MAX_EXPIRY);
    }

    @Test
    void killedProcessWithCrashDetectionLeavesViewsWithinASecond(TestCluster cluster) {
        MusterClient observer = cluster.clientOf(cluster.followers().get(1));
        for (TestNode home : List.of(cluster.awaitLeader(), cluster.followers().get(0))) {
            String service = "crash-at-" + home;
            observer.register(ServiceInstance.of(service, "stays").endpoint("grpc", "10.0.0.2", 8080));
            Child process = Holders.withDefaults(cluster, home.endpoint(), service, "killed");
            ServiceView view = observer.view(service);
            await().until(() -> view.instances().size() == 2);

            long killed = System.nanoTime();
            process.kill();

            await().until(() -> view.instances().size() == 1);
            assertThat(Duration.ofNanos(System.nanoTime() - killed)).as(service).isLessThan(Duration.ofSeconds(1));
        }
    }

    @Test
    void newLeaderRestartsTheTtl(TestCluster cluster) {
        MusterClient observer = cluster.client();
        TestNode leader = cluster.awaitLeader();
        Holders.ofRegistration(cluster, "with-leader", "with-leader", TTL).kill();
        await("half of the ttl passes")
                .during(TTL.dividedBy(2))
                .until(() -> observer.lookup("with-leader").instances().size() == 1);

        long killed = System.nanoTime();
        leader.kill();

        assertThat(timeUntilGone(observer, "with-leader", killed)).isBetween(TTL, MAX_EXPIRY.plus(MAX_ELECTION_TIME));
    }

    @Test
    void expiryBudgetIsUsedWithinTheTtlAndThreeSeconds(TestCluster cluster) {
        MusterClient observer = cluster.client();

        Fleet.register(cluster, "fleet", 10, TTL).keepAlive(List.of("i0"));

        await("five of the nine silent instances have expired, and four are held")
                .atMost(TTL.plusSeconds(3))
                .until(() -> observer.lookup("fleet").held() == 4);
        assertThat(observer.lookup("fleet").instances()).hasSize(5);
    }

    @Test
    void lockOfAKilledProcessIsFreeWithinItsTtlAndASecond(TestCluster cluster) {
        Child first = Holders.ofLock(cluster, "killed", TTL);
        CompletableFuture<MusterLock> next =
                cluster.client().lockAsync(LockRequest.of("killed").maxWait(Duration.ofMinutes(1)));

        long killed = System.nanoTime();
        first.kill();

        MusterLock lock = next.join();
        assertThat(Duration.ofNanos(System.nanoTime() - killed)).isLessThan(MAX_EXPIRY);
        lock.close();
    }

    private static Duration timeUntilGone(MusterClient observer, String service, long killed) {
        await(service + " is empty")
                .ignoreException(MusterException.class)
                .until(() -> observer.lookup(service).instances().isEmpty());
        Duration listed = Duration.ofNanos(System.nanoTime() - killed);
        LOG.info("{} with a lease of {} ms was listed for {} ms", service, TTL.toMillis(), listed.toMillis());
        return listed;
    }
}
