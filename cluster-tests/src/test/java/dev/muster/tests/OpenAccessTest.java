// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.muster.cli.InProcessCli;
import dev.muster.client.Consistency;
import dev.muster.client.HealthAdmin.Problem;
import dev.muster.client.HealthAdmin.Severity;
import dev.muster.client.MusterClient;
import dev.muster.testing.TestCluster;
import dev.muster.tls.TlsFiles;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A cluster that requires TLS and lets each caller do everything has a problem, which ends with the commands of its remedy. */
@Tag("integration")
final class OpenAccessTest {
    private static final Pattern COMMAND = Pattern.compile("'muster ([^']+)'");

    @Test
    void restoredBackupOfLevel1IsRestrictedByTheRemedy(@TempDir Path folder) throws Exception {
        Path backup = folder.resolve("backup");
        try (FileSystem zip =
                FileSystems.newFileSystem(Path.of("src/test/resources/compatibility/0.1.0/backup-saved.zip"))) {
            Files.copy(zip.getPath("file"), backup);
        }
        try (TestCluster cluster = secure("open-level-1").restoredFrom(backup).start()) {
            Problem problem = awaitProblem(cluster.client());
            assertThat(muster(cluster, "problems").out()).contains(problem.text(), problem.remedy());
            assertThat(muster(cluster, "status").err()).contains(problem.text());

            followRemedy(cluster, problem);
        }
    }

    @Test
    void openedClusterIsRestrictedByTheRemedy() {
        try (TestCluster cluster = secure("opened").start()) {
            for (String opening : List.of("access open", "access grant anonymous operator")) {
                muster(cluster, opening);
                Problem problem = awaitProblem(cluster.client());
                assertThat(problem.remedy()).doesNotContain("upgrade", "grant");

                followRemedy(cluster, problem);
            }
        }
    }

    private static TestCluster.Builder secure(String name) {
        return TestCluster.named(name).nodes(1).embedded(true).tls(true);
    }

    private static Problem awaitProblem(MusterClient client) {
        Problem problem = await().until(() -> problemsOfAccess(client), problems -> problems.size() == 1)
                .getFirst();
        assertThat(problem.severity()).isEqualTo(Severity.WARNING);
        return problem;
    }

    private static List<Problem> problemsOfAccess(MusterClient client) {
        return client.health().problems(Consistency.LINEARIZABLE).entries().stream()
                .filter(problem -> problem.cause().equals("access"))
                .toList();
    }

    private static void followRemedy(TestCluster cluster, Problem problem) {
        COMMAND.matcher(problem.remedy())
                .results()
                .forEach(command -> muster(cluster, command.group(1).replace("NAME", "operator")));

        MusterClient operator = cluster.client();
        await().until(() -> problemsOfAccess(operator), List::isEmpty);
        assertThat(operator.access().list().open()).isFalse();
        Path tls = cluster.tls().orElseThrow().authorities().getParent();
        MusterClient withoutRole = cluster.client(client ->
                client.tls(TlsFiles.of(tls.resolve("ca.pem"), tls.resolve("n1.pem"), tls.resolve("n1-key.pem"))));
        assertThatThrownBy(() -> withoutRole.access().list()).hasMessageContaining("OPERATE");
    }

    /** Runs a command as the operator, and fails unless it succeeds. */
    private static InProcessCli.Result muster(TestCluster cluster, String command) {
        TlsFiles tls = cluster.tls().orElseThrow();
        InProcessCli.Result result = InProcessCli.run(
                Map.of(
                        "MUSTER_ENDPOINTS", String.join(",", cluster.endpoints()),
                        "MUSTER_CACERT", tls.authorities().toString(),
                        "MUSTER_CERT", tls.certificate().orElseThrow().toString(),
                        "MUSTER_KEY", tls.key().orElseThrow().toString()),
                command.split(" "));
        assertThat(result.exitCode()).as("%s: %s", command, result).isZero();
        return result;
    }
}
