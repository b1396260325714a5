// SPDX-License-Identifier: Apache-2.0
package dev.muster.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.muster.support.Child.Result;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** The functions that hosts.sh runs on a host, with all paths below a folder. Programs only record their calls. */
@EnabledOnOs(OS.LINUX)
@Tag("integration")
final class HostFunctionsIT {
    private static final Path SHIPPED = Path.of("src/main/dist");
    private static final String SETTINGS = "etc/muster/muster.yaml";
    private static final String MANIFEST = "etc/muster/keeper/registry-node.yaml";
    private static final String UNIT = "etc/systemd/system/muster-keeper.service";
    private static final String NODE = "node: n1\npeers:\n  - n1=alpha:7440  # alpha\n";
    private static final String CONFIGURE = "configure n1 'n1=alpha:7440 alpha'";
    private static final String FIRST_MANIFEST = """
            kind: technical
            argv: [/opt/muster/bin/muster, server, --config, /etc/muster/muster.yaml]
            ready: {tcp: "127.0.0.1:7440"}
            """;

    @TempDir
    private Path root;

    private Process node;

    @BeforeEach
    void install() throws IOException {
        StringBuilder functions = new StringBuilder("release=muster-9\n");
        for (String file : List.of(
                "pem.sh",
                "on-host-facts.sh",
                "on-host-releases.sh",
                "on-host-services.sh",
                "on-host-settings.sh",
                "on-host-users.sh",
                "on-host.sh")) {
            functions.append(Files.readString(Path.of("hosts", file)));
        }
        write("functions.sh", functions.toString());
        for (String file : List.of("conf/keeper/registry-node.yaml.example", "systemd/muster-keeper.service")) {
            write("opt/muster-9/" + file, Files.readString(SHIPPED.resolve(file)));
        }
        write("opt/muster-9/lib/registry-server-9.jar", "");
        Files.createSymbolicLink(root.resolve("opt/muster"), Path.of("muster-9"));
        for (String folder : List.of(
                "etc/muster/keeper",
                "etc/profile.d",
                "etc/systemd/system",
                "run/systemd/system",
                "var/lib/muster",
                "var/lib/muster-keeper")) {
            Files.createDirectories(root.resolve(folder));
        }
        write(SETTINGS, NODE);
        Script.write(root.resolve("bin/chown"), "#!/bin/sh\n");
        Script.write(
                root.resolve("bin/runuser"),
                "#!/bin/sh\nshift 4\necho \"muster $* [$MUSTER_CACERT $MUSTER_CERT $MUSTER_KEY]\" >>\"$ROOT/calls\"\n");
        Script.write(root.resolve("bin/systemctl"), """
                #!/bin/sh
                echo "systemctl $*" >>"$ROOT/calls"
                case $* in
                  *is-active\\ muster-server | *is-enabled\\ muster-server) test -e "$ROOT/server-unit" ;;
                  disable*--now\\ muster-server) kill "$(cat "$ROOT/server-unit")" && rm "$ROOT/server-unit" ;;
                esac
                """);
    }

    @AfterEach
    void endNode() {
        if (node != null) {
            node.destroyForcibly().onExit().join();
        }
    }

    @Test
    void editedFilesStay() throws Exception {
        succeeds(CONFIGURE);
        succeeds("has_systemd() { false; }; " + CONFIGURE);
        for (Map.Entry<String, String> edit : Map.of(
                        MANIFEST,
                        "environment: {MUSTER_HEAP: 1g}\n",
                        UNIT,
                        "Alias=registry.service\n",
                        "etc/muster/start-keeper",
                        "# edited\n",
                        "etc/profile.d/muster.sh",
                        "export MUSTER_HEAP=1g\n")
                .entrySet()) {
            Path file = root.resolve(edit.getKey());
            String edited = Files.readString(file) + edit.getValue();
            Files.writeString(file, edited);

            succeeds(CONFIGURE);
            succeeds("has_systemd() { false; }; " + CONFIGURE);

            assertThat(file).hasContent(edited);
        }
        assertThat(succeeds(CONFIGURE)).contains("muster-keeper.service was edited and stays");
        succeeds("packaged=yes; " + CONFIGURE);
        assertThat(root.resolve(UNIT)).exists();
    }

    @Test
    void manifestOfTheFirstReleaseGetsTheProbeAndTheLimitsAndKeepsItsEdits() throws Exception {
        write(MANIFEST, FIRST_MANIFEST + "environment:\n  MUSTER_HEAP: 1g\nstart: 5m");

        succeeds(CONFIGURE);

        assertThat(Files.readAllLines(root.resolve(MANIFEST)))
                .containsSubsequence("ready: {tcp: \"*:7440\"}", "environment:", "  MUSTER_HEAP: 1g", "start: 5m")
                .contains("restart: {most: 5s, budget: 60, window: 10m}")
                .doesNotContain("start: 24h");
        assertThat(succeeds(CONFIGURE)).isEmpty();

        write(MANIFEST, FIRST_MANIFEST.replace("/opt/muster/", "/srv/muster/"));
        assertThat(succeeds("configure n1 'n1=alpha:9440 alpha'")).contains("registry-node.yaml does not run ");
        assertThat(root.resolve(MANIFEST)).content().contains("*:9440", "start: 24h", "/srv/muster/");
    }

    @Test
    void hostForServicesGetsTheReleaseAndTheManifestOfItsNewNode() throws Exception {
        for (boolean interrupted : new boolean[] {false, true}) {
            succeeds("rm -rf $home $manifest");
            write("opt/muster/lib/registry-server-8.jar", "");
            write("etc/muster/keeper/standby.yaml", "argv: [/bin/a]\n");
            write("etc/muster/environment", "MUSTER_ENDPOINTS=first:7440\nMUSTER_KEEPER_HEAP=64m\n");
            write(SETTINGS, NODE);
            if (!interrupted) {
                Files.delete(root.resolve(SETTINGS));
            }

            succeeds("has_server_unit() { false; }; " + CONFIGURE);

            assertThat(root.resolve(MANIFEST)).content().contains("server, --config");
            assertThat(Files.readSymbolicLink(root.resolve("opt/muster"))).hasToString("muster-9");
            assertThat(Files.readAllLines(root.resolve("etc/muster/environment")))
                    .contains("MUSTER_KEEPER_HEAP=64m")
                    .noneMatch(line -> line.startsWith("MUSTER_ENDPOINTS"));
        }
    }

    @Test
    void endpointsOfBothSitesStay() throws Exception {
        write("etc/muster/environment", "MUSTER_ENDPOINTS=first:7440,alpha:7440\n");

        succeeds("use_peers 'n1=alpha:7440 alpha'");

        assertThat(root.resolve("etc/muster/environment")).hasContent("MUSTER_ENDPOINTS=first:7440,alpha:7440");
    }

    @Test
    void hostWithANodeKeepsItsReleaseAndItsVariables() throws Exception {
        succeeds("rm $home");
        write("opt/muster/lib/registry-server-8.jar", "");
        write("etc/muster/environment", "MUSTER_ENDPOINTS=alpha:7440\n");

        assertThat(succeeds(CONFIGURE)).as("muster-server.service runs it").isEmpty();
        write(MANIFEST, FIRST_MANIFEST);
        assertThat(succeeds("has_server_unit() { false; }; " + CONFIGURE)).isEmpty();
    }

    @Test
    void unitsThatAReleaseShippedAreReplaced() throws Exception {
        write("opt/muster-8/systemd/muster-keeper.service", "[Unit]\n");
        for (Path shipped : List.of(
                Path.of("src/test/resources/released/muster-keeper-0.1.0.service"),
                Path.of("src/test/resources/released/muster-keeper-0.2.0.service"),
                root.resolve("opt/muster-8/systemd/muster-keeper.service"))) {
            Files.writeString(root.resolve(UNIT), Files.readString(shipped));

            succeeds(CONFIGURE);

            assertThat(root.resolve(UNIT))
                    .hasSameTextualContentAs(root.resolve("opt/muster/systemd/muster-keeper.service"));
        }
        succeeds("packaged=yes; " + CONFIGURE);
        assertThat(root.resolve(UNIT))
                .as("it would hide the unit of the package")
                .doesNotExist();
    }

    @Test
    void manifestOfTheNodeIsTheOneThatRunsTheServer() throws Exception {
        write("etc/muster/keeper/a.yaml", "# As: muster server --config /etc/muster/muster.yaml\nargv: [/bin/a]\n");
        write("etc/muster/keeper/b.yaml", "argv: [/bin/b, server, --config, /etc/muster/muster.yaml]\n");
        write("etc/muster/keeper/c.yaml", "argv: [/opt/muster/bin/muster, server, --config, /etc/test.yaml]\n");
        assertThat(succeeds("echo $unit")).isEqualTo("registry-node\n");

        write("etc/muster/keeper/own.yaml", """
                argv:
                - "/opt/muster/bin/muster"
                - server  # the node
                - --config=/etc/muster/muster.yaml
                """);
        assertThat(succeeds("echo $unit")).isEqualTo("own\n");

        write(MANIFEST, FIRST_MANIFEST);
        assertThat(succeeds("echo $unit")).isEqualTo("registry-node\n");
    }

    @Test
    void nodeWhoseKeeperDoesNotRunIsStopped() throws Exception {
        write(MANIFEST, FIRST_MANIFEST);
        startNode("");

        succeeds("stop");

        await().until(() -> !node.isAlive());
        assertThat(root.resolve("calls")).content().contains("systemctl disable --quiet --now muster-keeper");
    }

    @Test
    void nodeOfSystemdIsStoppedAndStartedAgain() throws Exception {
        startNode("");
        write("server-unit", Long.toString(node.pid()));

        succeeds("stop");

        await().until(() -> !node.isAlive());
        assertThat(root.resolve("server-unit")).doesNotExist();
        succeeds("start");
        assertThat(root.resolve("calls")).content().contains("systemctl enable --quiet --now muster-server");
    }

    @Test
    void nodeThatStillRunsIsAFailure() throws Exception {
        startNode("trap '' TERM; ");

        Result stopped = run("await() { \"${@:2}\"; }; stop");

        assertThat(stopped.code()).isNotZero();
        assertThat(stopped.text()).contains("the node still runs as process " + node.pid());
    }

    @Test
    void backupIsRestoredOnlyIntoAnEmptyFolder() throws Exception {
        succeeds("restore_backup 'restore 12 34'");
        write("var/lib/muster/identity", "");
        assertThat(succeeds("survey").lines()).contains("unfinished restore 12 34");

        succeeds("restore_backup 'restore 12 34'");

        assertThat(Files.readAllLines(root.resolve("calls")))
                .singleElement()
                .asString()
                .contains("backup restore");
        assertThat(succeeds("mark_finished; survey")).doesNotContain("unfinished");
    }

    @Test
    void commandsUseTheCertificateOfANodeWhoseTlsWasSetUpByHand() throws Exception {
        for (String tls : List.of(
                "tls:\n  mode: require  # all\n  ca: /a.pem\n  cert: /c.pem\n  key: '/k.pem'\nhttp: on\n",
                "tls: {mode: require, ca: /a.pem, cert: \"/c.pem\", key: /k.pem}\n",
                "tls.mode: require\ntls.ca: /a.pem\ntls.cert: /c.pem\ntls.key: /k.pem\n")) {
            write(SETTINGS, NODE + tls);
            write("calls", "");

            assertThat(succeeds("survey").lines()).contains("manual-tls require");
            succeeds("observe 1 alpha:7440 n1 await");

            assertThat(root.resolve("calls")).content().contains("[/a.pem /c.pem /k.pem]");
        }
        write(SETTINGS, NODE + "# ca: /etc/muster/tls/ca.pem\ntls.mode: off\n");
        assertThat(succeeds("survey").lines()).noneMatch(fact -> fact.matches("(manual-)?tls .*"));
    }

    @Test
    void nameAndStandbySiteAreReadInEachFormAndGivenToANewNode() throws Exception {
        for (String form : List.of(
                "cluster: prod  # ours\nstandby: [delta:7440, \"[fd77::1]:7440\"]\n",
                "cluster: 'prod'\r\nstandby:\r\n  - delta:7440\r\n  - '[fd77::1]:7440'\r\n")) {
            write(SETTINGS, NODE + form);

            assertThat(succeeds("survey").lines()).contains("cluster prod", "standby delta:7440 [fd77::1]:7440");
        }
        Files.delete(root.resolve(SETTINGS));
        succeeds("further_settings='cluster: prod'; " + CONFIGURE);
        assertThat(succeeds("survey").lines()).contains("cluster prod", "standby ");
    }

    @Test
    void keeperIsListedOnlyUnderItsWholeName() throws Exception {
        String listed = "keeper_command() { :; }; as_keeper() { printf 'web-1\\tup\\tdb\\nhost\\tup\\n'; };"
                + " host_name() { echo '%s'; }; is_keeper_listed";

        succeeds(listed.replace("%s", "web-1"));
        succeeds(listed.replace("%s", "(none)"));
        assertThat(run(listed.replace("%s", "web")).code()).isOne();
        assertThat(run(listed.replace("%s", "db")).code()).isOne();
    }

    @Test
    void dataFolderThatCannotBeReadIsNotEmpty() throws Exception {
        assertThat(succeeds("survey")).doesNotContain("data ");

        Script.write(root.resolve("bin/ls"), "#!/bin/sh\necho 'Input/output error' >&2\nexit 2\n");

        assertThat(succeeds("survey")).contains("data ");
    }

    @Test
    void wayBackRestartsNothingWhereAPackageIsInstalled() throws Exception {
        write("back.sh", Manual.commands("upgrade.md", "Roll back").get(0));
        Script.write(root.resolve("opt/muster-9/bin/muster"), "#!/bin/sh\n");
        succeeds("rm $home; cp -r $programs $home; cp -r $programs $home-0.3.0");

        Result back = run("bash \"$ROOT/back.sh\"");

        assertThat(back.code()).as(back.text()).isNotZero();
        assertThat(root.resolve("calls")).doesNotExist();
    }

    /** Starts a process with the arguments by which hosts.sh recognizes the node. */
    private void startNode(String first) throws IOException {
        String settings = root.resolve(SETTINGS).toString();
        node = new ProcessBuilder("bash", "-c", first + "echo runs; read", "dev.muster.server.Main", settings).start();
        assertThat(node.inputReader().readLine()).isEqualTo("runs");
    }

    /** Writes a file in which the paths of a host lead to the folder. */
    private void write(String file, String text) throws IOException {
        Files.createDirectories(root.resolve(file).getParent());
        Files.writeString(root.resolve(file), text.replaceAll("/(etc|opt|run|usr/lib|var/lib)\\b", root + "$0"));
    }

    private String succeeds(String commands) throws IOException, InterruptedException {
        Result result = run(commands);
        assertThat(result.code()).as(result.text()).isZero();
        return result.text();
    }

    private Result run(String commands) throws IOException, InterruptedException {
        Map<String, String> variables =
                Map.of("ROOT", root.toString(), "PATH", root.resolve("bin") + ":" + System.getenv("PATH"));
        return Script.run(root, variables, "bash", "-c", "source \"$ROOT/functions.sh\"; " + commands);
    }
}
