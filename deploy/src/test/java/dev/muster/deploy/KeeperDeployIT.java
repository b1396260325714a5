// SPDX-License-Identifier: Apache-2.0
package dev.muster.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.muster.support.Child;
import dev.muster.support.Child.Result;
import dev.muster.support.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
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

/** Deployments and a shutdown with the commands of the distribution. */
@EnabledOnOs(OS.LINUX)
@Tag("nightly")
@Timeout(360)
final class KeeperDeployIT {
    private static final Path BIN = Rack.DISTRIBUTION.resolve("bin");
    private static final String SECRET = "s3cret w#rd";

    /** It is ready while a file has the name of its port. */
    private static final String PROGRAM = """
            echo "version $1 has the password $PASSWORD"
            test "$1" != bad || exit 7
            trap 'rm "ready/$2"; echo "stop $1" >>diary; sleep "${LINGER:-0}"; exit' TERM
            echo "start $1" >>diary
            echo "$1" >"ready/$2"
            while :; do sleep 0.2; done
            """;

    @TempDir
    private Path folder;

    private final List<Child> processes = new ArrayList<>();
    private String endpoints = "none";
    private int interruptions;

    @BeforeEach
    void install() throws Exception {
        run(0, "mkdir -m 0700 manifests ready");
        write("program", PROGRAM);
        write("secrets.env", "export PASSWORD='" + SECRET + "' # of the database\n");
    }

    @AfterEach
    void end() throws InterruptedException {
        for (Child process : processes) {
            process.close();
        }
    }

    @Test
    void exitCodesTellTheOutcomeAndNoOutputHasTheSecret() throws Exception {
        define("v1", "");
        startKeeper("", "app");
        start("follow.log", "muster keeper logs app --follow");
        awaitText("follow.log", "version v1");
        assertThat(run(0, "muster keeper apply --dry-run")).contains("nothing to change");

        define("v2", "");
        assertThat(run(10, "muster keeper apply --dry-run")).contains("replace app", "v1", "v2");
        Path invalid = write("manifests/other.yaml", "argw: [/bin/true]");
        assertThat(run(3, "muster keeper apply")).contains("argw", "nothing was changed");
        Files.delete(invalid);
        assertThat(diary()).containsExactly("start v1");
        run(0, "muster keeper apply");

        define("bad", "");
        assertThat(run(1, "muster keeper replace app"))
                .contains("| version bad has the password <hidden>", "exit 7", "serves on");
        assertThat(diary()).containsExactly("start v1", "start v2", "stop v1");
        assertThat(run(0, "muster keeper incidents")).contains("DEPLOYMENT_SUCCEEDED", "DEPLOYMENT_FAILED");
        awaitText("follow.log", "version bad");
        assertThat(Files.readAllLines(folder.resolve("follow.log")))
                .filteredOn(line -> line.contains("password"))
                .containsExactly(
                        "version v1 has the password <hidden>",
                        "version v2 has the password <hidden>",
                        "version bad has the password <hidden>");
        assertThat(folder.resolve("keeper.log")).content().doesNotContain(SECRET);
    }

    @Test
    void restartGoesThroughTheCopiesInTurn() throws Exception {
        define("copy${copy}", "copies: 2");
        startKeeper("", "app-1");
        control().awaitPhase("app-2", "ready");

        run(0, "muster keeper restart app");

        assertThat(diary()).hasSize(6).endsWith("stop copy1", "start copy1", "stop copy2", "start copy2");
    }

    @Test
    void deploymentRunsUnderALockAndOutlastsItsCommand() throws Exception {
        endpoints = "127.0.0.1:" + FreePorts.forNodes(1);
        start(
                "node.log",
                "env -u MUSTER_ENDPOINTS -u MUSTER_KEEPER_DATA muster server --node=n1 --data=n1 --peers=n1="
                        + endpoints);
        run(0, "muster tour await --seconds 120 --members n1 --endpoints " + endpoints);
        define("v1", "");
        startKeeper("", "app");

        define("v2", "");
        run(0, Manual.commands("keeper-deploy.md", "Many hosts").get(0));
        assertRuns("v2");

        String slow = "environment: {LINGER: 1}\nbefore: [/bin/sleep, 1]\n";
        List<String> common = List.of(
                "running the command before",
                "for the new process",
                "draining the old process",
                "stopping the old process");
        for (String step : common) {
            interrupt(slow, step);
        }
        interrupt(slow, "switching the list");
        for (String step : common) {
            interrupt(slow + "overlap: false", step);
        }
        interrupt(slow + "overlap: false", "announcing the drain");
        interrupt(slow + "overlap: false", "checking that the new process");
    }

    @Test
    void firstProcessOfAContainerStopsItsUnitsInOrder() throws Exception {
        assumeTrue("root".equals(System.getProperty("user.name")), "only root can create a process namespace");
        write("manifests/db.yaml", manifest("db"));
        define("v1", "after: [db]");

        for (int life = 1; life <= 2; life++) {
            Child container = startKeeper("unshare --pid --fork --mount-proc --kill-child", "app");
            container.process().children().forEach(ProcessHandle::destroy);

            assertThat(container.awaitExit().code()).isIn(0, 143);
            assertThat(diary()).hasSize(4 * life).endsWith("start db", "start v1", "stop v1", "stop db");
        }
    }

    /** Ends the command at this step, with SIGINT and SIGKILL in turn. */
    private void interrupt(String further, String step) throws Exception {
        String version = "interrupted" + ++interruptions;
        String signal = interruptions % 2 == 0 ? "KILL" : "INT";
        define(version, further);
        // A test that a shell has started in the background inherits an ignored SIGINT.
        Child command = start(version + ".log", "env --default-signal=INT muster keeper apply");
        awaitText(version + ".log", step);
        run(0, "kill -" + signal + " " + command.pid());
        assertThat(command.awaitExit().code()).as(step).isNotZero();
        if (signal.equals("INT")) {
            awaitText(version + ".log", "the keeper continues the deployment");
        }

        assertThat(run(0, "muster keeper apply")).contains("nothing to change");
        assertRuns(version);
    }

    private void assertRuns(String version) throws Exception {
        assertThat(run(0, "cat ready/*")).isEqualTo(version + "\n");
        assertThat(run(0, "muster services get app -w simple"))
                .hasLineCount(1)
                .contains(version, ":" + run(0, "ls ready").strip());
    }

    private void define(String version, String further) throws IOException {
        write("manifests/app.yaml", manifest(version) + further);
    }

    private String manifest(String version) {
        return """
                argv: [/bin/sh, program, '%2$s', '${port.http}']
                folder: '%1$s'
                environment-file: '%1$s/secrets.env'
                register: {service: app, version: '%2$s', endpoints: {http: {host: 127.0.0.1, port: auto}}}
                ready: {exec: [/usr/bin/test, -e, 'ready/${port.http}'], timeout: 5s}
                """.formatted(folder, version);
    }

    private Child startKeeper(String prefix, String awaitedUnit) throws IOException {
        Child keeper = start(
                "keeper.log",
                prefix + " muster keeper run --manifests manifests --data \"$MUSTER_KEEPER_DATA\" --endpoints "
                        + endpoints);
        control().awaitPhase(awaitedUnit, "ready");
        return keeper;
    }

    private KeeperControl control() {
        return new KeeperControl(folder.resolve("data"));
    }

    private List<String> diary() throws IOException {
        return Files.readAllLines(folder.resolve("diary"));
    }

    private void awaitText(String file, String text) {
        await().untilAsserted(() -> assertThat(folder.resolve(file)).content().contains(text));
    }

    private Path write(String file, String text) throws IOException {
        return Files.setPosixFilePermissions(
                Files.writeString(folder.resolve(file), text), PosixFilePermissions.fromString("rw-------"));
    }

    private Child start(String log, String command) throws IOException {
        Files.deleteIfExists(folder.resolve(log));
        Child process = Child.of("sh", "-c", "exec " + command)
                .in(folder)
                .with(variables())
                .start(folder.resolve(log));
        processes.add(process);
        return process;
    }

    private String run(int expectedCode, String command) throws IOException, InterruptedException {
        Result result = Script.run(folder, variables(), "sh", "-c", command);
        assertThat(result.code()).as("%s: %s", command, result.text()).isEqualTo(expectedCode);
        assertThat(result.text()).doesNotContain(SECRET);
        return result.text();
    }

    private Map<String, String> variables() {
        return Map.of(
                "PATH",
                BIN + ":" + System.getenv("PATH"),
                "MUSTER_KEEPER_DATA",
                folder.resolve("data").toString(),
                "MUSTER_ENDPOINTS",
                endpoints);
    }
}
