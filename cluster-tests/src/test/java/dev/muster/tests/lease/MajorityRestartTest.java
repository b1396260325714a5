// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests.lease;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.muster.client.LockRequest;
import dev.muster.client.MusterClient;
import dev.muster.client.MusterException;
import dev.muster.support.Child;
import dev.muster.testing.TestCluster;
import dev.muster.testing.TestNode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Which restarts of real nodes keep the instance of an absent client. */
@Tag("system")
@Timeout(180)
final class MajorityRestartTest {
    private static final Duration TTL = Duration.ofSeconds(3);
    private static final String SERVICE = "absent";

    /** How long the instance of an absent client stays after a restart of a majority. */
    private static final Duration WAIT = Duration.ofSeconds(65);

    /** Well below the wait after a restart of a majority. */
    private static final Duration SOON = Duration.ofSeconds(35);

    @Test
    void singleNodeKeepsTheInstanceButNotTheLock() {
        try (TestCluster cluster = cluster("single", 1)) {
            Child holder = Holders.ofLock(cluster, "job", TTL);
            restartTogether(cluster, cluster.nodes(), holder, Holders.ofRegistration(cluster, SERVICE, SERVICE, TTL));

            cluster.client().lock(LockRequest.of("job").maxWait(SOON)).close();
            assertStays(cluster);
            assertThat(cluster.node(1).data().resolve("restarts")).hasContent("1");
        }
    }

    @Test
    void waitOutlastsTheFirstLeader() {
        try (TestCluster cluster = cluster("majority", 3)) {
            List<TestNode> majority =
                    List.of(cluster.awaitLeader(), cluster.followers().get(0));
            restartTogether(cluster, majority, Holders.ofRegistration(cluster, SERVICE, SERVICE, TTL));
            assertStays(cluster);

            cluster.awaitLeader().kill();

            cluster.awaitLeader();
            assertStays(cluster);
        }
    }

    @Test
    void rollingRestartOfEachLeaderKeepsNothing() {
        try (TestCluster cluster = cluster("rolling", 3)) {
            // The ttl is longer than the restart of one node. Each new leader restarts the ttl.
            Holders.ofRegistration(cluster, SERVICE, SERVICE, Duration.ofSeconds(15))
                    .kill();
            long start = System.nanoTime();
            restartLeader(cluster, TestNode::stop);
            // A majority of the nodes misses the start of a term. A leader that is stopped does not, because it hands
            // over first.
            restartLeader(cluster, TestNode::kill);
            restartLeader(cluster, TestNode::kill);
            assertThat(isListed(cluster.client()))
                    .as("the instance has outlasted the restarts, so that a wait could keep it")
                    .isTrue();

            assertEndsSoon(cluster);
            assertThat(Duration.ofNanos(System.nanoTime() - start))
                    .as("the time since the first restart, in which no wait can have ended")
                    .isLessThan(WAIT);
        }
    }

    @Test
    void restoreAddsOnlyItsOwnTime() {
        try (TestCluster cluster = cluster("restored", 1)) {
            Child process = Holders.ofRegistration(cluster, SERVICE, SERVICE, TTL);
            Path backup = cluster.backUp("backup");
            process.kill();
            cluster.destroy();

            cluster.restore(backup);

            assertEndsSoon(cluster);
        }
    }

    private static TestCluster cluster(String name, int nodes) {
        return TestCluster.named("restart-" + name).nodes(nodes).start();
    }

    private static void restartLeader(TestCluster cluster, Consumer<TestNode> end) {
        TestNode leader = cluster.awaitLeader();
        end.accept(leader);
        cluster.awaitLeader();
        leader.restart();
    }

    private static void restartTogether(TestCluster cluster, List<TestNode> nodes, Child... dying) {
        nodes.forEach(TestNode::kill);
        List.of(dying).forEach(Child::kill);
        nodes.forEach(TestNode::start);
        cluster.awaitReady();
    }

    private static void assertStays(TestCluster cluster) {
        MusterClient observer = cluster.client();
        await().during(TTL.multipliedBy(2)).atMost(SOON).until(() -> isListed(observer));
    }

    private static void assertEndsSoon(TestCluster cluster) {
        MusterClient observer = cluster.client();
        await().atMost(SOON).ignoreException(MusterException.class).until(() -> !isListed(observer));
    }

    private static boolean isListed(MusterClient observer) {
        return !observer.lookup(SERVICE).instances().isEmpty();
    }
}
