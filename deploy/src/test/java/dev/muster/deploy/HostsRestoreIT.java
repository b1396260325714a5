// SPDX-License-Identifier: Apache-2.0
package dev.muster.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.muster.support.Child.Result;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Access after {@code hosts.sh setup --restore}, on one host with a node and a deployed service. */
@EnabledOnOs(OS.LINUX)
@Tag("system")
@Timeout(900)
final class HostsRestoreIT {
    private static final String AS_ALICE = " --cert tls/alice.pem --key tls/alice-key.pem";
    private static final String AS_WORKER = " --cert tls/worker.pem --key tls/worker-key.pem";
    private static final String ADMIT = "muster access admit worker --no-issue --keyspace invoice";

    @TempDir
    private Path folder;

    private Rack rack;
    private RackCluster cluster;

    @BeforeEach
    void switchHostOn() throws Exception {
        rack = Rack.start(folder);
        rack.useArchives();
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
    void newestBackupKeepsAccessAsItWasAndAnOlderOneNamesTheService() throws Exception {
        cluster.succeeds("setup");
        operate("""
                muster tls add alice
                muster access grant alice operator
                muster access certificate alice alice
                muster keys create invoice --width 128
                """);
        fetchWhenCurrent("older.backup");
        operate("""
                muster access delete alice
                mkdir worker
                echo 'exec sleep 10000' >worker/run
                printf '%s\\n' 'argv: [/bin/sh, run]' 'trial: 1s' >worker.yaml
                muster deploy worker.yaml worker --hosts alpha --keyspace invoice
                muster status
                """);
        fetchWhenCurrent("newest.backup");

        String newest = restore("newest.backup");

        operate("muster keys next invoice" + AS_WORKER);
        assertDenied("muster access ls" + AS_ALICE);
        assertThat(newest).doesNotContain("worker").contains("does not admit these certificates", ": alice.");

        String older = restore("older.backup");

        assertThat(older).contains("does not admit the service worker", ": " + ADMIT + "\n");
        assertDenied("muster services ls" + AS_WORKER);
        operate(ADMIT + "\nmuster keys next invoice" + AS_WORKER);
    }

    /** Fetches the newest automatic backup as soon as the status misses no change in it. */
    private void fetchWhenCurrent(String name) throws Exception {
        await("a backup with all changes")
                .atMost(Duration.ofMinutes(1))
                .pollInterval(Duration.ofSeconds(2))
                .untilAsserted(() -> assertThat(operate("muster status")).doesNotContain("the last change"));
        operate(Manual.commands("backup.md", "With hosts.sh").get(0) + "\nmv muster.backup " + name);
    }

    private String restore(String name) throws Exception {
        cluster.succeeds("down");
        rack.succeeds("alpha", "find /var/lib/muster -mindepth 1 -delete");
        return cluster.succeeds("setup", "--restore", folder.resolve(name).toString());
    }

    private void assertDenied(String command) throws Exception {
        Result result = shell(command);
        assertThat(result.code()).as("%s%n%s", command, result.text()).isNotZero();
        assertThat(result.text()).containsIgnoringCase("denied");
    }

    private String operate(String commands) throws Exception {
        Result result = shell(commands);
        assertThat(result.code()).as("%s%n%s", commands, result.text()).isZero();
        return result.text();
    }

    private Result shell(String commands) throws Exception {
        return rack.shell("export MUSTER_ENDPOINTS=" + cluster.endpoints() + "\n" + commands);
    }
}
