// SPDX-License-Identifier: Apache-2.0
package dev.muster.bench.muster;

import dev.muster.bench.system.Checker;
import dev.muster.bench.system.Clients;
import dev.muster.bench.system.Cluster;
import dev.muster.bench.system.LockClient;
import dev.muster.bench.system.Node;
import dev.muster.bench.system.Ports;
import dev.muster.bench.system.RetryingWriter;
import dev.muster.bench.system.Target;
import dev.muster.bench.system.Watches;
import dev.muster.client.EventQuery;
import dev.muster.client.EventType;
import dev.muster.client.MusterClient;
import dev.muster.support.FreePorts;
import dev.muster.tls.TlsCredentials;
import dev.muster.v1.ClusterGrpc;
import dev.muster.v1.Role;
import dev.muster.v1.StatusRequest;
import dev.muster.v1.StatusResponse;
import io.grpc.ChannelCredentials;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A cluster of Muster nodes, started by the launcher with its AOT cache and its default timeouts. */
public final class MusterCluster implements Cluster {
    private static final int MAX_NODES = 5;
    private static final List<String> BRIDGES = List.of("--eureka=on", "--xds=on");

    /** Three nodes, with the bridges for Eureka and xDS. */
    public static final Kind KIND = new MusterKind("Muster", "muster.launcher", Ports.NODES, BRIDGES);

    /** Three nodes with the bridges that have long lists. */
    public static final Kind WITH_LISTS =
            new MusterKind("Muster, bridges", "muster.launcher", Ports.NODES, List.of("--eureka=on", "--consul=on"));

    /** Three nodes that require mutual TLS. Only the Java clients can reach them. */
    public static final Kind WITH_TLS = new MusterKind("Muster, TLS", "muster.launcher", Ports.NODES, List.of());

    /** Five nodes. */
    public static final Kind FIVE_NODES = new MusterKind("Muster, 5 nodes", "muster.launcher", MAX_NODES, List.of());

    /**
     * Three nodes of the previous release, with the settings of {@link #KIND}. Only {@link #javaClients} and {@link #writers} are of that
     * release, too.
     */
    public static final Kind PREVIOUS = new MusterKind("previous release", "previous.launcher", Ports.NODES, BRIDGES);

    private static final int BASE = FreePorts.forNodes(MAX_NODES);
    private static final int HTTP_OFFSET = 2;

    /** The HTTP port of the first node. */
    public static final int HTTP_PORT = BASE + HTTP_OFFSET;

    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(20);

    private final String launcher;
    private final Optional<Certificates> certificates;
    private final List<Node> nodes = new ArrayList<>();
    private final List<ManagedChannel> admin = new ArrayList<>();

    /**
     * A number of nodes of one release.
     *
     * @param launcher the system property with the path of the launcher
     * @param settings further arguments of all nodes
     */
    private record MusterKind(String title, String launcher, int size, List<String> settings) implements Kind {
        @Override
        public @Nullable String missing() {
            return System.getProperty(launcher) == null ? "the system property " + launcher + " is not set" : null;
        }

        @Override
        public String version() throws IOException, InterruptedException {
            return Node.version(System.getProperty(launcher));
        }

        @Override
        public Cluster start(Path folder) throws Exception {
            return Cluster.awaitReady(
                    new MusterCluster(folder, System.getProperty(launcher), size, settings, equals(WITH_TLS)));
        }

        @Override
        public Cluster startWithTlsIfPossible(Path folder) throws Exception {
            return Cluster.awaitReady(new MusterCluster(folder, System.getProperty(launcher), size, List.of(), true));
        }
    }

    private MusterCluster(Path folder, String launcher, int size, List<String> settings, boolean tls) throws Exception {
        this.launcher = launcher;
        List<String> names =
                IntStream.rangeClosed(1, size).mapToObj(i -> "n" + i).toList();
        this.certificates = tls
                ? Optional.of(Certificates.issue(folder.resolve("tls"), names, List.of(Certificates.OPERATOR)))
                : Optional.empty();
        String peers = IntStream.range(0, size)
                .mapToObj(i -> names.get(i) + "=" + address(i))
                .collect(Collectors.joining(","));
        for (int node = 0; node < size; node++) {
            String name = names.get(node);
            Ports.requireFree("127.0.0.1", Ports.of(BASE, node));
            List<String> command = new ArrayList<>(List.of(
                    launcher,
                    "server",
                    "--node=" + name,
                    "--data=" + folder.resolve(name),
                    "--listen=" + address(node),
                    "--peers=" + peers));
            command.addAll(settings);
            certificates.ifPresent(issued -> command.addAll(issued.settings(name)));
            nodes.add(Node.start(
                    Node.Machine.JVM, name, folder.resolve(name + ".log"), Map.of("MUSTER_HEAP", Node.HEAP), command));
            admin.add(channel(
                    Ports.of(BASE, node),
                    tls ? certificates.orElseThrow().credentials() : InsecureChannelCredentials.create()));
        }
    }

    /** The launcher of a kind of Muster. */
    public static String launcherOf(Kind kind) {
        return System.getProperty(((MusterKind) kind).launcher());
    }

    private static String address(int node) {
        return "127.0.0.1:" + Ports.of(BASE, node);
    }

    static ManagedChannel channel(int port) {
        return channel(port, InsecureChannelCredentials.create());
    }

    private static ManagedChannel channel(int port, ChannelCredentials credentials) {
        return NettyChannelBuilder.forAddress("127.0.0.1", port, credentials)
                .directExecutor()
                .maxInboundMessageSize(64 << 20)
                .build();
    }

    /** Returns a new client. */
    public MusterClient client() {
        return clientOf(IntStream.range(0, nodes.size()));
    }

    private MusterClient clientOf(IntStream endpoints) {
        MusterClient.Builder builder = MusterClient.builder();
        certificates.ifPresent(issued -> builder.tls(issued.files(Certificates.OPERATOR)));
        return builder.clientName("benchmark")
                .endpoints(endpoints.mapToObj(MusterCluster::address).toArray(String[]::new))
                .requestTimeout(REQUEST_TIMEOUT)
                .connect();
    }

    @Override
    public List<Node> nodes() {
        return nodes;
    }

    @Override
    public boolean leads(int node) {
        StatusResponse now = status(node);
        return now.getReady() && now.getRole() == Role.ROLE_LEADER;
    }

    @Override
    public boolean hasCaughtUp(int node, int leader) {
        StatusResponse now = status(node);
        return now.getReady() && now.getAppliedIndex() >= status(leader).getAppliedIndex();
    }

    private StatusResponse status(int node) {
        // Connects to a restarted node as soon as it listens.
        admin.get(node).resetConnectBackoff();
        return ClusterGrpc.newBlockingStub(admin.get(node))
                .withDeadlineAfter(1, TimeUnit.SECONDS)
                .status(StatusRequest.getDefaultInstance());
    }

    @Override
    public Target connect() {
        return new MusterTarget(client());
    }

    @Override
    public Clients.Factory clients(Clients.Habit habit) {
        return new MusterClients.Factory(
                IntStream.range(0, nodes.size())
                        .mapToObj(node -> Ports.of(BASE, node))
                        .toList(),
                habit);
    }

    /** Returns a factory of Java clients that know all nodes. */
    public Clients.Factory javaClients(Clients.Habit habit) throws IOException {
        return new JavaClients.Factory(addresses(), habit, clientJars(), certificates.orElse(null));
    }

    /** The Java client of the release that the nodes run. */
    private List<String> clientJars() throws IOException {
        try (Stream<Path> jars = Files.list(Path.of(launcher).resolveSibling("../lib"))) {
            return jars.map(Path::toString)
                    .filter(jar -> jar.contains("/lib/registry-client-"))
                    .toList();
        }
    }

    @Override
    public Clients.Factory fleet() throws IOException {
        return javaClients(Clients.Habit.WATCHING);
    }

    /** Whether the node accepts connections of clients, ready or not. */
    public boolean listens(int node) {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), Ports.of(BASE, node))) {
            return socket.isConnected();
        } catch (IOException refused) {
            return false;
        }
    }

    /** Counts the expiries of sessions in the event log, which outlasts restarts. Includes those that the expiry budget has held back. */
    @Override
    public long expiredSessions() {
        try (MusterClient reader = client()) {
            return reader.events()
                    .list(EventQuery.all().types(EventType.SESSION_EXPIRED, EventType.LEASE_HELD))
                    .count();
        }
    }

    /** Reads a metric without labels from each node. */
    public List<Long> metric(String name) throws IOException, InterruptedException {
        HttpClient.Builder builder = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1);
        if (certificates.isPresent()) {
            builder.sslContext(TlsCredentials.load(certificates.get().files(Certificates.OPERATOR))
                    .context());
        }
        HttpClient http = builder.build();
        String scheme = certificates.isPresent() ? "https" : "http";
        List<Long> values = new ArrayList<>();
        for (int node = 0; node < nodes.size(); node++) {
            URI page = URI.create(scheme + "://127.0.0.1:" + (Ports.of(BASE, node) + HTTP_OFFSET) + "/metrics");
            HttpRequest request =
                    HttpRequest.newBuilder(page).timeout(REQUEST_TIMEOUT).build();
            values.add(http.send(request, HttpResponse.BodyHandlers.ofString())
                    .body()
                    .lines()
                    .filter(line -> line.startsWith(name + " "))
                    .map(line -> Math.round(Double.parseDouble(line.substring(name.length()))))
                    .findFirst()
                    .orElseThrow(() -> new IOException(page + " has no metric " + name)));
        }
        return values;
    }

    @Override
    public RetryingWriter writer() {
        return new MusterWriter(client(), "i-1");
    }

    @Override
    public RetryingWriter.Factory writers() throws IOException {
        return new MusterWriter.Factory(addresses(), clientJars(), certificates.orElse(null));
    }

    @Override
    public Watches watches(int node) {
        return new MusterWatches(Ports.of(BASE, node));
    }

    @Override
    public LockClient lockClient(int node) {
        return new MusterLockClient(clientOf(IntStream.of(node)));
    }

    @Override
    public List<String> lookupCommand(String service) {
        return List.of(launcher, "services", "get", "--endpoints=" + String.join(",", addresses()), service);
    }

    /** The command of a mirror that writes to this cluster. */
    public List<String> mirrorCommand(Path file) {
        return List.of(launcher, "mirror", "--endpoints=" + String.join(",", addresses()), file.toString());
    }

    /** The client endpoints of all nodes. */
    public List<String> addresses() {
        return IntStream.range(0, nodes.size()).mapToObj(MusterCluster::address).toList();
    }

    @Override
    public Checker checker(List<Checker.Checked> instances, Path folder) throws IOException {
        return MusterChecker.start(client(), launcher, addresses(), instances, folder);
    }

    @Override
    public void close() {
        admin.forEach(ManagedChannel::shutdownNow);
        nodes.parallelStream().forEach(Node::stop);
    }
}
