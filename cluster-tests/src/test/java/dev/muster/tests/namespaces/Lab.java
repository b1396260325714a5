// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests.namespaces;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.muster.cli.InProcessCli;
import dev.muster.client.MusterClient;
import dev.muster.testing.Programs;
import dev.muster.testing.TestFolders;
import dev.muster.tests.languages.Program;
import dev.muster.tls.TlsFiles;
import dev.muster.tls.authority.Subject;
import dev.muster.tls.authority.TlsFolder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Three nodes of the distribution with TLS and default settings, and the hosts around them. Not thread-safe. */
final class Lab implements AutoCloseable {
    static final Path SCRIPTS = Path.of("src/test/resources/namespaces").toAbsolutePath();
    static final int CLIENT_PORT = 7440;
    static final int RAFT_PORT = 7441;
    static final int HTTP_PORT = 7442;

    /** Relative to the folder, in which all programs run. */
    static final Map<String, String> CREDENTIALS = Map.of(
            "MUSTER_CACERT", "tls/ca.pem", "MUSTER_CERT", "tls/operator.pem", "MUSTER_KEY", "tls/operator-key.pem");

    final Path folder = TestFolders.fresh("namespaces");
    final Router router = new Router(folder);
    final List<Host> nodes = IntStream.rangeClosed(1, 3)
            .mapToObj(i -> router.connect("n" + i, "10.1.0." + i))
            .toList();
    final Host clients = router.connect("clients", "10.2.0.1");
    final Host balancer = router.connect("balancer", "10.2.0.2");
    final Dialogue operator;
    private final Map<Host, Process> servers = new HashMap<>();
    private Optional<Process> haproxy = Optional.empty();

    record Leadership(Host leader, long term) {}

    private Lab() throws IOException {
        List<Subject> subjects = new ArrayList<>(List.of(Subject.client("operator")));
        nodes.forEach(node -> subjects.add(Subject.node(node.toString(), List.of(node.address(), balancer.address()))));
        new TlsFolder(folder.resolve("tls")).create(subjects, Instant.now(), Duration.ofDays(365));
        balancer.run("cat tls/operator.pem tls/operator-key.pem > tls/haproxy.pem");
        nodes.forEach(this::startNode);
        Map<String, String> variables = new HashMap<>(CREDENTIALS);
        variables.put("MUSTER_ENDPOINTS", endpoints(nodes, CLIENT_PORT));
        operator = new Dialogue(
                "operator",
                router.connect("operator", "10.2.0.3").start("operator", variables, java(Operator.class)),
                System.out::println);
    }

    /** Starts the nodes. Skips the test if this machine lacks something. */
    static Lab start() throws IOException {
        List.of("setpriv", "unshare", "nsenter", "ip", "tc", "ss", "nft", "haproxy")
                .forEach(Programs::find);
        if (!Files.isWritable(Path.of("/dev/net/tun"))) {
            throw Programs.skipped("/dev/net/tun cannot be written (expected: Linux, and root)");
        }
        return new Lab();
    }

    /** Returns a builder with the credentials of a program that runs in the lab. */
    static MusterClient.Builder client() {
        return MusterClient.builder()
                .tls(TlsFiles.of(
                        Path.of(System.getenv("MUSTER_CACERT")),
                        Path.of(System.getenv("MUSTER_CERT")),
                        Path.of(System.getenv("MUSTER_KEY"))));
    }

    /** Uses the JDK that the launcher has selected for the nodes. Newer ones need less time for a TLS handshake. */
    String[] java(Class<?> main) {
        String java = await("a node starts its JVM, see " + folder)
                .until(() -> server(nodes.get(0)).info().command().orElse(""), command -> command.endsWith("/java"));
        return new String[] {
            java,
            "-XX:TieredStopAtLevel=1",
            "-XX:+UseSerialGC",
            "-Xmn32m",
            "-XX:MetaspaceSize=128m",
            "-cp",
            System.getProperty("java.class.path"),
            main.getName()
        };
    }

    static String endpoints(List<Host> hosts, int port) {
        return hosts.stream().map(host -> host.address() + ":" + port).collect(Collectors.joining(","));
    }

    Process server(Host node) {
        return requireNonNull(servers.get(node));
    }

    void startNode(Host node) {
        String version = InProcessCli.run(Map.of(), "version", "--write-out", "simple")
                .out()
                .strip();
        String peers = nodes.stream()
                .map(peer -> peer + "=" + peer.address() + ":" + CLIENT_PORT)
                .collect(Collectors.joining(","));
        Path tls = folder.resolve("tls");
        servers.put(
                node,
                node.start(
                        node.toString(),
                        // All hosts share the processors, which the optimizing compilers would occupy for minutes.
                        Map.of("MUSTER_JAVA_OPTS", "-XX:TieredStopAtLevel=1"),
                        Program.PROJECT + "/deploy/target/muster-" + version + "/bin/muster",
                        "server",
                        "--node=" + node,
                        "--data=" + folder.resolve(node.toString()),
                        "--peers=" + peers,
                        "--tls.mode=require",
                        "--tls.engine=" + System.getProperty("network.tls-engine", "auto"),
                        "--tls.ca=" + tls.resolve("ca.pem"),
                        "--tls.cert=" + tls.resolve(node + ".pem"),
                        "--tls.key=" + tls.resolve(node + "-key.pem")));
    }

    /** Starts HAProxy, and makes it the only way from the clients to the nodes. */
    void startBalancer() {
        router.forbid(List.of("ip saddr " + clients.address() + " ip daddr " + Router.NODES));
        haproxy = Optional.of(balancer.start("haproxy", Map.of(), "haproxy", "-f", SCRIPTS + "/haproxy.cfg"));
        await("HAProxy listens, see " + folder)
                .until(() -> balancer.run("ss -Hltn").contains(":" + HTTP_PORT));
    }

    void stopBalancer() {
        haproxy.ifPresent(process -> process.destroyForcibly().onExit().join());
        router.forbid(List.of());
    }

    /** Waits until all nodes serve under the same leader. */
    Leadership awaitLeader() {
        String[] words = await("all nodes serve, see " + folder)
                .pollInterval(Duration.ofMillis(200))
                .failFast(() -> servers.forEach((node, server) -> assertThat(server.isAlive())
                        .as("%s runs, see %s", node, folder)
                        .isTrue()))
                .until(() -> operator.ask("leader"), answer -> answer.matches("n\\d \\d+"))
                .split(" ", -1);
        return new Leadership(nodes.get(Integer.parseInt(words[0].substring(1)) - 1), Long.parseLong(words[1]));
    }

    @Override
    public void close() {
        router.close();
    }
}
