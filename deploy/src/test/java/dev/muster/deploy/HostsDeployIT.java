// SPDX-License-Identifier: Apache-2.0
package dev.muster.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.muster.support.Child.Result;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/**
 * Deployments and rollbacks on the hosts delta and epsilon, with a node and a caller on alpha. The manual's jar shows the way from bare
 * hosts. The faults use a service for Node.js, which starts faster.
 */
@EnabledOnOs(OS.LINUX)
@Tag("system")
@Timeout(1_500)
final class HostsDeployIT {
    private static final String PAGE = "deploy-jar.md";
    private static final Path PROJECT = Path.of("..").toAbsolutePath();
    private static final Path JAR = PROJECT.resolve("integrations/tests/spring-jpa/web/target/tickets-executable.jar");
    private static final Map<String, String> HOSTS = Map.of("delta", "10.77.0.4", "epsilon", "10.77.0.5");
    private static final String WEB = "web's \"new\" build";
    private static final String WEB_RELEASES = "/opt/muster-releases/web";

    @TempDir
    private Path folder;

    private Rack rack;
    private RackCluster nodes;
    private RackCluster services;

    @BeforeEach
    void switchHostsOn() throws Exception {
        assumeTrue(Files.exists(JAR), "skipped: there is no " + JAR + "; build with -Papplications");
        assumeTrue(Files.isExecutable(Path.of("/usr/bin/node")), "skipped: there is no /usr/bin/node");
        rack = Rack.start(folder);
        rack.useArchives();
        nodes = new RackCluster(rack, Map.of("alpha", "10.77.0.1"));
        services = new RackCluster(rack, HOSTS);
        for (RackCluster hosts : List.of(nodes, services)) {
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
    void servicesAreDeployedAndRolledBackWithoutAFailedCall() throws Exception {
        nodes.succeeds("setup", "--services", "delta,epsilon");
        jarOfTheManualServes();
        String first = directoriesServe();
        servicesAreConfined();
        revokedAccessStaysRevoked();
        sameReleaseFollowsNewVariablesAndLostRights();
        String second = laterDeploymentNeedsNoCertificates();
        interruptedDeploymentExcludesAnotherAndIsRepeated();
        failureOnTheSecondHostReturnsTheFirst();
        rollbackChecksAllHostsFirst(second);
        faultsBeforeTheFirstChangeAreNamed();
        renewalReachesTheServices();

        assertThat(rack.read("alpha", "/var/lib/muster-homes/caller/calls").lines())
                .hasSizeGreaterThan(500)
                .containsOnly("200 1", "200 2", "200 3", "200 picky");

        rollbackOnOneHostOutlastsAReboot(first);
    }

    private void jarOfTheManualServes() throws Exception {
        Files.copy(JAR, folder.resolve("tickets.jar"));

        Files.writeString(folder.resolve("tickets.env"), "# The jar has its own database.\n");
        String release = releaseIn(operate(Manual.commands(PAGE, "Deploy").get(0)));

        assertThat(operate(Manual.commands(PAGE, "Verify").get(0))).containsPattern(release + " +current");
        assertThat(call("tickets", "/insert")).doesNotHaveDuplicates().allMatch(id -> id.matches("[1-9]\\d*"));
    }

    private String directoriesServe() throws Exception {
        operate("""
                for name in web caller; do
                  mkdir -p $name/node_modules/muster-client
                  cp '%1$s'/deploy/src/test/resources/deployed/$name.mjs $name
                  cp -R '%1$s'/integrations/nodejs/{package.json,src} $name/node_modules/muster-client
                  echo '{"name": "'$name'", "main": "'$name'.mjs"}' >$name/package.json
                  muster keeper init $name | sed 's/^trial: .*/trial: 1s/' >$name.yaml
                done
                echo 'environment-file: /etc/muster/secrets.env' >>web.yaml
                """.formatted(PROJECT));
        for (String host : HOSTS.keySet()) {
            rack.succeeds(host, "install -m 0600 /dev/null /etc/muster/secrets.env");
        }
        Files.move(folder.resolve("web"), folder.resolve(WEB));
        Files.writeString(folder.resolve(WEB).resolve("a 'name' with \"quotes\""), "");

        String release = releaseIn(ends(0, deploy("1")));
        operate("muster deploy caller.yaml caller --hosts alpha");

        assertThat(call("web", "/")).containsOnly("1");
        return release;
    }

    private void servicesAreConfined() throws Exception {
        assertThat(rack.succeeds("delta", """
                        cd /
                        for file in /etc/muster/deployed/{web,tickets}/key.pem /etc/muster/tls/keeper-key.pem /opt/muster-releases/*/*/; do
                          if runuser -u muster-web -- test -r $file; then echo "${file%%/*}"; fi
                        done
                        runuser -u muster-web -- find %s /etc/muster/deployed/web -writable
                        pgrep -c -u muster-web node
                        """.formatted(WEB_RELEASES)))
                .matches("/etc/muster/deployed/web\n" + WEB_RELEASES + "/\\w+\n1\n");
    }

    private void revokedAccessStaysRevoked() throws Exception {
        operate("muster access delete web");

        assertThat(ends(0, deploy("1"))).contains("the access of web was revoked");

        assertThat(operate("muster access ls")).doesNotContainPattern("(?m)^web ");
    }

    /** Without principal and role, the registry is as after the restore of an older backup. */
    private void sameReleaseFollowsNewVariablesAndLostRights() throws Exception {
        operate("muster access delete-role service.web");
        rack.succeeds("epsilon", "echo ROTATED=1 >>/etc/muster/secrets.env");

        assertThat(ends(0, deploy("1")))
                .contains("epsilon gets release")
                .doesNotContain("delta gets release", "warning");

        assertThat(operate("muster access ls")).containsPattern("(?m)^web .*service.web");
    }

    private String laterDeploymentNeedsNoCertificates() throws Exception {
        Files.writeString(folder.resolve(WEB).resolve("version"), "2");
        Files.createDirectory(folder.resolve("elsewhere"));

        String release =
                releaseIn(operate("cd elsewhere; muster deploy ../web.yaml ../web*build --hosts delta,epsilon"));

        assertThat(call("web", "/")).containsOnly("2");
        return release;
    }

    private void interruptedDeploymentExcludesAnotherAndIsRepeated() throws Exception {
        Process interrupted = rack.startWithTls(rack.programs().resolve("bin/muster"), deploy("3"));
        await("the first host changes")
                .atMost(RackCluster.SOON)
                .until(() -> Files.readString(folder.resolve("hosts.log")).contains("delta: web: "));
        // The script is the only child of nsenter.
        ProcessHandle script = interrupted.children().findFirst().orElseThrow();
        List<ProcessHandle> all = script.descendants().toList();
        Script.run(folder, Map.of(), "kill", "-STOP", Long.toString(script.pid()));

        assertThat(ends(8, "rollback", "web", "--hosts=epsilon,delta")).contains("another command is deploying web");

        script.destroyForcibly();
        all.forEach(ProcessHandle::destroyForcibly);
        interrupted.destroyForcibly().waitFor();
        awaitVersions("3", "2");
        ends(0, deploy("3"));
        assertThat(call("web", "/")).containsOnly("3");
    }

    private void failureOnTheSecondHostReturnsTheFirst() throws Exception {
        assertThat(ends(1, deploy("picky")))
                .containsSubsequence(
                        "epsilon: | no database on this host", "trying to return delta", "has failed on epsilon");

        assertThat(call("web", "/")).containsOnly("3");
        assertThat(rack.succeeds("epsilon", "muster keeper apply --dry-run")).contains("nothing to change");
    }

    private void rollbackChecksAllHostsFirst(String previous) throws Exception {
        String directory = WEB_RELEASES + "/" + previous;
        rack.succeeds("epsilon", "mv " + directory + "/version /root");
        assertThat(ends(3, "rollback", "web", "--hosts=delta,epsilon"))
                .contains("a file in " + directory + " has changed");
        assertThat(call("web", "/")).containsOnly("3");
        rack.succeeds("epsilon", "mv /root/version " + directory);

        operate(Manual.commands(PAGE, "Roll back").get(0).replace("tickets", "web --hosts delta,epsilon"));

        assertThat(call("web", "/")).containsOnly("2");
    }

    private void faultsBeforeTheFirstChangeAreNamed() throws Exception {
        assertThat(ends(3, "deploy", folder + "/web.yaml", folder + "/no such.jar", "--hosts=delta"))
                .contains("no such.jar (expected: a file or a directory");
        assertThat(ends(3, "deploy", folder + "/web.yaml", folder.toString(), "--hosts=delta"))
                .contains("whose keys would reach the service");
        Files.copy(folder.resolve("web.yaml"), folder.resolve("my web.yaml"));
        assertThat(ends(3, "deploy", folder + "/my web.yaml", folder + "/" + WEB, "--hosts=delta"))
                .contains("my web.yaml (expected: the name of a service");
        assertThat(ends(3, "deploy", folder + "/web.yaml", folder + "/" + WEB, "--hosts=delta,10.77.0.9"))
                .contains("10.77.0.9 does not answer");

        // The disk has the bytes, but too few inodes, so the copy fails halfway.
        rack.succeeds("epsilon", "mount -t tmpfs -o size=200m,nr_inodes=8 full " + WEB_RELEASES);
        assertThat(ends(3, deploy("4"))).contains("epsilon: web: the release cannot be copied", "No space left");
        assertThat(rack.succeeds("epsilon", "ls -A " + WEB_RELEASES + "; umount " + WEB_RELEASES))
                .isEmpty();

        assertThat(call("web", "/")).containsOnly("2");
    }

    private void renewalReachesTheServices() throws Exception {
        String former = Files.readString(folder.resolve("tls/web.pem"));

        nodes.succeeds("renew");

        for (Map.Entry<String, String> each :
                Map.of("alpha", "caller", "delta", "tickets", "epsilon", "web").entrySet()) {
            assertThat(folder.resolve("tls/" + each.getValue() + "-key.pem"))
                    .hasContent(rack.read(each.getKey(), "/etc/muster/deployed/" + each.getValue() + "/key.pem"));
        }
        assertThat(rack.read("delta", "/etc/muster/deployed/web/cert.pem")).isNotEqualTo(former);
    }

    private void rollbackOnOneHostOutlastsAReboot(String first) throws Exception {
        assertThat(rack.succeeds("delta", "muster keeper stop tickets; muster keeper rollback web"))
                .contains("the target is release " + first);
        rack.cutPower("delta");

        services.add("delta", HOSTS.get("delta"));

        awaitVersions("1", "2");
    }

    private void awaitVersions(String... versions) {
        await("the hosts have different versions")
                .atMost(RackCluster.SOON)
                .pollInterval(Duration.ofSeconds(2))
                .untilAsserted(() -> assertThat(call("web", "/")).containsExactlyInAnyOrder(versions));
    }

    private String[] deploy(String version) throws Exception {
        Files.writeString(folder.resolve(WEB).resolve("version"), version);
        return new String[] {"deploy", folder + "/web.yaml", folder + "/" + WEB, "--hosts=delta,epsilon"};
    }

    /** Returns the answers of the listed instances, of which each host has one. */
    private List<String> call(String service, String path) throws Exception {
        List<String> answers = operate("""
                        for url in $(muster services get %s -w simple | grep -o 'http://[0-9.:]*'); do
                          curl --noproxy '*' -fsS --max-time 60 $url%s; echo
                        done
                        """.formatted(service, path)).lines().toList();
        assertThat(answers).hasSameSizeAs(HOSTS.keySet());
        return answers;
    }

    private static String releaseIn(String output) {
        return Pattern.compile(" has release (\\w+) on delta epsilon")
                .matcher(output)
                .results()
                .findFirst()
                .orElseThrow(() -> new AssertionError(output))
                .group(1);
    }

    private String ends(int code, String... arguments) throws Exception {
        Result result = rack.withTls(rack.programs().resolve("bin/muster"), arguments);
        assertThat(result.code()).as(result.text()).isEqualTo(code);
        return result.text();
    }

    private String operate(String commands) throws Exception {
        Result result = rack.shell("export MUSTER_ENDPOINTS=" + nodes.endpoints() + "\n" + commands);
        System.out.println(commands + "\n" + result.text());
        assertThat(result.code()).as("%s%n%s", commands, result.text()).isZero();
        return result.text();
    }
}
