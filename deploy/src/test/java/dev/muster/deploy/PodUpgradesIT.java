// SPDX-License-Identifier: Apache-2.0
package dev.muster.deploy;

import static dev.muster.deploy.PodNamespace.PODS;
import static dev.muster.deploy.PodNamespace.QUICK_JVMS;
import static dev.muster.deploy.PodNamespace.SOON;
import static dev.muster.deploy.PodNamespace.manual;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.muster.support.Child;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Upgrades and changes of settings by the commands of the manual, under real kubelets. */
@Tag("nightly")
@Tag("timed")
final class PodUpgradesIT extends UnderKubelets {
    private static final String OLDEST_MANIFESTS =
            "kubectl apply -f " + Kubelets.RESOURCES.resolve("released/kubernetes-0.3.0");
    private static final String[] ONE_AT_A_TIME = {"replacing muster-2", "replacing muster-1", "replacing muster-0"};

    @Test
    void upgradeFromThePreviousReleaseFailsNoWriteAndLosesNoLease(@TempDir Path logs) throws Exception {
        String version = EarlierRelease.previousVersion();
        install(version, logs);
        String claims = claims();
        ClientPods clients = new ClientPods(namespace, version, "host1").start();

        assertThat(namespace.succeeds(manual("Upgrade", 0))).containsSubsequence(ONE_AT_A_TIME);
        namespace.succeeds(manual("Upgrade", 2));

        assertUpgraded(claims);
        clients.assertNothingLost();
        clients.assertNoCallFailed();
        assertThat(namespace.kubectlCalls()).noneMatch(call -> call.contains("-- muster backup"));
    }

    /** The chart of 0.6.0 brought changed settings to running pods, and had another memory limit. */
    @Test
    void olderReleaseIsOnlyUpgradedAtOnce(@TempDir Path logs) throws Exception {
        install("0.6.0", logs);
        String claims = claims();

        assertThat(namespace.fails(4, manual("Upgrade", 0))).contains("muster-0 runs 0.6.0", "restart --at-once");
        assertThat(images()).containsOnly(Kubelets.REPOSITORY + ":0.6.0");
        namespace.succeeds("pods.sh restart --at-once");

        assertUpgraded(claims);
    }

    private void install(String version, Path logs) throws Exception {
        Path release = EarlierRelease.distribution(version, logs);
        kubelets.load(Kubelets.REPOSITORY + ":" + version, imageOf(release, version));
        namespace.install(manual("Install", 0).replace("kubernetes/chart", release + "/kubernetes/chart"));
        assertThat(images()).containsOnly(Kubelets.REPOSITORY + ":" + version);
    }

    private static Path imageOf(Path distribution, String version) {
        Path image = distribution.resolveSibling(distribution.getFileName() + "-image.tar");
        if (!Files.exists(image)) {
            Child.of(
                            "src/main/image/build.sh",
                            distribution.toString(),
                            version,
                            System.getProperty("java.home"),
                            "2026-01-01T00:00:00Z",
                            image.toString())
                    .runOrFail();
        }
        return image;
    }

    @Test
    void oldestManifestsAreUpgraded() throws Exception {
        String claims = installOldestManifests();
        assertThat(namespace.fails(4, "pods.sh restart"))
                .contains("apply the chart or the manifests of this release first");

        assertThat(namespace.succeeds(manual("Upgrade", 1))).containsSubsequence(ONE_AT_A_TIME);

        assertUpgraded(claims);
        assertThat(namespace.succeeds("kubectl get certificate muster-tls -o yaml"))
                .contains("muster-client." + namespace.name() + ".svc");
        assertThat(namespace.succeeds("pods.sh restart")).doesNotContain("replacing");
    }

    @Test
    void helmTakesOverTheOldestManifests() throws Exception {
        String claims = installOldestManifests();

        assertThat(namespace.succeeds(manual("From the manifests to the chart", 0)))
                .containsSubsequence(ONE_AT_A_TIME);

        assertUpgraded(claims);
    }

    /** The image of this build stands in for that of the manifests. Returns the claims. */
    private String installOldestManifests() throws IOException {
        kubelets.load("docker.io/library/muster:0.3.0", ContainerImageIT.IMAGE);
        namespace.install(OLDEST_MANIFESTS);
        return claims();
    }

    @Test
    void misspeltSettingReachesNoPodThatWasNotReplaced() throws Exception {
        namespace.install(manual("Install", 0));
        namespace.values(QUICK_JVMS + "settings: {presett: wan}\n");

        assertThat(namespace.fails(5, manual("Upgrade", 0)))
                .contains("muster-2 refuses its settings", "presett", "undo it now")
                .doesNotContain("replacing muster-1");

        // A change of its pod makes the kubelet update the volumes at once.
        namespace.succeeds("kubectl annotate pod muster-1 touched=yes");
        await().atMost(SOON)
                .until(() -> namespace
                        .succeeds("kubectl exec muster-1 -c muster -- cat /etc/muster/muster.yaml")
                        .contains("presett"));
        namespace.signal("muster-1", "KILL");
        await().atMost(SOON)
                .until(() -> !namespace
                        .get("pod/muster-1", "{.status.containerStatuses[0].restartCount}")
                        .equals("0"));
        namespace.awaitReady(List.of("muster-0", "muster-1"));

        // A second new pod gets the setting, too, which takes the majority.
        namespace.succeeds("kubectl delete pod muster-0");
        await().atMost(SOON)
                .until(() -> namespace
                        .get("pod/muster-0 --ignore-not-found", "{.status.containerStatuses[*]..exitCode}")
                        .contains("3"));
        assertThat(namespace.succeeds("helm rollback muster && pods.sh restart"))
                .contains("replacing muster-2 muster-0")
                .doesNotContain("replacing muster-1");
        assertThat(namespace.muster("status")).contains("3 of 3 members serve");
    }

    @Test
    void restartStopsNoNodeWhileAnotherOneIsDown() throws Exception {
        namespace.install(manual("Install", 0));
        String lostHost = namespace.hostOf("muster-0");
        String kept = namespace.get("pod/muster-1 pod/muster-2", "{.items[*].metadata.uid}");

        kubelets.powerOff(lostHost);
        try {
            // Only the other nodes know of the loss.
            assertThat(namespace.fails(5, "pods.sh restart --all --wait 2"))
                    .contains("a healthy cluster before muster-2 is stopped");
            namespace.awaitReady(List.of("muster-1", "muster-2"));
            assertThat(namespace.fails(5, "pods.sh restart --all --wait 2"))
                    .contains("a new pod muster-0", "#a-host-is-lost");
        } finally {
            kubelets.powerOn(lostHost);
        }

        namespace.awaitReady(PODS);
        assertThat(namespace.get("pod/muster-1 pod/muster-2", "{.items[*].metadata.uid}"))
                .isEqualTo(kept);
    }

    private void assertUpgraded(String claims) {
        assertThat(images()).hasSize(3).containsOnly(Kubelets.REPOSITORY + ":" + VERSION);
        assertThat(claims.split(" ", -1)).hasSize(3);
        assertThat(claims()).isEqualTo(claims);
        assertThat(namespace.muster("services get orders")).contains("first");
    }

    private String[] images() {
        return namespace
                .get("pods --selector app.kubernetes.io/name=muster", "{.items[*].spec.containers[0].image}")
                .split(" ", -1);
    }

    private String claims() {
        return namespace.get("pvc", "{.items[*].metadata.uid}");
    }
}
