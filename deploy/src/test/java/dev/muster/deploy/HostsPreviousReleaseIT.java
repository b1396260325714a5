// SPDX-License-Identifier: Apache-2.0
package dev.muster.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.muster.support.Child.Result;
import java.nio.file.Files;
import java.nio.file.Path;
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

/**
 * The {@code hosts.sh} of the previous release sets up hosts and deploys services, and that of this release continues. alpha, beta and
 * gamma have nodes, and gamma has no systemd. The service runs on gamma and on delta, and its caller on alpha.
 */
@EnabledOnOs(OS.LINUX)
@Tag("system")
@Tag("timed")
@Timeout(1_500)
final class HostsPreviousReleaseIT {
    private static final Path PROJECT = Path.of("..").toAbsolutePath();
    private static final List<String> HOSTS = List.of("alpha", "beta", "gamma", "delta");
    private static final List<String> WEB_HOSTS = List.of("gamma", "delta");

    @TempDir
    private Path folder;

    private Rack rack;
    private RackCluster nodes;
    private String version;
    private Path previous;

    @BeforeEach
    void switchHostsOn() throws Exception {
        assumeTrue(Files.isExecutable(Path.of("/usr/bin/node")), "skipped: there is no /usr/bin/node");
        rack = Rack.start(folder);
        version = EarlierRelease.previousVersion();
        previous = folder.resolve("muster-" + version);
        nodes = new RackCluster(rack, Map.of("alpha", "10.77.0.1", "beta", "10.77.0.2", "gamma", "10.77.0.3"));
        operate("cp -R '%s' '%s'".formatted(EarlierRelease.distribution(version, folder), previous));
        for (RackCluster hosts : List.of(nodes, new RackCluster(rack, Map.of("delta", "10.77.0.4")))) {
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
    void hostsAreUpgradedAndTheirServiceIsDeployedAndRolledBackWithoutAFailedCall() throws Exception {
        previousReleaseSetsUpAndDeploys();
        thisReleaseDeploysWithoutAnUpgrade();
        List<String> processes = processesOfWeb();

        operate(Manual.commands("upgrade.md", "Upgrade the nodes").get(0));

        for (String host : HOSTS) {
            assertProgramsAreIn(host, Rack.DISTRIBUTION.getFileName().toString());
        }
        assertThat(processesOfWeb()).as("the service keeps running").isEqualTo(processes);
        nodes.succeeds("status");

        operate("printf 2 >web/version; muster deploy web.yaml web --hosts gamma,delta");
        assertWebAnswers("2");
        operate("muster rollback web --hosts gamma,delta");
        assertWebAnswers("1");

        oneHostReturnsToThePreviousRelease();
        scriptOfThePreviousReleaseTakesAllHostsBack();

        assertThat(calls()).containsOnly("200 1", "200 2");
        assertThat(operate("muster events ls --type instance-expired --write-out simple"))
                .isEqualTo("no events found\n");
    }

    private void previousReleaseSetsUpAndDeploys() throws Exception {
        operate("""
                PATH='%2$s'/bin:$PATH
                hosts.sh setup alpha beta gamma --services delta
                for name in web caller; do
                  mkdir -p $name/node_modules/muster-client
                  cp '%1$s'/deploy/src/test/resources/deployed/$name.mjs $name
                  cp -R '%1$s'/integrations/nodejs/{package.json,src} $name/node_modules/muster-client
                  echo '{"name": "'$name'", "main": "'$name'.mjs"}' >$name/package.json
                  muster keeper init $name | sed 's/^trial: .*/trial: 1s/' >$name.yaml
                done
                printf 1 >web/version
                muster deploy web.yaml web --hosts gamma,delta
                muster deploy caller.yaml caller --hosts alpha
                """.formatted(PROJECT, previous));
        for (String host : HOSTS) {
            assertProgramsAreIn(host, "muster-" + version);
        }
        assertWebAnswers("1");
    }

    private void thisReleaseDeploysWithoutAnUpgrade() throws Exception {
        operate(
                "printf 2 >web/version; echo early >web/note; muster deploy web.yaml web --hosts gamma,delta; rm web/note");
        assertWebAnswers("2");
        operate("muster rollback web --hosts gamma,delta");
        assertWebAnswers("1");
        for (String host : HOSTS) {
            assertProgramsAreIn(host, "muster-" + version);
        }
    }

    private void scriptOfThePreviousReleaseTakesAllHostsBack() throws Exception {
        String path = "PATH='" + previous + "'/bin:$PATH; ";
        operate(path + "hosts.sh restart alpha beta gamma");
        for (String host : HOSTS) {
            assertProgramsAreIn(host, "muster-" + version);
        }
        operate(path + "echo late >web/note; muster deploy web.yaml web --hosts gamma,delta");
        assertWebAnswers("2");
    }

    private void oneHostReturnsToThePreviousRelease() throws Exception {
        rack.succeeds("beta", Manual.commands("upgrade.md", "Roll back").get(0));

        nodes.awaitHealthy("n1,n2,n3");
        assertThat(rack.succeeds("beta", "pgrep -af 'dev.muster.(server|keeper).Mai[n]'")
                        .lines())
                .hasSize(2)
                .allMatch(process -> process.contains("/opt/muster-" + version + "/lib/"));
    }

    /** Checks the keeper, and the node and the backups if the host has them. */
    private void assertProgramsAreIn(String host, String directory) throws Exception {
        assertThat(rack.succeeds(host, "pgrep -af 'dev.muster.(server.Mai[n]|keeper.Mai[n]|cli.Mai[n] backup)'")
                        .lines())
                .as(host)
                .allMatch(process -> process.contains("/opt/" + directory + "/lib/"));
    }

    private List<String> processesOfWeb() throws Exception {
        String command = "pgrep -u muster-web node";
        return List.of(rack.succeeds(WEB_HOSTS.get(0), command), rack.succeeds(WEB_HOSTS.get(1), command));
    }

    /** Asks the instance on each host, and waits until the caller has the same answer. */
    private void assertWebAnswers(String answer) throws Exception {
        assertThat(operate("""
                        for url in $(muster services get web -w simple | grep -o 'http://[0-9.:]*'); do
                          curl --noproxy '*' -fsS --max-time 60 $url; echo
                        done
                        """).lines()).hasSameSizeAs(WEB_HOSTS).containsOnly(answer);
        await().atMost(RackCluster.SOON).untilAsserted(() -> assertThat(calls()).endsWith("200 " + answer));
    }

    private List<String> calls() throws Exception {
        return rack.read("alpha", "/var/lib/muster-homes/caller/calls").lines().toList();
    }

    private String operate(String commands) throws Exception {
        Result result = rack.shell("export MUSTER_ENDPOINTS=" + nodes.endpoints() + "\n" + commands);
        System.out.println(commands + "\n" + result.text());
        assertThat(result.code()).as("%s%n%s", commands, result.text()).isZero();
        return result.text();
    }
}
