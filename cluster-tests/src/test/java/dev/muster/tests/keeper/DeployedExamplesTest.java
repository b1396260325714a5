// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests.keeper;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertAll;

import dev.muster.client.MusterClient;
import dev.muster.client.ServiceInstance;
import dev.muster.client.ServiceView;
import dev.muster.testing.ClusterTest;
import dev.muster.testing.KeeperHost;
import dev.muster.testing.TestCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Deploys the manifests of the distribution with their real programs, under steady calls. */
@ClusterTest(embedded = true, nodes = 1)
@Tag("nightly")
@Timeout(value = 10, unit = TimeUnit.MINUTES)
final class DeployedExamplesTest {
    @RegisterExtension
    final KeeperHost first = new KeeperHost();

    @RegisterExtension
    final KeeperHost second = new KeeperHost();

    @RegisterExtension
    final KeeperHost third = new KeeperHost();

    /** All at once, because a deployment mostly waits. */
    @Test
    void tenDeploymentsInARowFailNoCall(TestCluster cluster) throws Exception {
        List<Callable<Void>> series = List.of(
                prepare(cluster, first, "127.0.0.11", Example.SPRING_BOOT, 10),
                prepare(cluster, second, "127.0.0.12", Example.GUNICORN, 10),
                prepare(cluster, third, "127.0.0.13", Example.NODEJS, 10));
        ExecutorService threads = Executors.newCachedThreadPool();
        try {
            assertAll(threads.invokeAll(series).stream().map(result -> result::get));
        } finally {
            threads.shutdownNow();
        }
    }

    @Test
    void deploymentOfTomcatFailsNoCall(TestCluster cluster) throws Exception {
        prepare(cluster, first, "127.0.0.14", Example.TOMCAT, 1).call();
    }

    /** Installs on the thread of the test, so that a missing program skips it. The address is the name of the host. */
    private static Callable<Void> prepare(
            TestCluster cluster, KeeperHost host, String address, Example example, int deployments) throws IOException {
        NginxProxy proxy = NginxProxy.withoutRetries(host, example.service());
        host.manifest("app", example.install(new Versions(host), "1.0.0"));
        host.keeper(cluster, "--host=" + address, Versions.freePorts());
        MusterClient client = cluster.client();
        return () -> {
            try (ServiceView view = client.view(example.service());
                    Callers callers = Callers.fast(proxy, view)) {
                failToDeploy(host, example, view);
                for (int i = 1; i < deployments; i++) {
                    deploy(host, example, view, "1.0." + i);
                }
                try (Callers slow = Callers.slow(proxy, view);
                        Traffic pooled = Traffic.pooled(view, 10)) {
                    deploy(host, example, view, "2.0.0");
                    slow.assertNoneFailed();
                    pooled.awaitMore(1).finish();
                    assertThat(pooled.failures())
                            .as("failed calls on pooled connections")
                            .isEmpty();
                }
                callers.assertNoneFailed();
            }
            assertThat(new KeptUnit(host, "app").incidents())
                    .hasSize(2 * (deployments + 1))
                    .noneMatch(incident -> incident.text().contains("was killed"));
            return null;
        };
    }

    private static void failToDeploy(KeeperHost host, Example example, ServiceView view) throws IOException {
        Versions versions = new Versions(host);
        host.manifest("app", example.install(versions, "broken"));
        Files.delete(versions.folder("broken").resolve(example.essentialFile()));
        assertThat(Apply.begin(host).fails()).contains("exit", "serves on");
        assertRuns(host, view, "1.0.0");
    }

    private static void deploy(KeeperHost host, Example example, ServiceView view, String version) throws IOException {
        host.manifest("app", example.install(new Versions(host), version));
        Apply.begin(host).succeeds();
        assertRuns(host, view, version);
    }

    private static void assertRuns(KeeperHost host, ServiceView view, String version) {
        assertThat(new Versions(host).running()).as(view.service()).containsOnly(version);
        assertThat(view.instances()).extracting(ServiceInstance::version).containsExactly(version);
    }
}
