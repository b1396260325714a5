// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests.bridges;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpServer;
import dev.muster.client.MusterClient;
import dev.muster.client.ServiceInstance;
import dev.muster.testing.TestCluster;
import dev.muster.testing.TestNode;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardProtocolFamily;
import java.net.URI;
import java.net.UnixDomainSocketAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.awaitility.core.ConditionFactory;

/**
 * Starts a cluster, a resolver, and programs that find the services "web" and "big" by DNS. Ends with 0 if all of them know all
 * instances, also after the loss of a node. Runs alone in its network.
 */
final class DnsClients {
    private static final int WEB = 25;
    private static final int BIG = 500;
    /** Their addresses do not fit into an answer by UDP. */
    private static final int MEDIUM = 90;

    private static final int DNS_PORT_OFFSET = 3;
    private static final int NGINX = 8081;
    private static final int HAPROXY = 8082;
    private static final int CADDY = 8083;
    private static final Duration TIME_TO_LIVE = Duration.ofSeconds(1);

    private final TestCluster cluster;
    private final Path folder;
    private final List<Integer> ports;

    private DnsClients(TestCluster cluster) {
        this.cluster = cluster;
        this.folder = cluster.folder();
        this.ports = cluster.nodes().stream()
                .map(node -> node.port() + DNS_PORT_OFFSET)
                .toList();
    }

    public static void main(String[] arguments) throws IOException {
        try (TestCluster cluster = TestCluster.named("dns-clients")
                .embedded(true)
                .setting("election.timeout=300ms")
                .setting("dns=on")
                .setting("dns.zones=consul")
                .start()) {
            new DnsClients(cluster).run();
        }
        System.out.println("passed");
        System.exit(0);
    }

    private void run() throws IOException {
        MusterClient muster = cluster.client();
        resolveThreeTimesOverOneConnection(muster);
        CompletableFuture.allOf(IntStream.rangeClosed(1, BIG)
                        .mapToObj(number -> muster.registerAsync(ServiceInstance.of("big", "b" + number)
                                .endpoint("http", "10.1." + number / 250 + "." + (1 + number % 250), 80)))
                        .toArray(CompletableFuture[]::new))
                .join();
        for (int number = 1; number <= WEB; number++) {
            String address = "127.0.1." + number;
            startBackend(address);
            muster.register(ServiceInstance.of("web", "w" + number)
                    .endpoint("http", address, 8080)
                    .metadata("tags", "v1"));
        }
        cluster.closedWithCluster(startResolver("unbound", ports));
        startNginx();
        startHaproxy();
        startCaddy();
        PrometheusServer prometheus = cluster.closedWithCluster(
                PrometheusServer.start(cluster, Path.of("..", "deploy", "monitoring", "alerts.yml"), """
                        scrape_configs:
                          - job_name: dns
                            scrape_interval: 1h
                            dns_sd_configs:
                              - {names: [_web._tcp.service.muster, _big._tcp.service.muster], refresh_interval: 1s}
                        """));
        buildMuslProgram();

        List<Program> programs = programs(prometheus);
        programs.forEach(program -> await(program.name()).untilAsserted(program::assertKnowsAll));

        cluster.node(1).kill();
        long end = System.nanoTime() + Duration.ofSeconds(4).toNanos();
        while (System.nanoTime() < end) {
            for (Program program : programs) {
                program.assertKnowsAll();
            }
        }
        assertThat(Files.readString(folder.resolve("haproxy.log")))
                .as("HAProxy logs each change of a server, also between two checks")
                .contains("is UP/READY")
                .doesNotContain("going DOWN");

        cluster.nodes().stream().filter(TestNode::isUp).toList().forEach(TestNode::kill);
        long expired = System.nanoTime() + TIME_TO_LIVE.toNanos();
        boolean hasExpired;
        do {
            hasExpired = System.nanoTime() > expired;
            assertThat(addressesInGlibc("web.service.muster"))
                    .as("what the resolver remembers while no node runs")
                    .hasSize(WEB);
        } while (!hasExpired);
    }

    /** Each answer has one more instance, so it cannot come from the cache. The name has a dot, so the resolver asks for its end first. */
    private void resolveThreeTimesOverOneConnection(MusterClient muster) throws IOException {
        CompletableFuture.allOf(IntStream.range(1, MEDIUM)
                        .mapToObj(number -> muster.registerAsync(medium(number)))
                        .toArray(CompletableFuture[]::new))
                .join();
        ForeignProgram resolver = startResolver("unbound-of-one-node", ports.subList(0, 1));
        try (resolver) {
            for (int count = MEDIUM; count < MEDIUM + 3; count++) {
                muster.register(medium(count));
                Program program = new Program("unbound", () -> addressesInGlibc("medium.v2.service.muster"), count);
                await("an answer by TCP").untilAsserted(program::assertKnowsAll);
            }
            assertThat(clientsOfTcpPort(ports.get(0)))
                    .as("connections of unbound")
                    .hasSize(1);
        }
    }

    private static ServiceInstance medium(int number) {
        return ServiceInstance.of("medium.v2", "m" + number).endpoint("http", "127.0.1." + number, 80);
    }

    /** Returns the ports of the clients of this port. The kernel lists a connection for a minute after its end. */
    private static Set<Integer> clientsOfTcpPort(int server) throws IOException {
        Set<Integer> clients = new HashSet<>();
        for (Path table : List.of(Path.of("/proc/net/tcp"), Path.of("/proc/net/tcp6"))) {
            Matcher socket = Pattern.compile(":(\\p{XDigit}{4}) \\p{XDigit}+:(\\p{XDigit}{4}) ")
                    .matcher(Files.exists(table) ? Files.readString(table) : "");
            while (socket.find()) {
                int local = Integer.parseInt(socket.group(1), 16);
                int remote = Integer.parseInt(socket.group(2), 16);
                if (remote != 0 && (local == server || remote == server)) {
                    clients.add(local == server ? remote : local);
                }
            }
        }
        return clients;
    }

    private List<Program> programs(PrometheusServer prometheus) {
        return List.of(
                new Program("Java", DnsClients::addressesInJava, WEB),
                new Program("glibc", () -> addressesInGlibc("web.service.muster"), WEB),
                new Program("glibc with a name of Consul", () -> addressesInGlibc("v1.web.service.dc1.consul"), WEB),
                new Program(
                        "musl", () -> addresses(output(folder.resolve("musl").toString(), "web.service.muster")), WEB),
                new Program("nginx", () -> answering(NGINX), WEB),
                new Program("HAProxy", () -> answering(HAPROXY), WEB),
                new Program("Caddy", () -> answering(CADDY), WEB),
                new Program("HAProxy with a large service", () -> serversOfHaproxy("big"), BIG),
                new Program("Prometheus", () -> Set.copyOf(prometheus.targets()), WEB + BIG));
    }

    private interface Known {
        Set<String> addresses() throws IOException;
    }

    /** A program that has to know this many instances. */
    private record Program(String name, Known known, int instances) {
        void assertKnowsAll() throws IOException {
            assertThat(known.addresses()).as(name).hasSize(instances);
        }
    }

    /** Waits while the programs start. Until then they refuse connections, and names are unknown. */
    private static ConditionFactory await(String what) {
        return org.awaitility.Awaitility.await(what)
                .atMost(Duration.ofSeconds(60))
                .ignoreExceptions()
                .pollInterval(Duration.ofMillis(50))
                .pollDelay(Duration.ZERO);
    }

    private static Set<String> addressesInJava() throws UnknownHostException {
        return Arrays.stream(InetAddress.getAllByName("web.service.muster"))
                .map(InetAddress::getHostAddress)
                .collect(Collectors.toSet());
    }

    private static Set<String> addressesInGlibc(String name) throws IOException {
        return addresses(output("getent", "ahostsv4", name));
    }

    private static Set<String> addresses(String text) {
        return Arrays.stream(text.split("\\s+"))
                .filter(word -> word.startsWith("127.0.1."))
                .collect(Collectors.toSet());
    }

    /** Sends requests through a proxy, and returns the addresses of the instances that answered. */
    private static Set<String> answering(int port) throws IOException {
        Set<String> seen = new HashSet<>();
        for (int request = 0; request < 20 * WEB && seen.size() < WEB; request++) {
            try (InputStream body =
                    URI.create("http://127.0.0.1:" + port + "/").toURL().openStream()) {
                seen.add(new String(body.readAllBytes(), StandardCharsets.UTF_8));
            }
        }
        return seen;
    }

    private Set<String> serversOfHaproxy(String backend) throws IOException {
        try (SocketChannel channel = SocketChannel.open(StandardProtocolFamily.UNIX)) {
            channel.connect(UnixDomainSocketAddress.of(folder.resolve("haproxy.sock")));
            channel.write(ByteBuffer.wrap(("show servers state " + backend + "\n").getBytes(StandardCharsets.UTF_8)));
            String state = new String(Channels.newInputStream(channel).readAllBytes(), StandardCharsets.UTF_8);
            return Arrays.stream(state.split("\n"))
                    .map(line -> line.split(" "))
                    .filter(fields -> fields.length > 4 && fields[4].startsWith("10.1."))
                    .map(fields -> fields[4])
                    .collect(Collectors.toSet());
        }
    }

    private static void startBackend(String address) throws IOException {
        HttpServer server = HttpServer.create(new InetSocketAddress(address, 8080), 100);
        byte[] body = address.getBytes(StandardCharsets.UTF_8);
        server.createContext("/", exchange -> {
            exchange.sendResponseHeaders(200, body.length);
            exchange.getResponseBody().write(body);
            exchange.close();
        });
        server.start();
    }

    private void start(String name, String... command) {
        cluster.closedWithCluster(ForeignProgram.start(folder, name, List.of(command)));
    }

    private Path write(String name, String text) throws IOException {
        return Files.writeString(folder.resolve(name), text);
    }

    private String forEachNode(String pattern) {
        return forEach(ports, pattern);
    }

    private static String forEach(List<Integer> ports, String pattern) {
        return ports.stream().map(port -> pattern.formatted(port)).collect(Collectors.joining("\n"));
    }

    /** The resolver asks any of these ports, changes the capitals of names, shortens them, and believes it if a short one is missing. */
    private ForeignProgram startResolver(String name, List<Integer> nodes) throws IOException {
        Path file = write(name + ".conf", """
                server:
                  interface: 127.0.0.1
                  directory: "%1$s"
                  chroot: ""
                  username: ""
                  pidfile: ""
                  use-syslog: no
                  use-caps-for-id: yes
                  qname-minimisation-strict: yes
                  do-not-query-localhost: no
                  domain-insecure: "muster"
                  domain-insecure: "consul"
                  serve-expired: yes
                  serve-expired-client-timeout: 1800
                remote-control:
                  control-enable: no
                stub-zone:
                  name: "muster"
                %2$s
                stub-zone:
                  name: "consul"
                %2$s
                """.formatted(folder, forEach(nodes, "  stub-addr: 127.0.0.1@%d")));
        return ForeignProgram.start(folder, name, List.of("unbound", "-d", "-c", file.toString()));
    }

    private void startNginx() throws IOException {
        Path file = write("nginx.conf", """
                daemon off;
                master_process off;
                pid %1$s/nginx.pid;
                error_log stderr;
                events {}
                http {
                  access_log off;
                  client_body_temp_path %1$s/t1;
                  proxy_temp_path %1$s/t2;
                  fastcgi_temp_path %1$s/t3;
                  uwsgi_temp_path %1$s/t4;
                  scgi_temp_path %1$s/t5;
                  resolver 127.0.0.1 valid=1s;
                  server {
                    listen 127.0.0.1:%2$d;
                    location / {
                      set $service web.service.muster;
                      proxy_pass http://$service:8080;
                    }
                  }
                }
                """.formatted(folder, NGINX));
        start("nginx", "nginx", "-e", "stderr", "-p", folder.toString(), "-c", file.toString());
    }

    private void startHaproxy() throws IOException {
        Path file = write("haproxy.cfg", """
                global
                  stats socket %s/haproxy.sock level admin
                defaults
                  mode http
                  timeout connect 1s
                  timeout client 30s
                  timeout server 30s
                resolvers muster
                %s
                  accepted_payload_size 4096
                resolvers muster-tcp
                %s
                  accepted_payload_size 65535
                listen web
                  bind 127.0.0.1:%d
                  server-template web %d _web._tcp.service.muster resolvers muster init-addr none
                backend big
                  server-template big %d _big._tcp.service.muster resolvers muster-tcp init-addr none
                """.formatted(
                        folder,
                        forEachNode("  nameserver n%1$d 127.0.0.1:%1$d"),
                        forEachNode("  nameserver n%1$d tcp@127.0.0.1:%1$d"),
                        HAPROXY,
                        WEB,
                        BIG));
        start("haproxy", "haproxy", "-db", "-f", file.toString());
    }

    private void startCaddy() throws IOException {
        Path file = write("Caddyfile", """
                {
                  admin off
                  auto_https off
                }
                http://127.0.0.1:%d {
                  reverse_proxy {
                    dynamic srv _web._tcp.service.muster {
                      refresh 1s
                    }
                  }
                }
                """.formatted(CADDY));
        start("caddy", "env", "HOME=" + folder, "caddy", "run", "--adapter", "caddyfile", "--config", file.toString());
    }

    /** Links a program with musl, the C library of Alpine Linux. It may be installed, or unpacked in any folder. */
    private void buildMuslProgram() throws IOException {
        Path root = Arrays.stream(System.getenv("PATH").split(File.pathSeparator))
                .map(entry -> Path.of(entry, "musl-gcc"))
                .filter(Files::exists)
                .findFirst()
                .orElseThrow(() -> new IllegalStateException("there is no musl-gcc on the path"))
                .resolve("../../..")
                .normalize();
        Path libraries = root.resolve("usr/lib/x86_64-linux-musl");
        output(
                "cc",
                "-static",
                "-nostdinc",
                "-nostdlib",
                "-isystem",
                root.resolve("usr/include/x86_64-linux-musl").toString(),
                "-o",
                folder.resolve("musl").toString(),
                libraries.resolve("crt1.o").toString(),
                "src/test/resources/clients/resolve.c",
                libraries.resolve("libc.a").toString(),
                "-lgcc",
                "-lgcc_eh",
                libraries.resolve("libc.a").toString());
    }

    private static String output(String... command) throws IOException {
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.onExit().join().exitValue()).as(output).isZero();
        return output;
    }
}
