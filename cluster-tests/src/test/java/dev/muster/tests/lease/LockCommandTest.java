// SPDX-License-Identifier: Apache-2.0
package dev.muster.tests.lease;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.muster.client.Change;
import dev.muster.client.InstanceKey;
import dev.muster.client.LockHolder;
import dev.muster.client.MusterClient;
import dev.muster.client.MusterLock;
import dev.muster.server.testing.MusterTestServer;
import dev.muster.support.Child;
import dev.muster.support.Exit;
import dev.muster.testing.Release;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** {@code muster lock} with real commands, which start further processes. */
@Tag("system")
@Timeout(300)
final class LockCommandTest {
    private static final Duration SOON = Duration.ofMinutes(2);

    /** Writes the ids of the command and of a process that it starts, and ends only by signals. */
    private static final String TWO_PROCESSES = "trap 'echo got TERM; exit 5' TERM; sleep 1000 & echo $$ $! >%s; wait";

    @TempDir
    private Path folder;

    private final MusterTestServer registry = MusterTestServer.start();
    private final MusterClient client = MusterClient.connect(registry.endpoint());

    @AfterEach
    void close() {
        client.close();
        registry.close();
    }

    @Test
    void commandGetsTheTokenAndItsExitCodeIsPassedOn() {
        Child lock = lock("first", "jobs", "--", "sh", "-c", "echo token=$MUSTER_FENCING_TOKEN; exit 42");

        assertThat(lock.awaitExit(SOON).code()).as(lock.output()).isEqualTo(42);
        assertThat(lock.output()).containsPattern("token=[1-9][0-9]+");
        assertThat(client.locks()).isEmpty();
    }

    @Test
    void secondCommandIsNotStartedWhileTheLockIsHeld() throws IOException {
        Child holder = lock("holder", "jobs", "--", "sh", "-c", script());
        processes();

        Child second =
                lock("second", "jobs", "--", "touch", folder.resolve("started").toString());

        assertThat(second.awaitExit(SOON).code()).isEqualTo(8);
        assertThat(second.output()).contains("lock jobs: held by ");
        assertThat(folder.resolve("started")).doesNotExist();
        holder.kill();
    }

    @Test
    void signalIsPassedOnToTheWholeGroup() throws IOException {
        Child lock = lock("signalled", "jobs", "--", "sh", "-c", script());
        List<Long> processes = processes();

        Exit exit = lock.stop();

        assertThat(exit.code()).isEqualTo(5);
        assertThat(lock.output()).contains("got TERM");
        assertThat(processes).noneMatch(LockCommandTest::isAlive);
        assertThat(client.locks()).isEmpty();
    }

    @Test
    void lostLockEndsTheCommandWithAllItHasStarted() throws IOException {
        Child lock = lock("losing", "jobs", "--", "sh", "-c", script());
        List<Long> processes = processes();

        client.writeDirect(Change.deregister(new InstanceKey("locks", "jobs", "holder")));

        assertThat(lock.awaitExit(SOON).code()).isEqualTo(9);
        assertThat(lock.output()).contains("the lock jobs is lost");
        assertThat(processes).noneMatch(LockCommandTest::isAlive);
    }

    @Test
    void killedLockCommandLeavesNoProcessBehind() throws IOException {
        Child lock = lock("killed", "--ttl", "5m", "jobs", "--", "sh", "-c", script());
        List<Long> processes = processes();

        lock.kill();

        await().atMost(SOON).until(() -> processes.stream().noneMatch(LockCommandTest::isAlive));
        assertThat(client.locks().map(LockHolder::lock)).containsExactly("jobs");
    }

    @Test
    void commandOfAPausedLockCommandEndsBeforeTheNextHolderBegins() throws IOException {
        // The command is killed a sixth of the ttl before the lock is free.
        Child lock = lock("paused", "--ttl", "30s", "jobs", "--", "sh", "-c", script());
        List<Long> processes = processes();

        lock.pause();
        try (MusterLock next = client.lock("jobs", SOON)) {
            assertThat(processes).noneMatch(LockCommandTest::isAlive);
            lock.resume();

            assertThat(lock.awaitExit(SOON).code()).isEqualTo(9);
            assertThat(next.isHeld()).isTrue();
        } finally {
            lock.kill();
        }
    }

    private Child lock(String name, String... arguments) {
        Stream<String> command = Stream.of("lock", "--endpoints", registry.endpoint());
        return Release.startCurrent(
                folder,
                name,
                "dev.muster.cli.Main",
                Stream.concat(command, Stream.of(arguments)).toList());
    }

    private String script() {
        return TWO_PROCESSES.formatted(folder.resolve("pids"));
    }

    /** Waits for the processes that the script has started. */
    private List<Long> processes() throws IOException {
        Path file = folder.resolve("pids");
        await().atMost(SOON)
                .until(() -> Files.exists(file) && Files.readString(file).endsWith("\n"));
        return Stream.of(Files.readString(file).strip().split(" ", -1))
                .map(Long::valueOf)
                .toList();
    }

    /** Whether a process runs. One that has ended exists until the first process of the system has collected it. */
    private static boolean isAlive(long process) {
        try {
            return !Files.readString(Path.of("/proc", Long.toString(process), "stat"))
                    .contains(") Z ");
        } catch (IOException ended) {
            return false;
        }
    }
}
