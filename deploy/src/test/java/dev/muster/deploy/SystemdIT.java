// SPDX-License-Identifier: Apache-2.0
package dev.muster.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.muster.support.Child.Result;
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

/** The units of the distribution under a real systemd, which is the first process of a host in namespaces. */
@EnabledOnOs(OS.LINUX)
@Tag("system")
@Timeout(600)
final class SystemdIT {
    private static final String HOST = "alpha";
    private static final String DIARY = "/srv/diary";

    /** The program takes a while to stop, and then notes whether the node still runs. */
    private static final String INSTALL = """
            systemd-sysusers /opt/muster/systemd/muster.sysusers
            mkdir -p /etc/muster/keeper /srv
            install -o muster /dev/null /srv/diary
            printf '%s\\n' 'node: n1' 'data: /var/lib/muster' 'peers: n1=127.0.0.1:7440' >/etc/muster/muster.yaml
            echo MUSTER_ENDPOINTS=127.0.0.1:7440 >/etc/muster/environment
            cat >/srv/orders <<'END'
            trap 'sleep 3; echo "stopped, nodes: $(pgrep -cf dev.muster.server.Main)" >>/srv/diary; exit' TERM
            echo "started as $(id -un)" >>/srv/diary
            while :; do sleep 1; done
            END
            cat >/etc/muster/keeper/orders.yaml <<'END'
            argv: [/bin/sh, /srv/orders]
            user: muster
            register: {service: orders, endpoints: {http: {host: 127.0.0.1, port: 8080}}}
            END
            cp /opt/muster/systemd/*.service /etc/systemd/system
            systemctl enable --now muster-server muster-keeper
            """;

    /** A web server that gets its port from a file in /run, which a service writes 20 s after each boot. */
    private static final String INSTALL_SHOP = """
            echo PORT=8081 >/srv/shop.env
            cp /srv/shop.env /run/shop.env
            cat >/etc/systemd/system/secrets.service <<'END'
            [Service]
            ExecStart=/bin/sh -c 'sleep 20; cp /srv/shop.env /run/shop.new; mv /run/shop.new /run/shop.env'
            [Install]
            WantedBy=multi-user.target
            END
            systemctl enable secrets
            cat >/etc/muster/keeper/shop.yaml <<'END'
            argv: [/bin/sh, -c, 'exec /usr/bin/python3 -m http.server --bind 127.0.0.1 "$PORT"']
            folder: /srv
            environment-file: /run/shop.env
            register: {service: shop, endpoints: {http: {host: 127.0.0.1, port: 8081}}}
            ready: {http: 'http://127.0.0.1:8081/', timeout: 5s}
            END
            muster keeper apply
            """;

    private static final String STARTED = "started as muster\n";
    private static final String STOPPED = "stopped, nodes: 1\n";

    @TempDir
    private Path folder;

    private Rack rack;

    @BeforeEach
    void install() throws Exception {
        rack = Rack.start(folder);
        boot();
        rack.copy(rack.programs(), HOST, "/opt/muster");
        run(INSTALL);
    }

    @AfterEach
    void switchOff() throws Exception {
        if (rack != null) {
            rack.switchOff();
        }
    }

    @Test
    void onlyTheEndOfTheHostStopsTheUnits() throws Exception {
        awaitListed();
        for (String command : List.of(
                "systemctl restart muster-keeper",
                "systemctl stop muster-keeper; systemctl start muster-keeper",
                "systemctl kill --kill-who=main --signal=KILL muster-keeper")) {
            run(command);
            awaitListed();
            assertThat(rack.read(HOST, DIARY)).as(command).isEqualTo(STARTED);
        }

        end("reboot");
        assertThat(rack.read(HOST, DIARY)).isEqualTo(STARTED + STOPPED);

        boot();
        awaitListed();
        assertThat(run("muster events ls --namespace muster --service keeper")).containsIgnoringCase("deregistered");

        run(Manual.commands("by-hand.md", "A keeper that runs as root").get(0));
        awaitListed();
        run("muster keeper restart orders");
        assertThat(run("stat -c %U /var/lib/muster-keeper/control /var/lib/muster"))
                .isEqualTo("root\nmuster\n");

        end("poweroff");
        assertThat(rack.read(HOST, DIARY)).isEqualTo((STARTED + STOPPED).repeat(3));
    }

    @Test
    void unitServesAlthoughItsSecretsArriveAfterTheBoot() throws Exception {
        awaitListed();
        run(INSTALL_SHOP);
        end("reboot");

        boot();
        await("the keeper knows the unit before the file exists")
                .atMost(RackCluster.SOON)
                .pollInterval(Duration.ofSeconds(1))
                .untilAsserted(() -> run("muster keeper ps | grep shop; test ! -e /run/shop.env"));
        await("the file exists").atMost(RackCluster.SOON).untilAsserted(() -> run("test -e /run/shop.env"));

        await("the unit serves and is listed")
                .atMost(Duration.ofSeconds(35))
                .pollInterval(Duration.ofMillis(500))
                .untilAsserted(() -> assertThat(run("curl -fsS http://127.0.0.1:8081/; muster services get shop"))
                        .contains("127.0.0.1:8081"));
        assertThat(run("pgrep --count --uid muster python3")).isEqualTo("1\n");
    }

    private void boot() throws Exception {
        rack.powerOnBare(HOST);
        new RackCluster(rack, Map.of(HOST, "10.77.0.1")).plugIn();
    }

    private void end(String verb) throws Exception {
        // The connection may end before the command does.
        Result result = rack.on(HOST, "systemctl " + verb);
        await(verb + ": " + result.text()).until(() -> !rack.runs(HOST, "1"));
        rack.cutPower(HOST);
    }

    private void awaitListed() {
        await().atMost(RackCluster.SOON)
                .pollInterval(Duration.ofSeconds(2))
                .untilAsserted(() -> assertThat(run("muster keeper ps; muster services get orders"))
                        .containsPattern("orders +service +ready")
                        .contains("127.0.0.1:8080"));
    }

    private String run(String commands) throws Exception {
        Result result = rack.on(HOST, "set -e; umask 022; PATH=/opt/muster/bin:$PATH\n" + commands);
        assertThat(result.code()).as("%s: %s", commands, result.text()).isZero();
        return result.text();
    }
}
