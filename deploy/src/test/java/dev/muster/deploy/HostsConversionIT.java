// SPDX-License-Identifier: Apache-2.0
package dev.muster.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.muster.support.Child.Result;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/**
 * {@code hosts.sh setup} converts under load a cluster that release 0.6.0 has installed. alpha has nginx, gamma has the service and no systemd, and beta
 * has regular backups.
 */
@EnabledOnOs(OS.LINUX)
@Tag("nightly")
@Timeout(1_500)
final class HostsConversionIT {
    private static final String CALL =
            "curl --silent --output /dev/null --max-time 10 --write-out '%{http_code}\\n' http://10.77.0.1/";
    private static final String LOSSES = "muster events ls --type instance-expired --write-out simple";
    private static final String PROCESSES = "pgrep -f 'nginx: maste[r]|http.serve[r]' || true";

    @TempDir
    private Path folder;

    private Rack rack;
    private RackCluster cluster;
    private Path previous;

    @BeforeEach
    void installWithRelease060() throws Exception {
        rack = Rack.start(folder);
        rack.useArchives();
        previous = folder.resolve("muster-0.6.0");
        operate("cp -R '" + EarlierRelease.distribution("0.6.0", folder)
                + "' muster-0.6.0; mkdir programs; cp \"$(command -v nginx)\" programs");
        cluster = new RackCluster(rack, Map.of("alpha", "10.77.0.1", "beta", "10.77.0.2", "gamma", "10.77.0.3"));
        cluster.powerOn();
        cluster.plugIn();
        assertThat(rack.hosts(previous, cluster.words("up")).code()).isZero();

        rack.succeeds("gamma", """
                cat >/etc/muster/keeper/orders.yaml <<'END'
                argv: [/usr/bin/python3, -m, http.server, "${port.http}", --directory, /etc/skel]
                register: {service: orders, endpoints: {http: {host: 10.77.0.3, port: auto}}}
                ready: {tcp: "10.77.0.3:${port.http}", timeout: 5s}
                END
                muster keeper apply
                """);
        rack.copy(folder.resolve("programs"), "alpha", "/usr/sbin");
        rack.succeeds("alpha", """
                cp /opt/muster/conf/nginx.conf /etc/muster
                cp /opt/muster/conf/keeper/nginx.yaml.example /etc/muster/keeper/nginx.yaml
                muster keeper apply
                """);
        operate(
                "muster access token operator --expires-in 1h --out setup.token; scp setup.token root@beta:/etc/muster");
        rack.succeeds(
                "beta",
                Manual.commands("../reference/backups.md", "Without hosts.sh setup")
                        .get(1)
                        .replace(". ./environment", ". tls/environment"));
        awaitService();
        await("the first backup")
                .atMost(RackCluster.SOON)
                .until(() -> rack.on("beta", "ls /backups/*.backup").code() == 0);
    }

    @AfterEach
    void switchAllOff() throws Exception {
        if (rack != null) {
            rack.switchOff();
        }
    }

    @Test
    void noWriteIsLostNoCallFailsAndEverythingRunsAfterAReboot() throws Exception {
        assertThat(Intruder.visit(rack, "beta"))
                .contains("reads /etc/muster/tls/n2-key.pem", "reads /backups", "uses /var/lib/muster");
        operate(
                "scp root@beta:/etc/muster/backup.token .; cp tls/keeper.pem shared.pem; cp tls/keeper-key.pem shared-key.pem");
        goThroughThePreviousRelease();
        unitWithTheKeyOfTheKeeperStopsTheConversion();

        convertUnderLoad();

        assertThat(operate("! muster backup save stolen.backup --token-file backup.token"))
                .containsIgnoringCase("token");
        assertThat(operate("! muster services ls --cert shared.pem --key shared-key.pem"))
                .containsIgnoringCase("denied");
        rack.succeeds("beta", "test -e /var/lib/muster-services/.own");
        Result older = rack.hosts(previous, cluster.words("restart"));
        assertThat(older.code()).isEqualTo(3);
        assertThat(older.text()).contains("it has separate users");
        for (String host : cluster.hosts()) {
            assertThat(Intruder.visit(rack, host)).as(host).isEqualTo(Intruder.HARMLESS);
        }
        reboot();
    }

    private void goThroughThePreviousRelease() throws Exception {
        Result refused = cluster.script("setup");
        assertThat(refused.code()).as(refused.text()).isEqualTo(3);
        assertThat(refused.text()).contains("n1 runs 0.6.0", "--at-once");

        String version = EarlierRelease.previousVersion();
        Path next = folder.resolve("muster-" + version);
        operate("cp -R '%s' '%s'".formatted(EarlierRelease.distribution(version, folder), next));
        assertThat(rack.hosts(next, cluster.words("restart")).code()).isZero();
    }

    private void unitWithTheKeyOfTheKeeperStopsTheConversion() throws Exception {
        rack.succeeds("gamma", """
                echo '{argv: [/bin/sleep, 100000], environment: {MUSTER_KEY: /etc/muster/tls/keeper-key.pem}}' >/etc/muster/keeper/own.yaml
                muster keeper apply
                """);
        Map<String, String> nodes = cluster.nodes();

        Result refused = cluster.script("setup");

        assertThat(refused.code()).isEqualTo(3);
        assertThat(refused.text()).contains("gamma: ", "own", "keeper-key.pem");
        assertThat(cluster.nodes()).isEqualTo(nodes);
        rack.succeeds("alpha", "test ! -e /etc/muster/layout && test ! -e /etc/muster/inventory");
        rack.succeeds("gamma", "rm /etc/muster/keeper/own.yaml; muster keeper apply --prune");
    }

    private void convertUnderLoad() throws Exception {
        String processes = rack.succeeds("alpha", PROCESSES) + rack.succeeds("gamma", PROCESSES);
        String losses = operate(LOSSES);
        Path calls = folder.resolve("calls");
        Path end = folder.resolve("end");
        Process caller = rack.command(
                        "bash", "-c", "until [[ -e $0 ]]; do " + CALL + "; sleep 0.1; done", end.toString())
                .redirectOutput(calls.toFile())
                .start();
        try (Writes writes = Writes.begin(rack, folder.resolve("writes"), cluster.endpoints())) {
            assertThat(cluster.succeeds("setup"))
                    .contains("beta:/backups", "alpha:/var/backups/muster", "replace the CA");
            writes.end();
            writes.allAreAcknowledged();
            writes.areAllAt(cluster.endpoints());
            writes.longestGap();
        } finally {
            Files.createFile(end);
            caller.waitFor();
        }
        System.out.println(Files.readAllLines(calls).size() + " calls through nginx");
        assertThat(Files.readAllLines(calls)).hasSizeGreaterThan(100).containsOnly("200");
        assertThat(rack.succeeds("alpha", PROCESSES) + rack.succeeds("gamma", PROCESSES))
                .isEqualTo(processes);
        assertThat(operate(LOSSES)).isEqualTo(losses);
    }

    private void reboot() throws Exception {
        rack.succeeds("beta", "rm /backups/*.backup");
        for (String host : cluster.hosts()) {
            rack.cutPower(host);
        }
        cluster.powerOn();
        cluster.plugIn();

        cluster.awaitHealthy("n1,n2,n3");
        awaitService();
        await("a new backup")
                .atMost(RackCluster.SOON)
                .until(() -> rack.on("beta", "ls /backups/*.backup").code() == 0);
        String users =
                "ps -o user:16= -p \"$(pgrep -d , -f 'dev.muster.(server|keeper|cli).Mai[n]|nginx: maste[r]|http.serve[r]')\" | sort -u";
        assertThat(rack.succeeds("alpha", users).lines())
                .containsExactlyInAnyOrder("root", "muster", "muster-node", "muster-backup");
        assertThat(rack.succeeds("gamma", users).lines()).containsExactlyInAnyOrder("root", "muster", "muster-node");
    }

    private void awaitService() {
        await("nginx reaches the service")
                .atMost(RackCluster.SOON)
                .pollInterval(Duration.ofSeconds(1))
                .until(() -> rack.shell(CALL).lines().equals(List.of("200")));
    }

    private String operate(String commands) throws Exception {
        Result result = rack.shell("export MUSTER_ENDPOINTS=10.77.0.1:7440,10.77.0.2:7440,10.77.0.3:7440\n" + commands);
        assertThat(result.code()).as("%s%n%s", commands, result.text()).isZero();
        return result.text();
    }
}
