// SPDX-License-Identifier: Apache-2.0
package dev.muster.hosts.local;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.muster.hosts.wire.BoundedLineReader;
import dev.muster.support.FreePorts;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What the program does on a host, with all files below a directory. Other programs only record their calls. */
@EnabledOnOs(OS.LINUX)
final class LocalHostTest {
    private static final Path DEPLOY = Path.of("../../deploy/src");
    private static final String SETTINGS = "etc/muster/muster.yaml";
    private static final String MANIFEST = "etc/muster/keeper/registry-node.yaml";
    private static final String VARIABLES = "etc/muster/environment";
    private static final String UNIT = "etc/systemd/system/muster-keeper.service";
    private static final String PACKAGE = "usr/lib/systemd/system/muster-keeper.service";
    private static final String NODE = "node: n1\npeers:\n  - n1=alpha:7440  # alpha\n";
    private static final String FIRST_MANIFEST = """
            kind: technical
            argv: [/opt/muster/bin/muster, server, --config, /etc/muster/muster.yaml]
            ready: {tcp: "127.0.0.1:7440"}
            """;

    @TempDir
    private Path root;

    private Process node;
    /** Waits for no condition. */
    private ConditionPoller waiting = (limit, condition) -> condition.holds();

    @FunctionalInterface
    private interface Work {
        void on(LocalHost host) throws IOException;
    }

    @BeforeEach
    void install() throws IOException {
        for (String file : List.of("conf/keeper/registry-node.yaml.example", "systemd/muster-keeper.service")) {
            write("opt/muster-9/" + file, Files.readString(DEPLOY.resolve("main/dist/" + file)));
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
        program("bin/chown", "");
        // All users and groups are those of the test.
        program("bin/getent", "echo \"$2:x:$(if [ $1 = group ]; then id -g; else id -u; fi):0::/home:\"");
        program("bin/runuser", "shift 3; exec \"$@\"");
        program(
                "opt/muster-9/bin/muster",
                "echo \"muster $* [$MUSTER_CACERT $MUSTER_CERT $MUSTER_KEY]\" >>\"$ROOT/calls\"; cat \"$ROOT/answer\" 2>/dev/null; true");
        program("bin/systemctl", """
                echo "systemctl $*" >>"$ROOT/calls"
                case $* in
                  cat\\ muster-server) test ! -e "$ROOT/no-server-unit" ;;
                  *is-active\\ muster-server | *is-enabled\\ muster-server) test -e "$ROOT/server-unit" ;;
                  disable*--now\\ muster-server) kill "$(cat "$ROOT/server-unit")" && rm "$ROOT/server-unit" ;;
                esac""");
        try (Stream<Path> files = Files.walk(root.resolve("opt/muster-9"))) {
            for (Path file : files.toList()) {
                OwnedFiles.setMode(file, 0755);
            }
        }
    }

    @AfterEach
    void endNode() {
        if (node != null) {
            node.destroyForcibly().onExit().join();
        }
    }

    @Test
    void editedFilesStay() throws Exception {
        configureWithAndWithoutSystemd();
        Map<String, String> edits = Map.of(
                MANIFEST,
                "environment: {MUSTER_HEAP: 1g}\n",
                UNIT,
                "Alias=registry.service\n",
                "etc/muster/start-keeper",
                "# edited\n",
                "etc/profile.d/muster.sh",
                "export MUSTER_HEAP=1g\n");
        for (Map.Entry<String, String> edit : edits.entrySet()) {
            Path file = root.resolve(edit.getKey());
            String edited = Files.readString(file) + edit.getValue();
            Files.writeString(file, edited);

            configureWithAndWithoutSystemd();

            assertThat(file).hasContent(edited);
        }
        assertThat(configure(7440)).anyMatch(line -> line.contains("muster-keeper.service was edited and stays"));
        write(PACKAGE, "");
        configure(7440);
        assertThat(root.resolve(UNIT)).exists();
    }

    private void configureWithAndWithoutSystemd() throws IOException {
        configure(7440);
        Files.delete(root.resolve("run/systemd/system"));
        configure(7440);
        Files.createDirectory(root.resolve("run/systemd/system"));
    }

    @Test
    void manifestOfTheFirstReleaseGetsTheProbeAndTheLimitsAndKeepsItsEdits() throws Exception {
        write(MANIFEST, FIRST_MANIFEST + "environment:\n  MUSTER_HEAP: 1g\nstart: 5m");

        configure(7440);

        assertThat(Files.readAllLines(root.resolve(MANIFEST)))
                .containsSubsequence("ready: {tcp: \"*:7440\"}", "environment:", "  MUSTER_HEAP: 1g", "start: 5m")
                .contains("restart: {most: 5s, budget: 60, window: 10m}")
                .doesNotContain("start: 24h");
        assertThat(configure(7440)).isEmpty();

        write(MANIFEST, FIRST_MANIFEST.replace("/opt/muster/", "/srv/muster/"));
        assertThat(configure(9440)).anyMatch(line -> line.contains("registry-node.yaml does not run "));
        assertThat(root.resolve(MANIFEST)).content().contains("*:9440", "start: 24h", "/srv/muster/");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void hostForServicesGetsTheReleaseAndTheManifestOfItsNewNode(boolean wasInterrupted) throws Exception {
        Files.delete(root.resolve("opt/muster"));
        write("opt/muster/lib/registry-server-8.jar", "");
        write("etc/muster/keeper/standby.yaml", "argv: [/bin/a]\n");
        write(VARIABLES, "MUSTER_ENDPOINTS=first:7440\nMUSTER_KEEPER_HEAP=64m\n");
        write("no-server-unit", "");
        if (!wasInterrupted) {
            Files.delete(root.resolve(SETTINGS));
        }

        configure(7440);

        assertThat(root.resolve(MANIFEST)).content().contains("server, --config");
        assertThat(Files.readSymbolicLink(root.resolve("opt/muster"))).hasToString("muster-9");
        assertThat(Files.readAllLines(root.resolve(VARIABLES)))
                .contains("MUSTER_KEEPER_HEAP=64m")
                .noneMatch(line -> line.startsWith("MUSTER_ENDPOINTS"));
    }

    @Test
    void endpointsOfBothSitesStay() throws Exception {
        write(VARIABLES, "MUSTER_ENDPOINTS=first:7440,alpha:7440\n");

        run(host -> host.variables().usePeers(plan(7440).members()));

        assertThat(root.resolve(VARIABLES)).hasContent("MUSTER_ENDPOINTS=first:7440,alpha:7440");
    }

    @Test
    void hostWithANodeKeepsItsReleaseAndItsVariables() throws Exception {
        Files.delete(root.resolve("opt/muster"));
        write("opt/muster/lib/registry-server-8.jar", "");
        write(VARIABLES, "MUSTER_ENDPOINTS=alpha:7440\n");

        assertThat(configure(7440)).as("muster-server.service runs it").isEmpty();
        write(MANIFEST, FIRST_MANIFEST);
        write("no-server-unit", "");
        assertThat(configure(7440)).isEmpty();
    }

    @Test
    void unitsThatAReleaseShippedAreReplaced() throws Exception {
        write("opt/muster-8/systemd/muster-keeper.service", "[Unit]\n");
        for (Path shipped : List.of(
                DEPLOY.resolve("test/resources/released/muster-keeper-0.1.0.service"),
                DEPLOY.resolve("test/resources/released/muster-keeper-0.2.0.service"),
                root.resolve("opt/muster-8/systemd/muster-keeper.service"))) {
            Files.writeString(root.resolve(UNIT), Files.readString(shipped));

            configure(7440);

            assertThat(root.resolve(UNIT))
                    .hasSameTextualContentAs(root.resolve("opt/muster/systemd/muster-keeper.service"));
        }
        write(PACKAGE, "");
        configure(7440);
        assertThat(root.resolve(UNIT))
                .as("it would hide the unit of the package")
                .doesNotExist();
    }

    @Test
    void manifestOfTheNodeIsTheOneThatRunsTheServer() throws Exception {
        Work printUnit = host -> host.reply().output(host.nodeFiles().manifest().unit());
        write("etc/muster/keeper/a.yaml", "# As: muster server --config /etc/muster/muster.yaml\nargv: [/bin/a]\n");
        write("etc/muster/keeper/b.yaml", "argv: [/bin/b, server, --config, /etc/muster/muster.yaml]\n");
        write("etc/muster/keeper/c.yaml", "argv: [/opt/muster/bin/muster, server, --config, /etc/test.yaml]\n");
        assertThat(run(printUnit)).containsExactly("registry-node");

        write("etc/muster/keeper/own.yaml", """
                argv:
                - "/opt/muster/bin/muster"
                - server  # the node
                - --config=/etc/muster/muster.yaml
                """);
        assertThat(run(printUnit)).containsExactly("own");

        write(MANIFEST, FIRST_MANIFEST);
        assertThat(run(printUnit)).containsExactly("registry-node");
    }

    @Test
    void nodeWhoseKeeperDoesNotRunIsStopped() throws Exception {
        waiting = ConditionPoller.REAL;
        write(MANIFEST, FIRST_MANIFEST);
        startNode("");

        run(host -> host.node().stop());

        await().until(() -> !node.isAlive());
        assertThat(root.resolve("calls")).content().contains("systemctl disable --quiet --now muster-keeper");
    }

    @Test
    void nodeOfSystemdIsStoppedAndStartedAgain() throws Exception {
        waiting = ConditionPoller.REAL;
        startNode("");
        write("server-unit", Long.toString(node.pid()));

        run(host -> host.node().stop());

        await().until(() -> !node.isAlive());
        assertThat(root.resolve("server-unit")).doesNotExist();
        run(host -> host.node().start());
        assertThat(root.resolve("calls")).content().contains("systemctl enable --quiet --now muster-server");
    }

    @Test
    void nodeThatStillRunsIsAFailure() throws Exception {
        startNode("trap '' TERM; ");

        assertThatThrownBy(() -> run(host -> host.node().stop()))
                .hasMessageContaining("the node still runs as process " + node.pid());
    }

    @Test
    void backupIsRestoredOnlyIntoAnEmptyFolder() throws Exception {
        Work restore = host -> host.nodeData().restore("restore 12 34", InputStream.nullInputStream());
        run(restore);
        write("var/lib/muster/identity", "");
        assertThat(survey()).contains("unfinished restore 12 34");

        run(restore);

        assertThat(Files.readAllLines(root.resolve("calls")))
                .filteredOn(call -> call.startsWith("muster "))
                .singleElement()
                .asString()
                .contains("backup restore");
        run(host -> host.notes().markFinished());
        assertThat(survey()).noneMatch(fact -> fact.startsWith("unfinished"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "tls:\n  mode: require  # all\n  ca: /a.pem\n  cert: /c.pem\n  key: '/k.pem'\nhttp: on\n",
                "tls: {mode: require, ca: /a.pem, cert: \"/c.pem\", key: /k.pem}\n",
                "tls.mode: require\ntls.ca: /a.pem\ntls.cert: /c.pem\ntls.key: /k.pem\n"
            })
    void commandsUseTheCertificateOfANodeWhoseTlsWasSetUpByHand(String tls) throws Exception {
        write(SETTINGS, NODE + tls);

        assertThat(survey()).contains("manual-tls require");
        run(host -> host.cluster().run(PemFiles.NONE, List.of("tour", "await")));

        assertThat(root.resolve("calls")).content().contains("[/a.pem /c.pem /k.pem]");
        write(SETTINGS, NODE + "# ca: /etc/muster/tls/ca.pem\ntls.mode: off\n");
        assertThat(survey()).noneMatch(fact -> fact.matches("(manual-)?tls .*"));
    }

    @Test
    void keyOfTheOperatorIsGoneAfterItsRequest() throws Exception {
        write(SETTINGS, NODE + "tls.ca: /etc/muster/tls/ca.pem\n");
        program(
                "opt/muster-9/bin/muster",
                "ls -ld \"${MUSTER_KEY%/*}\" \"$MUSTER_KEY\" | cut -c 1-10; cat \"$MUSTER_KEY\"; exit 3");
        List<String> output = new ArrayList<>();

        assertThatThrownBy(() ->
                        host(output).cluster().run(new PemFiles(Map.of(PemFiles.KEY, "secret")), List.of("status")))
                .isInstanceOfSatisfying(
                        RequestFailure.class,
                        failure -> assertThat(failure.code()).isEqualTo(3));

        assertThat(output).containsExactly("drwx------", "-rw-------", "secret");
        assertThat(root.resolve("run").toFile().list()).containsExactly("systemd");
    }

    @Test
    void nameAndStandbySiteAreReadInEachFormAndGivenToANewNode() throws Exception {
        for (String form : List.of(
                "cluster: prod  # ours\nstandby: [delta:7440, \"[fd77::1]:7440\"]\n",
                "cluster: 'prod'\r\nstandby:\r\n  - delta:7440\r\n  - '[fd77::1]:7440'\r\n")) {
            write(SETTINGS, NODE + form);

            assertThat(survey())
                    .contains("cluster prod", "standby delta:7440 [fd77::1]:7440", "member n1=alpha:7440 alpha");
        }
        Files.delete(root.resolve(SETTINGS));
        run(host -> host.nodeFiles()
                .configure(new NodeFiles.Plan(
                        "n1", plan(7440).members(), List.of("cluster: prod"), List.of("environment: {A: secret}"))));
        assertThat(survey()).contains("cluster prod", "standby ", "manifest |environment: {A: secret}");
        assertThat(OwnedFiles.modeOf(root.resolve(MANIFEST)))
                .as("other users cannot read the variables")
                .isEqualTo(0640);
    }

    @Test
    void damagedSettingsAreAProblemAndAreNotReplaced() throws Exception {
        write(SETTINGS, NODE + "http: [on\n");

        assertThat(survey()).anyMatch(fact -> fact.matches("problem .*muster.yaml:\\d+: .*"));
        assertThatThrownBy(() -> configure(9440)).hasMessageContaining("muster.yaml:");
        assertThat(root.resolve(SETTINGS)).hasContent(NODE + "http: [on");
    }

    @Test
    void surveyNamesAllMissingProgramsAtOnce() throws Exception {
        assertThat(run(host -> host.survey().all(List.of(), List.of("getent", "no-such-program", "nor-this-one"))))
                .contains(
                        "problem the programs no-such-program, nor-this-one are missing (expected: on the path of root)");
    }

    @ParameterizedTest
    @CsvSource({"web-1, true", "(none), true", "web, false", "db, false"})
    void keeperIsListedOnlyUnderItsWholeName(String hostname, boolean isListed) throws Exception {
        write("answer", "web-1\tup\tdb\nhost\tup\n");
        write("proc/sys/kernel/hostname", hostname + "\n");

        assertThat(host(new ArrayList<>()).keeper().isListed()).isEqualTo(isListed);
    }

    @Test
    void dataFolderThatCannotBeReadIsNotEmpty() throws Exception {
        assertThat(survey()).noneMatch(fact -> fact.startsWith("data "));

        Files.delete(root.resolve("var/lib/muster"));
        Files.createSymbolicLink(root.resolve("var/lib/muster"), Path.of("missing-disk"));

        assertThat(survey()).anyMatch(fact -> fact.startsWith("data "));
    }

    @Test
    void fileThatOnlyServicesCouldReachStaysTheirsWhenItsDirectoryBecomesPublic() throws Exception {
        write("etc/muster/tls/orders.pem", "");
        OwnedFiles.setMode(root.resolve("etc/muster/tls/orders.pem"), 0604);
        OwnedFiles.setMode(root.resolve("etc/muster/tls"), 0750);

        run(host -> host.certificates().restrictToServices());

        assertThat(OwnedFiles.modeOf(root.resolve("etc/muster/tls/orders.pem"))).isEqualTo(0640);
    }

    @ParameterizedTest
    @CsvSource({
        "fd77:0:0:0:0:0:0:1, fd77::1",
        "1:0:0:10:0:0:0:0, 1:0:0:10::",
        "0:0:1:0:0:1:0:1, ::1:0:0:1:0:1",
        "1:0:2:3:4:5:6:7, 1:0:2:3:4:5:6:7",
        "10.0.0.1, 10.0.0.1"
    })
    void addressHasTheFormThatSshReports(String address, String text) throws Exception {
        assertThat(Network.text(InetAddress.getByName(address))).isEqualTo(text);
    }

    /** Starts a process with the arguments by which the node is recognized. */
    private void startNode(String first) throws IOException {
        String settings = root.resolve(SETTINGS).toString();
        Path java = Files.copy(Path.of("/bin/bash"), root.resolve("java"), StandardCopyOption.REPLACE_EXISTING);
        node = new ProcessBuilder(java.toString(), "-c", first + "echo runs; read", "dev.muster.server.Main", settings)
                .start();
        assertThat(node.inputReader().readLine()).isEqualTo("runs");
    }

    @Test
    void portsOfANodeThatHasJustStartedAreNoObstacle() throws IOException {
        try (ServerSocket client = new ServerSocket(FreePorts.forNodes(1), 1, InetAddress.getLoopbackAddress());
                ServerSocket raft = new ServerSocket(client.getLocalPort() + 1, 1, client.getInetAddress());
                HeldResources held = new HeldResources()) {
            List<String> endpoints = List.of("127.0.0.1:" + client.getLocalPort(), "127.0.0.1:" + raft.getLocalPort());
            write(SETTINGS, NODE.replace("alpha:7440", endpoints.get(0)));
            assertThatThrownBy(() -> run(host -> held.listen(host, endpoints))).hasMessageContaining("cannot listen");

            startNode("");

            assertThat(run(host -> held.listen(host, endpoints))).isEmpty();
        }
    }

    @Test
    void editedFileKeepsItsModeAndItsBytes() throws IOException {
        byte[] password = {'A', '=', (byte) 0xe4, (byte) 0xc3, (byte) 0xa4, '\n'};
        OwnedFiles.setMode(Files.write(root.resolve(VARIABLES), password), 0640);

        run(host -> host.variables().useEndpoints("alpha:7440"));

        assertThat(Files.readAllBytes(root.resolve(VARIABLES)))
                .startsWith(password)
                .hasSizeGreaterThan(password.length);
        assertThat(OwnedFiles.modeOf(root.resolve(VARIABLES))).isEqualTo(0640);
    }

    @Test
    void onlyItsOwnSocketShowsThatTheKeeperRuns() throws IOException {
        Path socket = root.resolve("var/lib/muster-keeper/control");
        Path forged = Path.of(root + "/x " + socket);
        Files.createDirectories(forged.getParent());
        try (ServerSocketChannel other = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
                ServerSocketChannel keeper = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
            // A longer path does not fit into the address of a socket.
            other.bind(forged.toString().length() < 100 ? UnixDomainSocketAddress.of(forged) : null);
            assertThat(survey()).doesNotContain("keeper runs");

            keeper.bind(UnixDomainSocketAddress.of(socket));
            assertThat(survey()).contains("keeper runs");
        }
        assertThat(survey()).doesNotContain("keeper runs");
    }

    @Test
    void wrappedBackupsAreFoundAndAnOverlongValueBecomesNoFurtherFact() throws IOException {
        write(
                "etc/muster/keeper/a.yaml",
                "argv: [flock, /var/backups/muster, sh, -c, \"'/x/muster' backup run /b\"]\n");
        write("etc/muster/keeper/b.yaml", "argv: [/x/muster, backup, run, " + "a".repeat(70_000) + "]\n");

        assertThat(survey())
                .contains("backups /b")
                .allMatch(BoundedLineReader::fits)
                .anyMatch(line -> line.contains("overlong"));
    }

    @Test
    void admissionOfTheKeepersFailsInAClusterWithoutRoles() throws IOException {
        program("opt/muster-9/bin/muster", """
                case $1 in
                  status) echo '{"featureLevel": 1}' ;;
                  tour) echo 'run muster upgrade finish' >&2; exit 4 ;;
                esac""");
        List<String> lines = new ArrayList<>();

        assertThatThrownBy(() -> host(lines).cluster().admitKeepers(PemFiles.NONE, "alpha:7440"))
                .isInstanceOf(RequestFailure.class);
        assertThat(lines).containsExactly("error: run muster upgrade finish");
    }

    /** Writes a file in which the paths of a host lead to the folder. */
    private void write(String file, String text) throws IOException {
        Files.createDirectories(root.resolve(file).getParent());
        Files.writeString(root.resolve(file), text.replaceAll("/(etc|opt|run|usr/lib|var/lib)\\b", root + "$0"));
    }

    private void program(String file, String commands) throws IOException {
        write(file, "#!/bin/sh\n" + commands + "\n");
        OwnedFiles.setMode(root.resolve(file), 0755);
    }

    private static NodeFiles.Plan plan(int port) {
        return new NodeFiles.Plan("n1", List.of(new PeerLine("n1", "alpha:" + port, "alpha")), List.of(), List.of());
    }

    private List<String> configure(int port) throws IOException {
        return run(host -> host.nodeFiles().configure(plan(port)));
    }

    private List<String> survey() throws IOException {
        return run(host -> host.survey().all(List.of(), List.of()));
    }

    /** Returns the lines of the answer. */
    private List<String> run(Work work) throws IOException {
        List<String> lines = new ArrayList<>();
        work.on(host(lines));
        return lines;
    }

    private LocalHost host(List<String> lines) {
        Map<String, String> variables =
                Map.of("ROOT", root.toString(), "PATH", root.resolve("bin") + ":" + System.getenv("PATH"));
        return new LocalHost(new HostSystem(root, variables, waiting), "muster-9", new Reply() {
            @Override
            public void output(String line) {
                lines.add(line);
            }

            @Override
            public void error(String line) {
                lines.add("error: " + line);
            }
        });
    }
}
