// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonParser;
import dev.muster.cli.output.BackupLag;
import dev.muster.cli.output.NodeRow;
import dev.muster.cli.output.RegularBackup;
import dev.muster.config.HostPort;
import dev.muster.host.control.Request;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Plants one problem after the other on a healthy host. */
@Tag("integration")
final class DoctorTest {
    @TempDir
    private Path folder;

    private HealthyHost host;

    @BeforeEach
    void everythingIsInOrder() throws IOException {
        host = new HealthyHost(folder);
        assertThat(host.examine()).isEmpty();
        assertThat(host.data).as("the measurement leaves nothing").isEmptyDirectory();
    }

    @Test
    void almostFullDisk() {
        host.free = 100L << 20;
        finds(
                "problem: 100 MiB are free on the disk of " + host.data + " (disk.reserve: 256 MiB)",
                "make room on this disk");
        host.free = 300L << 20;
        finds("warning: 300 MiB are free", "before the node refuses writes");
        host.settings.put("disk.reserve", "10MiB");
        assertThat(host.examine()).isEmpty();
    }

    @Test
    void slowDisk() {
        host.disk = Duration.ofMillis(250);
        finds("warning: the disk of " + host.data + " takes 250 ms for a small durable write", "use a local disk");
    }

    @Test
    void wrongClock() {
        host.othersNow = host.now.plusSeconds(60);
        assertThat(host.examine())
                .hasSize(3)
                .allMatch(line -> line.matches("problem: the clock of this host is (59|60) s"
                        + " behind that of n[123] \\(expected: at most 5 s\\); synchronize the clocks of all hosts.*"));
        host.othersNow = host.now.minusSeconds(60);
        assertThat(host.examine()).allMatch(line -> line.contains("s ahead of that of n"));
        host.othersNow = host.now.minusSeconds(5);
        assertThat(host.examine()).isEmpty();
    }

    @Test
    void blockedPorts() {
        host.blocked.add(new HostPort("beta", 7441));
        finds(
                "problem: this host cannot reach the Raft port beta:7441 of n2, although its client port answers",
                "open port 7441 in the firewalls");

        host.blocked.clear();
        host.blocked.add(new HostPort("beta", 7440));
        host.nodes.set(1, HealthyHost.silent("n2", "beta"));
        finds(
                "problem: this host cannot reach the client port beta:7440 of n2, although its Raft port answers",
                "open port 7440 in the firewalls");

        host.blocked.add(new HostPort("beta", 7441));
        finds(
                "problem: n2 at beta:7440 does not answer, and neither does its Raft port: no answer",
                "start the node, or open its ports 7440 to 7442");

        host.blocked.clear();
        finds(
                "problem: n2 at beta:7440 accepts connections but gives no answer: no answer",
                "compare the certificates");
    }

    @Test
    void certificatesThatExpire() {
        host.now = host.now.plus(Duration.ofDays(360));
        host.othersNow = host.now;
        assertThat(host.examine()).singleElement().asString().startsWith("warning: the certificate in ");
        host.now = host.now.plus(Duration.ofDays(10));
        host.othersNow = host.now;
        finds(
                "problem: the certificate in " + host.tls.resolve("n1.pem") + " expired on ",
                "renew it with 'hosts.sh renew'");
    }

    @Test
    void keyOfAnotherCertificate() throws IOException {
        host.settings.put("tls.key", host.tls.resolve("n2-key.pem").toString());
        finds(
                "problem: " + host.tls.resolve("n2-key.pem") + ": the private key of another certificate",
                "copy the certificate, its key and ca.pem again");

        Files.delete(host.tls.resolve("n2-key.pem"));
        finds("n2-key.pem: there is no such file or folder", "copy the certificate");
    }

    @Test
    void foreignAuthority() throws IOException {
        Path other = Files.createDirectory(folder.resolve("other"));
        host.settings.put("tls.ca", new HealthyHost(other).tls.resolve("ca.pem").toString());
        finds("other nodes would reject it", "copy the certificate");
    }

    @Test
    void keyThatEverybodyCanRead() throws IOException {
        Path key = host.tls.resolve("n1-key.pem");
        Files.setPosixFilePermissions(key, PosixFilePermissions.fromString("rw-r--r--"));
        finds("problem: every user of this host can read the private key " + key, "run 'chmod o= " + key);
    }

    @Test
    void keyThatOthersCanWrite() throws IOException {
        Path key = host.tls.resolve("n1-key.pem");
        Files.setPosixFilePermissions(key, PosixFilePermissions.fromString("rw-rw----"));
        finds("warning: other users can change the private key " + key, "run 'chmod go-w " + key);
    }

    @Test
    void lowLimits() throws IOException {
        host.limits(1024, 30_000);
        finds("warning: the node may open only 1024 files (expected: at least 4096)", "LimitNOFILE=65536");
        host.limits(65_536, 100);
        finds("warning: the user of the node may have only 100 processes and threads", "LimitNPROC");
        host.limits(65_536, 30_000);
        Files.writeString(host.groups.resolve("pids.max"), "150\n");
        finds("warning: the control group of the node has 0 of at most 150 processes", "TasksMax=infinity");
    }

    @Test
    void nameThatDoesNotResolve() {
        host.addresses.remove("gamma");
        finds("problem: this host cannot resolve the name gamma", "add it to DNS or to /etc/hosts");
    }

    @Test
    void ownNameOnLoopback() {
        host.addresses.put("alpha", "127.0.1.1");
        finds(
                "problem: other hosts cannot reach the node, because alpha is a loopback address on this host",
                "correct alpha in /etc/hosts, or set `listen` to 0.0.0.0:7440");
        host.settings.put("listen", "0.0.0.0:7440");
        assertThat(host.examine()).isEmpty();
    }

    @Test
    void differentVersions() {
        host.nodes.set(2, HealthyHost.answering("n3", "gamma", "0.2.0"));
        finds("warning: the nodes run different releases: 0.2.0 on n3 and 0.3.0 on n1, n2", "complete the upgrade");
    }

    @Test
    void failingBackup() {
        BackupLag lag = new BackupLag("delta", "/backups", 17, 900, true);
        host.backups.set(0, lag);
        finds("warning: the backup in delta:/backups: 900 revisions behind", "runs on delta");
        host.backups.set(
                0,
                new RegularBackup(
                        lag, Optional.empty(), Duration.ZERO, Duration.ofDays(1), 0, "No space left on device"));
        finds("warning: the backup in delta:/backups: No space left on device", "its disk has room");
        host.backups.clear();
        host.backups.add(new RegularBackup(lag, Optional.empty(), Duration.ZERO, Duration.ofDays(1), 1, ""));
        finds("note: the backup in delta:/backups: 1 backup of another cluster or epoch", "restore one");
        host.backups.clear();
        finds("note: no backup is registered", "'muster backup schedule'");
    }

    @Test
    void checksThatCannotRunAreWarnings() {
        host.backupsFailure = "no permission";
        finds("warning: the state of the backups is unknown: no permission", "those of the keeper");
        host.backupsFailure = "";
        host.keeper = () -> {
            throw new IOException("connection refused");
        };
        finds("warning: the keeper of this host could not be asked: connection refused", "start the keeper");
        DoctorCheck clock = new ClockCheck("n2", new HostPort("beta", 7440), node -> "", Clock.systemUTC());
        assertThat(DoctorCheckRunner.run(List.of(new DoctorCheck.Named("clock", clock)), Duration.ofSeconds(30)))
                .singleElement()
                .matches(Finding::isSerious);
    }

    @Test
    void configurationThatTheNextStartWouldRefuse() throws IOException {
        host.settings.put("stanby", "delta:7440");
        finds("problem: the node cannot start with its configuration: stanby: unknown", "muster.yaml");
        host.settings.remove("stanby");
        host.settings.put("election.timeout", "5");
        finds("problem: the node cannot start with its configuration: election.timeout: 5 (expected", "muster.yaml");
        host.settings.remove("election.timeout");
        host.settings.put("tls.mode", "prefer");
        finds("listen: alpha:7440 (expected: a loopback address, tls.mode=require, or insecure=true", "muster.yaml");
        host.startedWith("--insecure");
        assertThat(host.examine()).isEmpty();

        host.settings.put("tls.cert", host.tls.resolve("n2.pem").toString());
        host.settings.put("tls.key", host.tls.resolve("n2-key.pem").toString());
        finds("n2.pem is the certificate of node n2, not of n1", "copy the certificate");
    }

    @Test
    void nodesThatStartOrHaveEndedAreNotBlamedOnFirewalls() throws IOException {
        NodeRow second = host.nodes.set(1, HealthyHost.silent("n2", "beta"));
        host.blocked.add(new HostPort("beta", 7441));
        finds("n2 at beta:7440 accepts connections but gives no answer", "may be starting");
        host.nodes.set(1, second);
        host.blocked.clear();

        host.nodes.set(0, HealthyHost.silent("n1", "alpha"));
        host.blocked.add(new HostPort("alpha", 7441));
        finds("problem: the node n1 on this host runs, but gives no answer", "waits for its peers");

        host.runs = false;
        Files.writeString(host.data.resolve("replaced"), "the standby site has taken over\n");
        host.keeper = () -> Optional.of(
                Request.Ps.WITH_EXPOSURE.readAnswer(JsonParser.parseString("""
                {"registry": "no node of the registry serves; set --endpoints", "units": [
                  {"unit": "registry-node", "wanted": true, "phase": "gave-up", "note": "exit 77"},
                  {"unit": "stopped", "wanted": false, "phase": "down", "note": "exit 1"},
                  {"unit": "orders-1", "wanted": true, "phase": "ready", "note": ""}]}
                """).getAsJsonObject()));
        assertThat(host.examine())
                .filteredOn(line -> !line.contains("started here"))
                .map(line -> line.substring(0, line.indexOf(';')))
                .containsExactly(
                        "problem: the node of this host never serves again with its data: the standby site has taken over",
                        "problem: the keeper of this host reports: no node of the registry serves",
                        "problem: the node n1 on this host does not listen at alpha:7440",
                        "warning: the unit registry-node of the keeper is in the phase gave-up: exit 77");
    }

    @Test
    void unitsWithUnsavedStateOrWithoutAManifest() {
        host.keeper = () -> Optional.of(
                Request.Ps.WITH_EXPOSURE.readAnswer(JsonParser.parseString("""
                {"units": [
                  {"unit": "job", "wanted": false, "unsaved": true, "note": "its state cannot be written"},
                  {"unit": "web", "wanted": true, "undefined": true}]}
                """).getAsJsonObject()));

        assertThat(String.join("\n", host.examine()))
                .contains(
                        "warning: the unit job of the keeper: its state cannot be written",
                        "note: the keeper still has the unit web");
    }

    @Test
    void unusableDataFolder() throws IOException {
        Files.setPosixFilePermissions(host.data, PosixFilePermissions.fromString("rwxr-xr-x"));
        finds("problem: other users have access to the data folder " + host.data, "run 'chmod 700 " + host.data);

        Files.delete(host.data);
        finds("problem: the data folder " + host.data + " does not exist", "start the node, which creates it");

        Files.createFile(host.data);
        finds(
                "problem: the data folder " + host.data + " cannot be read",
                "run this as root or as the user of the node");
    }

    /** The limit also applies to the check that fails, whose thread can start late on a busy machine. */
    @Test
    void checksThatFailOrHangAreFindings() {
        CountDownLatch never = new CountDownLatch(1);
        assertThat(DoctorCheckRunner.run(
                                List.of(
                                        new DoctorCheck.Named("disk", () -> {
                                            try {
                                                never.await();
                                            } catch (InterruptedException e) {
                                                Thread.currentThread().interrupt();
                                            }
                                            return List.of();
                                        }),
                                        new DoctorCheck.Named("names", () -> {
                                            throw new IOException("broken");
                                        })),
                                Duration.ofSeconds(2))
                        .stream()
                        .map(Finding::problem))
                .containsExactly("the check of 'disk' had no result after 2 s", "the check of 'names' failed: broken");
    }

    private void finds(String problem, String remedy) {
        assertThat(host.examine()).singleElement().asString().contains(problem, remedy);
    }
}
