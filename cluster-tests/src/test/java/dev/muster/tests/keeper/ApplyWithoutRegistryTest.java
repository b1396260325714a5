// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests.keeper;

import static dev.muster.client.InstanceStatus.UP;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.muster.client.MusterClient;
import dev.muster.client.ServiceView;
import dev.muster.testing.ClusterTest;
import dev.muster.testing.KeeperHost;
import dev.muster.testing.TestCluster;
import dev.muster.testing.TestNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Without the registry, a deployment stops no process that callers use, unless the operator insists. */
@ClusterTest(nodes = 1)
@Tag("nightly")
final class ApplyWithoutRegistryTest {
    /** Longer than the drain, together with the time for which a forced deployment waits. */
    private static final Duration OBSERVATION = Duration.ofSeconds(9);

    @RegisterExtension
    final KeeperHost host = new KeeperHost();

    private final SmallService app = new SmallService(host);

    enum Outage {
        DOWN,
        FROZEN;

        void begin(TestNode node) {
            if (this == DOWN) {
                node.kill();
            } else {
                node.pause();
            }
        }

        void end(TestNode node) {
            if (this == DOWN) {
                node.start();
            } else {
                node.resume();
            }
            node.awaitReady();
        }
    }

    @ParameterizedTest
    @EnumSource
    void outageAtTheBeginningLeavesTheProcessUntouchedUnlessForced(Outage outage, TestCluster cluster)
            throws Exception {
        MusterClient client = cluster.client();
        NginxProxy proxy = NginxProxy.withoutRetries(host, app.name());
        app.define("v1");
        app.keep(cluster);
        try (ServiceView view = client.view(app.name());
                Callers callers = Callers.fast(proxy, view)) {
            outage.begin(cluster.node(1));
            // The keeper trusts an answer of the registry for a second. Until then, this is an outage at the switch.
            callers.awaitAnswersOf(Duration.ofSeconds(2));
            assertThat(app.apply("v2").fails()).contains("the process is untouched");
            assertThat(app.versions().running()).containsExactly("v1");
            callers.assertNoneFailed();
        }

        Apply forced = Apply.forced(host);
        await("only the new process runs").until(() -> app.versions().running().equals(List.of("v2")));

        outage.end(cluster.node(1));
        forced.succeeds();
        await().ignoreExceptions().untilAsserted(() -> app.assertRuns(client, "v2", UP));
        proxy.awaitRoutes();
    }

    @ParameterizedTest
    @EnumSource
    void outageAtTheSwitchKeepsBothProcesses(Outage outage, TestCluster cluster) throws Exception {
        MusterClient client = cluster.client();
        NginxProxy proxy = NginxProxy.withoutRetries(host, app.name());
        app.define("v1");
        app.keep(cluster);
        try (ServiceView view = client.view(app.name());
                Callers callers = Callers.fast(proxy, view)) {
            Apply apply = switchDuring(outage, cluster);
            await("both processes run")
                    .during(OBSERVATION)
                    .atMost(OBSERVATION.multipliedBy(2))
                    .pollInterval(Duration.ofMillis(500))
                    .until(() -> app.versions().running().size() == 2);

            outage.end(cluster.node(1));
            apply.succeeds();
            callers.assertNoneFailed();
        }
        app.assertRuns(client, "v2", UP);
    }

    @Test
    void forceCompletesADeploymentThatWaits(TestCluster cluster) throws IOException {
        MusterClient client = cluster.client();
        app.define("v1");
        app.keep(cluster);
        Apply waiting = switchDuring(Outage.FROZEN, cluster);

        Apply.forced(host).succeeds();

        waiting.succeeds();
        assertThat(app.versions().running()).containsExactly("v2");
        Outage.FROZEN.end(cluster.node(1));
        await().ignoreExceptions().untilAsserted(() -> app.assertRuns(client, "v2", UP));
    }

    private Apply switchDuring(Outage outage, TestCluster cluster) throws IOException {
        Path obstacle = app.holdBack("v2");
        Apply apply = app.apply("v2").awaitStep("for the new process");
        outage.begin(cluster.node(1));
        Files.delete(obstacle);
        return apply.awaitStep("switching the list");
    }
}
