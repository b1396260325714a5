// SPDX-License-Identifier: Apache-2.0
package dev.muster.deploy;

import static dev.muster.deploy.PodNamespace.PODS;
import static dev.muster.deploy.PodNamespace.SOON;
import static dev.muster.deploy.PodNamespace.backupManual;
import static dev.muster.deploy.PodNamespace.manual;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The chart and the image under real kubelets: installation, failover and backup. */
@Tag("system")
@Tag("timed")
final class KubeletIT extends UnderKubelets {
    @Test
    void chartIsInstalledSurvivesTheLeadersHostAndIsSaved() throws Exception {
        namespace.install(manual("Install", 0));
        assertThat(namespace.succeeds(manual("Verify", 0))).contains("3 of 3 members serve");
        assertThat(namespace.succeeds("kubectl exec muster-0 -c muster -- cat /proc/1/cmdline"))
                .contains("-Xmx256m");
        namespace.muster("services register orders/swiss --endpoint grpc://10.0.0.6:8080 --zone zürich");
        assertThat(namespace.muster("services get orders --endpoints muster-client:7440"))
                .contains("zürich");

        String leader = leader();
        List<String> others = PODS.stream().filter(pod -> !pod.equals(leader)).toList();
        String lostHost = namespace.hostOf(leader);
        ClientPods clients = new ClientPods(namespace, VERSION, namespace.hostOf(others.get(0))).start();
        kubelets.powerOff(lostHost);
        clients.awaitWrites();
        kubelets.powerOn(lostHost);
        await().atMost(SOON).until(() -> namespace.shell(manual("Verify", 0)).code() == 0);
        namespace.awaitReady(PODS);
        clients.assertNothingLost();
        clients.assertNoCallFailed();

        int calls = namespace.kubectlCalls().size();
        namespace.fails(3, "pods.sh save kubernetes");
        // The script asks this pod first, and Kubernetes still takes it for ready.
        namespace.signal("muster-2", "STOP");
        assertThat(namespace.succeeds(backupManual("Backups", 0))).contains("muster-2 has given no backup");
        namespace.signal("muster-2", "CONT");
        assertThat(namespace.kubectlCalls().stream().skip(calls)).noneMatch(call -> call.contains("-- muster "));
        namespace.succeeds("muster backup verify muster.backup");
        assertThat(namespace.shell("pgrep --full '^[^ ]*kubectl port-forward'").text())
                .isEmpty();
    }

    private String leader() {
        return namespace
                .muster("status")
                .lines()
                .filter(line -> line.matches("muster-[0-9] +\\S+ +leader .*"))
                .map(line -> line.substring(0, line.indexOf(' ')))
                .findFirst()
                .orElseThrow();
    }
}
