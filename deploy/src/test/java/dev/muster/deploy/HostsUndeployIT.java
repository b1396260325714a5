// SPDX-License-Identifier: Apache-2.0
package dev.muster.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.support.Child.Result;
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

/** What {@code muster undeploy} leaves on a host, with a real keeper and real users. */
@EnabledOnOs(OS.LINUX)
@Tag("system")
@Timeout(900)
final class HostsUndeployIT {
    @TempDir
    private Path folder;

    private Rack rack;

    @BeforeEach
    void setUpOneHost() throws Exception {
        rack = Rack.start(folder);
        rack.useArchives();
        RackCluster cluster = new RackCluster(rack, Map.of("alpha", "10.77.0.1"));
        cluster.powerOn();
        cluster.plugIn();
        cluster.succeeds("setup");
    }

    @AfterEach
    void switchAllOff() throws Exception {
        if (rack != null) {
            rack.switchOff();
        }
    }

    @Test
    void dataNeedsConsentAndTheUserIdStaysWithItsService() throws Exception {
        Files.writeString(Files.createDirectory(folder.resolve("files")).resolve("run"), """
                flock /run/muster-hosts/* sleep 600 &
                trap 'touch $HOME/state; exit' TERM
                sleep 600 & wait
                """);
        deploy("web");
        String id = rack.succeeds("alpha", "id -u muster-web");

        assertThat(ends(5, "muster undeploy web")).contains("has left files", "--yes");
        rack.succeeds("alpha", "test -e /var/lib/muster-homes/web/state");
        ends(0, "muster undeploy web --yes");
        assertThat(ends(3, "muster undeploy web")).contains("web is no service of alpha");
        assertThat(expiry()).isEqualTo("1\n");

        deploy("blog");
        deploy("web");
        assertThat(rack.succeeds("alpha", "id -u muster-blog")).isNotEqualTo(id);
        assertThat(rack.succeeds("alpha", "id -u muster-web")).isEqualTo(id);
        assertThat(expiry()).isBlank();
    }

    private String expiry() throws Exception {
        return rack.succeeds("alpha", "getent shadow muster-web | cut -d : -f 8");
    }

    private void deploy(String service) throws Exception {
        Files.writeString(folder.resolve(service + ".yaml"), "argv: [/bin/sh, run]\ntrial: 1s\nhosts: [alpha]\n");
        ends(0, "muster deploy " + service + " files");
    }

    private String ends(int code, String command) throws Exception {
        Result result = rack.shell(command);
        assertThat(result.code()).as("%s%n%s", command, result.text()).isEqualTo(code);
        return result.text();
    }
}
