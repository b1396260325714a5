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
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** A keeper of the distribution, and the commands of the distribution that talk to it. */
@DisabledOnOs(OS.WINDOWS)
@Timeout(360)
final class KeeperIT {
    private static final Duration SOON = Duration.ofMinutes(2);
    private static final String LAUNCHER = Path.of(System.getProperty("muster.distribution"))
            .resolve("bin/muster")
            .toAbsolutePath()
            .toString();

    @TempDir
    private Path folder;

    private final List<String> units = new ArrayList<>();
    private @Nullable Child keeper;

    @BeforeEach
    void makeFolder() throws IOException {
        Files.createDirectory(folder.resolve("manifests"));
    }

    private void startKeeper(String... prefix) throws IOException {
        List<String> command = new ArrayList<>(List.of(prefix));
        command.addAll(List.of(
                LAUNCHER,
                "keeper",
                "run",
                "--manifests",
                folder.resolve("manifests").toString(),
                "--data",
                folder.resolve("data").toString(),
                "--endpoints",
                "none"));
        keeper = Child.of(command).start(folder.resolve("log"));
    }

    @AfterEach
    void end() throws Exception {
        if (keeper == null) {
            return;
        }
        for (String unit : units) {
            control().stop(unit);
        }
        keeper.kill();
    }

    @Test
    @Tag("integration")
    void operatorsSeeAndOrderWhatTheKeeperRuns() throws Exception {
        manifest("orders", "argv: [/bin/sleep, 1000]");
        startKeeper();
        control().awaitPhase("orders", "ready");
        long pid = control().pid("orders");
        assertThat(muster("ps").text()).containsPattern("^UNIT .* PHASE +PID .*\\norders .* ready +" + pid + " ");
        ProcessHandle.of(pid).orElseThrow().destroyForcibly();

        control().awaitSuccessor("orders", pid);
        // The keeper writes its journal in the background.
        await().atMost(SOON)
                .untilAsserted(
                        () -> assertThat(muster("incidents", "--unit", "orders").text())
                                .contains("START_MICROSERVICES_STOPPED_OUTSIDE_MUSTER_AFTER", "orders.2", "SIGKILL"));
        assertThat(muster("restart", "orders").text()).isEqualTo("orders is restarted\n");
        assertThat(muster("start", "nobody").code()).isEqualTo(4);
        assertThat(muster("logs", "orders").code()).isZero();
    }

    @Tag("system")
    @Test
    void aUnitIsDownWhenItsStopReturns() throws Exception {
        manifest("slow", "argv: [/bin/sh, -c, 'trap \"sleep 2; exit\" TERM; while :; do sleep 0.1; done']");
        startKeeper();
        control().awaitPhase("slow", "ready");

        ProcessHandle process = ProcessHandle.of(control().pid("slow")).orElseThrow();
        Result stopped = muster("stop", "slow");

        assertThat(process.isAlive()).isFalse();
        assertThat(stopped.text()).isEqualTo("slow is stopped, and stays so\n");
    }

    @Tag("system")
    @Test
    void restartReturnsWhenTheNewProcessIsReady() throws Exception {
        Path ready = folder.resolve("ready");
        manifest(
                "slow",
                "argv: [/bin/sh, -c, 'sleep 2; echo $$ >" + ready + "; exec sleep 1000']",
                // The file of the previous process is still there when the next one starts.
                "ready: {exec: [/bin/sh, -c, 'kill -0 $(cat " + ready + ")']}");
        startKeeper();
        // The file says more than the list, which also explains why a unit is not ready.
        await().atMost(SOON).until(() -> Files.exists(ready) && Files.size(ready) > 0);
        String before = Files.readString(ready);

        Result restarted = muster("restart", "slow");

        assertThat(restarted.text()).isEqualTo("slow is restarted\n");
        assertThat(Files.readString(ready)).isNotEqualTo(before);
    }

    @Tag("system")
    @Test
    void keeperOfAContainerRemovesEndedOrphans() throws Exception {
        assumeTrue("root".equals(System.getProperty("user.name")), "only root can create a process namespace");
        manifest("parent", "argv: [/bin/sh, -c, 'while :; do (sleep 0.1 &); sleep 0.1; done']");
        startKeeper("unshare", "--pid", "--fork", "--mount-proc", "--kill-child");
        control().awaitPhase("parent", "ready");
        ProcessHandle init = keeper.process().children().findFirst().orElseThrow();

        await().during(Duration.ofSeconds(2)).atMost(Duration.ofSeconds(10)).until(() -> zombies(init) < 10);
    }

    private static long zombies(ProcessHandle parent) {
        return parent.children()
                .filter(child -> !child.info().command().isPresent())
                .count();
    }

    @Tag("system")
    @Test
    void startFailsWhenTheProcessEndsBeforeItIsReady() throws Exception {
        manifest("broken", "argv: [/bin/sh, -c, 'exit 9']", "ready: {exec: [/bin/false]}", "restart: {budget: 0}");
        startKeeper();
        control().awaitPhase("broken", "gave-up");

        Result started = muster("start", "broken");

        assertThat(started.code()).isEqualTo(1);
        assertThat(started.text()).contains("broken was not ready when it ended: ", "9");
    }

    @Test
    @Tag("system")
    void killedNodeOfTheRegistryServesAgainWithoutAHuman() throws Exception {
        String endpoint = "127.0.0.1:" + FreePorts.forNodes(1);
        manifest(
                "node",
                "kind: technical",
                "argv: [" + LAUNCHER + ", server, --node=n1, --data=" + folder.resolve("n1") + ", '--peers=n1="
                        + endpoint + "']",
                "ready: {tcp: '" + endpoint + "'}");
        startKeeper();
        awaitServing(endpoint);
        long pid = control().pid("node");
        String[] register = {"services", "register", "a/b", "--endpoint", "tcp://h:1", "--endpoints", endpoint};
        assertThat(Script.run(
                                folder,
                                Map.of(),
                                Stream.concat(Stream.of(LAUNCHER), Stream.of(register))
                                        .toArray(String[]::new))
                        .code())
                .isZero();
        ProcessHandle.of(pid).orElseThrow().destroyForcibly();

        control().awaitSuccessor("node", pid);
        awaitServing(endpoint);
        assertThat(Script.run(folder, Map.of(), LAUNCHER, "services", "get", "a", "--endpoints", endpoint)
                        .text())
                .contains("tcp://h:1");
        assertThat(muster("incidents", "--unit", "node").text())
                .contains("PROCESS_PID_IS_NOT_ALIVE_ADD_TO_RESTART_LIST");
    }

    private void awaitServing(String endpoint) throws Exception {
        String seconds = Long.toString(SOON.toSeconds());
        Result serving = Script.run(
                folder,
                Map.of(),
                LAUNCHER,
                "tour",
                "await",
                "--seconds",
                seconds,
                "--endpoints",
                endpoint,
                "--members",
                "n1");
        assertThat(serving.code()).as(serving.text()).isZero();
    }

    private KeeperControl control() {
        return new KeeperControl(folder.resolve("data"));
    }

    private void manifest(String unit, String... lines) throws IOException {
        units.add(unit);
        Path file =
                Files.writeString(folder.resolve("manifests").resolve(unit + ".yaml"), String.join("\n", lines) + "\n");
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
    }

    private Result muster(String... words) throws IOException, InterruptedException {
        String[] command = new String[words.length + 2];
        command[0] = LAUNCHER;
        command[1] = "keeper";
        System.arraycopy(words, 0, command, 2, words.length);
        return Script.run(
                folder, Map.of("MUSTER_KEEPER_DATA", folder.resolve("data").toString()), command);
    }
}
