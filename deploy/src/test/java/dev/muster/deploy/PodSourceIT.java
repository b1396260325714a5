// SPDX-License-Identifier: Apache-2.0
package dev.muster.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.muster.client.Change;
import dev.muster.client.LookupQuery;
import dev.muster.client.MusterClient;
import dev.muster.client.ServiceInstance;
import dev.muster.client.ServiceView;
import dev.muster.server.testing.MusterTestServer;
import dev.muster.support.Child;
import dev.muster.support.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Two mirrors of the distribution read a real control plane, with the rights that the chart gives them. */
@EnabledOnOs(OS.LINUX)
@Tag("nightly")
@Timeout(600)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class PodSourceIT {
    private static final Duration SOON = Duration.ofMinutes(2);
    private static final String MUSTER = Rack.DISTRIBUTION.resolve("bin/muster").toString();
    private static final int PODS = 50;

    private final List<Child> mirrors = new ArrayList<>();
    private final Deque<AutoCloseable> started = new ArrayDeque<>();
    private Path folder;
    private ControlPlane controlPlane;
    private ShopNamespace shop;
    private MusterTestServer registry;
    private MusterClient client;

    @BeforeAll
    void start(@TempDir Path files) throws Exception {
        Programs.require("helm");
        folder = files;
        controlPlane = ControlPlane.start(
                files,
                "--controllers=endpointslice,garbagecollector",
                "--max-endpoints-per-slice=2",
                "--kube-api-qps=200");
        started.push(controlPlane::stop);
        shop = new ShopNamespace(controlPlane);
        registry = MusterTestServer.start();
        started.push(registry);
        client = MusterClient.builder().endpoints(registry.endpoint()).connect();
        started.push(client);
        Files.writeString(folder.resolve("sites.yaml"), """
            sites:
              - {name: pods, kubernetes: in-cluster, services: ["shop/*"], labels: muster=yes, token-file: chart.token, cacert: pods-ca.pem}
            failover: {shop/orders: always}
            """);
        exits(0, """
            kubectl create namespace shop
            kubectl create -f - <<<'{"apiVersion": "v1", "kind": "Node", "metadata": {"name": "n1", "labels": {"topology.kubernetes.io/zone": "z1"}}}'
            helm template muster %s --set mirror.enabled=true,tls.enabled=false -s templates/mirror.yaml -s templates/mirror-account.yaml \\
              --set-json 'mirror.file.sites=[{"name": "pods", "kubernetes": "in-cluster", "services": ["shop/*"]}]' | kubectl create -f -
            kubectl create token muster-mirror >chart.token
            kubectl -n shop wait --for=create serviceaccount/default
            """.formatted(Path.of("kubernetes/chart").toAbsolutePath()));
        exits(0, Manual.commands("pods.md", "On hosts").get(0));
        startMirror();
        await().until(() -> Files.readString(folder.resolve("mirror-0.log")).contains("this mirror is active"));
        startMirror();
    }

    @AfterAll
    void stop() throws Exception {
        while (!started.isEmpty()) {
            started.pop().close();
        }
    }

    @Test
    void dualStackPodsAtOneAddressAreListedOnceWithTheirOwnPorts() throws Exception {
        shop.service("cart", "\"ipFamilyPolicy\": \"RequireDualStack\",");
        shop.pod("cart", "cart-1", 1, 8080, true);
        shop.pod("cart", "cart-2", 1, 9090, true);

        await().until(() -> exits(0, "kubectl -n shop get endpointslices").contains("2001:db8::1"));
        awaitCopies("cart", "cart-1 192.0.2.1:8080 UP", "cart-2 192.0.2.1:9090 UP");
        assertThat(copies("cart")).allSatisfy(copy -> {
            assertThat(copy.zone()).isEqualTo("z1");
            assertThat(copy.metadata()).containsEntry("kubernetes.node", "n1");
        });

        controlPlane.send("PATCH", "shop/services/cart", "{\"metadata\": {\"labels\": {\"muster\": null}}}");
        awaitCopies("cart");
    }

    @Test
    void terminatingAndUnreadyPodsDoNotServeEvenIfTheServicePublishesThem() throws Exception {
        shop.service("pay", "\"publishNotReadyAddresses\": true,");
        shop.pod("pay", "pay-1", 1, 80, true);
        shop.pod("pay", "pay-2", 2, 80, false);
        awaitCopies("pay", "pay-1 192.0.2.1:80 UP", "pay-2 192.0.2.2:80 STARTING");

        shop.terminate("pay-1");
        awaitCopies("pay", "pay-1 192.0.2.1:80 DRAINING", "pay-2 192.0.2.2:80 STARTING");

        controlPlane.send("DELETE", "shop/services/pay", "");
        awaitCopies("pay");
    }

    @Test
    void slicesWithoutAServiceStopNothing() throws Exception {
        String slice = """
            kubectl -n shop create -f - <<<'{"apiVersion": "discovery.k8s.io/v1", "kind": "EndpointSlice", "addressType": "IPv4",
              "metadata": {"generateName": "own-", "labels": {"muster": "yes", "kubernetes.io/service-name": "%s"}},
              "ports": [{"port": 5432}], "endpoints": [{"addresses": ["192.0.2.9"]}]}'
            """;
        exits(0, slice.formatted("") + slice.formatted("No..Name") + slice.formatted("db"));

        awaitCopies("db", "192.0.2.9:5432 192.0.2.9:5432 UP");
    }

    @Test
    void dryRunNamesEachMistake() throws Exception {
        client.writeDirect(Change.register(
                ServiceInstance.of("search", "host").namespace("shop").endpoint("web", "192.0.2.200", 80)));
        shop.service("search", "");
        shop.pod("search", "search-1", 1, 80, true);
        awaitCopies("search", "search-1 192.0.2.1:80 UP");
        exits(0, """
            echo wrong >wrong.token
            kubectl create serviceaccount lister
            kubectl create clusterrole lister --verb=list --resource=endpointslices
            kubectl create clusterrolebinding lister --clusterrole=lister --serviceaccount=default:lister
            kubectl create token lister >lister.token
            cut -d, -f1 tokens.csv >admin.token
            """);
        String address = "https://127.0.0.1:" + controlPlane.port();
        String right =
                "kubernetes: '" + address + "', cacert: pods-ca.pem, token-file: pods.token, services: [shop/search]";
        String admin = right.replace("pods.token", "admin.token");

        assertThat(dryRun(
                        0,
                        right,
                        admin.replace("shop", "'*").replace("search", "search'"),
                        admin.replace("shop", "shpo"),
                        right + ", labels: 'muster in (no)'",
                        right + ", family: ipv6"))
                .contains(
                        "s0-shop/search",
                        "the file: it lacks the site pods",
                        "s0: the pods of shop/search have the endpoints [http] and its own instances [web]",
                        "s1-shop/search",
                        "s2: the namespace shpo has no EndpointSlices",
                        "s3: the namespace shop has no Service with the labels",
                        "s4: shop/search has only addresses of IPv4");
        assertThat(dryRun(
                        4,
                        right.replace("pods.token", "wrong.token"),
                        right.replace("]", ", shpo/a]"),
                        right + ", labels: 'a b'",
                        right.replace("pods.token", "lister.token"),
                        right.replace("cacert: pods-ca.pem,", ""),
                        right.replace("token-file: pods.token,", "")))
                .containsPattern("s0: .*401.*'token-file'")
                .containsPattern("s1: .*403.*shpo")
                .contains("s1-shop/search")
                .containsPattern("s2: .*400.*'labels'")
                .containsPattern("s3: .*403.*cannot watch")
                .containsPattern("s4: the certificate.*'cacert'")
                .containsPattern("s5: .*give this site credentials");
        String closed = "https://127.0.0.1:" + FreePorts.next();
        assertThat(dryRun(2, right.replace(address, closed))).contains("s0: no answer from the API server " + closed);
    }

    @Test
    void rollingUpdateOutlastsTheApiServerAndTheActiveMirror() throws Exception {
        client.writeDirect(Change.register(
                ServiceInstance.of("orders", "host").namespace("shop").endpoint("http", "192.0.2.200", 80)));
        shop.service("orders", "");
        shop.pod("orders", "unready", 201, 80, false);
        for (int i = 0; i < PODS; i++) {
            shop.pod("orders", "old-" + i, 1 + i, 80, true);
        }
        ServiceView view = client.view("shop", "orders");
        awaitReplaced(view, 0);
        AtomicInteger fewest = new AtomicInteger(Integer.MAX_VALUE);
        var _ = view.onChange(list -> fewest.accumulateAndGet(list.serving().size(), Math::min));
        replace(0, PODS / 2);
        awaitReplaced(view, PODS / 2);

        long firstLease = copies("orders").get(0).listing().lease();
        controlPlane.killApiServer();
        mirrors.get(0).kill();
        await().until(() ->
                copies("orders").stream().noneMatch(copy -> copy.listing().lease() == firstLease));
        await().until(() -> client.lookup(LookupQuery.of("mirror").namespace("muster"))
                .instances()
                .isEmpty());
        assertThat(shell(MUSTER + " status").text())
                .contains("site pods: no contact", "; its pods are still served as last seen, for at most 1h");
        awaitReplaced(view, PODS / 2);

        controlPlane.startApiServer();
        replace(PODS / 2, PODS / 2 + 1);
        awaitReplaced(view, PODS / 2 + 1);
        replace(PODS / 2 + 1, PODS);
        awaitReplaced(view, PODS);
        await().untilAsserted(() -> assertThat(copies("orders")).hasSize(PODS + 1));
        assertThat(fewest.get()).isBetween(PODS / 2, PODS + 1);
    }

    private void replace(int first, int end) throws Exception {
        for (int i = first; i < end; i++) {
            shop.pod("orders", "new-" + i, 101 + i, 80, true);
            shop.terminate("old-" + i);
            shop.remove("old-" + i);
        }
    }

    private static void awaitReplaced(ServiceView view, int count) {
        List<String> ids = Stream.concat(
                        Stream.of("host"),
                        IntStream.range(0, PODS).mapToObj(i -> (i < count ? "pods.new-" : "pods.old-") + i))
                .toList();
        await().atMost(SOON)
                .untilAsserted(() -> assertThat(view.snapshot().serving())
                        .map(ServiceInstance::id)
                        .containsExactlyInAnyOrderElementsOf(ids));
    }

    private void awaitCopies(String service, String... expected) {
        await().atMost(SOON)
                .untilAsserted(() -> assertThat(copies(service))
                        .map(copy -> copy.id() + " " + copy.endpoint("http").address() + " "
                                + copy.status().name())
                        .containsExactly(expected));
    }

    private List<ServiceInstance> copies(String service) {
        return client.lookup(LookupQuery.of(service).namespace("pods-shop").withNotServing())
                .instances();
    }

    private void startMirror() throws IOException {
        Child mirror = Child.of(MUSTER, "mirror", "sites.yaml")
                .in(folder)
                .with(variables())
                .start(folder.resolve("mirror-" + mirrors.size() + ".log"));
        mirrors.add(mirror);
        started.push(() -> mirror.kill());
    }

    /** The sites are named s0, s1 and so on. */
    private String dryRun(int code, String... sites) throws Exception {
        Files.writeString(
                folder.resolve("dry.yaml"),
                IntStream.range(0, sites.length)
                        .mapToObj(i -> "{name: s" + i + ", " + sites[i] + "}")
                        .collect(Collectors.joining(", ", "sites: [", "]\nfailover: {shop/search: always}")));
        return exits(code, MUSTER + " mirror --dry-run dry.yaml --timeout=30s");
    }

    private String exits(int code, String commands) throws Exception {
        Child.Result result = shell(commands);
        assertThat(result.code()).as(commands + "\n" + result.text()).isEqualTo(code);
        return result.text();
    }

    private Child.Result shell(String commands) throws Exception {
        return Script.run(folder, variables(), "bash", "-eo", "pipefail", "-c", "umask 077\n" + commands);
    }

    private Map<String, String> variables() {
        return Map.of(
                "HOME",
                folder.toString(),
                "KUBECONFIG",
                folder.resolve("kubeconfig").toString(),
                "MUSTER_ENDPOINTS",
                registry.endpoint(),
                "KUBERNETES_SERVICE_HOST",
                "127.0.0.1",
                "KUBERNETES_SERVICE_PORT",
                Integer.toString(controlPlane.port()));
    }
}
