// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests.bridges;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.muster.client.MusterClient;
import dev.muster.client.Registration;
import dev.muster.client.ServiceInstance;
import dev.muster.client.ServiceView;
import dev.muster.support.PortBlock;
import dev.muster.testing.ClusterTest;
import dev.muster.testing.TcpProxy;
import dev.muster.testing.TestCluster;
import dev.muster.testing.TestNode;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import javax.naming.Context;
import javax.naming.NamingException;
import javax.naming.directory.DirContext;
import javax.naming.directory.InitialDirContext;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Clients of all protocols, without any change, at a node that reaches them but none of its peers. */
@ClusterTest(
        badNetwork = true,
        settings = {"eureka=on", "consul=on", "dns=on", "xds=on"})
@Tag("system")
final class CutOffNodeTest {
    private static final int HTTP_PORT_OFFSET = 2;
    private static final int DNS_PORT_OFFSET = 3;
    private static final HttpClient HTTP = HttpClient.newHttpClient();
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    /** Longer than the stay of a watch at a node that is cut off. */
    private static final Duration OBSERVATION = Duration.ofSeconds(7);

    private final Map<Port, Integer> ports = new EnumMap<>(Port.class);
    private TestCluster cluster;
    private XdsPrograms xds;
    /** The first node is the one that all clients use. */
    private List<TestNode> nodes;

    @BeforeEach
    void prepare(TestCluster started) {
        XdsPrograms.require();
        ForeignProgram.requirePythonPackage("consul");
        ForeignProgram.require("haproxy", "unbound");
        cluster = started;
        PortBlock block = cluster.closedWithCluster(PortBlock.reserve(Port.values().length));
        for (Port use : Port.values()) {
            ports.put(use, block.port(ports.size()));
        }
        xds = new XdsPrograms(cluster);
        nodes = xds.order();
    }

    private enum Port {
        /** An instance that all nodes know. */
        LASTING,
        /** An instance that only the first node still knows. */
        REMOVED,
        /** An instance that only the other nodes know. */
        ADDED,
        EUREKA,
        BALANCER,
        RESOLVER
    }

    @Test
    @Timeout(value = 300, unit = TimeUnit.SECONDS)
    void clientsMoveToTheMajorityAndKeepTheirListsWithoutOne() throws Exception {
        TestNode first = nodes.get(0);
        MusterClient muster = cluster.client();
        XdsPrograms.startInstance(cluster, port(Port.LASTING));
        ForeignProgram removedServer = XdsPrograms.startInstance(cluster, port(Port.REMOVED));
        XdsPrograms.startInstance(cluster, port(Port.ADDED));
        register(muster, Port.LASTING);
        Registration removed = register(muster, Port.REMOVED);
        startBalancer();
        startResolver();
        // Clients of Eureka select a node at random.
        openEurekaPort(first);
        List<ForeignProgram> callers = List.of(xds.startPython("python"), xds.startNode(), xds.startJava());
        List<ForeignProgram> keepers = new ArrayList<>(callers);
        keepers.add(startEurekaClient());
        ForeignProgram consul = startConsulReader("consul");
        ServiceView view =
                cluster.clientOf(client -> client.endpoints(first.endpoint())).view("orders");
        CompletableFuture<HttpResponse<String>> events = HTTP.sendAsync(
                request(first, "/v1/services/orders")
                        .header("Accept", "text/event-stream")
                        .build(),
                BodyHandlers.ofString());
        List<String> before = texts(Port.LASTING, Port.REMOVED);
        keepers.forEach(client -> client.awaitKnown(before));
        consul.awaitKnown(before);
        awaitResolved(before, Duration.ZERO);
        nodes.stream().skip(1).forEach(this::openEurekaPort);
        List<List<String>> failures = failures(callers);

        cluster.network().isolate(first);
        cluster.awaitLeader(leader -> leader != first);
        removed.close();
        register(muster, Port.ADDED);

        List<String> after = texts(Port.LASTING, Port.ADDED);
        String gone = String.valueOf(port(Port.REMOVED));
        keepers.forEach(client -> client.awaitForgotten(gone, after));
        consul.awaitForgotten(gone, after);
        await().atMost(TIMEOUT).untilAsserted(() -> assertThat(ids(view)).containsExactly("added", "lasting"));
        awaitResolved(after, Duration.ofSeconds(3));
        assertThat(events.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS).body())
                .contains("event: snapshot", "event: failure", "no contact with a majority");
        // A client that goes back to the list of the first node has failures from now on.
        removedServer.kill();

        cluster.network().isolate(nodes.get(1));
        for (TestNode node : nodes) {
            await(node + " is cut off")
                    .atMost(TIMEOUT)
                    .until(() ->
                            get(node, "/v1/health/service/orders?consistent").statusCode() == 503);
        }

        List<ForeignProgram> newcomers = List.of(xds.startPython("new-python"), startConsulReader("new-consul"));
        assertThat(ids(cluster.client().view("orders"))).contains("lasting");
        await("running clients keep their lists")
                .during(OBSERVATION)
                .atMost(TIMEOUT)
                .untilAsserted(() -> assertThat(ids(view)).containsExactly("added", "lasting"));
        keepers.forEach(client -> client.awaitForgotten(gone, after));
        assertThat(failures(callers)).isEqualTo(failures);
        newcomers.forEach(client -> client.awaitKnown(texts(Port.LASTING)));
        assertThat(get(first, "/eureka/apps").body()).contains(before);
        assertThat(resolve(first.port() + DNS_PORT_OFFSET)).contains(before);
        assertThat(resolve(port(Port.RESOLVER))).contains(texts(Port.LASTING));
    }

    private Registration register(MusterClient muster, Port instance) {
        String id = instance.name().toLowerCase(Locale.ROOT);
        return muster.register(ServiceInstance.of("orders", id).endpoint("grpc", "127.0.0.1", port(instance)));
    }

    private void openEurekaPort(TestNode node) {
        cluster.closedWithCluster(TcpProxy.create(
                new InetSocketAddress(eurekaHost(node), port(Port.EUREKA)), node.port() + HTTP_PORT_OFFSET));
    }

    private String eurekaHost(TestNode node) {
        return "127.0.2." + (nodes.indexOf(node) + 1);
    }

    private ForeignProgram startEurekaClient() {
        String urls = nodes.stream()
                .map(node -> "http://" + eurekaHost(node) + ":" + port(Port.EUREKA) + "/eureka/")
                .collect(Collectors.joining(","));
        return cluster.closedWithCluster(ForeignProgram.startSpring(
                3,
                cluster.folder(),
                "eureka",
                List.of(
                        "--spring.cloud.consul.enabled=false",
                        "--eureka.client.service-url.defaultZone=" + urls,
                        "--eureka.client.register-with-eureka=false",
                        "--eureka.client.registry-fetch-interval-seconds=1")));
    }

    private ForeignProgram startConsulReader(String name) {
        String balancer = String.valueOf(port(Port.BALANCER));
        return start(
                name,
                "env",
                "-u",
                ForeignProgram.LIBRARIES,
                "python3",
                "src/test/resources/clients/consul.py",
                balancer);
    }

    /** Readers of Consul know one address. This is the balancer of the manual, but it prefers the first node. */
    private void startBalancer() throws IOException {
        StringBuilder config = new StringBuilder("""
                listen muster
                  bind 127.0.0.1:%d
                  balance first
                  timeout connect 1s
                  timeout client 11m
                  timeout server 11m
                  retries 3
                  option redispatch 1
                  option allbackups
                  option httpchk GET /readyz
                """.formatted(port(Port.BALANCER)));
        for (TestNode node : nodes) {
            String address = "127.0.0.1:" + (node.port() + HTTP_PORT_OFFSET);
            config.append("  server %s %s check inter 1s\n  server %s-old %s backup\n"
                    .formatted(node, address, node, address));
        }
        start("haproxy", "haproxy", "-f", write("haproxy.cfg", config.toString()));
        await("the balancer listens").atMost(TIMEOUT).ignoreExceptions().until(() -> {
            URI ready = URI.create("http://127.0.0.1:" + port(Port.BALANCER) + "/readyz");
            return HTTP.send(HttpRequest.newBuilder(ready).build(), BodyHandlers.discarding())
                            .statusCode()
                    == 200;
        });
    }

    private void startResolver() throws IOException {
        String stubs = nodes.stream()
                .map(node -> "  stub-addr: 127.0.0.1@" + (node.port() + DNS_PORT_OFFSET))
                .collect(Collectors.joining("\n"));
        start("unbound", "unbound", "-d", "-c", write("unbound.conf", """
                server:
                  interface: 127.0.0.1@%d
                  directory: "%s"
                  chroot: ""
                  username: ""
                  pidfile: ""
                  use-syslog: no
                  do-not-query-localhost: no
                  domain-insecure: "muster"
                  # Each query of the test reaches a node.
                  cache-max-ttl: 0
                remote-control:
                  control-enable: no
                stub-zone:
                  name: "muster"
                %s
                """.formatted(
                        port(Port.RESOLVER), cluster.folder(), stubs)));
    }

    /** Waits until all answers of the resolver have had these ports for some time. */
    private void awaitResolved(List<String> instances, Duration during) {
        await("the resolver knows " + instances)
                .during(during)
                .atMost(TIMEOUT)
                .pollInterval(Duration.ofMillis(100))
                .ignoreException(NamingException.class)
                .untilAsserted(() -> assertThat(resolve(port(Port.RESOLVER))).contains(instances));
    }

    /** Returns the SRV records of the service as text. */
    @SuppressWarnings("BanJNDI") // Justification: reads DNS records of a resolver of the test, and no objects.
    private static String resolve(int server) throws NamingException {
        Properties settings = new Properties();
        settings.put(Context.INITIAL_CONTEXT_FACTORY, "com.sun.jndi.dns.DnsContextFactory");
        settings.put(Context.PROVIDER_URL, "dns://127.0.0.1:" + server);
        DirContext dns = new InitialDirContext(settings);
        try {
            return Collections.list(dns.getAttributes("orders.service.muster", new String[] {"SRV"})
                            .getAll())
                    .toString();
        } finally {
            dns.close();
        }
    }

    private ForeignProgram start(String name, String... command) {
        return cluster.closedWithCluster(ForeignProgram.start(cluster.folder(), name, List.of(command)));
    }

    private String write(String name, String text) throws IOException {
        return Files.writeString(cluster.folder().resolve(name), text).toString();
    }

    private static HttpResponse<String> get(TestNode node, String path) throws IOException, InterruptedException {
        return HTTP.send(request(node, path).build(), BodyHandlers.ofString());
    }

    private static HttpRequest.Builder request(TestNode node, String path) {
        return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + (node.port() + HTTP_PORT_OFFSET) + path));
    }

    private static List<List<String>> failures(List<ForeignProgram> clients) {
        return clients.stream().map(ForeignProgram::failures).toList();
    }

    private static List<String> ids(ServiceView view) {
        return view.instances().stream().map(ServiceInstance::id).toList();
    }

    private List<String> texts(Port... instances) {
        return List.of(instances).stream()
                .map(instance -> String.valueOf(port(instance)))
                .toList();
    }

    private int port(Port port) {
        return ports.get(port);
    }
}
