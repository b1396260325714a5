// SPDX-License-Identifier: Apache-2.0
package dev.muster.deploy;

import static dev.muster.deploy.PodNamespace.QUICK_JVMS;
import static dev.muster.deploy.PodNamespace.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The objects of the chart in a real cluster of Kubernetes, and the refusals of {@code pods.sh}. */
@Tag("nightly")
final class PodsScriptIT extends UnderKubelets {
    private static final String ONE_NODE =
            "muster kubernetes/chart -f values.yaml --set image.repository=$REPOSITORY,replicas=1 --server-side=false";
    private static final String AWAIT_READY =
            "\nkubectl wait statefulset/muster --for=jsonpath=.status.readyReplicas=1 --timeout=3m";

    @Test
    void upgradeThatTurnsDnsOnCreatesAServiceWithBothPorts() {
        namespace.succeeds("helm install " + ONE_NODE);

        namespace.succeeds("helm upgrade " + ONE_NODE + " --set settings.dns=on");

        String ports = "{range .spec.ports[*]}{.port}/{.protocol} {end}";
        assertThat(namespace.get("service/muster-dns", ports)).contains("7443/UDP", "7443/TCP");
        assertThat(namespace.get("service/muster-client", ports)).contains("7443/UDP");
    }

    @Test
    void onlyPodIsReplacedAndEvictedWhileItIsNotReady() throws Exception {
        kubelets.addVolumes();
        namespace.succeeds("helm install " + ONE_NODE + " --set readinessProbe.initialDelaySeconds=3600");
        namespace.succeeds(
                "kubectl wait pod/muster-0 --for=create --for=jsonpath={.status.phase}=Running --timeout=3m");
        String former = namespace.containers();
        String eviction = """
                echo '{"apiVersion": "policy/v1", "kind": "Eviction", "metadata": {"name": "muster-0"}}' |
                  kubectl create --raw "/api/v1/namespaces/$NAMESPACE/pods/muster-0/eviction?dryRun=All" -f -""";
        namespace.succeeds(eviction);

        // As in the chart of 0.4.0, and before Kubernetes 1.27.
        namespace.succeeds(
                "kubectl patch pdb muster --type merge -p '{\"spec\": {\"unhealthyPodEvictionPolicy\": null}}'");
        namespace.fails(1, eviction);
        assertThat(namespace.fails(5, "pods.sh restart --all --wait 15")).contains("muster-0 to be ready");
        assertThat(namespace.containers()).isNotEqualTo(former);
    }

    @Test
    void backupNeedsNeitherTlsNorTheRightToForwardPorts() throws Exception {
        kubelets.addVolumes();
        namespace.succeeds("helm install " + ONE_NODE + " --set tls.enabled=false" + AWAIT_READY);
        assertThat(namespace.succeeds("MUSTER_CACERT=of-another-cluster.pem pods.sh save plain.backup"))
                .doesNotContain("warning");

        String output = namespace.succeeds("""
                kubectl create role saver --verb=get,list,create --resource=pods,pods/exec,statefulsets
                kubectl create rolebinding saver --role=saver --user=saver
                sed 's/user: {token/user: {as: saver, token/' kubeconfig >saver.kubeconfig
                KUBECONFIG=saver.kubeconfig pods.sh save inside.backup""");

        assertThat(output).contains("you may not forward ports", "saved and verified inside.backup");
    }

    @Test
    void mirrorWaitsForItsRoleWithoutRestarts() throws Exception {
        kubelets.addVolumes();
        namespace.values(QUICK_JVMS + """
                mirror: {enabled: true, replicas: 1, file: {sites: [{name: pods, kubernetes: in-cluster, services: [%s/muster-client]}]}}
                """.formatted(namespace.name()));
        namespace.succeeds("helm install " + ONE_NODE + AWAIT_READY);
        String mirror = "--selector app.kubernetes.io/name=muster-mirror";
        await().atMost(SOON)
                .until(() -> namespace
                        .shell("kubectl logs --container await-role " + mirror)
                        .text()
                        .contains("PERMISSION_DENIED"));

        namespace.muster("access grant mirror keeper");
        namespace.muster("access certificate mirror mirror");

        await().atMost(SOON)
                .pollInterval(Duration.ofSeconds(5))
                .untilAsserted(() -> assertThat(
                                namespace.muster("services get muster-client --namespace pods-" + namespace.name()))
                        .contains("muster-0"));
        assertThat(namespace.get("pods " + mirror, "{..restartCount}")).isEqualTo("0 0");
    }

    @Test
    void missingCertManagerIsNamed() {
        String output = namespace.fails(1, """
                kubectl get customresourcedefinitions {issuers,certificates}.cert-manager.io --output yaml >kinds.yaml
                trap 'kubectl create --filename kinds.yaml; kubectl wait --for condition=Established --filename kinds.yaml' EXIT
                kubectl delete --filename kinds.yaml
                while kubectl get --raw /apis | grep cert-manager >/dev/null; do sleep 0.2; done
                helm install\s""" + ONE_NODE);

        assertThat(output).contains("tls.certManager.enabled: true, but this cluster has no cert-manager");
    }

    /** The namespace warns of pods that the security level "restricted" refuses. */
    @Test
    void apiServerAcceptsAllObjects() {
        String accepted = " --dry-run=server --validate=strict --warnings-as-errors\n";
        String rendered = "helm template muster kubernetes/chart %s | kubectl create -f -" + accepted;
        namespace.succeeds("kubectl create -f kubernetes/" + accepted
                + rendered.formatted("-f " + Kubelets.RESOURCES.resolve("all-values.yaml"))
                + rendered.formatted("--set tls.enabled=false,backup.enabled=true,openShift=true"));
    }

    @Test
    void wrongArgumentsAreRefused() {
        assertThat(namespace.fails(3, "pods.sh restore a.backup --all"))
                .contains("expected: a command as in 'pods.sh --help'");
        assertThat(namespace.fails(3, "pods.sh restart --wait soon")).contains("--wait: soon");
        assertThat(namespace.fails(3, "pods.sh restart --name other")).contains("there is no StatefulSet other");
    }
}
