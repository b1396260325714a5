// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests.keeper;

import static dev.muster.client.InstanceStatus.UP;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.muster.client.MusterClient;
import dev.muster.client.ServiceView;
import dev.muster.keeper.incident.Incident;
import dev.muster.reserved.IncidentType;
import dev.muster.support.Child;
import dev.muster.testing.ClusterTest;
import dev.muster.testing.KeeperHost;
import dev.muster.testing.TestCluster;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The keeper gets SIGKILL at each step that {@code apply} prints, and the next one completes the deployment. */
@ClusterTest(embedded = true, nodes = 1)
@Tag("nightly")
@Timeout(value = 6, unit = TimeUnit.MINUTES)
final class ApplyWithKilledKeeperTest {
    private static final String LEASE = "--lease=1m";
    private static final String BEFORE = "running the command before";
    private static final String START = "for the new process";
    private static final String DRAIN = "draining the old process";
    private static final String CONNECTIONS = "waiting for the connections";
    private static final String STOP = "stopping the old process";

    @RegisterExtension
    final KeeperHost host = new KeeperHost();

    private final SmallService app = new SmallService(host);

    private Child keeper;
    private int deployments;

    @Test
    void withOverlapNoCallFails(TestCluster cluster) throws Exception {
        MusterClient client = cluster.client();
        NginxProxy proxy = NginxProxy.withoutRetries(host, app.name());
        define("v0", "");
        keeper = app.keep(cluster, LEASE);
        try (ServiceView view = client.view(app.name());
                Callers callers = Callers.fast(proxy, view)) {
            deployAndKill(cluster, BEFORE, "before: [/bin/sleep, 1]");
            for (String step : List.of(START, "switching the list", DRAIN, STOP)) {
                deployAndKill(cluster, step, "");
            }
            try (Callers slow = Callers.slow(proxy, view)) {
                deployAndKill(cluster, CONNECTIONS, "");
                slow.assertNoneFailed();
            }
            callers.assertNoneFailed();
        }
    }

    @Test
    void withoutOverlapOneProcessRemains(TestCluster cluster) throws IOException {
        define("v0", "overlap: false");
        keeper = app.keep(cluster, LEASE);
        for (String step : List.of("announcing the drain", DRAIN, STOP, START, "checking that the new process")) {
            deployAndKill(cluster, step, "overlap: false");
        }
    }

    @ParameterizedTest(name = "{0}, killed at: {1}")
    @CsvSource({"overlap: true, for the new process", "overlap: false, returning to the former"})
    void badVersionEndsWithTheFormerOne(String overlap, String step, TestCluster cluster) throws IOException {
        define("v0", overlap);
        keeper = app.keep(cluster, LEASE);
        app.holdBack("bad");

        app.apply("bad", overlap, "start: 3s").awaitStep(step);
        killAndAwait(cluster, "v0", IncidentType.DEPLOYMENT_FAILED);

        keeper.kill();
        keeper = app.keep(cluster, LEASE);
        long pid = app.unit().awaitReady();
        ProcessHandle.of(pid).orElseThrow().destroyForcibly();
        app.unit().awaitSuccessorOf(pid);
        assertThat(app.versions().running())
                .as("after a further keeper and a crash")
                .containsExactly("v0");
    }

    private void deployAndKill(TestCluster cluster, String step, String further) throws IOException {
        String version = "killed-at-" + step.replace(' ', '-');
        define(version, further);
        Apply.begin(host).awaitStep(step);
        killAndAwait(cluster, version, IncidentType.DEPLOYMENT_SUCCEEDED);
    }

    private void killAndAwait(TestCluster cluster, String version, IncidentType outcome) {
        keeper.kill();
        keeper = app.keep(cluster, LEASE);
        deployments++;
        List<Incident> incidents = await("the outcome of " + version)
                .pollInterval(Duration.ofMillis(200))
                .ignoreExceptions()
                .until(app.unit()::incidents, all -> all.size() >= 2 * deployments);
        assertThat(incidents)
                .as("%s", incidents)
                .hasSize(2 * deployments)
                .extracting(KeptUnit::typeOf)
                .endsWith(IncidentType.DEPLOYMENT_STARTED, outcome);
        app.assertRuns(cluster.client(), version, UP);
    }

    /** The process takes a while to stop, so that the keeper can be killed meanwhile. */
    private void define(String version, String further) throws IOException {
        host.manifest("app", app.manifest(version, further).replace("environment: {", "environment: {LINGER: 500, "));
    }
}
