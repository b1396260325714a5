// SPDX-License-Identifier: Apache-2.0
package dev.muster.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.muster.support.Child;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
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

/** The life of the Debian package on a host without systemd. */
@EnabledOnOs(OS.LINUX)
@Tag("system")
@Timeout(600)
final class DebianPackageIT {
    private static final String DATA = "ls -A /var/lib/muster /etc/muster/muster.yaml";
    private static final String QUESTION = "Muster on this host? [yes/no] ";

    @TempDir
    private Path folder;

    private Debian debian;

    @BeforeEach
    void start() throws Exception {
        Debian.requirePackages();
        debian = Debian.start(folder);
    }

    @AfterEach
    void end() throws Exception {
        if (debian != null) {
            debian.close();
        }
    }

    @Test
    void containsTheManualAndThePathsOfEarlierReleases() throws Exception {
        debian.install(Debian.PACKAGE);
        List<String> recorded = new ArrayList<>();
        try (Stream<Path> files = Files.walk(Path.of("../cluster-tests/src/test/resources/compatibility"))) {
            for (Path list : files.filter(file -> file.endsWith("package.txt")).toList()) {
                recorded.addAll(Files.readAllLines(list));
            }
        }
        assertThat(debian.succeeds("dpkg --listfiles muster").lines())
                .containsAll(recorded)
                .containsAll(Manual.files().stream().map("/opt/muster/"::concat).toList());
    }

    @Test
    void lintianFindsNoError() throws Exception {
        Programs.require("lintian");
        Child.Result result = Script.run(folder, Map.of(), "lintian", "--fail-on", "error", Debian.PACKAGE.toString());
        assertThat(result.code()).as(result.text()).isZero();
        assertThat(Path.of("src/main/deb/changelog"))
                .content()
                .startsWith("muster (" + System.getProperty("muster.version") + ")");
    }

    @Test
    void upgradeRestartsNothingAndOnlyAnAnswerDeletesData() throws Exception {
        debian.install(Debian.withVersion("0.0.1", folder));
        assertThat(debian.on("pidof java").code()).as("a started program").isNotZero();
        assertThat(debian.succeeds("muster version; stat -c %U%a /var/lib/muster /var/lib/muster-keeper"))
                .contains("muster700\nmuster700\n");

        debian.succeeds("""
                printf 'node: n1\\ndata: /var/lib/muster\\npeers: [n1=127.0.0.1:7440]\\ninsecure: true\\n' \\
                    >/etc/muster/muster.yaml""");
        String node = startNode();
        debian.succeeds("muster services register orders/before --endpoint grpc://10.0.0.5:8080");

        String upgrade = debian.install(Debian.PACKAGE);
        assertThat(upgrade).contains("running nodes and keepers continue with release 0.0.1 until you restart them");
        assertThat(debian.succeeds("pidof java")).as("the node").isEqualTo(node);
        debian.succeeds("muster services register orders/after --endpoint grpc://10.0.0.5:8080");
        debian.succeeds("kill " + node.strip());
        await().atMost(Duration.ofSeconds(60))
                .until(() -> debian.on("pidof java").code() != 0);

        startNode();
        assertThat(debian.succeeds("muster services get orders")).contains("before", "after");
        debian.succeeds("kill $(pidof java); while pidof java; do sleep 0.1; done");
        String data = debian.succeeds(DATA);

        debian.succeeds("apt-get remove --yes muster");
        assertThat(debian.succeeds(DATA)).as("data after the removal").isEqualTo(data);
        assertThat(debian.on("muster version").code()).as("a removed program").isEqualTo(127);

        for (String withoutAnswer : new String[] {
            "dpkg --purge muster </dev/null",
            "yes | apt-get purge --yes muster",
            "echo muster muster/delete-data boolean true | debconf-set-selections;"
                    + " DEBIAN_FRONTEND=noninteractive script -qec 'dpkg --purge muster' /dev/null"
        }) {
            assertThat(debian.succeeds(withoutAnswer)).contains("/var/lib/muster-nginx and /etc/muster stay");
            assertThat(debian.succeeds(DATA)).as(withoutAnswer).isEqualTo(data);
            debian.install(Debian.PACKAGE);
        }

        debian.answer("dpkg --purge muster", QUESTION, "no");
        assertThat(debian.succeeds(DATA)).as("data after the answer no").isEqualTo(data);

        debian.install(Debian.PACKAGE);
        debian.succeeds("mkdir /var/lib/muster-nginx; touch /var/lib/muster-nginx/orders.conf");
        assertThat(debian.answer("dpkg --purge muster", QUESTION, "yes"))
                .contains("/var/lib/muster-keeper", "/var/lib/muster-nginx", "/etc/muster");
        assertThat(debian.on("ls -d /var/lib/muster* /etc/muster /opt/muster /usr/bin/muster 2>/dev/null")
                        .text())
                .as("files after the answer yes")
                .isEmpty();
    }

    @Test
    void purgeEntersNoMount() throws Exception {
        debian.install(Debian.PACKAGE);
        debian.succeeds("""
                mkdir /srv/disk /srv/logs /var/lib/muster-keeper/logs; touch /srv/disk/data /srv/logs/data
                mount --bind /srv/disk /var/lib/muster; mount --bind /srv/logs /var/lib/muster-keeper/logs""");

        assertThat(debian.answer("dpkg --purge muster", QUESTION, "yes"))
                .contains("/var/lib/muster stays", "/var/lib/muster-keeper stays");

        debian.succeeds("ls /srv/disk/data /srv/logs/data && test ! -e /etc/muster");
    }

    /** Starts the node with the command of its unit, and returns its process when it serves. */
    private String startNode() throws Exception {
        debian.succeeds("""
                cd /
                setsid runuser -u muster -- $(sed -n s/^ExecStart=//p /usr/lib/systemd/system/muster-server.service) \\
                    >/root/node.log 2>&1 </dev/null &""");
        await().atMost(Duration.ofSeconds(60))
                .until(() -> debian.on("muster status").code() == 0);
        return debian.succeeds("pidof java");
    }
}
