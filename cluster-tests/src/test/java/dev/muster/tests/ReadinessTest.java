// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.muster.client.Change;
import dev.muster.client.NodeStatus;
import dev.muster.client.ServiceInstance;
import dev.muster.testing.ClusterTest;
import dev.muster.testing.TcpProxy.Direction;
import dev.muster.testing.TestCluster;
import dev.muster.testing.TestNode;
import dev.muster.testing.Workload;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The readiness that nodes report. Load balancers and rolling restarts rely on it. */
@ClusterTest(embedded = true)
final class ReadinessTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final HttpClient HTTP = HttpClient.newHttpClient();
    private static final String TARGETS = "/v1/prometheus/services";

    @Tag("system")
    @Test
    @ClusterTest(embedded = true, badNetwork = true, settings = "election.timeout=500ms")
    void followerWhoseRaftPortIsBlockedIsNotReadyUntilItHasCaughtUp(TestCluster cluster) {
        Workload writers = cluster.startWriters(2).awaitMore(50);
        TestNode follower = cluster.followers().get(0);

        cluster.network().raftPort(follower).drop(Direction.REQUESTS);
        await("the node is not ready")
                .during(Duration.ofSeconds(3))
                .atMost(TIMEOUT)
                .until(() -> !follower.status().ready());
        writers.awaitMore(50);

        cluster.network().heal();
        follower.awaitReady();
    }

    @Test
    @Tag("integration")
    void restartedFollowerIsReadyOnlyAfterItHasAppliedAllCommittedEntries(TestCluster cluster) {
        Workload writers = cluster.startWriters(8).awaitMore(200);
        TestNode follower = cluster.followers().get(0);
        follower.kill();
        writers.awaitMore(500);
        long committed = cluster.awaitLeader().status().commitIndex();

        follower.start();
        NodeStatus first = await("the node is ready")
                .atMost(TIMEOUT)
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(1))
                .until(
                        follower::findStatus,
                        status -> status.filter(NodeStatus::ready).isPresent())
                .orElseThrow();
        assertThat(first.appliedIndex()).isGreaterThanOrEqualTo(committed);
    }

    @Tag("system")
    @Test
    @ClusterTest
    void discoveryIsAnsweredFromTheMomentWhenANodeHasCaughtUp(TestCluster cluster) throws Exception {
        ServiceInstance scraped = ServiceInstance.of("scraped", "a").endpoint("metrics", "10.0.0.1", 9100);
        long written = cluster.client()
                .writeDirect(Change.register(scraped))
                .position()
                .revision();
        TestNode leader = cluster.awaitLeader();
        List<TestNode> followers =
                cluster.nodes().stream().filter(node -> node != leader).toList();
        TestNode wiped = followers.get(0);
        TestNode survivor = followers.get(1);
        await("the survivor has the instance")
                .atMost(TIMEOUT)
                .until(
                        survivor::status,
                        status -> status.ready() && status.position().revision() >= written);

        wiped.kill();
        leader.kill();
        await("the majority is lost")
                .atMost(TIMEOUT)
                .until(() -> !survivor.status().ready());
        assertThat(get(survivor, TARGETS).body())
                .as("the first request to a node that had caught up")
                .contains("10.0.0.1:9100");

        survivor.pause();
        wiped.wipe();
        wiped.start();
        await("the empty node waits for its peers")
                .atMost(TIMEOUT)
                .ignoreExceptionsInstanceOf(IOException.class)
                .until(() -> get(wiped, "/livez").statusCode() == 200);
        assertThat(get(wiped, "/readyz").statusCode()).isEqualTo(503);
        assertThat(get(wiped, TARGETS).statusCode()).isEqualTo(503);

        survivor.resume();
        await("the empty node takes calls")
                .atMost(TIMEOUT)
                .until(() -> wiped.findStatus().isPresent());
        HttpResponse<String> early = get(wiped, TARGETS);
        assertThat(early.statusCode()).as(early.body()).isEqualTo(503);

        leader.restart();
        wiped.awaitReady();
        assertThat(get(wiped, TARGETS).body()).contains("10.0.0.1:9100");
    }

    private static HttpResponse<String> get(TestNode node, String path) throws IOException, InterruptedException {
        URI uri = URI.create("http://127.0.0.1:" + (node.port() + 2) + path);
        return HTTP.send(HttpRequest.newBuilder(uri).timeout(TIMEOUT).build(), BodyHandlers.ofString());
    }
}
