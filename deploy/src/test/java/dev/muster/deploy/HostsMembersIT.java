// SPDX-License-Identifier: Apache-2.0
package dev.muster.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.deploy.Script.Result;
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

/** hosts.sh with hosts that come and go, at IPv6 addresses. */
@EnabledOnOs(OS.LINUX)
@Tag("hosts")
@Timeout(1_200)
final class HostsMembersIT {
    private static final String ALPHA = "fd77::1";
    private static final String BETA = "fd77::2";
    private static final String GAMMA = "fd77::3";
    private static final String DELTA = "fd77::4";

    @TempDir
    private Path folder;

    private Rack rack;

    @BeforeEach
    void switchHostsOn() throws Exception {
        rack = Rack.start(folder);
        RackCluster hosts = new RackCluster(
                rack, Map.of("alpha", "10.77.0.1", "beta", "10.77.0.2", "gamma", "10.77.0.3", "delta", "10.77.0.4"));
        hosts.powerOn();
        hosts.plugIn();
    }

    @AfterEach
    void switchAllOff() throws Exception {
        if (rack != null) {
            rack.switchOff();
        }
    }

    @Test
    void clusterGrowsLosesAHostAndIsRestoredOnAnotherOne() throws Exception {
        succeeds("up", ALPHA);
        assertThat(succeeds("up", ALPHA).lines()).singleElement().asString().contains("1 nodes serve");
        succeeds("add", BETA, ALPHA);
        assertThat(succeeds("add", GAMMA, ALPHA, BETA)).contains("3 nodes serve");
        succeeds("restart", ALPHA, BETA, GAMMA);
        String endpoint = "[" + ALPHA + "]:7440";
        isDone(rack.muster("services", "register", "a/b", "--endpoint", "tcp://h:1", "--endpoints", endpoint));
        Path backup = folder.resolve("muster.backup");
        isDone(rack.muster("backup", "save", backup.toString(), "--endpoints", endpoint));

        rack.cutPower("gamma");
        for (String command : new String[] {"renew", "up"}) {
            Result left = rack.hosts(Rack.DISTRIBUTION, command, ALPHA, BETA, GAMMA);
            assertThat(left.code()).as(left.text()).isEqualTo(5);
            assertThat(left.text()).contains("left out: " + GAMMA);
        }
        assertThat(succeeds("remove", GAMMA, ALPHA, BETA)).contains("2 nodes serve");
        succeeds("status", ALPHA, BETA);
        succeeds("down", ALPHA, BETA);

        succeeds("up", DELTA, "--restore", backup.toString());
        Result restored = rack.muster("services", "get", "a", "--endpoints", "[" + DELTA + "]:7440");
        assertThat(restored.text()).contains("tcp://h:1");
    }

    private String succeeds(String... arguments) throws Exception {
        return isDone(rack.hosts(Rack.DISTRIBUTION, arguments));
    }

    private static String isDone(Result result) {
        assertThat(result.code()).as(result.text()).isZero();
        return result.text();
    }
}
