// SPDX-License-Identifier: Apache-2.0
package dev.muster.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.support.Child.Result;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Thirty hosts behind a jump host whose sshd has its default limits. Each login prints a greeting without a line feed. */
@EnabledOnOs(OS.LINUX)
@Tag("nightly")
@Tag("timed")
@Timeout(1_800)
final class HostsJumpIT {
    private static final List<String> HOSTS =
            IntStream.rangeClosed(1, 30).mapToObj(i -> "h" + i).toList();

    @TempDir
    private Path folder;

    private Rack rack;

    @AfterEach
    void switchAllOff() throws Exception {
        if (rack != null) {
            rack.switchOff();
        }
    }

    @Test
    void allHostsAreSetUpAndGetAService() throws Exception {
        rack = Rack.start(folder);
        rack.useArchives();
        switchOn("jump", "10.77.0.100");
        for (String host : HOSTS) {
            switchOn(host, "10.77.0." + host.substring(1));
            assertThat(rack.on(host, "echo 'printf Welcome; echo to this host >&2' >.bashrc")
                            .code())
                    .isZero();
        }
        rack.connectThrough("jump");
        // Otherwise the node would get a fiftieth of a CPU, which no real host has.
        rack.shareCpu(HOSTS.subList(1, HOSTS.size()));
        assertThat(rack.on("h30", "echo \"$SSH_CONNECTION\"").text()).contains("Welcome10.77.0.100 ");

        operate("hosts.sh setup h1 --services " + String.join(",", HOSTS.subList(1, HOSTS.size())));
        String deployed = operate("""
                mkdir job; echo text >job/file
                printf 'argv: [/bin/sleep, "3000"]\\ntrial: 1s\\n' >job.yaml
                muster deploy job.yaml job --hosts=""" + String.join(",", HOSTS));

        assertThat(deployed).contains(" on " + String.join(" ", HOSTS)).doesNotContain("Welcome");
        assertThat(operate("hosts.sh status h1").lines().filter(line -> line.contains("the keeper runs")))
                .hasSize(HOSTS.size() - 1);
        for (String host : HOSTS) {
            assertThat(rack.on(host, "pgrep -u muster-job sleep").code())
                    .as(host)
                    .isZero();
        }
    }

    private void switchOn(String host, String address) throws Exception {
        rack.powerOn(host, false);
        new RackCluster(rack, Map.of(host, address)).plugIn();
    }

    private String operate(String commands) throws Exception {
        Result result = rack.shell(commands);
        assertThat(result.code()).as(result.text()).isZero();
        return result.text();
    }
}
