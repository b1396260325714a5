// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests.upgrade;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.muster.client.Change;
import dev.muster.client.ServiceInstance;
import dev.muster.support.Child;
import dev.muster.support.Exit;
import dev.muster.testing.ProcessLock;
import dev.muster.testing.Release;
import dev.muster.testing.TestCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

/** Views, holders and waiters of the previous release and of this one, at a cluster that is restored. */
@Tag("system")
@ExtendWith(ProcessLock.class)
@Timeout(value = 10, unit = TimeUnit.MINUTES)
final class RestoredTwiceTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final Pattern TOKEN = Pattern.compile("^token=(\\d+)$", Pattern.MULTILINE);
    private static final String PRINT_TOKEN = "echo token=$MUSTER_FENCING_TOKEN";
    private static final int HELD = 8;
    private static final int LOST = 9;

    private final List<Child> commands = new ArrayList<>();

    @AfterEach
    void endCommands() {
        commands.forEach(Child::kill);
    }

    @Test
    void viewsAndHoldersOfBothReleasesCrossTwoRestoresWithOneOrdinal() throws IOException, InterruptedException {
        List<Release> releases = releases();
        try (TestCluster cluster = TestCluster.named("restored-twice")
                .nodes(1)
                .setting("restore.lock-pause=3s")
                .start()) {
            List<Child> views = releases.stream()
                    .map(release -> run(cluster, release, "services watch web"))
                    .toList();
            Path backup = cluster.backUp("first.backup");
            List<Long> tokens = new ArrayList<>();
            List<Long> ordinals = new ArrayList<>();
            List<Child> holders = List.of();
            for (int restores = 0; restores <= 2; restores++) {
                if (restores > 0) {
                    cluster.destroy();
                    cluster.restore(backup);
                    ordinals.add(cluster.node(1).status().position().epochOrdinal());
                }
                for (Child holder : holders) {
                    assertThat(holder.awaitExit(TIMEOUT).code())
                            .as(holder::output)
                            .isEqualTo(LOST);
                }
                String id = "after-" + restores;
                cluster.client()
                        .writeDirect(
                                Change.register(ServiceInstance.of("web", id).endpoint("http", "10.0.0.1", 80)));
                views.forEach(view -> view.awaitOutput(id, TIMEOUT));
                releases.forEach(
                        release -> tokens.add(token(run(cluster, release, "lock job --wait=1m", PRINT_TOKEN))));
                holders = restores < 2 ? hold(cluster, releases) : List.of();
            }

            assertThat(tokens).hasSize(3 * releases.size()).isSorted().doesNotHaveDuplicates();
            assumeTrue(ordinals.get(0).equals(ordinals.get(1)), "both restores are on one day");
        }
    }

    @Test
    void waitersOfBothReleasesWaitDuringThePauseAndAreToldWhy() throws IOException, InterruptedException {
        List<Release> releases = releases();
        try (TestCluster cluster = TestCluster.named("lock-pause")
                .nodes(1)
                .setting("restore.lock-pause=1h")
                .start()) {
            Path backup = cluster.backUp("first.backup");
            cluster.destroy();
            cluster.restore(backup);
            cluster.node(1).stop();
            cluster.node(1).restart();

            for (Release release : releases) {
                for (Duration wait : List.of(Duration.ZERO, Duration.ofSeconds(8))) {
                    Child waiter =
                            run(cluster, release, "lock job --timeout=5s --wait=" + wait.toSeconds() + "s", "true");
                    Exit exit = waiter.awaitExit(TIMEOUT);

                    assertThat(exit.code()).as(waiter::output).isEqualTo(HELD);
                    assertThat(exit.took()).isGreaterThan(wait);
                    assertThat(waiter.output()).contains("no lock is granted in the first 3600 s after a restore");
                }
            }
        }
    }

    private static List<Release> releases() throws IOException, InterruptedException {
        return List.of(EarlierRelease.previous(), Release.current());
    }

    /** The ttl is so long that only the restore can end these locks. */
    private List<Child> hold(TestCluster cluster, List<Release> releases) {
        List<Child> holders = releases.stream()
                .map(release -> run(
                        cluster, release, "lock held-" + commands.size() + " --ttl=1h", PRINT_TOKEN + "; sleep 600"))
                .toList();
        holders.forEach(holder -> holder.awaitOutput(TOKEN.pattern(), TIMEOUT));
        return holders;
    }

    private static long token(Child command) {
        assertThat(command.awaitExit(TIMEOUT).code()).as(command::output).isZero();
        return Long.parseLong(TOKEN.matcher(command.output())
                .results()
                .findFirst()
                .orElseThrow()
                .group(1));
    }

    /** Starts {@code muster} with these words, and with a script for the shell if there is one. */
    private Child run(TestCluster cluster, Release release, String words, String... script) {
        List<String> arguments = new ArrayList<>(List.of(words.split(" ", -1)));
        arguments.add("--endpoints=" + cluster.node(1).endpoint());
        if (script.length > 0) {
            arguments.addAll(List.of("--", "sh", "-c", script[0]));
        }
        Child command = release.start(cluster.folder(), "command-" + commands.size(), "dev.muster.cli.Main", arguments);
        commands.add(command);
        return command;
    }
}
