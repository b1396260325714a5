// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.muster.cli.InProcessCli;
import dev.muster.cli.InProcessCli.Result;
import dev.muster.client.AccessAdmin;
import dev.muster.client.Key;
import dev.muster.client.KeyspaceSpec;
import dev.muster.client.MusterClient;
import dev.muster.testing.TestCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Nobody saves a backup by hand after an advance, and then all nodes lose their disks. */
final class BackupAfterAdvanceTest {
    /** Far above the ceiling that the scheduled backup knows. */
    private static final Key ADVANCED = Key.of(5_000_000_000L);

    @Test
    @Tag("system")
    @Timeout(value = 5, unit = TimeUnit.MINUTES)
    void theNewestRegularBackupRepeatsNoNumber() throws Exception {
        try (TestCluster cluster =
                TestCluster.named("backup-after-advance").embedded(true).start()) {
            Path folder = Files.createDirectory(cluster.folder().resolve("backups"));
            Map<String, String> environment =
                    Map.of("MUSTER_ENDPOINTS", String.join(",", cluster.endpoints()), "MUSTER_CONFIG", "none.yaml");
            MusterClient client = cluster.client();
            client.keyspaces().create(KeyspaceSpec.of("invoice").rate(1000));
            // The command ends when it has reported its second backup.
            CompletableFuture<Result> backups = CompletableFuture.supplyAsync(
                    () -> InProcessCli.run(environment, 2, "backup", "run", folder.toString()),
                    task -> new Thread(task, "backup-run").start());
            await().until(() -> InProcessCli.run(environment, "status").err().contains("last good one"));

            client.keyspaces().advance("invoice", ADVANCED);
            assertThat(backups).succeedsWithin(Duration.ofMinutes(1));
            Key last = client.keyspace("invoice").nextSet(1_000_000).last();
            cluster.destroy();
            cluster.restore(newest(folder));

            assertThat(last).isGreaterThan(ADVANCED);
            assertThat(cluster.client(builder -> builder.requestTimeout(Duration.ofSeconds(30)))
                            .keyspace("invoice")
                            .nextSet(1)
                            .first())
                    .isGreaterThan(last);
            assertUnfinishedRestoreIsReported(cluster, environment);
        }
    }

    /** Also to the role of the keeper, with which commands run on a host, and which may list no keyspace. */
    private static void assertUnfinishedRestoreIsReported(TestCluster cluster, Map<String, String> environment) {
        AccessAdmin access = cluster.client().access();
        access.setPrincipal("host", List.of("keeper"));
        Map<String, String> keeper = new HashMap<>(environment);
        keeper.put("MUSTER_TOKEN", access.createToken("host", "t", Optional.empty()));
        access.setPrincipal("alice", List.of("operator"));
        Map<String, String> operator = new HashMap<>(environment);
        operator.put("MUSTER_TOKEN", access.createToken("alice", "t", Optional.empty()));
        assertThat(InProcessCli.run(operator, "access", "restrict").exitCode()).isZero();

        await().untilAsserted(() ->
                assertThat(InProcessCli.run(keeper, "keys", "ls").err()).contains("PERMISSION_DENIED"));
        assertThat(InProcessCli.run(keeper, "status").err()).contains("warning: after the restore", "allow-new");
        assertThat(InProcessCli.run(keeper, "doctor").out()).contains("note: after the restore", "allow-new");

        InProcessCli.run(operator, "keys", "allow-new", "--yes");
        await().until(() -> !InProcessCli.run(keeper, "status").err().contains("allow-new"));
        assertThat(InProcessCli.run(operator, "access", "grant", "anonymous", "operator")
                        .exitCode())
                .isZero();
    }

    /** Chooses like {@code ls muster-*.backup | tail -n 1} in the manual. */
    private static Path newest(Path folder) throws IOException {
        try (Stream<Path> files = Files.list(folder)) {
            return files.filter(file -> String.valueOf(file.getFileName()).matches("muster-.*\\.backup"))
                    .max(Comparator.naturalOrder())
                    .orElseThrow();
        }
    }
}
