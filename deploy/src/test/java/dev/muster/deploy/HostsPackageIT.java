// SPDX-License-Identifier: Apache-2.0
package dev.muster.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.muster.support.Child;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** hosts.sh and systemd on a host with the Debian package. */
@EnabledOnOs(OS.LINUX)
@Tag("nightly")
@Timeout(600)
final class HostsPackageIT {
    @TempDir
    private Path folder;

    private Rack rack;
    private RackCluster cluster;

    @BeforeEach
    void switchHostOn() throws Exception {
        Debian.requirePackages();
        rack = Rack.start(folder);
        cluster = new RackCluster(rack, Map.of("alpha", "10.77.0.1"));
        cluster.powerOn();
        cluster.plugIn();
    }

    @AfterEach
    void switchOff() throws Exception {
        if (rack != null) {
            rack.switchOff();
        }
    }

    @Test
    void programsOfThePackageRunUntilTheyAreRestartedOrRemoved() throws Exception {
        Path packages = Files.createDirectory(folder.resolve("packages"));
        Files.move(Debian.withVersion("0.0.1", folder), packages.resolve("old.deb"));
        Files.copy(Debian.PACKAGE, packages.resolve("new.deb"));
        rack.copy(packages, "alpha", "/root/packages");

        install("old.deb");
        assertThat(succeeds("systemctl is-enabled muster-keeper muster-server || true"))
                .isEqualTo("disabled\ndisabled\n");

        assertThat(cluster.succeeds("up")).contains("alpha has the package of muster-0.0.1; to change to muster-");
        assertThat(succeeds("ls /opt /etc/systemd/system")).doesNotContain("muster-");
        String node = node();

        install("new.deb");
        assertThat(node()).as("the node after the upgrade").isEqualTo(node);
        assertThat(cluster.succeeds("restart")).doesNotContain("has the package of");
        assertThat(node()).as("the node after the restart").isNotEqualTo(node);
        assertThat(succeeds("tr '\\0' ' ' </proc/" + node() + "/cmdline")).doesNotContain("0.0.1");

        cluster.succeeds("setup");
        install("new.deb");
        cluster.succeeds("restart");
        assertThat(Intruder.visit(rack, "alpha")).isEqualTo(Intruder.HARMLESS);

        succeeds("dpkg --remove muster");
        await().atMost(RackCluster.SOON).until(() -> node().isEmpty());
        succeeds("test -e /var/lib/muster/identity && test -e /etc/muster/muster.yaml");
    }

    private String node() throws Exception {
        return cluster.nodes().get("alpha");
    }

    /** The JDK of the host may not come from a package. */
    private void install(String file) throws Exception {
        succeeds("DEBIAN_FRONTEND=noninteractive dpkg --force-depends --install /root/packages/" + file);
    }

    private String succeeds(String command) throws Exception {
        Child.Result result = rack.on("alpha", command);
        assertThat(result.code()).as(command + "\n" + result.text()).isZero();
        return result.text();
    }
}
