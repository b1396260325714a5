// SPDX-License-Identifier: Apache-2.0
package dev.muster.deploy;

import static dev.muster.deploy.PodRunner.PODS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.muster.deploy.PodRunner.Stop;
import dev.muster.support.Child.Result;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** The commands of the manual for Kubernetes, against a real control plane and real nodes. */
@EnabledOnOs(OS.LINUX)
@Tag("nightly")
@Timeout(600)
final class PodsScriptIT {
    private static final Duration SOON = Duration.ofMinutes(2);
    private static final Path RESOURCES = Path.of("src/test/resources").toAbsolutePath();
    private static final String RELEASED =
            RESOURCES.resolve("released/kubernetes-0.3.0").toString();
    private static final String IMAGE = "example.org/muster:" + System.getProperty("muster.version");
    private static final String IMAGES = "kubectl get pods -o 'jsonpath={.items[*].spec.containers[0].image}'";
    private static final String CLAIMS = "kubectl get pvc -o 'jsonpath={.items[*].metadata.uid}'";
    private static final String ONE_NODE =
            "muster kubernetes/chart --set tls.enabled=false,replicas=1 --server-side=false";
    private static final List<Stop> ONE_AT_A_TIME =
            List.of(new Stop("muster-2", 2), new Stop("muster-1", 2), new Stop("muster-0", 2));

    private static ControlPlane controlPlane;
    private static int namespaces;

    @TempDir
    private Path folder;

    private String namespace;
    private PodRunner pods;

    @BeforeAll
    static void startControlPlane(@TempDir Path files) throws Exception {
        Programs.require("helm");
        controlPlane = ControlPlane.start(files);
    }

    @AfterAll
    static void stopControlPlane() throws Exception {
        if (controlPlane != null) {
            controlPlane.stop();
        }
    }

    @BeforeEach
    void createNamespace() throws Exception {
        namespace = "test-" + namespaces++;
        Files.writeString(folder.resolve("kubeconfig"), controlPlane.kubeconfig(namespace));
        Script.write(folder.resolve("bin/kubectl"), Files.readString(RESOURCES.resolve("kubectl.sh")));
        pods = new PodRunner(controlPlane, namespace, folder.resolve("pods"));
        succeeds("cp -R " + Rack.DISTRIBUTION.resolve("kubernetes") + " .");
        succeeds("""
                kubectl create namespace $NAMESPACE
                kubectl label namespace $NAMESPACE pod-security.kubernetes.io/{enforce,warn}=restricted""");
    }

    @AfterEach
    void endNodes() throws Exception {
        pods.close();
    }

    @Test
    void upgradeOfTheReleasedManifestsReplacesOnePodAtATimeAndKeepsTheVolumes() throws Exception {
        install("kubectl apply -f " + RELEASED);
        String claims = succeeds(CLAIMS);

        succeeds(manual("Upgrade", 1));

        assertUpgraded(claims);
        assertThat(succeeds("kubectl get certificate muster-tls -o yaml"))
                .contains("muster-client." + namespace + ".svc");
        succeeds("pods.sh restart");
        assertThat(pods.stops()).as("after a repetition").hasSize(3);
        succeeds(manual("Upgrade", 2));
    }

    @Test
    void helmTakesOverTheReleasedManifests() throws Exception {
        install("kubectl apply -f " + RELEASED);
        String claims = succeeds(CLAIMS);

        succeeds(manual("From the manifests to the chart", 0));
        assertUpgraded(claims);

        Files.writeString(folder.resolve("values.yaml"), "settings: {preset: wan}\n");
        assertThat(succeeds(manual("Upgrade", 0))).contains("pods.sh restart --namespace " + namespace);
        assertThat(pods.stops())
                .as("after a change of a setting")
                .hasSize(6)
                .endsWith(ONE_AT_A_TIME.toArray(Stop[]::new));
    }

    @Test
    void upgradeStopsNoNodeWhileAnotherOneIsDown() throws Exception {
        install("kubectl apply -f " + RELEASED);
        assertThat(fails(4, "pods.sh restart")).contains("apply the chart or the manifests of this release first");
        pods.report("muster-0", false);
        awaitReady("muster-1", "muster-2");

        String impatient = "pods.sh() { command pods.sh \"$@\" --wait 8; }\n";
        fails(5, impatient + manual("Upgrade", 1));
        assertThat(pods.stops()).extracting(Stop::pod).containsExactly("muster-0");

        // Only Kubernetes takes the node for failed.
        await().atMost(SOON).until(() -> shell("muster status").code() == 0);
        assertThat(fails(5, "pods.sh restart --wait 2"))
                .contains("the permission to stop muster-2", "disruption budget");

        // Only the other nodes know that it has failed.
        pods.report("muster-0", true);
        pods.fail("muster-0");
        awaitReady("muster-0", "muster-1", "muster-2");
        assertThat(fails(5, "pods.sh restart --wait 2")).contains("a healthy cluster before muster-2 is stopped");
        assertThat(pods.stops()).hasSize(1);

        pods.repair("muster-0");
        succeeds("pods.sh restart");
        assertThat(pods.stops()).containsExactly(new Stop("muster-0", 2), ONE_AT_A_TIME.get(0), ONE_AT_A_TIME.get(1));
    }

    @Test
    void restoreChangesNoDataBeforeEachPodHasVerifiedTheBackup() throws Exception {
        install(manual("Install", 0));
        String claims = succeeds(CLAIMS);
        succeeds(backupManual("Backups", 0));
        byte[] saved = Files.readAllBytes(folder.resolve("muster.backup"));
        succeeds("muster services register orders/later --endpoint grpc://10.0.0.6:8080");

        Path loss = Files.createFile(folder.resolve("pods/lose-output"));
        fails(7, backupManual("Backups", 0));
        assertThat(folder.resolve("muster.backup")).hasBinaryContent(saved);
        assertThat(folder).isDirectoryNotContaining("glob:**.new");
        Files.delete(loss);

        fails(7, "head -c -1 muster.backup >cut.backup; pods.sh restore cut.backup --yes");
        assertThat(fails(4, backupManual("Restore", 0))).contains("the cluster serves");
        assertThat(pods.stops()).isEmpty();

        loss = Files.createFile(folder.resolve("pods/muster-0/lose-input"));
        assertThat(fails(7, "pods.sh restore muster.backup --yes")).contains("the nodes stay stopped");
        assertThat(PODS)
                .allSatisfy(pod -> assertThat(data(pod).resolve("identity")).exists());
        assertThat(fails(4, "pods.sh restart")).contains("another command holds nodes");
        Files.delete(loss);

        succeeds(backupManual("Restore", 0));
        assertThat(succeeds("muster services get orders")).contains("first").doesNotContain("later");
        assertThat(succeeds(CLAIMS)).isEqualTo(claims);
        assertThat(succeeds("ls pods/*/data/before-restore/*/identity").lines()).hasSize(3);
    }

    @Test
    void lastVolumeBecomesANewCluster() throws Exception {
        install(manual("Install", 1));
        assertThat(fails(4, backupManual("Only one volume is left", 0))).contains("the cluster serves");
        await().atMost(SOON)
                .until(() -> succeeds("muster services get orders --consistency local --endpoints "
                                + pods.endpoints().split(",", -1)[2] + " || true")
                        .contains("first"));
        pods.fail("muster-0");
        pods.fail("muster-1");
        succeeds("rm -r pods/muster-[01]/data/*");
        pods.repair("muster-0");
        pods.repair("muster-1");
        awaitReady();

        succeeds(backupManual("Only one volume is left", 0));

        assertThat(succeeds("muster services get orders")).contains("first");
    }

    @Test
    void nodeWithDamagedDataJoinsAgain() throws Exception {
        install(manual("Install", 1));
        assertThat(fails(4, backupManual("A node exits with code 77", 0)))
                .contains("not ready: none (expected: only muster-1)");
        pods.fail("muster-1");
        succeeds("rm -r pods/muster-1/data/raft");
        pods.repair("muster-1");
        await().atMost(SOON).until(() -> pods.exitCodes().contains(77));
        awaitReady("muster-0", "muster-2");

        succeeds(backupManual("A node exits with code 77", 0));

        assertThat(succeeds("muster status")).contains("3 of 3 members serve");
        assertThat(succeeds("find pods/muster-1 -name identity").lines())
                .as("the new and the former one")
                .hasSize(2);
    }

    @Test
    void upgradeThatTurnsDnsOnCreatesAServiceWithBothPorts() throws Exception {
        pods.fail("muster-0");
        succeeds("helm install " + ONE_NODE);
        succeeds("helm upgrade " + ONE_NODE + " --set settings.dns=on");

        String ports = "kubectl get service %s -o 'jsonpath={range .spec.ports[*]}{.port}/{.protocol} {end}'";
        assertThat(succeeds(ports.formatted("muster-dns"))).contains("7443/UDP", "7443/TCP");
        assertThat(succeeds(ports.formatted("muster-client"))).contains("7443/UDP");
    }

    @Test
    void onlyPodIsReplacedAndEvictedWhileItIsNotReady() throws Exception {
        pods.fail("muster-0");
        succeeds("helm install " + ONE_NODE);
        String running = "kubectl wait pod/muster-0 --for=create --for=jsonpath={.status.phase}=Running\n";
        await().atMost(SOON).untilAsserted(() -> succeeds(running));
        String eviction = """
                echo '{"apiVersion": "policy/v1", "kind": "Eviction", "metadata": {"name": "muster-0"}}' |
                  kubectl create --raw "/api/v1/namespaces/$NAMESPACE/pods/muster-0/eviction?dryRun=All" -f -""";
        succeeds(eviction);

        // As in the chart of 0.4.0, and before Kubernetes 1.27.
        succeeds("kubectl patch pdb muster --type merge -p '{\"spec\": {\"unhealthyPodEvictionPolicy\": null}}'");
        fails(1, eviction);
        assertThat(fails(5, "pods.sh restart --all --wait 5")).contains("muster-0 to be ready");
        assertThat(pods.stops()).extracting(Stop::pod).containsExactly("muster-0");
    }

    /** The namespace warns of pods that the security level "restricted" refuses. */
    @Test
    void apiServerAcceptsAllObjects() throws Exception {
        String accepted = " --dry-run=server --validate=strict --warnings-as-errors\n";
        String rendered = "helm template muster kubernetes/chart %s | kubectl create -f -" + accepted;
        succeeds("kubectl create -f kubernetes/" + accepted
                + rendered.formatted("-f " + RESOURCES.resolve("all-values.yaml"))
                + rendered.formatted("--set tls.enabled=false,backup.enabled=true,openShift=true"));
    }

    @Test
    void wrongArgumentsAreRefused() throws Exception {
        assertThat(fails(3, "pods.sh restore a.backup --all")).contains("expected: a command as in 'pods.sh --help'");
        assertThat(fails(3, "pods.sh restart --wait soon")).contains("--wait: soon");
        assertThat(fails(3, "pods.sh restart --name other")).contains("there is no StatefulSet other");
    }

    private void install(String commands) throws Exception {
        Files.writeString(folder.resolve("values.yaml"), "");
        succeeds(commands);
        awaitReady("muster-0", "muster-1", "muster-2");
        succeeds("muster services register orders/first --endpoint grpc://10.0.0.5:8080");
    }

    private void assertUpgraded(String claims) throws Exception {
        assertThat(pods.stops()).isEqualTo(ONE_AT_A_TIME);
        assertThat(succeeds(IMAGES).split(" ", -1)).containsExactly(IMAGE, IMAGE, IMAGE);
        assertThat(claims.split(" ", -1)).hasSize(3);
        assertThat(succeeds(CLAIMS)).isEqualTo(claims);
        assertThat(succeeds("kubectl get pods -o 'jsonpath={..persistentVolumeClaim.claimName}'"))
                .isEqualTo("data-muster-0 data-muster-1 data-muster-2");
        assertThat(succeeds("muster services get orders")).contains("first");
    }

    private void awaitReady(String... names) {
        await().atMost(SOON).untilAsserted(() -> assertThat(pods.readyPods()).containsExactly(names));
    }

    private Path data(String pod) {
        return folder.resolve("pods").resolve(pod).resolve("data");
    }

    private static String manual(String heading, int block) throws IOException {
        return Manual.commands("kubernetes.md", heading).get(block);
    }

    private static String backupManual(String heading, int block) throws IOException {
        return Manual.commands("kubernetes-backup.md", heading).get(block);
    }

    private String succeeds(String commands) throws Exception {
        return fails(0, commands);
    }

    private String fails(int code, String commands) throws Exception {
        Result result = shell(commands);
        assertThat(result.code()).as(commands + "\n" + result.text()).isEqualTo(code);
        return result.text();
    }

    /** Runs commands as in the folder of the distribution, with the variables that the manual names. */
    private Result shell(String commands) throws Exception {
        Map<String, String> variables = Map.of(
                "PATH", folder.resolve("bin") + ":" + Rack.DISTRIBUTION.resolve("bin") + ":" + System.getenv("PATH"),
                "HOME", folder.toString(),
                "KUBECONFIG", folder.resolve("kubeconfig").toString(),
                "KUBECTL", Programs.require("kubectl").toString(),
                "PODS", folder.resolve("pods").toString(),
                "MUSTER_ENDPOINTS", pods.endpoints(),
                "NAMESPACE", namespace,
                "REPOSITORY", "example.org/muster");
        return Script.run(folder, variables, "bash", "-eo", "pipefail", "-c", commands);
    }
}
