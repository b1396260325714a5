// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests.bridges;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.muster.testing.ClusterTest;
import dev.muster.testing.TestCluster;
import dev.muster.testing.TestNode;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A client of Consul that sends its heartbeats to one node, while the cluster has outages that last longer than its TTL. */
@ClusterTest(
        badNetwork = true,
        settings = {"consul=on", "consul.registration=on"})
@Tag("nightly")
final class ConsulHeartbeatsTest {
    private static final int HTTP_PORT_OFFSET = 2;
    private static final HttpClient HTTP = HttpClient.newHttpClient();
    private static final Duration TTL = Duration.ofSeconds(6);
    private static final Duration OUTAGE = TTL.plusSeconds(2);
    private static final String PASS = "agent/check/pass/service:o1";
    private static final String MARKED = "its check had no heartbeat";

    @Test
    @Timeout(value = 300, unit = TimeUnit.SECONDS)
    void noOutageMakesTheInstanceDownButTheEndOfItsHeartbeatsDoes(TestCluster cluster) throws Exception {
        TestNode leader = cluster.awaitLeader();
        TestNode used = cluster.followers().get(0);
        String service =
                "{\"ID\":\"o1\",\"Name\":\"orders\",\"Port\":80,\"Check\":{\"TTL\":\"" + TTL.toSeconds() + "s\"}}";
        assertThat(send(used, "PUT", "agent/service/register", service).statusCode())
                .isEqualTo(200);
        for (TestNode node : cluster.nodes()) {
            assertThat(send(node, "PUT", PASS, "").statusCode()).isEqualTo(200);
        }
        ScheduledExecutorService client = Executors.newSingleThreadScheduledExecutor();
        try {
            var _ = client.scheduleWithFixedDelay(() -> startHeartbeat(used), 0, 300, TimeUnit.MILLISECONDS);

            // The former leader gets no heartbeats any more.
            cluster.network().isolate(leader);
            cluster.awaitLeader(node -> !node.equals(leader));
            staysPassing(leader, used);
            assertThat(send(leader, "GET", "agent/services", "").statusCode()).isEqualTo(503);
            assertThat(send(leader, "PUT", "agent/check/pass/other", "").statusCode())
                    .isEqualTo(503);
            cluster.heal();

            // The heartbeats reach no node, while the others have a majority.
            used.kill();
            cluster.awaitLeader();
            staysPassing(leader);
            cluster.heal();

            // The heartbeats reach a node without a majority.
            cluster.nodes().stream().filter(node -> !node.equals(used)).forEach(TestNode::kill);
            staysPassing(used);
            cluster.heal();
            staysPassing(used);
            assertThat(events(used)).doesNotContain(MARKED);
        } finally {
            client.shutdownNow();
        }

        eventually().untilAsserted(() -> assertThat(events(leader)).contains(MARKED));
        eventually().untilAsserted(() -> assertThat(passing(leader)).isEqualTo("[]"));
        assertThat(send(leader, "PUT", PASS, "").statusCode()).isEqualTo(200);
        eventually().untilAsserted(() -> assertThat(passing(used)).contains("\"ID\":\"o1\""));
    }

    /** Like real clients, this one goes on whatever the answer is. */
    private static void startHeartbeat(TestNode node) {
        var _ = HTTP.sendAsync(request(node, "PUT", PASS, ""), BodyHandlers.discarding());
    }

    private static void staysPassing(TestNode... nodes) {
        eventually().during(OUTAGE).untilAsserted(() -> {
            for (TestNode node : List.of(nodes)) {
                assertThat(passing(node)).as(node.name()).contains("\"ID\":\"o1\"");
            }
        });
    }

    private static ConditionFactory eventually() {
        return await().pollInterval(Duration.ofMillis(300)).atMost(Duration.ofSeconds(40));
    }

    private static String passing(TestNode node) throws IOException, InterruptedException {
        return send(node, "GET", "health/service/orders?passing", "").body();
    }

    private static String events(TestNode node) throws IOException, InterruptedException {
        HttpResponse<String> response = send(node, "GET", "events?service=orders", "");
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
        return response.body();
    }

    private static HttpResponse<String> send(TestNode node, String method, String path, String body)
            throws IOException, InterruptedException {
        return HTTP.send(request(node, method, path, body), BodyHandlers.ofString());
    }

    private static HttpRequest request(TestNode node, String method, String path, String body) {
        return HttpRequest.newBuilder(
                        URI.create("http://127.0.0.1:" + (node.port() + HTTP_PORT_OFFSET) + "/v1/" + path))
                .timeout(Duration.ofSeconds(20))
                .method(method, BodyPublishers.ofString(body))
                .build();
    }
}
