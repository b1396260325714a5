// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests.keeper;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.muster.client.InstanceStatus;
import dev.muster.client.MusterClient;
import dev.muster.client.ServiceView;
import dev.muster.reserved.IncidentType;
import dev.muster.support.Child;
import dev.muster.support.Scale;
import dev.muster.testing.ClusterTest;
import dev.muster.testing.KeeperHost;
import dev.muster.testing.Release;
import dev.muster.testing.TestCluster;
import dev.muster.tests.upgrade.EarlierRelease;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A keeper of an earlier release is killed during a deployment, and one of this release completes it. */
@ClusterTest(embedded = true, nodes = 1)
@Tag("system")
@ParameterizedClass
@MethodSource("versions")
final class EarlierDeploymentTest {
    private static final String LEASE = "--lease=1m";
    private static final int PER_SECOND = 20;

    @RegisterExtension
    final KeeperHost host = new KeeperHost();

    private final SmallService app = new SmallService(host);
    private final String release;
    private Release earlier;

    EarlierDeploymentTest(String release) {
        this.release = release;
    }

    /** 0.6.0 is the first release that stores deployments. */
    static List<String> versions() throws IOException {
        String previous = EarlierRelease.previousVersion();
        return Scale.of(List.of(previous), List.of("0.6.0", previous));
    }

    @BeforeEach
    @Timeout(value = 20, unit = TimeUnit.MINUTES)
    void build() throws IOException, InterruptedException {
        earlier = EarlierRelease.named(release);
    }

    @ParameterizedTest
    @ValueSource(strings = {"overlap: true", "overlap: false"})
    void startingProcessIsAdopted(String overlap, TestCluster cluster) throws IOException {
        Path hold = app.holdBack("v2");
        killWhileStarting(cluster, overlap);
        long successor = app.versions().pid("v2");

        Files.delete(hold);
        app.keep(cluster, LEASE);

        assertOutcome(cluster, IncidentType.DEPLOYMENT_SUCCEEDED, "v2");
        assertThat(app.unit().pid()).isEqualTo(successor);
    }

    @ParameterizedTest
    @ValueSource(strings = {"overlap: true", "overlap: false"})
    void crashedVersionIsRolledBack(String overlap, TestCluster cluster) throws IOException {
        app.holdBack("v2");
        killWhileStarting(cluster, overlap);

        Child.signal("KILL", app.versions().pid("v2"));
        app.keep(cluster, LEASE);

        assertOutcome(cluster, IncidentType.DEPLOYMENT_FAILED, "v1");
    }

    @Test
    void drainEndsWithoutFailedCall(TestCluster cluster) throws Exception {
        String drain = "drain: 5s";
        Child keeper = keepFirstVersion(cluster, drain);
        try (ServiceView view = cluster.client().view(app.name())) {
            await("the view has an instance").until(() -> !view.instances().isEmpty());
            try (Traffic traffic = Traffic.withoutRetries(view, "/", PER_SECOND)) {
                app.apply("v2", drain).awaitStep("draining the old process");
                keeper.kill();
                assertThat(app.versions().running()).containsExactlyInAnyOrder("v1", "v2");
                long successor = app.versions().pid("v2");

                app.keep(cluster, LEASE);

                assertOutcome(cluster, IncidentType.DEPLOYMENT_SUCCEEDED, "v2");
                assertThat(app.unit().pid()).isEqualTo(successor);
                traffic.awaitMore(PER_SECOND).finish();
                assertThat(traffic.failures()).isEmpty();
            }
        }
    }

    private Child keepFirstVersion(TestCluster cluster, String... further) throws IOException {
        app.define("v1", further);
        Child keeper = app.keep(earlier, cluster, LEASE);
        await("the claim is stored")
                .until(() -> host.unitState(app.unit().name()).contains("@"));
        return keeper;
    }

    private void killWhileStarting(TestCluster cluster, String overlap) throws IOException {
        String drain = "drain: 100ms";
        Child keeper = keepFirstVersion(cluster, overlap, drain);
        app.apply("v2", overlap, drain);
        await("the new process is stored")
                .ignoreExceptions()
                .until(() -> host.unitState(app.unit().name())
                        .contains("\"pid\":" + app.versions().pid("v2")));
        keeper.kill();
    }

    private void assertOutcome(TestCluster cluster, IncidentType outcome, String version) {
        MusterClient client = cluster.client();
        await().ignoreExceptions().untilAsserted(() -> {
            assertThat(app.unit().incidents())
                    .extracting(KeptUnit::typeOf)
                    .containsExactly(IncidentType.DEPLOYMENT_STARTED, outcome);
            app.assertRuns(client, version, InstanceStatus.UP);
        });
    }
}
