// SPDX-License-Identifier: Apache-2.0
package dev.muster.deploy;

import static dev.muster.deploy.Manifests.items;
import static dev.muster.deploy.Manifests.keys;
import static dev.muster.deploy.Manifests.text;
import static dev.muster.deploy.Manifests.texts;

import com.google.gson.JsonElement;
import dev.muster.support.PortBlock;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * Takes the place of scheduler and kubelet for the three pods of the StatefulSet {@code muster}. It runs the command of the
 * init container and then a real node on loopback, without TLS, and reports the readiness of that node. Each pod has a folder
 * with its {@code data}. Thread-safe.
 */
final class PodRunner {
    static final List<String> PODS = List.of("muster-0", "muster-1", "muster-2");

    private static final String HOLD = "hold";
    private static final String NODE = "muster";
    private static final int HTTP_OFFSET = 2;

    private final ControlPlane api;
    private final String namespace;
    private final Path folder;
    private final PortBlock ports = PortBlock.reserve(PODS.size());
    private final HttpClient http = HttpClient.newHttpClient();
    private final ScheduledExecutorService loop = Executors.newSingleThreadScheduledExecutor();
    private final Map<String, Container> running = new HashMap<>();
    private final Map<String, Boolean> falseReadiness = new HashMap<>();
    private final Set<String> down = new HashSet<>();
    private final List<Stop> stops = new ArrayList<>();
    private final List<Integer> exitCodes = new ArrayList<>();
    private final Future<?> rounds;

    /** The deletion of a pod, with the number of the other nodes that served at that moment. */
    record Stop(String pod, int othersServing) {}

    private record Container(String name, Process process) {}

    PodRunner(ControlPlane api, String namespace, Path folder) throws IOException {
        this.api = api;
        this.namespace = namespace;
        this.folder = folder;
        for (String pod : PODS) {
            Files.createDirectories(folder.resolve(pod).resolve("data"));
            Files.createDirectories(folder.resolve(pod).resolve(HOLD));
        }
        rounds = loop.scheduleWithFixedDelay(this::round, 0, 300, TimeUnit.MILLISECONDS);
    }

    /** The addresses of the nodes. */
    String endpoints() {
        return PODS.stream().map(pod -> "127.0.0.1:" + port(pod)).collect(Collectors.joining(","));
    }

    synchronized List<Stop> stops() {
        return List.copyOf(stops);
    }

    /** The codes of the nodes that have ended by themselves. */
    synchronized List<Integer> exitCodes() {
        return List.copyOf(exitCodes);
    }

    /** Kills a node, and starts none in a pod of this name until {@link #repair}. */
    synchronized void fail(String pod) throws InterruptedException {
        down.add(pod);
        Container container = running.remove(pod);
        if (container != null) {
            container.process().destroyForcibly().waitFor();
        }
    }

    /** Reports this readiness until {@link #repair}, whatever the node does. */
    synchronized void report(String pod, boolean ready) {
        falseReadiness.put(pod, ready);
    }

    synchronized void repair(String pod) {
        down.remove(pod);
        falseReadiness.remove(pod);
    }

    /** Returns the pods that Kubernetes knows as ready. */
    List<String> readyPods() throws IOException, InterruptedException, ExecutionException {
        if (rounds.isDone()) {
            rounds.get();
        }
        return pods().stream()
                .filter(PodRunner::isReady)
                .map(pod -> text(pod, "metadata/name"))
                .toList();
    }

    private List<JsonElement> pods() throws IOException, InterruptedException {
        return items(api.get(namespace + "/pods?labelSelector=app.kubernetes.io/name=muster"), "items");
    }

    private static boolean isReady(JsonElement pod) {
        return items(pod, "status/conditions").stream()
                .anyMatch(each -> text(each, "type").equals("Ready")
                        && text(each, "status").equals("True"));
    }

    private synchronized void round() {
        try {
            for (JsonElement pod : pods()) {
                String name = text(pod, "metadata/name");
                String path = namespace + "/pods/" + name;
                if (text(pod, "spec/nodeName").isEmpty()) {
                    api.send("POST", path + "/binding", """
                            {"metadata": {"name": "%s"}, "target": {"name": "host-of-%<s"}}""".formatted(name));
                } else if (!text(pod, "metadata/deletionTimestamp").isEmpty()) {
                    stop(name);
                    api.send("DELETE", path + "?gracePeriodSeconds=0", "");
                } else {
                    run(name, pod);
                    publishStatus(name, pod);
                }
            }
        } catch (IOException | InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    private void stop(String name) throws IOException, InterruptedException {
        int serving = 0;
        for (String other : PODS) {
            serving += !other.equals(name) && serves(other) ? 1 : 0;
        }
        stops.add(new Stop(name, serving));
        Files.writeString(folder.resolve(name).resolve("container"), "");
        Container container = running.remove(name);
        if (container != null) {
            container.process().destroy();
            container.process().waitFor();
        }
    }

    private void run(String name, JsonElement pod) throws IOException, InterruptedException {
        Container current = running.get(name);
        if (down.contains(name) || (current != null && current.process().isAlive())) {
            return;
        }
        if (current == null && !items(pod, "spec/initContainers").isEmpty()) {
            startInitContainer(name, pod);
            return;
        }
        if (current != null && current.name().equals(NODE)) {
            exitCodes.add(current.process().exitValue());
        }
        String peers =
                PODS.stream().map(each -> each + "=127.0.0.1:" + port(each)).collect(Collectors.joining(","));
        String launcher = Rack.DISTRIBUTION.resolve("bin/muster").toString();
        start(name, NODE, List.of(launcher, "server", "--data=data", "--peers=" + peers, "--disk.reserve=1MiB"));
    }

    /** The volume with the ConfigMap is filled only now. A kubelet would update it a minute after a change. */
    private void startInitContainer(String name, JsonElement pod) throws IOException, InterruptedException {
        String map = items(pod, "spec/volumes").stream()
                .filter(volume -> text(volume, "name").equals(HOLD))
                .map(volume -> text(volume, "configMap/name"))
                .findFirst()
                .orElseThrow();
        Path volume = folder.resolve(name).resolve(HOLD);
        Files.deleteIfExists(volume.resolve(name));
        if (keys(api.get(namespace + "/configmaps/" + map), "data").contains(name)) {
            Files.createFile(volume.resolve(name));
        }
        start(
                name,
                text(pod, "spec/initContainers/0/name"),
                texts(pod, "spec/initContainers/0/command").stream()
                        .map(word -> word.replace("/run/hold", volume.toString()))
                        .toList());
    }

    private void start(String name, String container, List<String> command) throws IOException {
        Path home = folder.resolve(name);
        // No node outlives a JVM that is killed.
        List<String> words = new ArrayList<>(List.of("setpriv", "--pdeathsig", "KILL"));
        words.addAll(command);
        ProcessBuilder builder = new ProcessBuilder(words)
                .directory(home.toFile())
                .redirectErrorStream(true)
                .redirectOutput(
                        ProcessBuilder.Redirect.appendTo(home.resolve("log").toFile()));
        builder.environment().putAll(Map.of("MUSTER_NODE", name, "MUSTER_JAVA_OPTS", "-XX:TieredStopAtLevel=1"));
        running.put(name, new Container(container, builder.start()));
        Files.writeString(home.resolve("container"), container);
    }

    private void publishStatus(String name, JsonElement pod) throws IOException, InterruptedException {
        boolean ready = falseReadiness.getOrDefault(name, serves(name));
        if (ready != isReady(pod) || !text(pod, "status/phase").equals("Running")) {
            api.send("PATCH", namespace + "/pods/" + name + "/status", """
                    {"status": {"phase": "Running", "conditions": [{"type": "Ready", "status": "%s"}]}}""".formatted(ready ? "True" : "False"));
        }
    }

    private boolean serves(String pod) throws InterruptedException {
        HttpRequest probe = HttpRequest.newBuilder(
                        URI.create("http://127.0.0.1:" + (port(pod) + HTTP_OFFSET) + "/readyz"))
                .timeout(Duration.ofSeconds(30))
                .build();
        try {
            return http.send(probe, BodyHandlers.discarding()).statusCode() == 200;
        } catch (IOException notRunning) {
            return false;
        }
    }

    private int port(String pod) {
        return ports.port(PODS.indexOf(pod));
    }

    /** Ends all processes. */
    void close() throws InterruptedException {
        loop.shutdown();
        for (String pod : PODS) {
            fail(pod);
        }
        if (!loop.awaitTermination(1, TimeUnit.MINUTES)) {
            throw new IllegalStateException("the pods are still being run");
        }
        ports.close();
    }
}
