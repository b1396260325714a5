// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests.checks;

import static java.time.Duration.ofMinutes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.muster.client.AccessAdmin;
import dev.muster.client.LookupQuery;
import dev.muster.client.MusterClient;
import dev.muster.client.ServiceView;
import dev.muster.config.check.CheckResult;
import dev.muster.support.Child;
import dev.muster.testing.ClusterTest;
import dev.muster.testing.TestCluster;
import dev.muster.tls.TlsFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Two checkers as processes on one host, at a cluster with TLS and tokens. */
@Tag("system")
@ClusterTest(nodes = 1, embedded = true, tls = ClusterTest.Tls.REQUIRED)
final class CheckerProcessTest {
    @Test
    void checkersNeedTheRoleKeeperAndLeaveAtSigterm(TestCluster cluster) throws IOException {
        HttpTargets targets = cluster.closedWithCluster(new HttpTargets(1));
        MusterClient client = cluster.client();
        client.writeDirect(targets.registration("db", 1, "1s"));
        ServiceView db = client.view("db");
        LookupQuery checkers = LookupQuery.of("checker.default").namespace("muster");

        Child reader = targets.startChecker(cluster, "reader", credentials(cluster, "reader"));
        assertThat(reader.awaitExit(ofMinutes(1)).code()).as(reader::output).isEqualTo(4);
        assertThat(reader.output()).contains("PERMISSION_DENIED");

        String[] keeper = credentials(cluster, "keeper");
        List<Child> both =
                List.of(targets.startChecker(cluster, "one", keeper), targets.startChecker(cluster, "two", keeper));
        await().until(() -> client.lookup(checkers).instances().size() == 2
                && db.instances().size() == 1);
        targets.setSilent(true);
        await().until(() -> db.instances().isEmpty());
        assertThat(CheckResult.in(db.snapshot().all().get(0).metadata())
                        .orElseThrow()
                        .text())
                .matches("timeout, seen by \\S+ and \\S+");

        assertThat(both.get(0).stop().code()).isZero();
        assertThat(client.lookup(checkers).instances()).hasSize(1);
        targets.setSilent(false);
        both.get(1).awaitOutput("default/db/i1 is up", ofMinutes(1));
        await().until(() -> db.instances().size() == 1);
    }

    private static String[] credentials(TestCluster cluster, String role) throws IOException {
        AccessAdmin access = cluster.client().access();
        access.setPrincipal(role, List.of(role));
        Path token = Files.writeString(
                Files.createTempFile(cluster.folder(), role, ".token"),
                access.createToken(role, "test", Optional.empty()));
        TlsFiles tls = cluster.tls().orElseThrow();
        return new String[] {
            "--token-file=" + token.toAbsolutePath(),
            "--cacert=" + tls.authorities().toAbsolutePath(),
            "--cert=" + tls.certificate().orElseThrow().toAbsolutePath(),
            "--key=" + tls.key().orElseThrow().toAbsolutePath()
        };
    }
}
