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

/** The life of a cluster of {@code hosts.sh setup}: three nodes, of which gamma has no systemd, and the host delta for services. */
@EnabledOnOs(OS.LINUX)
@Tag("system")
@Timeout(1_200)
final class HostsSetupIT {
    private static final String LEAK = """
            public class Leak {
                public static void main(String[] arguments) throws Exception {
                    java.util.List<byte[]> kept = new java.util.ArrayList<>();
                    java.io.File once = new java.io.File(System.getProperty("user.home"), "leak");
                    while (true) {
                        Thread.sleep(100);
                        if (once.delete()) {
                            try {
                                while (true) kept.add(new byte[100_000]);
                            } catch (OutOfMemoryError e) {
                                for (int i = 0; i < 50; i++) kept.remove(0); // Room to stay alive for the dump.
                                e.printStackTrace();
                            }
                        }
                    }
                }
            }
            """;

    @TempDir
    private Path folder;

    private Rack rack;
    private RackCluster cluster;

    @BeforeEach
    void switchHostsOn() throws Exception {
        rack = Rack.start(folder);
        rack.useArchives();
        cluster = new RackCluster(rack, Map.of("alpha", "10.77.0.1", "beta", "10.77.0.2", "gamma", "10.77.0.3"));
        cluster.powerOn();
        cluster.plugIn();
        new RackCluster(rack, Map.of()).add("delta", "10.77.0.4");
    }

    @AfterEach
    void switchAllOff() throws Exception {
        if (rack != null) {
            rack.switchOff();
        }
    }

    @Test
    void servicesAreConfinedAndTheClusterSurvivesTheLossOfItsData() throws Exception {
        assertThat(cluster.succeeds("setup", "--services", "delta"))
                .contains("alpha:/var/backups/muster and beta:/var/backups/muster", "3 nodes serve");
        for (String host : List.of("alpha", "gamma", "delta")) {
            assertThat(Intruder.visit(rack, host)).as(host).isEqualTo(Intruder.HARMLESS);
        }
        assertThat(rack.succeeds("alpha", "muster doctor")).doesNotContain("hosts.sh setup");
        leakIsHealedWithAHeapDump();
        renewalLeavesNoOldCertificate();
        automaticBackupRestoresTheCluster();
        hostThatWasRemovedWhileItWasOffReturns();
        removedHostCannotRegister();
    }

    private void leakIsHealedWithAHeapDump() throws Exception {
        rack.succeeds("delta", """
                mkdir /opt/leak
                cat >/opt/leak/Leak.java <<'END'
                %sEND
                javac --release 17 /opt/leak/Leak.java
                cat >/etc/muster/keeper/leak.yaml <<'END'
                argv: [/usr/bin/java, -Xmx32m, -cp, /opt/leak, Leak]
                register: {service: leak, endpoints: {tcp: {host: 10.77.0.4, port: auto}}}
                END
                muster keeper apply
                install -o muster /dev/null /var/lib/muster-services/leak
                """.formatted(LEAK));

        awaitOutput("delta", "muster keeper incidents", "MEMORY_ERROR_WITH_RESTART_AFTER");
        awaitOutput("delta", "find /var/lib/muster-keeper/bundles -user root -size +0", ".hprof");
        assertThat(rack.succeeds("delta", "pgrep -u muster -af 'Lea[k]'"))
                .contains("-Xmx3")
                .doesNotEndWith("-Xmx32m -cp /opt/leak Leak\n");
    }

    private void renewalLeavesNoOldCertificate() throws Exception {
        String certificates = "cd /etc/muster/tls; cksum $(ls *.pem | grep -vx ca.pem)";
        List<String> hosts = List.of("alpha", "beta", "gamma", "delta");
        StringBuilder before = new StringBuilder();
        for (String host : hosts) {
            before.append(rack.succeeds(host, certificates));
        }

        assertThat(cluster.succeeds("renew")).contains("the certificates of 4 hosts are renewed");

        for (String host : hosts) {
            assertThat(rack.succeeds(host, certificates).lines())
                    .isNotEmpty()
                    .doesNotContainAnyElementsOf(before.toString().lines().toList());
        }
        assertThat(Intruder.visit(rack, "beta")).isEqualTo(Intruder.HARMLESS);
        assertThat(cluster.succeeds("status"))
                .containsPattern("services on delta: the keeper runs, .* expires in 36\\d days");
    }

    private void automaticBackupRestoresTheCluster() throws Exception {
        operate("muster services register orders/saved --endpoint tcp://saved:1");
        // The next daily backup, without the wait.
        rack.succeeds("alpha", "rm /var/backups/muster/*; muster keeper restart registry-backup");
        awaitOutput("alpha", "ls /var/backups/muster", ".backup");
        for (String host : cluster.hosts()) {
            rack.succeeds(host, "muster keeper stop registry-node; rm -rf /var/lib/muster/*");
        }
        for (String host : cluster.hosts()) {
            rack.succeeds(host, "muster keeper start registry-node");
        }

        await("all nodes wait")
                .atMost(RackCluster.SOON)
                .during(Duration.ofSeconds(10))
                .untilAsserted(() -> {
                    Result status = rack.muster("status", "--endpoints", cluster.endpoints());
                    assertThat(status.text()).contains("bootstrap").doesNotContain("members serve");
                    assertThat(status.code()).isNotZero();
                });
        Result refused = cluster.script("up");
        assertThat(refused.code()).isEqualTo(3);
        assertThat(refused.text()).contains("all nodes have lost their data");

        operate(Manual.commands("backup.md", "With hosts.sh").get(0));
        cluster.succeeds("setup", "--restore", folder.resolve("muster.backup").toString());

        assertThat(operate("muster services get orders")).contains("tcp://saved:1");
        await("the service returns")
                .atMost(RackCluster.SOON)
                .untilAsserted(() ->
                        assertThat(operate("muster services get leak || true")).contains("10.77.0.4"));
    }

    private void hostThatWasRemovedWhileItWasOffReturns() throws Exception {
        cluster.succeeds("setup", "--backups", "delta");
        rack.cutPower("delta");
        assertThat(rack.hosts(rack.programs(), "remove", "delta", "alpha", "beta", "gamma")
                        .code())
                .isZero();
        await("no warning of delta")
                .atMost(RackCluster.SOON)
                .untilAsserted(() -> assertThat(operate("muster status")).doesNotContain("delta"));
        new RackCluster(rack, Map.of()).add("delta", "10.77.0.4");
        awaitOutput("delta", "muster keeper ps || true", "ready");

        assertThat(cluster.succeeds("add", "--services", "delta", "--timeout", "60"))
                .doesNotContain("have not succeeded");

        assertThat(operate("muster status"))
                .contains("backup in delta:/var/backups/muster")
                .doesNotContain("has ended");
        // The host has called with its revoked certificates until "add" replaced them. That problem ends 75 s after the
        // last call.
        await("no refused certificate")
                .atMost(RackCluster.SOON)
                .pollInterval(Duration.ofSeconds(5))
                .untilAsserted(() -> cluster.succeeds("status"));
    }

    private void removedHostCannotRegister() throws Exception {
        String register =
                "muster services register orders/stolen --endpoint tcp://stolen:1 --cert stolen.pem --key stolen-key.pem";
        for (String suffix : List.of(".pem", "-key.pem")) {
            Files.copy(folder.resolve("tls/keeper.delta_2" + suffix), folder.resolve("stolen" + suffix));
        }
        operate(register);

        Result removed = rack.hosts(rack.programs(), "remove", "delta", "alpha", "beta", "gamma");

        assertThat(removed.code()).isZero();
        assertThat(operate("! " + register)).containsIgnoringCase("denied");
        assertThat(rack.on("delta", "pgrep java").text()).isEmpty();
        assertThat(cluster.succeeds("status")).doesNotContain("delta");
    }

    private String operate(String commands) throws Exception {
        Result result = rack.shell("export MUSTER_ENDPOINTS=" + cluster.endpoints() + "\n" + commands);
        assertThat(result.code()).as("%s%n%s", commands, result.text()).isZero();
        return result.text();
    }

    private void awaitOutput(String host, String command, String text) {
        await(command)
                .atMost(RackCluster.SOON)
                .pollInterval(Duration.ofSeconds(1))
                .untilAsserted(() -> assertThat(rack.succeeds(host, command)).contains(text));
    }
}
