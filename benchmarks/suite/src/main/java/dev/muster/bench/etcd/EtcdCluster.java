// SPDX-License-Identifier: Apache-2.0
package dev.muster.bench.etcd;

import dev.muster.bench.etcd.api.MaintenanceGrpc;
import dev.muster.bench.etcd.api.StatusRequest;
import dev.muster.bench.etcd.api.StatusResponse;
import dev.muster.bench.muster.Certificates;
import dev.muster.bench.system.Clients;
import dev.muster.bench.system.Cluster;
import dev.muster.bench.system.LockClient;
import dev.muster.bench.system.Node;
import dev.muster.bench.system.Ports;
import dev.muster.bench.system.RetryingWriter;
import dev.muster.bench.system.Target;
import dev.muster.bench.system.Watches;
import dev.muster.support.FreePorts;
import dev.muster.tls.TlsFiles;
import io.grpc.ManagedChannel;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** A cluster of the installed etcd, with its default settings or with a short election timeout. */
public final class EtcdCluster implements Cluster {
    /** With the default settings: heartbeat interval 100 ms, election timeout 1000 ms. */
    public static final Kind KIND = new EtcdKind("etcd", List.of());

    /** With short timeouts. Their ratio is 10, as the documentation of etcd recommends. */
    public static final Kind SHORT_TIMEOUT =
            new EtcdKind("etcd 30/300", List.of("--heartbeat-interval=30", "--election-timeout=300"));

    private static final int BASE = FreePorts.forNodes(Ports.NODES);

    private final List<Node> nodes = new ArrayList<>();
    private final List<ManagedChannel> admin = new ArrayList<>();
    private final @Nullable Certificates certificates;

    private record EtcdKind(String title, List<String> flags) implements Kind {
        @Override
        public @Nullable String missing() {
            return Node.program("etcd").isPresent()
                    ? null
                    : "there is no etcd on the PATH (Debian package etcd-server)";
        }

        @Override
        public String version() throws IOException, InterruptedException {
            return Node.version(Node.program("etcd").orElseThrow().toString());
        }

        @Override
        public Cluster start(Path folder) throws Exception {
            return Cluster.awaitReady(new EtcdCluster(folder, flags, null));
        }

        @Override
        public Cluster startWithTlsIfPossible(Path folder) throws Exception {
            List<String> names = Ports.nodes().stream().map(EtcdCluster::name).toList();
            Certificates issued = Certificates.issue(folder.resolve("tls"), names, List.of(Certificates.OPERATOR));
            return Cluster.awaitReady(new EtcdCluster(folder, flags, issued));
        }
    }

    private EtcdCluster(Path folder, List<String> flags, @Nullable Certificates certificates) throws Exception {
        this.certificates = certificates;
        for (int node : Ports.nodes()) {
            String name = name(node);
            Ports.requireFree("127.0.0.1", port(node));
            String client = url(port(node));
            String peer = url(port(node) + 1);
            List<String> command = new ArrayList<>(List.of(
                    Node.program("etcd").orElseThrow().toString(),
                    "--name=" + name,
                    "--data-dir=" + folder.resolve(name),
                    "--listen-client-urls=" + client,
                    "--advertise-client-urls=" + client,
                    "--listen-peer-urls=" + peer,
                    "--initial-advertise-peer-urls=" + peer,
                    "--initial-cluster=" + Ports.joined(i -> name(i) + "=" + url(port(i) + 1)),
                    "--initial-cluster-state=new",
                    "--log-level=error"));
            command.addAll(flags);
            if (certificates != null) {
                command.addAll(tlsFlags("--", certificates.files(name)));
                command.addAll(tlsFlags("--peer-", certificates.files(name)));
            }
            nodes.add(Node.start(Node.Machine.NATIVE, name, folder.resolve(name + ".log"), Map.of(), command));
            admin.add(
                    certificates == null
                            ? Etcd.channel(port(node))
                            : Etcd.channel(port(node), certificates.credentials()));
        }
    }

    private static List<String> tlsFlags(String prefix, TlsFiles files) {
        return List.of(
                prefix + "client-cert-auth",
                prefix + "trusted-ca-file=" + files.authorities(),
                prefix + "cert-file=" + files.certificate().orElseThrow(),
                prefix + "key-file=" + files.key().orElseThrow());
    }

    private static String name(int node) {
        return "n" + (node + 1);
    }

    private String url(int port) {
        return (certificates == null ? "http" : "https") + "://127.0.0.1:" + port;
    }

    private static int port(int node) {
        return Ports.of(BASE, node);
    }

    @Override
    public List<Node> nodes() {
        return nodes;
    }

    @Override
    public boolean leads(int node) {
        StatusResponse status = status(node);
        return status.getLeader() != 0
                && status.getLeader() == status.getHeader().getMemberId();
    }

    @Override
    public boolean hasCaughtUp(int node, int leader) {
        StatusResponse status = status(node);
        return status.getLeader() != 0
                && status.getRaftAppliedIndex() >= status(leader).getRaftAppliedIndex();
    }

    private StatusResponse status(int node) {
        // Connects to a restarted node as soon as it listens.
        admin.get(node).resetConnectBackoff();
        return MaintenanceGrpc.newBlockingStub(admin.get(node))
                .withDeadlineAfter(1, TimeUnit.SECONDS)
                .status(StatusRequest.getDefaultInstance());
    }

    @Override
    public Target connect() throws Exception {
        return new EtcdTarget(port(leader()), 1);
    }

    @Override
    public Target connect(int clients) throws Exception {
        return new EtcdTarget(port(leader()), clients);
    }

    @Override
    public Clients.Factory clients(Clients.Habit habit) {
        return new EtcdClients.Factory(
                Ports.nodes().stream().map(EtcdCluster::port).toList(), habit);
    }

    @Override
    public Clients.Factory fleet() {
        return new JetcdClients.Factory(urls());
    }

    private List<String> urls() {
        return Ports.nodes().stream().map(node -> url(port(node))).toList();
    }

    @Override
    public RetryingWriter.Factory writers() {
        return new JetcdWriter.Factory(urls(), certificates);
    }

    @Override
    public Optional<RetryingWriter> usualWriter() {
        return Optional.of(new JetcdWriter(urls()));
    }

    @Override
    public RetryingWriter writer() {
        return new EtcdWriter(Ports.nodes().stream().map(EtcdCluster::port).toList());
    }

    @Override
    public Watches watches(int node) {
        return new EtcdWatches(port(node));
    }

    @Override
    public LockClient lockClient(int node) {
        return new EtcdLockClient(port(node));
    }

    @Override
    public List<String> lookupCommand(String service) {
        return List.of(
                Node.program("etcdctl").orElseThrow().toString(),
                "--endpoints=" + Ports.joined(node -> "127.0.0.1:" + port(node)),
                "get",
                "--prefix",
                Etcd.rangeStart(service).toStringUtf8());
    }

    /** Whether the command line of etcd is installed. */
    public static boolean hasCommand() {
        return Node.program("etcdctl").isPresent();
    }

    @Override
    public void close() {
        admin.forEach(ManagedChannel::shutdownNow);
        nodes.parallelStream().forEach(Node::stop);
    }
}
