// SPDX-License-Identifier: Apache-2.0
package dev.muster.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.muster.support.Child.Result;
import dev.muster.support.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** cluster.sh with a keeper, over the distribution. */
@EnabledOnOs(OS.LINUX)
@Tag("system")
@Timeout(900)
final class KeptClusterIT {
    private static final String SCRIPT = Path.of("cluster.sh").toAbsolutePath().toString();
    private static final Duration SOON = Duration.ofMinutes(2);

    @TempDir
    private Path folder;

    @AfterEach
    void nothingIsLeftRunning() throws Exception {
        long keeper = number(folder.resolve("keeper/keeper.pid"));
        assertThat(cluster("down").code()).isZero();
        assertThat(Stream.of(pid(1), pid(2), pid(3), keeper)).noneMatch(KeptClusterIT::runs);
    }

    @Test
    void nodeThatIsKilledIsPutBackAndOneThatIsStoppedIsNotUntilItIsStarted() throws Exception {
        assertThat(cluster("up", "--kept", "--base-port", Integer.toString(FreePorts.forNodes(3)))
                        .text())
                .contains("3 nodes serve at");
        long first = pid(1);

        assertThat(cluster("kill", "1").code()).isZero();
        assertThat(runs(first)).isFalse();
        await().atMost(SOON).until(() -> pid(1) != first && runs(pid(1)));
        assertThat(cluster("up").text()).contains("3 nodes serve at");

        assertThat(cluster("wipe", "2").code()).isZero();
        assertThat(runs(pid(2))).isFalse();
        assertThat(folder.resolve("n2/data")).doesNotExist();
        assertThat(cluster("restart", "2").code()).isZero();
        assertThat(cluster("status").code()).isZero();
        assertThat(cluster("up", "--base-port", "1").text()).contains("kept; take another --dir");
    }

    @Test
    void drillsLoseNothingAndTheKeeperPutsTheLeaderBack() throws Exception {
        int port = FreePorts.forNodes(3);
        assertThat(cluster("up", "--kept", "--base-port", Integer.toString(port))
                        .code())
                .isZero();
        for (List<String> drill : List.of(
                List.of("leader-kill", "--yes"),
                List.of("leader-pause", "--yes", "--for", "4s"),
                List.of("restart", "--yes"),
                List.of("restore"))) {
            List<Long> before = pids();
            Result result = muster(port, Stream.concat(Stream.of("drill", "--wait", "3m"), drill.stream()));
            assertThat(result.code()).as(() -> result.text() + logs()).isZero();
            assertThat(result.text()).contains("\"lost\": 0", "\"duplicates\": 0");
            if (!drill.contains("restore")) {
                // What was frozen serves again before its keeper replaces it, and a drill begins only when all serve.
                await().atMost(SOON).until(() -> !pids().contains(0L) && !pids().equals(before));
                assertThat(cluster("up").text()).contains("3 nodes serve at");
            }
        }
        assertThat(muster(port, Stream.of("drill", "leader-kill")).code())
                .as("without its word")
                .isEqualTo(4);
        // The tests that run at the same time can leave little processor time to a command.
        assertThat(muster(port, Stream.of("events", "ls", "--type", "client", "--timeout", "30s"))
                        .text())
                .contains("drill_before", "drill_after", "leader-kill of n", "restore of a backup: acknowledged");
    }

    @Test
    void restoreDrillWorksWithTlsAndRestrictedAccess() throws Exception {
        int port = FreePorts.forNodes(3);
        String advice =
                cluster("up", "--secure", "--base-port", Integer.toString(port)).text();
        Map<String, String> variables = Pattern.compile("(MUSTER_\\w+)=(\\S+)")
                .matcher(advice)
                .results()
                .collect(Collectors.toMap(found -> found.group(1), found -> found.group(2), (first, last) -> last));

        Result result = Script.run(
                Duration.ofMinutes(3),
                folder,
                variables,
                Path.of("muster").toAbsolutePath().toString(),
                "drill",
                "restore",
                "--endpoints",
                endpoints(port),
                "-w",
                "json");

        assertThat(variables).containsKeys("MUSTER_CACERT", "MUSTER_CERT", "MUSTER_KEY");
        assertThat(result.code()).as(result::text).isZero();
        assertThat(result.text()).contains("\"lost\": 0");
    }

    private static String endpoints(int port) {
        return "127.0.0.1:%d,127.0.0.1:%d,127.0.0.1:%d".formatted(port, port + 10, port + 20);
    }

    private Result muster(int port, Stream<String> arguments) throws IOException, InterruptedException {
        String[] command = Stream.of(
                        Stream.of(Path.of("muster").toAbsolutePath().toString()),
                        arguments,
                        Stream.of("--endpoints", endpoints(port), "--write-out", "json"))
                .flatMap(words -> words)
                .toArray(String[]::new);
        return Script.run(Duration.ofMinutes(5), folder, Map.of(), command);
    }

    private Result cluster(String... arguments) throws IOException, InterruptedException {
        String[] command = Stream.of(Stream.of(SCRIPT), Stream.of(arguments), Stream.of("--dir", folder.toString()))
                .flatMap(words -> words)
                .toArray(String[]::new);
        return Script.run(folder, Map.of(), command);
    }

    /** Returns the last lines that the keeper and the nodes have logged. */
    private String logs() {
        return Script.run(folder, Map.of(), "tail", "-n", "15", "keeper/keeper.log", "n1/log", "n2/log", "n3/log")
                .text();
    }

    private List<Long> pids() {
        return Stream.of(1, 2, 3).map(this::pid).toList();
    }

    private long pid(int node) {
        return number(folder.resolve("n" + node + "/pid"));
    }

    /** The first number in a file, 0 without one. */
    private static long number(Path file) {
        try {
            return Long.parseLong(Files.readString(file).strip().split(" ", -1)[0]);
        } catch (IOException | NumberFormatException e) {
            return 0;
        }
    }

    private static boolean runs(long pid) {
        try {
            String stat = Files.readString(Path.of("/proc/" + pid + "/stat"));
            return stat.charAt(stat.lastIndexOf(')') + 2) != 'Z';
        } catch (IOException e) {
            return false;
        }
    }
}
