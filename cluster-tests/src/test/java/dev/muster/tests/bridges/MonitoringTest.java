// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests.bridges;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import dev.muster.testing.ClusterTest;
import dev.muster.testing.Programs;
import dev.muster.testing.TestCluster;
import dev.muster.testing.TestNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A Prometheus server monitors the cluster with the rules and the dashboard of the distribution. */
@ClusterTest(embedded = true, settings = "election.timeout=300ms")
final class MonitoringTest {
    private static final Path FILES = Path.of("..", "deploy", "monitoring");
    private static final String NO_LEADER = "MusterNoLeader";

    @BeforeEach
    void skipWithoutPrometheus() {
        var _ = Programs.find("prometheus");
    }

    @Tag("system")
    @Test
    void lostQuorumRaisesAnAlert(TestCluster cluster) throws IOException {
        PrometheusServer prometheus =
                cluster.closedWithCluster(PrometheusServer.start(cluster, FILES.resolve("alerts.yml")));
        await("all nodes are scraped")
                .untilAsserted(
                        () -> assertThat(prometheus.query("sum(muster_ready) == 3 and sum(muster_raft_is_leader) == 1"))
                                .isNotEmpty());
        cluster.startWriters(1).awaitMore(10).stop();
        await("all nodes measure the log")
                .untilAsserted(
                        () -> assertThat(prometheus.query("count(muster_raft_fsync_duration_seconds_count > 0) == 3"
                                        + " and count(muster_raft_apply_duration_seconds_count > 0) == 3"
                                        + " and sum(muster_raft_commit_duration_seconds_count) > 10"))
                                .isNotEmpty());
        await("the dashboard has data")
                .untilAsserted(() -> assertThat(dashboardQueries())
                        .hasSizeGreaterThan(20)
                        .allSatisfy(query -> assertThat(prometheus.query(query))
                                .as(query)
                                .matches(series -> !series.isEmpty() || query.contains(" > 0"))));
        assertThat(prometheus.firingAlerts()).doesNotContain(NO_LEADER);

        cluster.followers().parallelStream().forEach(TestNode::kill);
        await("the alert").until(() -> prometheus.firingAlerts().contains(NO_LEADER));
    }

    private static ConditionFactory await(String what) {
        return Awaitility.await(what)
                .pollInterval(Duration.ofMillis(200))
                .atMost(Duration.ofSeconds(30))
                .ignoreExceptions();
    }

    static List<String> dashboardQueries() throws IOException {
        JsonObject dashboard = JsonParser.parseString(Files.readString(FILES.resolve("dashboard.json")))
                .getAsJsonObject();
        List<String> queries = new ArrayList<>();
        for (JsonElement panel : dashboard.getAsJsonArray("panels")) {
            JsonElement targets = panel.getAsJsonObject().get("targets");
            if (targets != null) {
                for (JsonElement target : targets.getAsJsonArray()) {
                    queries.add(target.getAsJsonObject()
                            .get("expr")
                            .getAsString()
                            .replace("$job", "muster")
                            .replace("$__rate_interval", "10s"));
                }
            }
        }
        return queries;
    }
}
