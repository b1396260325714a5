// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests.upgrade;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import dev.muster.client.Change;
import dev.muster.client.InstanceStatus;
import dev.muster.client.LookupQuery;
import dev.muster.client.MaintenanceScope;
import dev.muster.client.MusterClient;
import dev.muster.client.ServiceInstance;
import dev.muster.client.ServiceView;
import dev.muster.config.check.Check;
import dev.muster.config.check.CheckResult;
import dev.muster.support.Child;
import dev.muster.testing.KeeperHost;
import dev.muster.testing.ProcessLock;
import dev.muster.testing.Programs;
import dev.muster.testing.Release;
import dev.muster.testing.TestCluster;
import dev.muster.testing.TestNode;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * A host with each kind of instance goes through maintenance, while each kind of reader follows their service. The checker, one process
 * and one view are those of the previous release. Ports tell the instances apart.
 */
@Tag("system")
@ExtendWith(ProcessLock.class)
@Timeout(value = 10, unit = TimeUnit.MINUTES)
final class HostMaintenanceTest {
    private static final String HOST = "127.0.0.1";
    private static final int ELSEWHERE = 1000;
    private static final int JAVA = 1001;
    private static final int OLD_JAVA = 1002;
    private static final int PYTHON = 1003;
    private static final int UNIT = 1004;
    private static final int EUREKA = 1005;
    private static final Pattern ROUTE = Pattern.compile("127\\.0\\.0\\.\\d:(\\d+)");

    @RegisterExtension
    final KeeperHost keeperHost = new KeeperHost();

    private final List<ProcessHandle> processesOfHost = new ArrayList<>();
    private final List<ServerSocket> targets = new ArrayList<>();
    private TestCluster cluster;
    private Release previous;
    private MusterClient client;
    private ServiceView view;
    private Child oldView;
    private int commands;

    @AfterEach
    void end() throws IOException {
        processesOfHost.forEach(ProcessHandle::destroyForcibly);
        for (ServerSocket target : targets) {
            target.close();
        }
        if (cluster != null) {
            cluster.close();
        }
    }

    @Test
    void noReaderServesItsInstancesUntilTheEndWhateverIsRestarted() throws Exception {
        previous = EarlierRelease.previous();
        cluster = TestCluster.named("host-maintenance")
                .setting("eureka=on")
                .setting("consul=on")
                .setting("dns=on")
                .setting("xds=on")
                .start();
        client = cluster.client();
        client.writeDirect(
                Change.register(ServiceInstance.of("orders", "elsewhere").endpoint("http", "127.0.0.2", ELSEWHERE)));
        int healthy = listenAndRegister("healthy");
        int failing = listenAndRegister("failing");
        run(previous, "checker --allow=" + HOST + ":" + healthy + "," + failing);
        startProcessesOfHost();
        view = client.view("orders");
        oldView = run(previous, "services watch orders -w json");
        awaitServed(Duration.ofMinutes(1), ELSEWHERE, JAVA, OLD_JAVA, PYTHON, UNIT, EUREKA, healthy, failing);

        client.maintenance().start(MaintenanceScope.host(HOST), "kernel");
        awaitServed(Duration.ofMinutes(1), ELSEWHERE);
        Set<Integer> seen = ConcurrentHashMap.newKeySet();
        var _ = view.onChange(list -> seen.addAll(ports(list.serving())));

        Map<String, Long> incarnations = incarnations();
        processesOfHost.forEach(ProcessHandle::destroyForcibly);
        processesOfHost.forEach(process -> process.onExit().join());
        targets.get(1).close();
        startProcessesOfHost();
        awaitWithoutCalls(() -> Stream.of("java", "old-java", "python", "unit", "eureka")
                .allMatch(id -> incarnations().getOrDefault(id, 0L) > incarnations.get(id)));
        awaitWithoutCalls(() -> all().stream().anyMatch(each -> each.metadata().containsKey(CheckResult.METADATA_KEY)));

        TestNode leader = cluster.awaitLeader();
        leader.kill();
        cluster.awaitLeader();
        leader.restart();
        awaitWithoutCalls(() -> true);

        Path backup = cluster.backUp("maintenance.backup");
        cluster.destroy();
        cluster.restore(backup);
        long restored = client.lookup("orders").position().revision() - 1_000;
        awaitWithoutCalls(() -> Stream.of("java", "old-java", "python", "unit")
                .allMatch(id -> incarnations().getOrDefault(id, 0L) > restored));
        await().until(() -> client.lookup(LookupQuery.of("checker.default").namespace("muster")).instances().stream()
                .anyMatch(checker -> checker.listing().incarnation() > restored));
        assertThat(seen).containsOnly(ELSEWHERE);

        client.maintenance().end(MaintenanceScope.host(HOST));

        awaitServed(Duration.ofSeconds(2), ELSEWHERE, JAVA, OLD_JAVA, PYTHON, UNIT, EUREKA, healthy);
        await().until(() ->
                all().stream().anyMatch(each -> each.id().equals("failing") && each.status() == InstanceStatus.DOWN));
        assertThat(seen).doesNotContain(failing);
    }

    private int listenAndRegister(String id) throws IOException {
        ServerSocket target = new ServerSocket(0, 4_000, InetAddress.getLoopbackAddress());
        targets.add(target);
        client.writeDirect(Change.register(ServiceInstance.of("orders", id)
                .endpoint("http", HOST, target.getLocalPort())
                .status(InstanceStatus.STARTING)
                .metadata(
                        Check.METADATA_KEY,
                        Check.of(Map.of("tcp", "http", "every", "1s")).toJson())));
        return target.getLocalPort();
    }

    private void startProcessesOfHost() throws IOException, InterruptedException {
        // A command gives up its first registration after 5 s, which five processes that start at once can exceed.
        String hold = "services register orders/%s --hold --timeout=1m --endpoint=http://" + HOST + ":%d";
        keeperHost.manifest("unit", """
                argv: [/bin/sleep, 1000]
                register: {service: orders, endpoints: {http: {host: %s, port: %d, protocol: http}}}
                """.formatted(HOST, UNIT));
        keeperHost.manifest("proxy", """
                kind: technical
                argv: [/bin/sleep, 1000]
                check: [/bin/true]
                reload: [/bin/true]
                routes: {orders: {file: '%s', endpoint: http}}
                """.formatted(routes()));
        long lastUnit = keeperHost.pid("unit");
        List<Long> pids = new ArrayList<>(List.of(
                run(Release.current(), hold.formatted("java", JAVA)).pid(),
                run(previous, hold.formatted("old-java", OLD_JAVA)).pid(),
                keeperHost.keeper(cluster).pid(),
                python().pid()));
        ServedPorts.send(cluster.node(1), "POST", "/eureka/apps/ORDERS", """
                {"instance":{"instanceId":"eureka","hostName":"%1$s","app":"ORDERS","ipAddr":"%1$s","status":"UP",
                "port":{"$":%2$d,"@enabled":"true"},"leaseInfo":{"durationInSecs":900}}}""".formatted(HOST, EUREKA));
        pids.add(await().until(() -> keeperHost.pid("unit"), pid -> pid != 0 && pid != lastUnit));
        pids.forEach(pid -> processesOfHost.add(ProcessHandle.of(pid).orElseThrow()));
    }

    private Process python() throws IOException {
        String endpoints = cluster.nodes().stream()
                .map(node -> HOST + ":" + (node.port() + ServedPorts.HTTP_OFFSET))
                .collect(Collectors.joining(","));
        ProcessBuilder python = new ProcessBuilder(
                        Programs.find("python3").toString(), "-B", "-c", """
                import muster, time
                muster.Client("%s").register("orders", "python", "http://%s:%d")
                time.sleep(600)
                """.formatted(endpoints, HOST, PYTHON))
                .redirectErrorStream(true)
                .redirectOutput(cluster.folder().resolve("python.log").toFile());
        python.environment().put("PYTHONPATH", "../integrations/python/src");
        python.environment().remove("LD_LIBRARY_PATH");
        return python.start();
    }

    private Child run(Release release, String words) {
        List<String> arguments = new ArrayList<>(List.of(words.split(" ", -1)));
        arguments.add("--endpoints=" + String.join(",", cluster.endpoints()));
        Child command = release.start(cluster.folder(), "command-" + ++commands, "dev.muster.cli.Main", arguments);
        cluster.<AutoCloseable>closedWithCluster(command::kill);
        return command;
    }

    /** Fails as soon as a reader serves an instance of the host. */
    private void awaitWithoutCalls(Callable<Boolean> condition) {
        await().pollInterval(Duration.ofMillis(200))
                .ignoreExceptionsInstanceOf(Exception.class)
                .until(() -> {
                    boolean reached = condition.call();
                    served().forEach((reader, ports) ->
                            assertThat(ports).as(reader).containsOnly(ELSEWHERE));
                    return reached;
                });
    }

    private void awaitServed(Duration limit, Integer... expected) {
        await().atMost(limit)
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(50))
                .ignoreExceptions()
                .untilAsserted(() -> served().forEach(
                                (reader, ports) -> assertThat(ports).as(reader).containsOnly(expected)));
    }

    private Map<String, Set<Integer>> served() throws Exception {
        Map<String, Set<Integer>> served =
                new HashMap<>(ServedPorts.of(cluster.followers().get(0), "orders"));
        served.put("lookup", ports(client.lookup("orders").instances()));
        served.put("view", ports(view.instances()));
        served.put("view of the previous release", servedByOldView());
        served.put(
                "routes",
                ROUTE.matcher(Files.readString(routes()))
                        .results()
                        .map(route -> Integer.valueOf(route.group(1)))
                        .collect(Collectors.toSet()));
        return served;
    }

    private Set<Integer> servedByOldView() {
        Map<String, JsonObject> instances = new HashMap<>();
        oldView.output().lines().filter(line -> line.startsWith("{")).forEach(line -> {
            JsonObject change = JsonParser.parseString(line).getAsJsonObject();
            JsonObject instance = change.getAsJsonObject("instance");
            boolean serves = !change.get("change").getAsString().equals("removed")
                    && instance.get("status").getAsString().equals("up");
            instances.compute(instance.get("id").getAsString(), (id, before) -> serves ? instance : null);
        });
        return instances.values().stream()
                .map(instance -> instance.getAsJsonArray("endpoints")
                        .get(0)
                        .getAsJsonObject()
                        .get("port")
                        .getAsInt())
                .collect(Collectors.toSet());
    }

    private Path routes() {
        return keeperHost.folder().resolve("routes.conf");
    }

    private List<ServiceInstance> all() {
        return client.lookup(LookupQuery.of("orders").withNotServing()).instances();
    }

    private Map<String, Long> incarnations() {
        return all().stream()
                .collect(Collectors.toMap(
                        ServiceInstance::id, each -> each.listing().incarnation()));
    }

    private static Set<Integer> ports(List<ServiceInstance> instances) {
        return instances.stream().map(each -> each.endpoint("http").port()).collect(Collectors.toSet());
    }
}
