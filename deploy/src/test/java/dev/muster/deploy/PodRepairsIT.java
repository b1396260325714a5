// SPDX-License-Identifier: Apache-2.0
package dev.muster.deploy;

import static dev.muster.deploy.PodNamespace.PODS;
import static dev.muster.deploy.PodNamespace.QUICK_JVMS;
import static dev.muster.deploy.PodNamespace.SOON;
import static dev.muster.deploy.PodNamespace.backupManual;
import static dev.muster.deploy.PodNamespace.manual;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Backups, faults and repairs by the commands of the manual, under real kubelets. */
@Tag("nightly")
@Tag("timed")
final class PodRepairsIT extends UnderKubelets {
    /** The pods have the limit of the manifests and of earlier charts, which leaves no room for a command. */
    @Test
    void backupsOfAFullRegistryRestartNoContainer() throws Exception {
        namespace.values("resources: {limits: {memory: 512Mi}}\n");
        namespace.install(manual("Install", 0));
        new ClientPods(namespace, VERSION, namespace.hostOf("muster-0")).fill();
        String containers = namespace.containers();

        for (int run = 0; run < 3; run++) {
            namespace.awaitReady(PODS);
            assertThat(namespace.succeeds("pods.sh save " + run + ".backup")).contains("saved and verified");
            assertThat(Files.size(directory.resolve(run + ".backup"))).isGreaterThan(1_000_000);
        }

        assertThat(namespace.containers()).isEqualTo(containers).matches("(\\S+/0 ){3}");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void serviceStaysInItsCallersViewWhenAllPodsAreDeleted(int replicas) throws Exception {
        namespace.values(QUICK_JVMS + "replicas: " + replicas + "\n");
        kubelets.addVolumes();
        namespace.succeeds(manual("Install", 0).replace("readyReplicas=3", "readyReplicas=" + replicas));
        ClientPods clients = new ClientPods(namespace, VERSION, namespace.hostOf("muster-0")).start();

        namespace.succeeds("kubectl delete pods --selector app.kubernetes.io/name=muster");
        namespace.awaitReady(PODS.subList(0, replicas));

        // An absent lease ends 65 s after the election.
        await().during(Duration.ofSeconds(70))
                .atMost(SOON)
                .pollInterval(Duration.ofSeconds(5))
                .untilAsserted(clients::assertNothingLost);
    }

    @Test
    void lostHostStopsNoRestoreHalfwayAndIsReplaced() throws Exception {
        namespace.install(manual("Install", 0));
        namespace.succeeds(backupManual("Backups", 0));
        String lostHost = namespace.hostOf("muster-1");
        List<String> others = List.of("muster-0", "muster-2");
        String kept = namespace.get("pod/muster-0 pod/muster-2", "{.items[*].metadata.uid}");
        String restore = "pods.sh restore muster.backup --yes --wait 5";

        kubelets.powerOff(lostHost);
        try {
            assertThat(namespace.fails(5, restore)).contains("muster-1 on " + lostHost + " does not answer");
            namespace.awaitReady(others);
            assertThat(namespace.fails(5, restore)).contains(lostHost + ", the host of muster-1, does not answer");
            namespace.succeeds(backupManual("A host is lost", 0));
            assertThat(namespace.fails(5, restore)).as("without a free host").contains("no ready node was stopped");
        } finally {
            kubelets.addHost();
            kubelets.addVolumes();
        }

        namespace.awaitReady(PODS);
        assertThat(namespace.get("pod/muster-0 pod/muster-2", "{.items[*].metadata.uid}"))
                .isEqualTo(kept);
        await().atMost(SOON)
                .untilAsserted(() -> assertThat(namespace.muster("status")).contains("3 of 3 members serve"));
    }

    @Test
    void restoreChangesNoDataBeforeEachPodHasVerifiedTheBackup() throws Exception {
        namespace.install(manual("Install", 0));
        namespace.succeeds(backupManual("Backups", 0));
        namespace.muster("services register orders/later --endpoint grpc://10.0.0.6:8080");
        String containers = namespace.containers();

        namespace.fails(7, "head -c -1 muster.backup >cut.backup; pods.sh restore cut.backup --yes");
        assertThat(namespace.fails(4, backupManual("Restore", 0))).contains("the cluster serves");
        assertThat(namespace.containers()).isEqualTo(containers);

        Path loss = Files.createFile(directory.resolve("lose-input"));
        assertThat(namespace.fails(7, "pods.sh restore muster.backup --yes")).contains("the nodes stay stopped");
        assertThat(PODS)
                .allSatisfy(pod ->
                        assertThat(namespace.data(pod).resolve("identity")).exists());
        assertThat(namespace.fails(4, "pods.sh restart")).contains("another command holds nodes");
        Files.delete(loss);

        namespace.succeeds(backupManual("Restore", 0));
        assertThat(namespace.muster("services get orders")).contains("first").doesNotContain("later");
        assertThat(PODS)
                .allSatisfy(pod -> namespace.succeeds("ls " + namespace.data(pod) + "/before-restore/*/identity"));
    }

    @Test
    void damagedNodeJoinsAgainAndTheLastVolumeBecomesANewCluster() throws Exception {
        namespace.install(manual("Install", 1));
        String rejoin = backupManual("A node exits with code 77", 0);
        String recover = backupManual("Only one volume is left", 0);
        assertThat(namespace.fails(4, rejoin)).contains("not ready: none (expected: only muster-1)");
        assertThat(namespace.fails(4, recover)).contains("the cluster serves");

        damage("muster-1", "raft");
        await().atMost(SOON)
                .until(() -> namespace
                        .get("pod/muster-1", "{.status.containerStatuses[0]..exitCode}")
                        .contains("77"));
        namespace.awaitReady(List.of("muster-0", "muster-2"));
        namespace.succeeds(rejoin);
        assertThat(namespace.muster("status")).contains("3 of 3 members serve");
        assertThat(namespace
                        .succeeds("find " + namespace.data("muster-1") + " -name identity")
                        .lines())
                .as("the new and the former one")
                .hasSize(2);

        namespace.succeeds(
                "kubectl create configmap muster-hold --from-literal=muster-{0,1}=held; kubectl delete pod muster-{0,1}");
        namespace.succeeds(
                "rm -r " + namespace.data("muster-0") + "/* " + namespace.data("muster-1") + "/*; pods.sh release");
        namespace.awaitReady(List.of());
        Path loss = Files.createFile(directory.resolve("lose-output"));
        namespace.fails(7, recover);
        assertThat(directory).isDirectoryNotContaining("glob:**left.backup*");
        Files.delete(loss);
        namespace.succeeds(recover);
        assertThat(namespace.muster("services get orders")).contains("first");
    }

    private void damage(String pod, String entry) {
        namespace.succeeds("mv " + namespace.data(pod).resolve(entry) + " "
                + namespace.data(pod).resolve("lost+found"));
        namespace.signal(pod, "KILL");
    }
}
