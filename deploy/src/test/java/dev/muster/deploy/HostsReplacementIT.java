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
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** hosts.sh replaces all hosts of a cluster, one after the other, while programs write. */
@EnabledOnOs(OS.LINUX)
@Tag("nightly")
@Timeout(1_800)
final class HostsReplacementIT {
    /** A failover takes one to two seconds with the default settings. The rest is for busy machines. */
    private static final Duration FAILOVER = Duration.ofSeconds(8);

    @TempDir
    private Path folder;

    private Rack rack;
    private RackCluster former;
    private RackCluster next;

    @BeforeEach
    void switchHostsOn() throws Exception {
        rack = Rack.start(folder);
        rack.useArchives();
        former = new RackCluster(rack, Map.of("alpha", "10.77.0.1", "beta", "10.77.0.2", "gamma", "10.77.0.3"));
        next = new RackCluster(rack, Map.of("delta", "10.77.0.4", "epsilon", "10.77.0.5", "zeta", "10.77.0.6"));
        for (RackCluster hosts : List.of(former, next)) {
            hosts.powerOn();
            hosts.plugIn();
        }
    }

    @AfterEach
    void switchAllOff() throws Exception {
        if (rack != null) {
            rack.switchOff();
        }
    }

    @Test
    void threeHostsAreReplacedByThreeOthersUnderLoad() throws Exception {
        former.succeeds("up");
        String endpoints = former.endpoints() + "," + next.endpoints();
        try (Writes writes = Writes.begin(rack, folder.resolve("replaced"), endpoints)) {
            replace("alpha", "delta", "beta", "gamma");
            cutPowerDuringReplacement("epsilon", "beta", "epsilon", "gamma", "delta");
            replace("beta", "epsilon", "gamma", "delta");
            rack.cutPower("gamma");
            replace("gamma", "zeta", "delta", "epsilon");
            writes.end();
            writes.areAllAt(next.endpoints());
            assertThat(writes.longestGap()).isLessThan(FAILOVER);
        }
        next.upChangesNothing();
        assertThat(rack.on("alpha", "pgrep java").text()).isEmpty();
    }

    private void replace(String... hosts) throws Exception {
        Result replaced = rack.hosts(rack.programs(), words(hosts));
        assertThat(replaced.code()).as(replaced.text()).isZero();
    }

    /** Reboots a host while the members change, and ends hosts.sh at the same time. */
    private void cutPowerDuringReplacement(String host, String... hosts) throws Exception {
        Process script = rack.startHosts(rack.programs(), words(hosts));
        await("the members change")
                .atMost(RackCluster.SOON)
                .pollInterval(Duration.ofMillis(20))
                .until(() -> Files.readString(folder.resolve("hosts.log")).contains("members: replace"));
        List<ProcessHandle> connections = script.descendants().toList();
        script.destroyForcibly();
        connections.forEach(ProcessHandle::destroyForcibly);
        rack.cutPower(host);
        rack.powerOn(host, true);
        next.plugIn(host);
    }

    private static String[] words(String... hosts) {
        return Stream.concat(Stream.of("replace"), Stream.of(hosts)).toArray(String[]::new);
    }
}
