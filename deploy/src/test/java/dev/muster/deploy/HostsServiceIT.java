// SPDX-License-Identifier: Apache-2.0
package dev.muster.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.muster.support.Child.Result;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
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

/** A host that runs only services, and keeps backups, installed with the commands of the manual. */
@EnabledOnOs(OS.LINUX)
@Tag("nightly")
@Timeout(600)
final class HostsServiceIT {
    @TempDir
    private Path folder;

    private Rack rack;
    private RackCluster cluster;

    @BeforeEach
    void switchHostsOn() throws Exception {
        rack = Rack.start(folder);
        rack.useArchives();
        cluster = new RackCluster(rack, Map.of("alpha", "10.77.0.1"));
        cluster.powerOn();
        cluster.plugIn();
    }

    @AfterEach
    void switchAllOff() throws Exception {
        if (rack != null) {
            rack.switchOff();
        }
    }

    @Test
    void keeperOfANewHostRegistersItsServiceAndSavesBackups() throws Exception {
        cluster.succeeds("up");
        String endpoints = cluster.endpoints();
        RackCluster services = new RackCluster(rack, Map.of());
        services.add("delta", "10.77.0.4");
        rack.copy(files(), "delta", "/root/files");

        String commands = Manual.commands("by-hand.md", "A host that runs only services")
                .get(1)
                .replace("alpha:7440,beta:7440,gamma:7440", endpoints);
        Result installed = rack.on("delta", "set -e\ncd /root/files\n" + commands);

        assertThat(installed.code()).as(installed.text()).isZero();
        assertThat(installed.text()).contains("orders-1");
        await("the service is listed")
                .atMost(RackCluster.SOON)
                .until(() -> rack.muster("services", "get", "orders", "--endpoints", endpoints)
                        .text()
                        .contains("10.77.0.4:8080"));
        saveBackups(endpoints);
        Result doctor = rack.on("alpha", "/opt/muster/bin/muster doctor");
        assertThat(doctor.code()).as(doctor.text()).isZero();
        admitAServiceAndRestore(endpoints);
    }

    /** With the commands of the manual, on the host that has the former data. */
    private void admitAServiceAndRestore(String endpoints) throws Exception {
        List<String> setUp = Manual.commands("hosts.md", "Set up");
        String commands = setUp.get(1) + setUp.get(2) + """
                muster services register orders/saved --endpoint tcp://saved:1 >/dev/null
                muster backup save muster.backup
                muster services register orders/later --endpoint tcp://later:1 >/dev/null
                """
                + Manual.commands("backup.md", "With hosts.sh").get(1).replace("hosts.sh setup", "hosts.sh up")
                + "muster services get orders --cert tls/orders.pem --key tls/orders-key.pem";

        Result restored = rack.shell(
                commands.replace("alpha:7440,beta:7440,gamma:7440", endpoints).replace("alpha beta gamma", "alpha"));

        assertThat(restored.code()).as(restored.text()).isZero();
        assertThat(restored.text()).contains("tcp://saved:1").doesNotContain("tcp://later:1");
        assertThat(rack.on("alpha", "ls /var/lib/muster-old.*").text()).contains("identity");
    }

    private void saveBackups(String endpoints) throws Exception {
        Path setup = Files.createDirectory(folder.resolve("setup"));
        String token = setup.resolve("setup.token").toString();
        Result created = rack.muster(
                "access", "token", "operator", "--endpoints", endpoints, "--expires-in", "1h", "--out", token);
        assertThat(created.code()).as(created.text()).isZero();
        rack.copy(setup, "delta", "/etc/muster");

        Result scheduled = rack.on(
                "delta",
                "set -e\n"
                        + Manual.commands("../reference/backups.md", "Without hosts.sh setup")
                                .get(1));

        assertThat(scheduled.code()).as(scheduled.text()).isZero();
        await("the first backup")
                .atMost(RackCluster.SOON)
                .untilAsserted(() -> assertThat(
                                rack.muster("status", "--endpoints", endpoints).text())
                        .as(() -> log("delta"))
                        .contains("backup in delta:/backups: last good one"));
        assertThat(log("delta")).doesNotContain("no performance counters");
    }

    private String log(String host) {
        try {
            return rack.on(host, "/opt/muster/bin/muster keeper ps; /opt/muster/bin/muster keeper logs backup")
                    .text();
        } catch (IOException | InterruptedException e) {
            return e.toString();
        }
    }

    /** Returns a folder with what the manual copies to the host. */
    private Path files() throws Exception {
        Path files = Files.createDirectory(folder.resolve("files"));
        String archive = Rack.DISTRIBUTION.getFileName() + ".tar.gz";
        Files.copy(Rack.DISTRIBUTION.resolveSibling(archive), files.resolve(archive));
        for (String name : List.of("ca.pem", "keeper.pem", "keeper-key.pem")) {
            Files.copy(folder.resolve("tls").resolve(name), files.resolve(name));
        }
        Files.writeString(files.resolve("orders-1.yaml"), """
                argv: [/bin/sleep, 100000]
                register: {service: orders, endpoints: {http: {host: 10.77.0.4, port: 8080}}}
                """);
        return files;
    }
}
