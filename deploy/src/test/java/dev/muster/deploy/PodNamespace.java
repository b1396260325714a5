// SPDX-License-Identifier: Apache-2.0
package dev.muster.deploy;

import static dev.muster.deploy.Kubelets.RESOURCES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.muster.support.Child.Result;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** A namespace in {@link Kubelets}, and the shell of its operator, in which the commands of the manual run. For one thread. */
final class PodNamespace {
    static final List<String> PODS = List.of("muster-0", "muster-1", "muster-2");
    static final Duration SOON = Duration.ofMinutes(3);
    /** All pods share the CPUs of the machine. */
    static final String QUICK_JVMS = "extraEnv: [{name: MUSTER_JAVA_OPTS, value: '-XX:TieredStopAtLevel=1'}]\n";

    private static int namespaces;

    private final Kubelets cluster;
    private final Path directory;
    private final String name = "test-" + namespaces++;

    /** The namespace has the secrets of the chart, and admits only pods of the security level "restricted". */
    PodNamespace(Kubelets cluster, Path directory) throws IOException {
        this.cluster = cluster;
        this.directory = directory;
        Files.writeString(directory.resolve("kubeconfig"), cluster.kubeconfig(name));
        Script.write(directory.resolve("bin/kubectl"), Files.readString(RESOURCES.resolve("kubectl.sh")));
        values(QUICK_JVMS);
        succeeds("""
                cp -R '%s/kubernetes' .
                kubectl create namespace $NAMESPACE
                kubectl label namespace $NAMESPACE pod-security.kubernetes.io/{enforce,warn}=restricted
                '%s/secrets.sh' kubernetes/chart $NAMESPACE""".formatted(Rack.DISTRIBUTION, RESOURCES));
    }

    String name() {
        return name;
    }

    static String manual(String heading, int block) throws IOException {
        return Manual.commands("kubernetes.md", heading).get(block);
    }

    static String backupManual(String heading, int block) throws IOException {
        return Manual.commands("kubernetes-backup.md", heading).get(block);
    }

    /** Writes the file {@code values.yaml} of the manual. */
    void values(String yaml) throws IOException {
        Files.writeString(directory.resolve("values.yaml"), yaml);
    }

    /** Installs three nodes with these commands, and registers the instance {@code orders/first}. */
    void install(String commands) throws IOException {
        cluster.addVolumes();
        succeeds(commands);
        awaitReady(PODS);
        muster("services register orders/first --endpoint grpc://10.0.0.5:8080");
    }

    /** Runs a command in the pod muster-0, as the manual does. */
    String muster(String arguments) {
        return succeeds("kubectl exec muster-0 -c muster -- muster " + arguments);
    }

    /** Waits until exactly these pods of nodes are ready, and none of them is being deleted. */
    void awaitReady(List<String> pods) {
        String states = "{range .items[*]}{.metadata.name}{.metadata.deletionTimestamp}"
                + "={.status.conditions[?(@.type==\"Ready\")].status} {end}";
        await().atMost(SOON)
                .pollInterval(Duration.ofSeconds(1))
                .untilAsserted(() -> assertThat(Stream.of(get("pods --selector app.kubernetes.io/name=muster", states)
                                        .split(" ", -1))
                                .filter(state -> state.endsWith("=True"))
                                .map(state -> state.replace("=True", "")))
                        .containsExactlyElementsOf(pods));
    }

    /** Returns fields of objects. */
    String get(String objects, String jsonPath) {
        return succeeds("kubectl get " + objects + " --output 'jsonpath=" + jsonPath + "'");
    }

    String hostOf(String pod) {
        return get("pod/" + pod, "{.spec.nodeName}");
    }

    /** The identity and the restarts of each node's container. */
    String containers() {
        return get(
                "pods --selector app.kubernetes.io/name=muster",
                "{range .items[*]}{.metadata.uid}/{.status.containerStatuses[0].restartCount} {end}");
    }

    Path data(String pod) {
        return cluster.volume(get("pvc/data-" + pod, "{.spec.volumeName}"));
    }

    /** Sends a signal to the node of a pod, from outside of its container. */
    void signal(String pod, String signal) {
        String id =
                get("pod/" + pod, "{.status.containerStatuses[0].containerID}").replace("containerd://", "");
        succeeds("ctr --address /run/%s.sock --namespace k8s.io tasks kill --signal %s %s"
                .formatted(hostOf(pod), signal, id));
    }

    /** Returns the commands that {@code kubectl} has got. */
    List<String> kubectlCalls() throws IOException {
        return Files.readAllLines(directory.resolve("kubectl.log"));
    }

    String succeeds(String commands) {
        return fails(0, commands);
    }

    String fails(int code, String commands) {
        Result result = shell(commands);
        assertThat(result.code()).as(commands + "\n" + result.text()).isEqualTo(code);
        return result.text();
    }

    /** Runs commands as in the directory of the distribution, with the variables that the manual names. */
    Result shell(String commands) {
        Map<String, String> variables = Map.of(
                "PATH",
                directory.resolve("bin") + ":" + Rack.DISTRIBUTION.resolve("bin") + ":" + System.getenv("PATH"),
                "KUBECTL",
                Programs.require("kubectl").toString(),
                "NAMESPACE",
                name,
                "REPOSITORY",
                Kubelets.REPOSITORY);
        return cluster.shell(directory, variables, commands);
    }

    /** Prints the state of the pods, and ends them. */
    void clear() {
        System.out.println(succeeds("""
                kubectl get pods --output wide
                kubectl delete statefulsets,deployments --all
                kubectl delete pods --all --force --grace-period=0"""));
    }
}
