// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests.checks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.muster.client.Consistency;
import dev.muster.client.EventQuery;
import dev.muster.client.EventType;
import dev.muster.client.MusterClient;
import dev.muster.client.ServiceSummary;
import dev.muster.support.Child;
import dev.muster.testing.ClusterTest;
import dev.muster.testing.Release;
import dev.muster.testing.TestCluster;
import dev.muster.testing.TestNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** {@code muster apply} with 10,000 instances that have the largest metadata. */
@ClusterTest
@Tag("system")
@Timeout(600)
final class InterruptedApplyTest {
    private static final int INSTANCES = 10_000;
    private static final String NAMESPACE = "applied";
    private static final Duration TIMEOUT = Duration.ofMinutes(3);

    @TempDir
    private Path folder;

    @Test
    void nextRunCompletesWhatAKilledOneHasBegunAndNothingIsFenced(TestCluster cluster) throws IOException {
        MusterClient client = cluster.client(builder -> builder.requestTimeout(TIMEOUT));
        writeFile();

        Child stopped = apply(cluster, "stopped");
        await().atMost(TIMEOUT).until(() -> count(client) > 0);
        stopped.stop();
        assertThat(stopped.output()).contains("interrupted: some changes may be written");

        Child first = apply(cluster, "first");
        TestNode leader = killLeaderAt(count(client) + INSTANCES / 10, cluster, client, first);
        first.kill();
        leader.restart();

        Child second = apply(cluster, "second");
        leader = killLeaderAt(INSTANCES / 2, cluster, client, second);
        second.resume();
        assertThat(second.awaitExit(TIMEOUT).code()).as(second::output).isZero();
        leader.restart();

        Child third = apply(cluster, "third");
        assertThat(third.awaitExit(TIMEOUT).code()).isZero();
        assertThat(third.output()).contains("0 added, 0 changed, 0 removed, 10000 unchanged");
        assertThat(count(client)).isEqualTo(INSTANCES);
        assertThat(client.events().list(EventQuery.all().types(EventType.INSTANCE_FENCED, EventType.INSTANCE_REPLACED)))
                .isEmpty();
    }

    /** Pauses the command in the middle of its writes, and kills the leader. */
    private static TestNode killLeaderAt(int instances, TestCluster cluster, MusterClient client, Child apply) {
        await().atMost(TIMEOUT).until(() -> !apply.isAlive() || count(client) >= instances);
        assertThat(apply.isAlive()).as(apply::output).isTrue();
        apply.pause();
        TestNode leader = cluster.awaitLeader();
        leader.kill();
        assertThat(count(client)).isLessThan(INSTANCES);
        return leader;
    }

    private void writeFile() throws IOException {
        String text = "x".repeat(4_096 - "text".length() - "muster.owner".length() - "file:many".length());
        Stream<String> items = IntStream.range(0, INSTANCES)
                .mapToObj(i -> "- {service: s%d, id: i%d, endpoints: {tcp: {host: db, port: 1}}, metadata: %s}"
                        .formatted(i % 100, i, i == 0 ? "&large {text: " + text + "}" : "*large"));
        Files.write(
                folder.resolve("many.yaml"),
                Stream.concat(Stream.of("owner: many", "namespace: " + NAMESPACE, "instances:"), items)
                        .toList());
    }

    private Child apply(TestCluster cluster, String name) {
        String endpoints = "--endpoints=" + String.join(",", cluster.endpoints());
        Child child = Release.startCurrent(
                folder,
                name,
                "dev.muster.cli.Main",
                List.of("apply", endpoints, "--timeout=60s", "-f", folder.toString()));
        cluster.<AutoCloseable>closedWithCluster(child::kill);
        return child;
    }

    private static int count(MusterClient client) {
        return client.services(NAMESPACE, Consistency.LINEARIZABLE)
                .mapToInt(ServiceSummary::instances)
                .sum();
    }
}
