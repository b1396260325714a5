// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli.doctor;

import dev.muster.cli.output.BackupLag;
import dev.muster.cli.output.BackupReport;
import dev.muster.cli.output.BackupReports;
import dev.muster.cli.output.NodeRow;
import dev.muster.client.MusterException;
import dev.muster.client.NodeAnswer;
import dev.muster.client.NodeRole;
import dev.muster.client.NodeStatus;
import dev.muster.client.Position;
import dev.muster.config.HostPort;
import dev.muster.tls.authority.Subject;
import dev.muster.tls.authority.TlsFolder;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The host of the first of three nodes, on which everything is in order. Tests change what should not be. Files are real; clocks,
 * name resolution and connections follow the fields. Not thread-safe.
 */
final class HealthyHost {
    private static final Position POSITION = new Position(1, 1, 1);

    final Map<String, String> addresses =
            new HashMap<>(Map.of("alpha", "10.0.0.1", "beta", "10.0.0.2", "gamma", "10.0.0.3"));
    final Map<String, String> settings = new HashMap<>();
    final Set<HostPort> blocked = new HashSet<>();
    final List<NodeRow> nodes = new ArrayList<>();
    final List<BackupReport> backups = new ArrayList<>();
    final Path data;
    final Path process;
    final Path groups;
    final Path tls;

    long free = 1L << 40;
    Duration disk = Duration.ofMillis(1);
    Instant now = Instant.now();
    Instant othersNow = now;
    String backupsFailure = "";
    boolean runs = true;
    Installation.Keeper keeper = Optional::empty;
    private long nanos;

    HealthyHost(Path folder) throws IOException {
        data = Files.createDirectory(
                folder.resolve("data"),
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
        process = Files.createDirectories(folder.resolve("proc/17"));
        groups = Files.createDirectories(folder.resolve("cgroup/muster.slice")).getParent();
        tls = folder.resolve("tls");
        limits(65_536, 30_000);
        startedWith();
        Files.writeString(process.resolve("cgroup"), "0::/muster.slice\n");
        Files.writeString(groups.resolve("muster.slice/pids.max"), "max\n");
        Files.writeString(groups.resolve("muster.slice/pids.current"), "120\n");
        new TlsFolder(tls)
                .create(
                        List.of(Subject.node("n1", List.of("alpha")), Subject.node("n2", List.of("beta"))),
                        now,
                        Duration.ofDays(365));
        settings.putAll(Map.of(
                "node", "n1",
                "data", data.toString(),
                "peers", "n1=alpha:7440, n2=beta:7440,n3=gamma:7440",
                "tls.mode", "require",
                "tls.ca", tls.resolve("ca.pem").toString(),
                "tls.cert", tls.resolve("n1.pem").toString(),
                "tls.key", tls.resolve("n1-key.pem").toString()));
        nodes.add(answering("n1", "alpha", "0.3.0"));
        nodes.add(answering("n2", "beta", "0.3.0"));
        nodes.add(answering("n3", "gamma", "0.3.0"));
        backups.add(new BackupLag("delta", "/backups", 17, 0, false));
    }

    void startedWith(String... flags) throws IOException {
        String command = "java -Xmx1g dev.muster.server.Main --config elsewhere.yaml " + String.join(" ", flags);
        Files.writeString(process.resolve("cmdline"), command.strip().replace(' ', '\0') + '\0');
        Files.writeString(process.resolve("environ"), "HOME=/var/lib/muster\0");
    }

    void limits(long files, long tasks) throws IOException {
        Files.writeString(process.resolve("limits"), """
                Limit                     Soft Limit           Hard Limit           Units
                Max processes             %d                %d                processes
                Max open files            1024                 %d                files
                """.formatted(tasks, tasks, files));
    }

    static NodeRow answering(String node, String host, String version) {
        return new NodeRow(
                node,
                NodeAnswer.of(
                        host + ":7440",
                        new NodeStatus(
                                POSITION,
                                Duration.ZERO,
                                "c",
                                node,
                                "s",
                                NodeRole.FOLLOWER,
                                1,
                                "n1",
                                "alpha:7440",
                                true,
                                "",
                                Duration.ZERO,
                                1,
                                1,
                                1,
                                1,
                                1,
                                1,
                                1,
                                1,
                                0,
                                Duration.ZERO,
                                version,
                                6,
                                6,
                                "",
                                List.of(),
                                List.of(),
                                List.of())));
    }

    static NodeRow silent(String node, String host) {
        return new NodeRow(
                node,
                NodeAnswer.failed(
                        host + ":7440",
                        new MusterException(
                                MusterException.Reason.UNAVAILABLE, MusterException.Fate.NOT_APPLIED, "no answer")));
    }

    private Optional<NodeSettings> node() {
        List<String> lines = settings.entrySet().stream()
                .map(setting -> setting.getKey() + ": '" + setting.getValue() + "'")
                .toList();
        try {
            return NodeSettings.read(Files.write(data.resolveSibling("muster.yaml"), lines), Map.of());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the lines of the doctor. */
    List<String> examine() {
        Optional<NodeSettings> node = node();
        return new Doctor(environment(), Duration.ofSeconds(30))
                        .examine(
                                new Installation(data.resolveSibling("muster.yaml"), Map.of(), keeper),
                                node,
                                Optional.of(process).filter(folder -> runs),
                                new ClusterAnswers(
                                        nodes,
                                        List.of(),
                                        new BackupReports(backups, backupsFailure),
                                        node.flatMap(NodeSettings::tls)))
                        .stream()
                        .map(Finding::sentence)
                        .toList();
    }

    private HostEnvironment environment() {
        return new HostEnvironment(
                Clock.fixed(now, ZoneOffset.UTC),
                this::nextNanos,
                groups,
                folder -> free,
                this::resolve,
                this::connect,
                node -> DateTimeFormatter.RFC_1123_DATE_TIME.format(othersNow.atOffset(ZoneOffset.UTC)));
    }

    /** Each call is one write to the disk later than the last one. */
    private long nextNanos() {
        nanos += disk.toNanos();
        return nanos;
    }

    private InetAddress resolve(String host) throws UnknownHostException {
        String address = addresses.get(host);
        if (address == null) {
            throw new UnknownHostException(host);
        }
        return InetAddress.getByName(address);
    }

    private void connect(HostPort address) throws IOException {
        resolve(address.host());
        if (blocked.contains(address)) {
            throw new ConnectException("connection refused");
        }
    }
}
