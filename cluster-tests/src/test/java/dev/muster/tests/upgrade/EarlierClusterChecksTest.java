// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests.upgrade;

import static java.time.Duration.ofMinutes;
import static org.awaitility.Awaitility.await;

import dev.muster.client.ServiceView;
import dev.muster.support.Child;
import dev.muster.testing.ProcessLock;
import dev.muster.testing.TestCluster;
import dev.muster.tests.checks.HttpTargets;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

@Tag("system")
@ExtendWith(ProcessLock.class)
@Timeout(value = 10, unit = TimeUnit.MINUTES)
final class EarlierClusterChecksTest {
    @Test
    void checkerWorksWithNodesOfThePreviousRelease() throws IOException, InterruptedException {
        try (HttpTargets targets = new HttpTargets(1);
                TestCluster cluster = TestCluster.named("earlier-checks")
                        .nodes(1)
                        .release(EarlierRelease.previous())
                        .start()) {
            cluster.client().writeDirect(targets.registration("db", 1, "1s"));
            ServiceView db = cluster.client().view("db");

            Child checker = targets.startChecker(cluster, "checker");
            await().until(() -> db.instances().size() == 1);

            targets.setSilent(true);
            checker.awaitOutput("db/i1 is down: its check fails \\(timeout", ofMinutes(1));
            await().until(() -> db.instances().isEmpty());
        }
    }
}
