// SPDX-License-Identifier: Apache-2.0
package dev.muster.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.muster.support.Child.Result;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * A Kubernetes cluster whose hosts have a real kubelet and containerd: {@code kubelets.sh}. It has CoreDNS and local volumes, and
 * only the kinds of cert-manager. Its logs stay in {@code target/kubelets}. For one thread.
 */
final class Kubelets {
    static final String REPOSITORY = "example.org/muster";
    static final Path RESOURCES = Path.of("src/test/resources").toAbsolutePath();

    private static final String PROGRAMS =
            "kubelet kube-proxy kube-scheduler kube-apiserver kube-controller-manager kubectl helm "
                    + "etcd coredns containerd ctr runc catatonit nft ip openssl unshare nsenter";
    private static final List<String> CGROUPS =
            List.of("blkio", "cpu", "cpuacct", "cpuset", "devices", "freezer", "memory", "pids", "name=systemd");
    private static final Duration MOST = Duration.ofMinutes(10);

    private final Path directory;
    private final Process process;
    private final long first;
    /** The name of each image, and its archive. */
    private final Map<String, Path> images = new LinkedHashMap<>();

    private final Set<Integer> running = new TreeSet<>();
    private int hosts;
    private int volumes;

    private Kubelets(Path directory) throws IOException {
        this.directory = directory;
        process = new ProcessBuilder(RESOURCES.resolve("kubelets.sh").toString())
                .directory(directory.toFile())
                .redirectError(directory.resolve("log").toFile())
                .start();
        awaitAnswer();
        first = process.children()
                .flatMap(ProcessHandle::children)
                .findFirst()
                .orElseThrow()
                .pid();
    }

    /** Starts three hosts with the image of this build. Skips the test if this machine cannot run them. */
    static Kubelets start(Class<?> test) throws IOException, InterruptedException {
        requireMachine();
        Path directory = Rack.DISTRIBUTION.resolveSibling("kubelets").resolve(test.getSimpleName());
        Script.run(RESOURCES, Map.of(), "rm", "-rf", directory.toString());
        Kubelets cluster = new Kubelets(Files.createDirectories(directory));
        try {
            cluster.prepare();
            return cluster;
        } catch (RuntimeException | AssertionError | IOException e) {
            cluster.stop();
            throw e;
        }
    }

    private static void requireMachine() throws IOException {
        Stream.of(PROGRAMS.split(" ", -1)).forEach(Programs::require);
        ContainerImageIT.requireImage();
        String cgroups = Files.readString(Path.of("/proc/self/cgroup"));
        require("root".equals(System.getProperty("user.name")), "only root can run a kubelet");
        require(System.getenv("CNI_PATH") != null, "CNI_PATH does not name the network plugins; see .ci/install");
        require(
                CGROUPS.stream().allMatch(name -> cgroups.contains(":" + name + ":")),
                "the kubelets of this test need cgroup v1, with a hierarchy for each of " + CGROUPS);
    }

    private static void require(boolean condition, String reason) {
        if (!condition) {
            System.out.println("skipped: " + reason);
        }
        assumeTrue(condition, "skipped: " + reason);
    }

    private void prepare() throws IOException {
        succeeds(RESOURCES.resolve("pause-image.sh") + " pause.tar");
        images.put("example.org/pause:1", directory.resolve("pause.tar"));
        images.put(REPOSITORY + ":" + System.getProperty("muster.version"), ContainerImageIT.IMAGE);
        create("""
                {"apiVersion": "storage.k8s.io/v1", "kind": "StorageClass", "provisioner": "kubernetes.io/no-provisioner",
                 "metadata": {"name": "local", "annotations": {"storageclass.kubernetes.io/is-default-class": "true"}},
                 "volumeBindingMode": "WaitForFirstConsumer"}""");
        for (int i = 0; i < 3; i++) {
            addHost();
        }
    }

    /** Starts a new host with all images, and without volumes. */
    void addHost() throws IOException {
        int host = ++hosts;
        powerOn("host" + host);
        await().until(() ->
                shell("ctr --address /run/host" + host + ".sock version").code() == 0);
        images.forEach((name, archive) -> load(host, name, archive));
    }

    /** Gives all hosts the image of an archive under this name. */
    void load(String name, Path archive) {
        if (images.put(name, archive) == null) {
            running.forEach(host -> load(host, name, archive));
        }
    }

    private void load(int host, String name, Path archive) {
        succeeds("""
                ctr() { command ctr --address /run/host%d.sock --namespace k8s.io images "$@"; }
                imported=$(ctr import '%s' | sed -En 's/^unpacking ([^ ]+) .*/\\1/p')
                [[ $imported == %s ]] || ctr tag --force "$imported" %<s""".formatted(host, archive, name));
    }

    /** Adds an empty volume to each host that runs. Like a new file system, it belongs to root and has lost+found. */
    void addVolumes() throws IOException {
        for (int host : running) {
            String name = "volume-" + volumes++;
            succeeds("install -d -m 0700 volumes/" + name + "/lost+found");
            create("""
                    {"apiVersion": "v1", "kind": "PersistentVolume", "metadata": {"name": "%s"},
                     "spec": {"storageClassName": "local", "accessModes": ["ReadWriteOnce"], "capacity": {"storage": "10Gi"},
                      "local": {"path": "%s"}, "nodeAffinity": {"required": {"nodeSelectorTerms": [{"matchExpressions": [
                       {"key": "kubernetes.io/hostname", "operator": "In", "values": ["host%d"]}]}]}}}}""".formatted(name, volume(name), host));
        }
    }

    /** Returns the directory of a PersistentVolume. */
    Path volume(String name) {
        return directory.resolve("volumes").resolve(name);
    }

    /** Cuts the power of a host. Its disks stay. */
    void powerOff(String host) throws IOException {
        order("off " + number(host));
        running.remove(number(host));
    }

    void powerOn(String host) throws IOException {
        order("on " + number(host));
        running.add(number(host));
    }

    private static int number(String host) {
        return Integer.parseInt(host.substring("host".length()));
    }

    /** Returns the content of a file for KUBECONFIG, with this namespace as the current one. */
    String kubeconfig(String namespace) throws IOException {
        return Files.readString(directory.resolve("kubeconfig"))
                .replace("user: test}", "user: test, namespace: " + namespace + "}");
    }

    /** Runs commands of bash on the machine of the control plane, which reaches all hosts and pods. */
    Result shell(Path in, Map<String, String> variables, String commands) {
        List<String> command = new ArrayList<>(List.of("nsenter", "--target", Long.toString(first)));
        command.addAll(List.of("--mount", "--net", "--pid", "--wdns=" + in, "bash", "-eo", "pipefail", "-c", commands));
        Map<String, String> all = new HashMap<>(Map.of("HOME", in.toString(), "LC_ALL", "C.UTF-8"));
        all.put("KUBECONFIG", in.resolve("kubeconfig").toString());
        all.putAll(variables);
        return Script.run(MOST, in, all, command.toArray(String[]::new));
    }

    private Result shell(String commands) {
        return shell(directory, Map.of(), commands);
    }

    private void succeeds(String commands) {
        Result result = shell(commands);
        assertThat(result.code()).as(commands + "\n" + result.text()).isZero();
    }

    private void create(String json) {
        succeeds("kubectl create --filename - <<'END'\n" + json + "\nEND");
    }

    private void order(String line) throws IOException {
        process.outputWriter().append(line).append('\n').flush();
        awaitAnswer();
    }

    private void awaitAnswer() throws IOException {
        assertThat(process.inputReader().readLine())
                .as("see " + directory + "/log")
                .isEqualTo("ready");
    }

    /** Ends all processes, and deletes all but the logs. Fails if a cgroup is left. */
    void stop() throws IOException, InterruptedException {
        process.getOutputStream().close();
        assertThat(process.waitFor()).as("see " + directory + "/log").isZero();
        Script.run(directory, Map.of(), "bash", "-c", "rm -rf volumes host?/{containerd,kubelet}");
    }
}
