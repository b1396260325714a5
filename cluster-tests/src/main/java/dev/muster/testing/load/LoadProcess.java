// SPDX-License-Identifier: Apache-2.0
package dev.muster.testing.load;

import static org.awaitility.Awaitility.await;

import dev.muster.support.Child;
import dev.muster.testing.Release;
import dev.muster.testing.TestCluster;
import dev.muster.testing.history.History;
import dev.muster.testing.history.HistoryCodec;
import dev.muster.testing.history.Operation.Outcome;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Runs {@link LoadProgram} in its own process, with the client of any release, and collects its history. Not
 * thread-safe.
 */
public final class LoadProcess implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private final String name;
    private final Child process;
    private final History history = new History();
    private long read;

    private LoadProcess(String name, Child process) {
        this.name = name;
        this.process = process;
    }

    /** Starts the program. It is closed with the cluster. */
    public static LoadProcess start(TestCluster cluster, Release release, String name) {
        List<String> arguments = new ArrayList<>(List.of(name));
        arguments.addAll(List.of(cluster.endpoints()));
        Child process = release.start(cluster.folder(), name, LoadProgram.class.getName(), arguments);
        return cluster.closedWithCluster(new LoadProcess(name, process));
    }

    /** Returns the history so far. */
    public History history() {
        try (RandomAccessFile log = new RandomAccessFile(process.log().toFile(), "r")) {
            byte[] bytes = new byte[Math.toIntExact(log.length() - read)];
            log.seek(read);
            log.readFully(bytes);
            int end = bytes.length;
            // The last line may be incomplete.
            while (end > 0 && bytes[end - 1] != '\n') {
                end--;
            }
            new String(bytes, 0, end, StandardCharsets.UTF_8).lines().forEach(line -> HistoryCodec.read(line, history));
            read += end;
            return history;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Waits until this many further calls have succeeded. */
    public void awaitMore(int calls) {
        long target = history().count(Outcome.OK) + calls;
        await(name + " makes " + calls + " further calls, see " + process.log())
                .atMost(TIMEOUT)
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(20))
                .until(() -> history().count(Outcome.OK) >= target);
    }

    /** Pauses the process, so that the registry receives no requests from it. */
    public void pause() {
        process.pause();
    }

    /** Resumes the process. */
    public void resume() {
        process.resume();
    }

    /** Stops the program after it has completed the calls in flight and deregistered its instances. */
    public void stop() {
        process.stop();
    }

    @Override
    public void close() {
        if (process.isAlive()) {
            process.kill();
        }
    }
}
