// SPDX-License-Identifier: Apache-2.0
package dev.muster.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.support.Child.Result;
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

/** The faults of hosts that must not stop a cluster, in less time than the other tests with a {@link Rack}. */
@EnabledOnOs(OS.LINUX)
@Tag("system")
@Timeout(600)
final class HostsShortIT {
    @TempDir
    private Path folder;

    private Rack rack;
    private RackCluster cluster;

    @BeforeEach
    void switchHostsOn() throws Exception {
        rack = Rack.start(folder);
        rack.useArchives();
        cluster = new RackCluster(rack, Map.of("alpha", "10.77.0.1", "beta", "10.77.0.2", "gamma", "10.77.0.3"));
        for (String host : cluster.hosts()) {
            rack.powerOn(host, false);
        }
        cluster.plugIn();
    }

    @AfterEach
    void switchAllOff() throws Exception {
        if (rack != null) {
            rack.switchOff();
        }
    }

    @Test
    void hostWithoutAnAotCacheGetsOneBeforeItsNodeStarts() throws Exception {
        String up = "MUSTER_AOT_CACHE=on " + Rack.DISTRIBUTION.getFileName() + "/bin/hosts.sh up alpha";
        Result first = rack.shell("cp -R %s .; rm -rf muster-*/cds; %s".formatted(Rack.DISTRIBUTION, up));

        assertThat(first.code()).as(first.text()).isZero();
        assertThat(first.text()).contains("creating the AOT cache").doesNotContain("without an AOT cache");
        assertThat(rack.on("alpha", "grep -l '/cds/server-' /proc/[0-9]*/maps").text())
                .contains("/maps");

        Result again = rack.shell(up.replace(" up ", " restart "));
        assertThat(again.code()).as(again.text()).isZero();
        assertThat(again.text()).doesNotContain("AOT cache");
    }

    @Test
    void hostWithoutJavaAndDeadHostStopNoOtherNode() throws Exception {
        cluster.succeeds("up");
        Map<String, String> nodes = cluster.nodes();

        rack.on("alpha", "mount -t tmpfs none /usr/lib/jvm");
        Result withoutJava = cluster.script("restart");
        assertThat(withoutJava.code()).as(withoutJava.text()).isEqualTo(3);
        assertThat(withoutJava.text())
                .contains("alpha: ", "no JDK 25 or newer found", "nothing was started or stopped");
        rack.on("alpha", "umount /usr/lib/jvm");

        rack.cutPower("gamma");
        Result withoutHost = cluster.script("restart");
        assertThat(withoutHost.code()).as(withoutHost.text()).isEqualTo(3);
        assertThat(withoutHost.text()).contains("2 of 3 hosts answer", "nothing was started or stopped");
        Result renewed = cluster.script("renew");
        assertThat(renewed.code()).as(renewed.text()).isEqualTo(5);
        assertThat(renewed.text()).contains("the certificates of 2 hosts are renewed", "left out: gamma");

        for (String host : new String[] {"alpha", "beta"}) {
            assertThat(rack.runs(host, nodes.get(host)))
                    .as("the node on " + host + " still runs")
                    .isTrue();
        }
    }
}
