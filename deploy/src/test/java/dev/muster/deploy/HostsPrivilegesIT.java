// SPDX-License-Identifier: Apache-2.0
package dev.muster.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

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

/** Root runs no file that a service can change, and no host decides for the operator. One host with systemd, and the command line. */
@EnabledOnOs(OS.LINUX)
@Tag("system")
@Timeout(600)
final class HostsPrivilegesIT {
    private static final String DROP_IN = "/etc/systemd/system/muster-keeper.service.d/override.conf";
    private static final String WRITABLE = "cd /; runuser -u muster -- find /opt/muster/ -writable";

    @TempDir
    private Path folder;

    private Rack rack;
    private RackCluster cluster;

    @BeforeEach
    void switchHostOn() throws Exception {
        rack = Rack.start(folder);
        rack.useArchives();
        cluster = new RackCluster(rack, Map.of("alpha", "10.77.0.1"));
        rack.powerOnBare("alpha");
        cluster.plugIn();
    }

    @AfterEach
    void switchAllOff() throws Exception {
        if (rack != null) {
            rack.switchOff();
        }
    }

    @Test
    void rootIgnoresAJdkOfAServiceAndAnUpgradeWithoutAnotherOneIsRefused() throws Exception {
        cluster.succeeds("setup");
        rack.succeeds("alpha", """
                install -d -o muster /opt/orders
                runuser -u muster -- sh -c 'mkdir /opt/orders/bin; echo "touch /tmp/ran.\\$(id -u)" >/opt/orders/bin/java; chmod +x /opt/orders/bin/java'
                muster keeper ps
                """);
        cluster.succeeds("status");
        assertThat(rack.succeeds("alpha", "ls /tmp")).doesNotContain("ran.");

        // Only ssh sessions know the last JDK, which has the owner of its archive.
        rack.succeeds("alpha", """
                mkdir /opt/jdk
                mount --bind '%s' /opt/jdk
                mount -t tmpfs -o mode=0755 none /usr/lib/jvm
                sed -i 's|^exec [^ ]*|exec /opt/jdk/bin/java.real|' /opt/jdk/bin/java
                chown 4242 /opt/jdk/bin/java
                echo 'export JAVA_HOME=/opt/jdk' >/root/.bashrc
                """.formatted(System.getProperty("java.home")));
        Map<String, String> nodes = cluster.nodes();
        Result refused = cluster.script("restart");
        assertThat(refused.code()).isEqualTo(3);
        assertThat(refused.text())
                .contains("the keeper could not start", "chown -R root: /opt/jdk", "nothing was started or stopped");

        rack.succeeds("alpha", "echo JAVA_HOME=/opt/jdk >>/etc/muster/environment");
        assertThat(cluster.script("restart").text()).contains("unit registry-node could not start as user muster-node");
        assertThat(cluster.nodes()).isEqualTo(nodes);

        rack.succeeds("alpha", "chown root /opt/jdk/bin/java; rm /root/.bashrc");
        assertThat(cluster.succeeds("restart")).doesNotContain("warning");
    }

    @Test
    void hostSetsTheModesOfAReleaseAndReplacesOneThatOthersCouldChange() throws Exception {
        cluster.succeeds("setup");
        Path copy = folder.resolve("muster-99.0.0");
        assertThat(rack.shell("cp -R '%s' %s; chmod -R a+w %2$s".formatted(rack.programs(), copy))
                        .code())
                .isZero();

        assertThat(rack.hosts(copy, "restart", "alpha").code()).isZero();
        assertThat(rack.succeeds("alpha", WRITABLE)).isEmpty();

        rack.succeeds("alpha", """
                chmod a+w /opt/muster/bin/muster /opt/muster-0*/lib
                runuser -u muster -- sh -c 'echo "touch /tmp/ran" >/opt/muster/bin/muster'
                """);
        Result status = rack.hosts(copy, "status", "alpha");
        assertThat(status.code()).isNotZero();
        assertThat(status.text())
                .contains(
                        "root does not run /opt/muster",
                        "alpha: another user can change /opt/muster/bin/muster",
                        "hosts.sh restart");

        Result repaired = rack.hosts(copy, "restart", "alpha");
        assertThat(repaired.code()).isZero();
        assertThat(repaired.text())
                .contains("/opt/muster-99.0.0, so it is replaced", "other users can change /opt/muster-0");
        assertThat(rack.succeeds("alpha", WRITABLE)).isEmpty();
        assertThat(rack.succeeds("alpha", "ls /tmp").lines()).doesNotContain("ran");
    }

    @Test
    void conversionRefusesAForeignCommandOfTheUnitAndKeepsHarmlessDirectives() throws Exception {
        cluster.succeeds("up");
        rack.succeeds("alpha", """
                echo 'argv: [/bin/sleep, "600"]' >/etc/muster/keeper/worker.yaml
                muster keeper apply
                install -d -o muster /srv/shop
                printf '#!/bin/sh\\nid -un >>/srv/shop/users\\n' | install -o muster /proc/self/fd/0 /srv/shop/prepare
                mkdir -p "$(dirname %1$s)"
                printf '%%s\\n' [Service] ExecStartPre=/srv/shop/prepare CapabilityBoundingSet=CAP_NET_BIND_SERVICE >%1$s
                """.formatted(DROP_IN));

        Result refused = cluster.script("setup");

        assertThat(refused.code()).isEqualTo(3);
        assertThat(refused.text())
                .contains(DROP_IN + ": ExecStartPre", "/srv/shop/prepare", "CapabilityBoundingSet forbids");
        rack.succeeds("alpha", "test ! -e /etc/muster/layout");

        String capabilities = refused.text().replaceFirst("(?s).*add this line after it: ([^\n]*).*", "$1");
        rack.succeeds("alpha", """
                sed -i 's|ExecStartPre=|&+runuser -u muster -- |' %1$s
                printf '%%s\\n' '%2$s' SystemCallFilter=@system-service NoNewPrivileges=yes Environment=SHOP=/srv/shop >>%1$s
                """.formatted(DROP_IN, capabilities));
        String worker = rack.succeeds("alpha", "pgrep -x sleep");
        cluster.succeeds("setup");

        assertThat(rack.succeeds("alpha", "sort -u /srv/shop/users")).isEqualTo("muster\n");
        assertThat(rack.succeeds("alpha", "pgrep -x sleep")).isEqualTo(worker);
        assertThat(rack.succeeds("alpha", "muster keeper restart worker >/dev/null; ps -o user= -C sleep"))
                .isEqualTo("muster\n");
    }

    @Test
    void keeperOfAHostOfRelease070WaitsForItsDiskAfterTheUpgrade() throws Exception {
        Path former = folder.resolve("muster-0.7.0");
        assertThat(rack.shell("cp -R '%s' %s".formatted(EarlierRelease.distribution("0.7.0", folder), former))
                        .code())
                .isZero();
        assertThat(rack.hosts(former, "setup", "alpha").code()).isZero();
        cluster.succeeds("restart");

        // The disk appears only when the test allows it. Nothing but the keeper's unit asks for its mount.
        rack.succeeds("alpha", """
                systemctl stop muster-keeper
                pkill -f 'dev.muster.server.Mai[n]'
                while pgrep -f 'dev.muster.server.Mai[n]' >/dev/null; do sleep 0.1; done
                mv /var/lib/muster /var/lib/disk
                cd /etc/systemd/system
                printf '%s\\n' [Service] Type=oneshot 'ExecStart=/bin/sh -c "until test -e /run/disk; do sleep 0.1; done"' >disk.service
                printf '%s\\n' [Unit] DefaultDependencies=no {Requires,After}=disk.service [Mount] What=/var/lib/disk \\
                  Where=/var/lib/muster Options=bind >var-lib-muster.mount
                """);
        rack.cutPower("alpha");
        rack.powerOnBare("alpha");
        cluster.plugIn();

        await("the keeper's start is queued")
                .untilAsserted(() -> assertThat(rack.succeeds("alpha", "systemctl list-jobs --no-legend"))
                        .containsPattern("muster-keeper.service +start +waiting"));
        rack.succeeds("alpha", "touch /run/disk");
        cluster.awaitHealthy("n1");
    }

    @Test
    void processOfAServiceCannotPoseAsTheNodeAndNoOtherUserCanReplaceTheProgram() throws Exception {
        cluster.succeeds("setup");
        rack.succeeds("alpha", """
                muster keeper stop registry-node >/dev/null
                cd /; cp /bin/sh /tmp/java
                setsid -f runuser -u muster -- /tmp/java -c 'sleep 600; :' dev.muster.server.Main /etc/muster/muster.yaml >/dev/null 2>&1
                """);
        cluster.succeeds("restart");
        cluster.succeeds("down");
        assertThat(rack.succeeds("alpha", "pgrep -c -u muster -x java")).isEqualTo("1\n");

        rack.succeeds("alpha", "cd /run/muster-hosts; rm -r ./*; mkdir a b; touch -d yesterday a; chown muster .");
        assertThat(cluster.script("status").text()).contains("another user can change /run/muster-hosts");
        rack.succeeds("alpha", "chown root /run/muster-hosts");
        cluster.succeeds("up");
        assertThat(rack.succeeds("alpha", "ls -A /run/muster-hosts").lines())
                .hasSize(2)
                .contains("b");
    }

    @Test
    void machineWithoutAJdkChangesNothing() throws Exception {
        cluster.succeeds("setup");
        String before = rack.shell("ls tls").text();

        Result refused = rack.shell("JAVA_HOME=/missing hosts.sh renew --authority alpha");

        assertThat(rack.shell("ls tls").text()).isEqualTo(before);
        assertThat(refused.code()).as(refused.text()).isEqualTo(3);
        assertThat(refused.text()).contains("nothing was changed", "JDK 25 or newer", "apt install");
    }
}
