// SPDX-License-Identifier: Apache-2.0
package dev.muster.testing;

import static org.awaitility.Awaitility.await;

import dev.muster.backup.Restore;
import dev.muster.client.MusterException;
import dev.muster.client.NodeStatus;
import dev.muster.support.Child;
import dev.muster.support.Exit;
import dev.muster.support.Verdict;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.awaitility.core.ConditionTimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * A node of a {@link TestCluster} with its data folder, which outlives each run of the node. It runs as a process or as an
 * {@link EmbeddedNode}. Only a process can be paused, has a process id, and can be of another release. Thread-safe;
 * methods that change the node exclude each other.
 */
public final class TestNode {
    /** The maximum time from the start of a node until it serves, on a slow host. */
    static final Duration START_TIMEOUT = Duration.ofSeconds(60);

    static final String SERVER = "dev.muster.server.Main";
    private static final int LAST_LOG_LINES = 10;
    private static final int DEADLOCK_LINES = 80;

    private final TestCluster cluster;
    private final String name;
    private final int port;
    private final List<String> arguments;
    private final List<String> addedSettings = new ArrayList<>();
    private final Optional<WallClock> clock;
    private final Optional<FaultyDisk> disk;
    private final List<Runnable> undoActions = new ArrayList<>();
    /** Null for the build under test, whose class archive only processes need. */
    private @Nullable Release release;

    private @Nullable RunningNode running;
    private boolean mayExit;

    TestNode(
            TestCluster cluster,
            String name,
            int port,
            List<String> settings,
            @Nullable Release release,
            boolean badClock,
            boolean badDisk) {
        this.cluster = cluster;
        this.release = release;
        this.name = name;
        this.port = port;
        this.clock = badClock ? WallClock.in(cluster.folder().resolve(name + ".clock")) : Optional.empty();
        this.disk = badDisk ? FaultyDisk.create(data()) : Optional.empty();
        List<String> all = new ArrayList<>();
        all.add("--node=" + name);
        all.add("--data=" + data());
        all.add("--listen=127.0.0.1:" + port);
        all.addAll(settings);
        this.arguments = List.copyOf(all);
    }

    public String name() {
        return name;
    }

    /** Returns the client address, {@code host:port}. */
    public String endpoint() {
        return "127.0.0.1:" + port;
    }

    /** Returns the client port. */
    public int port() {
        return port;
    }

    /** Returns the data folder. */
    public Path data() {
        return cluster.folder().resolve(name);
    }

    /** Returns the wall clock, if the cluster was built with {@code badClocks} and the host supports it. */
    public Optional<WallClock> clock() {
        return clock;
    }

    /** Returns the disk, if the cluster was built with {@code badDisks} and the host supports it. */
    public Optional<FaultyDisk> disk() {
        return disk;
    }

    /** Returns the command line arguments of the node. */
    public List<String> arguments() {
        return arguments;
    }

    /** Sets the release for the next start. */
    public synchronized void install(Release other) {
        cluster.requireProcesses("another release");
        release = other;
    }

    /** Adds a setting, {@code key=value}, for all further starts. */
    public synchronized void set(String setting) {
        addedSettings.add("--" + setting);
    }

    /** Starts the node. Does not wait until the node serves. */
    public synchronized void start() {
        if (running != null) {
            throw new IllegalStateException(name + " runs already");
        }
        List<String> all =
                Stream.concat(arguments.stream(), addedSettings.stream()).toList();
        if (cluster.isEmbedded()) {
            mark("started in the JVM of the test");
            running = EmbeddedNode.start(cluster.folder(), name, all);
        } else {
            Release build = release == null ? Release.current() : release;
            Map<String, String> variables = clock.map(WallClock::environment).orElse(Map.of());
            Child process = build.start(cluster.folder(), name, SERVER, all, variables);
            running = new ProcessNode(process);
            mark("started, pid " + process.pid());
        }
    }

    /** Starts the node and waits until the node serves. */
    public void restart() {
        start();
        awaitReady();
    }

    /** Kills the node, a process with SIGKILL, and waits for the end. */
    public synchronized Exit kill() {
        return end("SIGKILL", RunningNode::kill);
    }

    /** Stops the node gracefully, a process with SIGTERM, and waits for the end. */
    public synchronized Exit stop() {
        return end("SIGTERM", RunningNode::stop);
    }

    /** Waits until the node ends by itself. */
    public synchronized Exit awaitExit(Duration timeout) {
        return end("waiting for the exit", node -> node.awaitExit(timeout));
    }

    /** Sends SIGSTOP, which simulates a long pause, and waits until the process is stopped. */
    public synchronized void pause() {
        process().pause();
        mark("SIGSTOP");
    }

    /** Sends SIGCONT. */
    public synchronized void resume() {
        mark("SIGCONT");
        process().resume();
    }

    /** Deletes the data folder, which simulates the loss of the disk. The node must be down. */
    public synchronized void wipe() {
        if (running != null) {
            throw new IllegalStateException(name + " runs (expected: down, before its data folder is deleted)");
        }
        if (disk.isPresent()) {
            TestFolders.empty(data());
        } else {
            TestFolders.delete(data());
        }
    }

    /** Restores a backup into the data folder. The node must be down, and its folder must be empty. */
    public synchronized void restore(Path backup) {
        try {
            Restore.into(data(), backup);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns whether the node was started and has not ended. */
    public synchronized boolean isUp() {
        return running != null && running.isAlive();
    }

    /** Returns whether the process is stopped by SIGSTOP. */
    public synchronized boolean isPaused() {
        return running instanceof ProcessNode process && process.child().isPaused();
    }

    /** Returns whether the node is up and is not paused. */
    public boolean isRunning() {
        return isUp() && !isPaused();
    }

    public synchronized long pid() {
        return process().pid();
    }

    /** Returns the node if it runs in this JVM. */
    synchronized Optional<EmbeddedNode> findEmbedded() {
        return running instanceof EmbeddedNode embedded ? Optional.of(embedded) : Optional.empty();
    }

    /** Returns the process id if the process exists. */
    synchronized Optional<Long> findPid() {
        return isUp() ? Optional.of(pid()) : Optional.empty();
    }

    /** Returns the status that the node reports, or nothing if it does not answer. */
    public Optional<NodeStatus> findStatus() {
        try {
            return Optional.of(cluster.admin().status(endpoint()));
        } catch (MusterException e) {
            return Optional.empty();
        }
    }

    /** Returns the status that the node reports. Waits for it, because a node on a busy host can miss a timeout. */
    public NodeStatus status() {
        return await("the status of " + name())
                .pollInSameThread()
                .pollDelay(Duration.ZERO)
                .atMost(START_TIMEOUT)
                .until(this::findStatus, Optional::isPresent)
                .orElseThrow();
    }

    /** Waits until the node serves. */
    public void awaitReady() {
        try {
            await(name + " serves, see " + log())
                    .atMost(START_TIMEOUT)
                    .pollDelay(Duration.ZERO)
                    .pollInterval(Duration.ofMillis(50))
                    .failFast(() -> {
                        if (!isUp()) {
                            throw new AssertionError(unexpectedExit());
                        }
                    })
                    .until(() -> findStatus().filter(NodeStatus::ready).isPresent());
        } catch (ConditionTimeoutException late) {
            throw new AssertionError(
                    name + " does not serve, its status is " + findStatus() + ":\n" + lastLogLines(), late);
        }
    }

    /** Waits until the node serves or ends. */
    public Optional<Exit> awaitReadyOrExit() {
        await(name + " serves or ends, see " + log())
                .atMost(START_TIMEOUT)
                .pollInterval(Duration.ofMillis(50))
                .until(() -> !isUp() || findStatus().filter(NodeStatus::ready).isPresent());
        return isUp() ? Optional.empty() : Optional.of(awaitExit(START_TIMEOUT));
    }

    /** Returns the log file of all runs of this node. */
    public Path log() {
        return cluster.folder().resolve(name + ".log");
    }

    /** Returns the content of the log. */
    public String logText() {
        try {
            return Files.exists(log()) ? Files.readString(log()) : "";
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * Accepts until the next {@link #heal} that the node ends by itself. Otherwise this is a failure. {@link #heal}
     * first runs {@code undo}.
     */
    public synchronized void allowExit(Runnable undo) {
        mayExit = true;
        undoActions.add(undo);
    }

    /** Ends all faults and makes sure that the node runs. */
    void heal() {
        List<Runnable> undo;
        synchronized (this) {
            undo = List.copyOf(undoActions);
            undoActions.clear();
        }
        undo.forEach(Runnable::run);
        disk.ifPresent(FaultyDisk::repair);
        if (isPaused()) {
            resume();
        }
        synchronized (this) {
            if (running != null && !running.isAlive()) {
                if (!mayExit) {
                    throw new Verdict(unexpectedExit());
                }
                awaitExit(START_TIMEOUT);
            }
            if (running != null) {
                return;
            }
            mayExit = false;
        }
        start();
    }

    /** Follows {@link #heal} of all nodes. A process can still exist at the end of a fault that has made it exit. */
    void restartAfterLateExit() {
        synchronized (this) {
            if (!mayExit) {
                return;
            }
            mayExit = false;
        }
        awaitReadyOrExit().ifPresent(exit -> start());
    }

    /** Kills the node if it runs. Does not fail if it has ended by itself. */
    synchronized void killIfRunning(boolean printThreads) {
        if (running == null) {
            return;
        }
        if (printThreads) {
            running.printThreads();
        }
        mark("SIGKILL");
        running.kill();
        running = null;
    }

    /** Unmounts the disk and deletes the data. The node must be down. */
    void close(boolean keepsFiles) {
        disk.ifPresent(FaultyDisk::close);
        if (!keepsFiles) {
            TestFolders.delete(data());
            disk.ifPresent(unmounted -> TestFolders.delete(FaultyDisk.backing(data())));
        }
    }

    /** Writes a marker line to the log. */
    void mark(String text) {
        try {
            Files.writeString(log(), "---- " + text + "\n", StandardOpenOption.CREATE, StandardOpenOption.APPEND);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private Exit end(String how, Function<RunningNode, Exit> ending) {
        RunningNode node = running();
        mark(how);
        Exit exit = ending.apply(node);
        running = null;
        mark("ended with " + exit.code());
        return exit;
    }

    private String unexpectedExit() {
        return name + " ended by itself, see " + log() + ":\n" + lastLogLines();
    }

    /** Returns the end of the log for an error message. The log file itself may be lost, for example in CI. */
    private String lastLogLines() {
        List<String> lines = logText().lines().toList();
        return String.join("\n", lines.subList(Math.max(0, lines.size() - LAST_LOG_LINES), lines.size()));
    }

    /** Returns the deadlock that the JVM reported with its thread stacks, if any. */
    Optional<String> deadlock() {
        String log = logText();
        int found = log.lastIndexOf("Found one Java-level deadlock");
        return found < 0
                ? Optional.empty()
                : Optional.of(log.substring(found).lines().limit(DEADLOCK_LINES).collect(Collectors.joining("\n")));
    }

    private Child process() {
        cluster.requireProcesses("a signal or a process id");
        return ((ProcessNode) running()).child();
    }

    private RunningNode running() {
        if (running == null) {
            throw new IllegalStateException(name + " is down");
        }
        return running;
    }

    @Override
    public String toString() {
        return name;
    }
}
