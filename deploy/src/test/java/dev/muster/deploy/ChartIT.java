// SPDX-License-Identifier: Apache-2.0
package dev.muster.deploy;

import static dev.muster.deploy.Manifests.keys;
import static dev.muster.deploy.Manifests.text;
import static dev.muster.deploy.Manifests.texts;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import dev.muster.support.Child.Result;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** The Helm chart, and the manifests that are rendered from it. */
@EnabledOnOs(OS.LINUX)
@Tag("system")
final class ChartIT {
    private static final Path SOURCES = Path.of("kubernetes").toAbsolutePath();
    private static final String ALL_VALUES =
            "-f " + Path.of("src/test/resources/all-values.yaml").toAbsolutePath();
    private static final String POD = "spec/template/spec/";

    @TempDir
    private Path folder;

    @BeforeEach
    void requireHelm() {
        Programs.require("helm");
    }

    @Test
    void passesTheLinter() throws Exception {
        for (String values : List.of("", ALL_VALUES, "--set tls.enabled=false,backup.enabled=true,replicas=1")) {
            succeeds("helm lint --strict chart " + values);
        }
    }

    @Test
    void manifestsAreThoseOfTheChart() throws Exception {
        succeeds("./render.sh " + folder);
        for (String file : List.of("muster.yaml", "certificates.yaml", "backup.yaml")) {
            assertThat(Manifests.read(SOURCES.resolve(file)).objects())
                    .as(file + "; run deploy/kubernetes/render.sh")
                    .containsExactlyInAnyOrderElementsOf(
                            Manifests.read(folder.resolve(file)).objects());
        }
        assertThat(Manifests.parse(succeeds("cat muster.yaml certificates.yaml backup.yaml"))
                        .names())
                .containsExactlyInAnyOrderElementsOf(
                        render("--set backup.enabled=true").names());
    }

    @Test
    void hasTheVersionOfTheProject() throws Exception {
        String version = System.getProperty("muster.version");
        assertThat(SOURCES.resolve("chart/Chart.yaml"))
                .content()
                .contains("\nversion: " + version + "\n", "\nappVersion: " + version + "\n");
    }

    @Test
    void wrongValuesAreRefused() throws Exception {
        Map<String, String> wrong = Map.of(
                "replicas=10",
                "replicas",
                "replica=3",
                "replica",
                "backup.every=daily",
                "every",
                "checker.enabled=true",
                "checker.allow: empty",
                "checker.allow={10.1.0.0/16}",
                "allow",
                "settings.peers=a",
                "settings.peers: the chart sets this key");
        for (Map.Entry<String, String> value : wrong.entrySet()) {
            Result result = shell("helm template muster chart --set " + value.getKey());
            assertThat(result.code()).as(value.getKey()).isNotZero();
            assertThat(result.text()).contains(value.getValue());
        }
    }

    @Test
    void checkersHaveTheirOptionsAndACertificateOfTheirOwn() throws Exception {
        Manifests chart = render(ALL_VALUES);
        JsonObject checkers = chart.get("Deployment/registry-checker");

        assertThat(texts(checkers, POD + "containers/0/args"))
                .containsExactly(
                        "checker",
                        "--group=dmz",
                        "--allow=10.1.0.0/16:5432,8008",
                        "--allow=[fd00::/8]:*",
                        "--service=*/db*",
                        "--target-ca=/run/targets/ca.crt");
        assertThat(text(checkers, POD + "volumes/1/projected/sources/0/secret/name"))
                .isEqualTo(text(chart.get("Certificate/registry-checker"), "spec/secretName"));
    }

    @Test
    void mirrorsHaveTheirFileAndTheSecretsOfBothSites() throws Exception {
        Manifests chart = render(ALL_VALUES);
        JsonObject mirrors = chart.get("Deployment/registry-mirror");
        String file = chart.get("ConfigMap/registry-mirror")
                .getAsJsonObject("data")
                .get("sites.yaml")
                .getAsString();

        assertThat(texts(mirrors, POD + "containers/0/args")).containsExactly("mirror", "/etc/muster/sites.yaml");
        assertThat(file).contains("token-file: east.token", "below: 2");
        assertThat(text(mirrors, POD + "volumes/1/projected/sources/1/secret/name"))
                .isEqualTo("other-sites");
        assertThat(text(mirrors, POD + "volumes/1/projected/sources/2/secret/name"))
                .isEqualTo(text(chart.get("Certificate/registry-mirror"), "spec/secretName"));
        assertThat(shell("helm template muster chart --set mirror.enabled=true").text())
                .contains("mirror.file.sites: empty");
        String site = "helm template muster chart --set mirror.enabled=true --set-json 'mirror.file.sites=[{%s}]'";
        String named = "\"name\":\"east\",\"endpoints\":[\"e:7440\"]";
        assertThat(shell(site.formatted(named)).text()).containsPattern("(?s)Error.*services");
        assertThat(shell(site.formatted(named + ",\"services\":[\"a\"],\"token-file\":\"t\""))
                        .text())
                .contains("mirror.secret: empty");
    }

    @Test
    void mirrorsOfPodsGetATokenAndTheLeastRights() throws Exception {
        String site = """
    --set mirror.enabled=true --set-json 'mirror.file.sites=[{"name":"pods","kubernetes":"%s","services":["shop/a*","Shop/b","%s"]}]'""";
        Manifests chart = render(site.formatted("in-cluster", "pay"));
        JsonObject mirrors = chart.get("Deployment/muster-mirror");

        assertThat(rights(chart))
                .containsExactlyInAnyOrder(
                        "ServiceAccount ", "Role shop", "RoleBinding shop", "Role default", "RoleBinding default");
        assertThat(chart.get("Role/muster-mirror.reg").get("rules")).hasToString("""
    [{"apiGroups":["discovery.k8s.io"],"resources":["endpointslices"],"verbs":["list","watch"]}]""");
        assertThat(text(mirrors, POD + "serviceAccountName")).isEqualTo("muster-mirror");
        assertThat(text(mirrors, POD + "volumes/2/projected/sources/0/serviceAccountToken/path"))
                .isEqualTo("token");
        assertThat(text(mirrors, POD + "containers/0/volumeMounts/2/mountPath"))
                .isEqualTo("/var/run/secrets/kubernetes.io/serviceaccount");
        assertThat(rights(render(site.formatted("in-cluster", "team-*/pay"))))
                .containsExactlyInAnyOrder("ServiceAccount ", "ClusterRole ", "ClusterRoleBinding ");
        assertThat(rights(render(site.formatted("in-cluster", "pay") + " --set mirror.rbac=false")))
                .containsExactly("ServiceAccount ");
        assertThat(render(site.formatted("https://example.org", "pay")).toString())
                .doesNotContain("serviceAccount", "Role");
        assertThat(shell("helm template muster chart " + site.formatted("incluster", "pay"))
                        .text())
                .contains("kubernetes: incluster (expected: in-cluster");
    }

    private static List<String> rights(Manifests chart) {
        return chart.objects().stream()
                .map(object -> text(object, "kind") + " " + text(object, "metadata/namespace"))
                .filter(name -> name.contains("Role") || name.contains("Account"))
                .toList();
    }

    @Test
    void servicesAreScrapedWithTheirOwnLabelsAndACertificate() throws Exception {
        Manifests chart = render(ALL_VALUES);
        JsonObject monitor = chart.get("PodMonitor/registry");
        String page = "spec/podMetricsEndpoints/1/";

        assertThat(text(monitor, page + "path")).isEqualTo("/metrics/services");
        assertThat(text(monitor, page + "honorLabels")).isEqualTo("true");
        assertThat(text(monitor, page + "tlsConfig/keySecret/name"))
                .isEqualTo(text(chart.get("Certificate/registry-prometheus"), "spec/secretName"));
        assertThat(texts(chart.get("Certificate/registry-tls"), "spec/dnsNames"))
                .contains(text(monitor, page + "tlsConfig/serverName"));
        assertThat(text(render(ALL_VALUES + " --set tls.enabled=false").get("PodMonitor/registry"), page + "scheme"))
                .isEmpty();
    }

    @Test
    void onlyTheDefaultLimitHasAFixedHeap() throws Exception {
        String limit = POD + "containers/0/resources/limits/memory";
        JsonObject byDefault = render("").get("StatefulSet/muster");
        assertThat(text(byDefault, limit)).isEqualTo("1Gi");
        assertThat(heaps(byDefault)).containsExactly("256m");

        JsonObject limited = render("--set resources.limits.memory=1Gi").get("StatefulSet/muster");
        assertThat(text(limited, limit)).isEqualTo("1Gi");
        assertThat(heaps(limited)).isEmpty();
        JsonObject unlimited = render("--set resources.limits=null").get("StatefulSet/muster");
        assertThat(text(unlimited, limit)).isEmpty();
        assertThat(heaps(unlimited)).isEmpty();
        assertThat(heaps(render("--set 'extraEnv[0].name=MUSTER_HEAP,extraEnv[0].value=300m'")
                        .get("StatefulSet/muster")))
                .containsExactly("300m");
        assertThat(heaps(Manifests.read(SOURCES.resolve("muster.yaml")).get("StatefulSet/muster")))
                .as("the manifests, whose limit users can patch")
                .isEmpty();
    }

    private static List<String> heaps(JsonObject nodes) {
        return Manifests.items(nodes, POD + "containers/0/env").stream()
                .filter(variable -> text(variable, "name").equals("MUSTER_HEAP"))
                .map(variable -> text(variable, "value"))
                .toList();
    }

    @Test
    void openShiftAssignsTheIds() throws Exception {
        String openShift = "--set backup.enabled=true --api-versions security.openshift.io/v1";
        for (String set : List.of("StatefulSet/muster", "StatefulSet/muster-backup")) {
            assertThat(keys(render(openShift).get(set), POD + "securityContext"))
                    .containsExactlyInAnyOrder("runAsNonRoot", "fsGroupChangePolicy", "seccompProfile");
            assertThat(keys(render(openShift + " --set openShift=false").get(set), POD + "securityContext"))
                    .contains("runAsUser", "runAsGroup", "fsGroup");
        }
    }

    @Test
    void otherNamespacesReachReadyNodesUnderCertifiedNames() throws Exception {
        Manifests chart = render("--set clusterDomain=example.org");
        assertThat(texts(chart.get("Certificate/muster-tls"), "spec/dnsNames"))
                .contains("muster.reg", "muster-client.reg.svc", "muster-client.reg.svc.example.org")
                .contains("muster-0.muster", "*.muster.reg.svc");
        assertThat(keys(chart.get("Service/muster-client"), "spec"))
                .doesNotContain("clusterIP", "publishNotReadyAddresses");
    }

    @Test
    void authorityKeepsItsKeyWhenItIsRenewed() throws Exception {
        assertThat(text(render("").get("Certificate/muster-authority"), "spec/privateKey/rotationPolicy"))
                .isEqualTo("Never");
    }

    @Test
    void onlyASinglePodMayBeEvictedWhileItIsNotReady() throws Exception {
        String policy = "unhealthyPodEvictionPolicy";
        for (String options : List.of("--set replicas=3", "--set replicas=1 --kube-version 1.26.0")) {
            assertThat(keys(render(options).get("PodDisruptionBudget/muster"), "spec"))
                    .doesNotContain(policy);
        }
        assertThat(text(render("--set replicas=1").get("PodDisruptionBudget/muster"), "spec/" + policy))
                .isEqualTo("AlwaysAllow");
    }

    @Test
    void secretsOfTheUserNeedNoCertManager() throws Exception {
        Manifests chart = render("--set tls.certManager.enabled=false,tls.secrets.nodes=mine,backup.enabled=true");
        assertThat(chart.names()).noneMatch(name -> name.startsWith("Certificate/") || name.startsWith("Issuer/"));
        assertThat(text(chart.get("StatefulSet/muster"), POD + "volumes/0/projected/sources/1/secret/name"))
                .isEqualTo("mine");
    }

    /** The node reports all problems of its settings at once, so the missing name has to be the only one. */
    @Test
    void nodeAcceptsTheSettings() throws Exception {
        JsonObject map = render(ALL_VALUES + " --set tls.enabled=false").get("ConfigMap/registry");
        Path file = Files.writeString(folder.resolve("muster.yaml"), text(map, "data/muster.yaml"));
        assertThat(file).content().contains("registry-client.reg.svc", "events.keep-count: 10000000");

        Result result =
                shell(Rack.DISTRIBUTION.resolve("bin/muster") + " server --data " + folder + " --config " + file);

        assertThat(result.code()).isEqualTo(3);
        assertThat(result.text()).contains("1 problem:", "node: missing");
    }

    private Manifests render(String options) throws Exception {
        return Manifests.parse(succeeds("helm template muster chart --namespace reg " + options));
    }

    private String succeeds(String command) throws Exception {
        Result result = shell(command);
        assertThat(result.code()).as(command + "\n" + result.text()).isZero();
        return result.text();
    }

    private Result shell(String command) throws IOException, InterruptedException {
        return Script.run(SOURCES, Map.of("HOME", folder.toString()), "bash", "-c", command);
    }
}
