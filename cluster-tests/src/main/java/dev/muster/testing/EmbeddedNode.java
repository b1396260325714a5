// SPDX-License-Identifier: Apache-2.0
package dev.muster.testing;

import dev.muster.server.MusterServer;
import dev.muster.server.NodeLauncher;
import dev.muster.server.config.EffectiveConfig;
import dev.muster.server.config.ExitCode;
import dev.muster.server.config.ServerConfigLoader;
import dev.muster.support.Exit;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * A node in the JVM of the test, with real Ratis, files, sockets and time. It has the log and the exit codes of a
 * process, and needs a tenth of its processor time to start. To its peers and clients, a killed node looks like a
 * crashed process. But it completes the writes to its files, so it proves nothing about durability. Thread-safe.
 */
final class EmbeddedNode implements RunningNode {
    /** The exit code of a process after SIGKILL. */
    private static final int KILLED = 137;

    private static final Duration END_TIMEOUT = Duration.ofSeconds(60);

    private final String name;
    private final Path log;
    private final long started = System.nanoTime();
    private final NodeLauncher launcher = new NodeLauncher(code -> end(code.code()));
    private final NodeThreads threads;

    /** Completes when the start has ended; empty if it has failed. */
    private final CompletableFuture<Optional<MusterServer>> server = new CompletableFuture<>();

    /** Completes with the exit code when the node has to end. The first reason counts. */
    private final CompletableFuture<Integer> ending = new CompletableFuture<>();

    /** Completes with the exit code when the ports and the data folder are free. */
    private final CompletableFuture<Integer> ended = new CompletableFuture<>();

    private EmbeddedNode(String name, Path log) {
        this.name = name;
        this.log = log;
        this.threads = new NodeThreads(name, log, launcher::threadFailed);
    }

    /**
     * Starts a node with these command line arguments. Does not wait until it serves. Appends its lines to {@code
     * name.log} in the folder.
     *
     * @throws dev.muster.config.node.ConfigException if the arguments are invalid
     */
    static EmbeddedNode start(Path folder, String name, List<String> arguments) {
        EffectiveConfig config = ServerConfigLoader.load(arguments, Map.of());
        EmbeddedNode node = new EmbeddedNode(name, folder.resolve(name + ".log"));
        Thread starter = node.threads.start(name + "-start", () -> node.launch(config));
        node.threads.start(name + "-end", () -> node.endOnRequest(starter));
        return node;
    }

    /** Returns false if the system property {@code cluster.test.processes} makes all nodes processes. */
    static boolean isAllowed() {
        return !Boolean.getBoolean("cluster.test.processes");
    }

    @Override
    public Path log() {
        return log;
    }

    @Override
    public boolean isAlive() {
        return !ended.isDone();
    }

    @Override
    public Exit kill() {
        long requested = System.nanoTime();
        end(KILLED);
        return awaitExit(END_TIMEOUT, requested);
    }

    @Override
    public Exit stop() {
        long requested = System.nanoTime();
        end(ExitCode.OK.code());
        return awaitExit(END_TIMEOUT, requested);
    }

    @Override
    public Exit awaitExit(Duration timeout) {
        return awaitExit(timeout, started);
    }

    @Override
    public void printThreads() {
        threads.printStacks();
    }

    /** Has the first of these founders start an election as soon as all of them can vote. */
    static void electFirst(List<EmbeddedNode> founders) {
        var _ = CompletableFuture.allOf(
                        founders.stream().map(node -> node.server).toArray(CompletableFuture<?>[]::new))
                .thenRun(founders.get(0)::startFirstElection);
    }

    private void startFirstElection() {
        threads.start(name + "-elect", () -> server.join().ifPresent(MusterServer::startFirstElection));
    }

    private void launch(EffectiveConfig config) {
        try {
            server.complete(launcher.start(config));
        } catch (InterruptedException endRequested) {
            Thread.currentThread().interrupt();
        } finally {
            server.complete(Optional.empty());
        }
    }

    private void end(int code) {
        if (code != ExitCode.OK.code()) {
            threads.mute();
        }
        ending.complete(code);
    }

    private void endOnRequest(Thread starter) {
        int code = ending.join();
        starter.interrupt();
        try {
            server.join().ifPresent(code == ExitCode.OK.code() ? MusterServer::close : MusterServer::abort);
            threads.mute();
            ended.complete(code);
        } catch (RuntimeException | Error e) {
            ended.completeExceptionally(e);
        }
    }

    private Exit awaitExit(Duration timeout, long since) {
        try {
            int code = ended.get(timeout.toMillis(), TimeUnit.MILLISECONDS);
            return new Exit(code, Duration.ofNanos(System.nanoTime() - since));
        } catch (TimeoutException e) {
            printThreads();
            end(KILLED);
            throw new AssertionError(name + " did not end within " + timeout.toMillis() + " ms; see " + log, e);
        } catch (ExecutionException e) {
            throw new AssertionError(name + " failed while it ended; see " + log, e);
        } catch (InterruptedException e) {
            end(KILLED);
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while " + name + " ends", e);
        }
    }
}
