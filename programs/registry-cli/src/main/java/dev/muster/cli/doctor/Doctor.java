// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli.doctor;

import dev.muster.cli.output.NodeProblem;
import dev.muster.cli.output.NodeRow;
import dev.muster.config.HostPort;
import dev.muster.tls.TlsFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Decides what has to be checked on a host and in its cluster. Immutable.
 *
 * <p>On the host of a node, the doctor checks whether the next start would accept the configuration; the free space and
 * speed of the disk of {@code data}; the permissions and owners of the data directory and of private keys; the limits
 * of the running node for files, processes and threads; whether a name of the host leads to loopback; and whether a
 * standby site has replaced the node. There, {@code peers} are the endpoints, and the Raft ports are checked too.
 * Running nodes report the ports between them.
 *
 * <p>On each host, it checks the keeper's connection to the registry, and units that do not run, have needed more
 * memory, or are not listed or listed twice. It also checks the names and client ports of all nodes, the clocks, and
 * whether certificates are readable, matching and trusted. It reports different releases, missing or stale backups,
 * clients whose credentials expire, what {@code muster status} shows, and the open problems of all hosts.
 */
public final class Doctor {
    private static final Duration LIMIT = Duration.ofSeconds(10);
    private static final Duration HTTP_TIMEOUT = Duration.ofSeconds(5);
    private static final Path OWN_PROCESS = Path.of("/proc/self");

    private final HostEnvironment environment;
    private final Duration limit;

    /** {@code limit} is the longest time for all checks together. */
    Doctor(HostEnvironment environment, Duration limit) {
        this.environment = environment;
        this.limit = limit;
    }

    /** Creates a doctor for this host. {@code tls} has the certificates of the caller; empty for plaintext. */
    public static Doctor onThisHost(Optional<TlsFiles> tls) {
        return new Doctor(HostEnvironment.real(node -> date(tls, node)), LIMIT);
    }

    private static String date(Optional<TlsFiles> tls, HostPort node) throws IOException {
        return NodeHttp.create(tls, HTTP_TIMEOUT).get(node, "/livez", 0).date();
    }

    /**
     * Runs all checks.
     *
     * @param node the settings of the node on this host; empty if there is none
     * @param process the folder of its process in {@code /proc}; empty if it does not run
     */
    public List<Finding> examine(
            Installation installation, Optional<NodeSettings> node, Optional<Path> process, ClusterAnswers cluster) {
        List<DoctorCheck.Named> checks = new ArrayList<>();
        node.ifPresent(settings -> {
            add(checks, "configuration", new ConfigurationCheck(installation, process));
            addNode(checks, settings, process);
        });
        add(checks, "keeper", new KeeperCheck(installation.keeper()));
        add(checks, "files", new LayoutCheck(Path.of("/")));
        cluster.tls()
                .filter(files ->
                        node.flatMap(NodeSettings::tls).filter(files::equals).isEmpty())
                .ifPresent(files -> addTls(checks, files, Optional.empty()));
        add(
                checks,
                "limits",
                new LimitsCheck(
                        process.orElse(OWN_PROCESS),
                        process.isPresent() ? "the node" : "a process that is started here",
                        environment.groups()));
        hosts(node, cluster).forEach(host -> add(checks, "names", new NameCheck(host, environment.resolver())));
        cluster.nodes().forEach(row -> addPeer(checks, row, node, process.isPresent()));
        if (!node.map(NodeSettings::http).orElse(true)) {
            add(
                    checks,
                    "clock",
                    () -> List.of(Finding.note(
                            "clock",
                            "the clocks were not compared, because `http` is off",
                            "compare the output of 'date' on all hosts")));
        }
        add(checks, "versions", new VersionCheck(cluster.statuses()));
        if (!cluster.statuses().isEmpty()) {
            add(checks, "backup", new BackupCheck(cluster.backups()));
        }
        add(checks, "status", cluster::findings);
        return DoctorCheckRunner.run(checks, limit);
    }

    private void addNode(List<DoctorCheck.Named> checks, NodeSettings node, Optional<Path> process) {
        add(checks, "standby", new ReplacedCheck(node.data()));
        add(checks, "disk", new DiskSpaceCheck(node.data(), node.diskReserve(), environment.space()));
        add(checks, "disk", new DiskLatencyCheck(node.data(), environment.nanoTime()));
        add(checks, "data", () -> new FolderCheck(node.data(), user(process)).run());
        node.listen()
                .ifPresent(own -> add(checks, "names", new LoopbackCheck(own, node.peers(), environment.resolver())));
        node.tls().ifPresent(files -> addTls(checks, files, Optional.of(node.node())));
    }

    private void addTls(List<DoctorCheck.Named> checks, TlsFiles files, Optional<String> node) {
        add(checks, "certificates", new CertificateCheck(files, node, environment.clock()));
        files.key().ifPresent(key -> add(checks, "tls", new KeyAccessCheck(key)));
    }

    private void addPeer(List<DoctorCheck.Named> checks, NodeRow row, Optional<NodeSettings> node, boolean runs) {
        HostPort address = HostPort.parse(row.answer().endpoint());
        if (row.answer().answer().isEmpty() && node.flatMap(NodeSettings::own).equals(Optional.of(address))) {
            add(
                    checks,
                    "ports",
                    () -> List.of(ownNodeIsSilent(node.orElseThrow().node(), row, runs)));
            return;
        }
        add(checks, "ports", new PortsCheck(row, node.isPresent(), environment.dialer()));
        // Skips the clock check for a node that does not answer, because the port check already reports that node.
        if (row.answer().answer().isPresent() && node.map(NodeSettings::http).orElse(true)) {
            add(checks, "clock", new ClockCheck(row.name(), address, environment.dates(), environment.clock()));
        }
    }

    /** Returns the finding for a local node that does not answer. The network cannot be the cause. */
    private static Finding ownNodeIsSilent(String name, NodeRow row, boolean runs) {
        return runs
                ? Finding.problem(
                        name,
                        "the node " + name + " on this host runs, but gives no answer: " + NodeProblem.of(row.answer()),
                        "read its log; a node that starts waits for its peers")
                : Finding.problem(
                        name,
                        "the node " + name + " on this host does not listen at "
                                + row.answer().endpoint(),
                        "correct the other findings and start it; its log says why it has ended or waits");
    }

    private static Set<String> hosts(Optional<NodeSettings> node, ClusterAnswers cluster) {
        return Stream.concat(
                        node.stream().flatMap(settings -> settings.peers().stream()),
                        cluster.nodes().stream()
                                .map(row -> HostPort.parse(row.answer().endpoint())))
                .map(HostPort::host)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    private static Optional<String> user(Optional<Path> process) throws IOException {
        return process.isPresent() ? Optional.of(Files.getOwner(process.get()).getName()) : Optional.empty();
    }

    private static void add(List<DoctorCheck.Named> checks, String subject, DoctorCheck check) {
        checks.add(new DoctorCheck.Named(subject, check));
    }
}
