// SPDX-License-Identifier: Apache-2.0
package dev.muster.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.support.Child.Result;
import dev.muster.support.Jvm;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/**
 * How hosts.sh reads its arguments, calls the planner and carries out steps. In place of ssh, a {@link HostDouble} answers for each host and records
 * the calls. Each of its logins prints a greeting. The decisions are tested with the planner.
 */
@EnabledOnOs(OS.LINUX)
@Tag("system")
final class HostsStepsIT {
    private static final String SSH = """
            #!/bin/bash
            echo "$*" >"$FOLDER/options"
            while [[ $1 != -- ]]; do shift; done
            if ! [[ -e $FOLDER/$2 ]]; then
              printf '%s\\n' 'a banner' "connect to host $2 port 22: No route to host" >&2
              exit 255
            fi
            printf 'Welcome to %s' "$2"
            until [[ $word == start ]]; do read -r word marker _; done
            exec "$JAVA" -XX:TieredStopAtLevel=1 -cp "$CLASSES" dev.muster.deploy.HostDouble "$FOLDER" "$2" "$marker"
            """;

    private static final List<String> HOSTS = List.of("alpha", "beta", "gamma");

    private final Map<String, String> variables = new HashMap<>();

    @TempDir
    private Path folder;

    private Path script = Rack.DISTRIBUTION.resolve("bin/hosts.sh");

    @BeforeEach
    void install() throws IOException {
        Script.write(folder.resolve("bin/ssh"), SSH);
        variables.putAll(Map.of(
                "PATH",
                folder.resolve("bin") + ":" + System.getenv("PATH"),
                "FOLDER",
                folder.toString(),
                "JAVA",
                Jvm.JAVA,
                "CLASSES",
                System.getProperty("java.class.path"),
                "MUSTER_SSH_OPTIONS",
                "-o ConnectTimeout=33"));
        for (String host : HOSTS) {
            facts(host, "state none");
        }
    }

    @Test
    void clusterIsInstalledAndGetsAnotherAuthorityInPlaceOfALostOne() throws Exception {
        assertThat(ends(0, "up alpha beta gamma --cluster prod"))
                .contains("3 nodes serve", "MUSTER_CERT=" + folder.toRealPath().resolve("tls/operator.pem"));
        assertThat(calls("gamma ").stream().map(call -> call.split(" ", 3)[1]))
                .containsSubsequence("survey", "install", "listen", "install_certificates", "configure", "start");
        assertThat(calls("gamma configure"))
                .singleElement()
                .asString()
                .contains(
                        "node=n3, members=[n1=10.0.0.1:7440 alpha, n2=10.0.0.2:7440 beta, n3=10.0.0.3:7440 gamma]",
                        "settings=[cluster: prod], manifestKeys=[]",
                        "release=" + Rack.DISTRIBUTION.getFileName());
        assertThat(ends(3, "up alpha")).contains("another cluster, with the hosts 10.0.0.2 10.0.0.3");
        cluster("tls yes", "state listening");
        String former = Files.readString(folder.resolve("tls/ca.pem"));
        Files.move(folder.resolve("tls"), folder.resolve("lost"));

        ends(0, "renew --authority alpha beta gamma");
        assertThat(folder.resolve("beta-tls/ca.pem")).content().endsWith(former).isNotEqualTo(former);

        ends(0, "renew --drop-old alpha beta gamma");
        assertThat(folder.resolve("gamma-tls/ca.pem")).content().doesNotContain(former);
        assertThat(folder.resolve("alpha-tls/n1.pem")).hasSameBinaryContentAs(folder.resolve("tls/n1.pem"));
        assertThat(folder.resolve("tls/ca.pem.old")).doesNotExist();
    }

    @Test
    void planIsContinuedWithTheAnswersOfTheHosts() throws Exception {
        cluster("state none");
        variables.put("MUSTER_JAVA_OPTS", "-Xlog:gc"); // Output that is no step.

        ends(0, "restart alpha beta gamma");

        assertThat(calls("Install[forOneUser=true]")).hasSize(3);
        assertThat(calls("sparesListening=false"))
                .extracting(call -> call.split(" ", 2)[0])
                .containsExactly("beta", "gamma", "alpha");
    }

    @Test
    void eachOtherHostIsAskedBeforeARestartIsGivenUp() throws Exception {
        cluster("state listening");
        Files.createFile(folder.resolve("no-majority"));

        assertThat(ends(5, "restart alpha beta gamma"))
                .contains("beta is not restarted, because the other nodes are no majority that serves");

        assertThat(calls("restart")).isEmpty();
        assertThat(calls("[spare, --node, n2]"))
                .extracting(call -> call.split(" ", 2)[0])
                .containsExactly("alpha", "gamma");
    }

    @Test
    void hostThatDoesNotAnswerIsLeftOut() throws Exception {
        cluster("state listening");
        Files.delete(folder.resolve("alpha"));

        assertThat(ends(5, "up alpha beta gamma"))
                .contains("alpha does not answer and is left out: a banner\nconnect to host alpha", "2 nodes serve");
    }

    @Test
    void machineWithoutJavaChangesNothing() throws Exception {
        variables.put("JAVA_HOME", folder.toString());

        assertThat(ends(3, "setup alpha beta gamma")).contains("no JDK 25 or newer found", "nothing was changed");

        assertThat(folder.resolve("calls")).doesNotExist();
        assertThat(folder.resolve("tls")).doesNotExist();
    }

    @Test
    void dryRunOnlyAsks() throws Exception {
        assertThat(ends(0, "up alpha beta --dry-run"))
                .contains("member n2 on beta at 10.0.0.2:7440", "create a certificate authority")
                .doesNotContain("nodes serve.");
        cluster("state listening");
        assertThat(ends(0, "remove gamma alpha beta --dry-run"))
                .contains("change the members: remove n3", "stop the node on gamma");
        assertThat(ends(0, "down alpha beta --dry-run")).contains("stop the node");

        assertThat(calls("")).allMatch(call -> call.contains(" survey"));
        assertThat(folder.resolve("tls")).doesNotExist();
    }

    @Test
    void closedHttpPortIsAWarningAndAnUntestedPortIsNotOpen() throws Exception {
        Files.writeString(folder.resolve("closed"), "10.0.0.2:7442 refused\n");
        assertThat(ends(0, "up alpha beta --insecure"))
                .contains("10.0.0.2:7442 cannot be reached from alpha beta (expected: from all hosts, for metrics");

        Files.createFile(folder.resolve("beta-broken"));
        assertThat(ends(3, "up alpha beta --insecure")).contains("beta: its connections cannot be tested");
    }

    @Test
    void statusFailsIfOthersCanChangeTheProgramsOfAnyHost() throws Exception {
        cluster("state listening", "layout separate");
        ends(0, "status alpha beta gamma");

        Files.writeString(folder.resolve("gamma"), "foreign-program /opt/muster/lib\n", StandardOpenOption.APPEND);

        assertThat(ends(5, "status alpha beta gamma"))
                .contains("gamma: another user can change /opt/muster/lib", "hosts.sh restart alpha beta gamma");
    }

    @Test
    void optionsOfTheUserWinOverThoseOfTheScript() throws Exception {
        ends(0, "status alpha");

        assertThat(folder.resolve("options")).content().startsWith("-o ConnectTimeout=33 ");
    }

    @Test
    void distributionOfAStrictUmaskIsReadableOnTheHosts() throws Exception {
        String copy =
                "umask 077; mkdir -p muster-1.0/lib; cp -r \"$0\"/bin muster-1.0; cp \"$0\"/lib/{registry-{cli,planner,config,files,host},gson,snakeyaml,jspecify}* muster-1.0/lib";
        Result copied = Script.run(folder, Map.of(), "bash", "-ec", copy, Rack.DISTRIBUTION.toString());
        assertThat(copied.code()).as(copied.text()).isZero();
        script = folder.resolve("muster-1.0/bin/hosts.sh");
        Files.createFile(folder.resolve("packed"));

        ends(0, "up alpha --insecure");

        assertThat(Script.run(folder, Map.of(), "tar", "-t", "-v", "-f", "packed")
                        .lines())
                .hasSizeGreaterThan(5)
                .allMatch(file -> file.matches("(drwxr-xr-x|-rwxr-xr-x|-rw-r--r--) .*"));
    }

    @Test
    void hostsGetTheWholeDistributionAndNothingThatTheOperatorKeepsInIt() throws Exception {
        String copy = "cp -r \"$0\" muster-1.0; cd muster-1.0; mkdir other; echo x | tee other/ca-key.pem >backup";
        assertThat(Script.run(folder, Map.of(), "bash", "-ec", copy, Rack.DISTRIBUTION.toString())
                        .code())
                .isZero();
        script = folder.resolve("muster-1.0/bin/hosts.sh");
        Path tls = Files.createDirectory(folder.resolve("muster-1.0/conf/tls"));
        Files.createFile(tls.resolve("notes"));
        Files.createFile(folder.resolve("packed"));

        ends(0, "up alpha --insecure --tls " + tls);

        assertThat(Script.run(folder, Map.of(), "sh", "-c", "tar -tf packed | sed 's,/$,,'")
                        .lines())
                .containsExactlyInAnyOrderElementsOf(
                        Script.run(Rack.DISTRIBUTION, Map.of(), "find", ".").lines());
    }

    @Test
    void wrongArgumentsAreRefused() throws Exception {
        for (String command : List.of(
                "upp alpha",
                "up alpha --insecurely",
                "up alpha;reboot",
                "up alpha --at-once",
                "up alpha --cluster Prod",
                "restart alpha --cluster prod")) {
            ends(3, command);
        }
        assertThat(ends(3, "up")).contains("up: 0 hosts (expected: 1 to 5)");
        assertThat(ends(3, "up alpha beta ops@beta")).contains("beta: listed twice");
        assertThat(ends(3, "replace alpha delta")).contains("expected: LOST NEW OTHER...");
        assertThat(folder.resolve("calls")).doesNotExist();
    }

    /** All three hosts belong to one cluster. */
    private void cluster(String... facts) throws IOException {
        for (String host : HOSTS) {
            facts(
                    host,
                    "node n" + (HOSTS.indexOf(host) + 1),
                    "member n1=10.0.0.1:7440 alpha\nmember n2=10.0.0.2:7440 beta\nmember n3=10.0.0.3:7440 gamma",
                    String.join("\n", facts));
        }
    }

    private void facts(String host, String... facts) throws IOException {
        String address = "10.0.0." + (HOSTS.indexOf(host) + 1);
        Files.write(
                folder.resolve(host),
                Stream.concat(Stream.of("clock 1000", "address " + address, "addresses " + address), Stream.of(facts))
                        .toList());
    }

    private List<String> calls(String part) throws IOException {
        return Files.readAllLines(folder.resolve("calls")).stream()
                .filter(call -> call.contains(part))
                .toList();
    }

    private String ends(int code, String arguments) throws IOException, InterruptedException {
        Result result = Script.run(
                folder,
                variables,
                Stream.concat(Stream.of(script.toString()), Stream.of(arguments.split(" ", -1)))
                        .toArray(String[]::new));
        assertThat(result.code()).as(arguments + "\n" + result.text()).isEqualTo(code);
        return result.text();
    }
}
