// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests.keeper;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.muster.cli.InProcessCli;
import dev.muster.client.Change;
import dev.muster.client.Consistency;
import dev.muster.client.HealthAdmin.Note;
import dev.muster.client.HealthAdmin.Problem;
import dev.muster.client.HealthAdmin.Severity;
import dev.muster.client.InstanceKey;
import dev.muster.client.MusterClient;
import dev.muster.support.Child;
import dev.muster.testing.ClusterTest;
import dev.muster.testing.KeeperHost;
import dev.muster.testing.TestCluster;
import dev.muster.testing.TestNode;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The units of a real keeper and the open problems, as commands, HTTP and metrics show them. Each test has its own cluster. */
@Tag("integration")
final class OpenProblemsTest {
    private static final Duration SOON = Duration.ofSeconds(40);

    @RegisterExtension
    final KeeperHost host = new KeeperHost();

    @Test
    @ClusterTest(
            embedded = true,
            nodes = 1,
            settings = {"expiry.budget-percent=100", "http.hosts=worker.example.com"})
    void aDeadWorkerAndALostHostAreProblemsEverywhereUntilTheyEnd(TestCluster cluster) throws IOException {
        Path poison = host.folder().resolve("poison");
        host.manifest("worker", """
                argv: [/bin/sh, -c, "until [ -e %s ]; do sleep 0.1; done; exit 1"]
                restart: {budget: 1}
                """.formatted(poison));
        Child keeper = host.keeper(cluster, "--lease=2s", "--host=delta");
        awaitPs(cluster, 0, "delta\tworker\tok\tready");
        assertThat(muster(cluster, "problems").exitCode()).isZero();
        assertThat(muster(cluster, "export").out()).isEmpty();

        MusterClient client = cluster.client();
        client.writeDirect(Change.deregister(InstanceKey.of("muster", "units.delta", "worker")));
        awaitPs(cluster, 0, "delta\tworker\tok\tready");

        Files.createFile(poison);
        awaitPs(cluster, 5, "delta\tworker\tfailed\tgave-up");
        assertThat(muster(cluster, "problems")).satisfies(result -> {
            assertThat(result.exitCode()).isEqualTo(5);
            assertThat(result.out()).startsWith("critical: worker on delta is given up, since 20");
        });
        assertThat(muster(cluster, "doctor").out()).contains("problem: worker on delta is given up");
        assertThat(muster(cluster, "status").exitCode()).isZero();
        assertThat(get(cluster.node(1), "/v1/problems")).contains("\"unit-gave-up\"");
        await().atMost(SOON)
                .untilAsserted(() -> assertThat(get(cluster.node(1), "/metrics"))
                        .contains("muster_problems{kind=\"unit_gave_up\",severity=\"critical\"} 1.0"));
        assertThat(muster(cluster, "hosts", "forget", "delta").exitCode()).isEqualTo(4);

        keeper.kill();
        awaitPs(cluster, 5, "delta\tworker\tlost");
        assertThat(problems(client))
                .extracting(Problem::text)
                .containsExactly("host delta is lost, with worker", "worker on delta is given up");

        assertThat(muster(cluster, "losses", "acknowledge", "--host", "delta").exitCode())
                .isZero();
        assertThat(problems(client)).isEmpty();
        assertThat(muster(cluster, "ps").out()).doesNotContain("delta");
    }

    @Test
    @ClusterTest(embedded = true, settings = "http.hosts=nodes.example.com")
    void aLostNodeIsOneProblemAndNotesAreSharedWithoutAMajority(TestCluster cluster) {
        MusterClient client = cluster.client();
        List<TestNode> followers = cluster.followers();

        followers.get(0).kill();
        await().atMost(SOON)
                .untilAsserted(() -> assertThat(problems(client))
                        .filteredOn(problem -> problem.severity() == Severity.CRITICAL)
                        .extracting(problem ->
                                problem.kind() + " " + problem.subject().node())
                        .containsExactly("node-unreachable " + followers.get(0).name()));

        followers.get(1).kill();
        Note note = new Note(7, "a", "sent");
        client.health().share(note, "a", false);
        assertThat(client.health().share(Note.NONE, "b", false)).isEqualTo(note);

        followers.forEach(TestNode::start);
        await().atMost(SOON)
                .ignoreExceptions()
                .untilAsserted(() ->
                        assertThat(problems(client)).noneMatch(problem -> problem.severity() == Severity.CRITICAL));
    }

    @Test
    @ClusterTest(embedded = true, settings = "http.hosts=backups.example.com")
    void aBackupThatOneNodeHasSentEndsTheWarningAtAllNodes(TestCluster cluster) {
        assertThat(muster(cluster, "keys", "create", "invoice").exitCode()).isZero();
        assertThat(problems(cluster.client())).extracting(Problem::kind).containsExactly("backup");

        assertThat(muster(
                                cluster,
                                "backup",
                                "save",
                                host.folder().resolve("saved").toString())
                        .exitCode())
                .isZero();

        for (String endpoint : cluster.endpoints()) {
            await().atMost(SOON)
                    .untilAsserted(() -> assertThat(InProcessCli.run(
                                            Map.of("MUSTER_ENDPOINTS", endpoint), "problems", "--write-out", "simple")
                                    .out())
                            .isEmpty());
        }
    }

    @Test
    @ClusterTest(embedded = true, settings = "http.hosts=unsaved.example.com")
    void aSilentNodeDoesNotEndTheWarningAboutAMissingBackup(TestCluster cluster) {
        assertThat(muster(cluster, "keys", "create", "invoice").exitCode()).isZero();

        cluster.followers().get(0).kill();

        assertThat(problems(cluster.client())).extracting(Problem::kind).contains("node-unreachable", "backup");
    }

    private static List<Problem> problems(MusterClient client) {
        return client.health().problems(Consistency.LINEARIZABLE).entries();
    }

    private static void awaitPs(TestCluster cluster, int exitCode, String start) {
        await().atMost(SOON).untilAsserted(() -> {
            InProcessCli.Result result = muster(cluster, "ps", "--write-out", "simple");
            assertThat(result.out()).startsWith(start);
            assertThat(result.exitCode()).isEqualTo(exitCode);
        });
    }

    private static InProcessCli.Result muster(TestCluster cluster, String... arguments) {
        return InProcessCli.run(Map.of("MUSTER_ENDPOINTS", String.join(",", cluster.endpoints())), arguments);
    }

    private static String get(TestNode node, String path) throws IOException {
        try (InputStream body = URI.create("http://127.0.0.1:" + (node.port() + 2) + path)
                .toURL()
                .openStream()) {
            return new String(body.readAllBytes(), StandardCharsets.UTF_8);
        }
    }
}
