// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper.unit.program;

import dev.muster.keeper.process.ProcessId;
import dev.muster.keeper.process.Processes;
import dev.muster.keeper.process.Signals;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Comparator;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Saves a thread dump of a hung JVM. Resumes the process with SIGCONT, requests the dump with SIGQUIT, and copies it
 * from the log to a separate file. Has a short timeout and throws no exception, because the process is about to be
 * killed. Thread-safe.
 *
 * <p>The file name of the dump has the start number of the hung process, whereas the id of the incident
 * {@code process_hung} has the number of the next start.
 */
final class ThreadDumpWriter {
    private static final Logger LOG = LoggerFactory.getLogger(ThreadDumpWriter.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(2);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(20);
    private static final int MAX_DUMP_BYTES = 1024 * 1024;
    /** The maximum number of thread dumps of all units. */
    private static final int MAX_DUMPS = 50;

    private static final String LAST_LINE = "JNI global refs";

    private final Processes processes;
    private final Signals signals;

    ThreadDumpWriter(Processes processes, Signals signals) {
        this.processes = processes;
        this.signals = signals;
    }

    /** Writes the thread dump of a JVM to {@code target}. Does nothing for other processes. */
    void write(ProcessId id, Path log, Path target) {
        if (!processes.isJvm(id)) {
            return;
        }
        try {
            long offset = Files.exists(log) ? Files.size(log) : 0;
            signals.send("CONT", id);
            signals.send("QUIT", id);
            long end = System.nanoTime() + TIMEOUT.toNanos();
            String dump = readSince(log, offset);
            while (!dump.contains(LAST_LINE) && processes.isAlive(id) && System.nanoTime() < end) {
                sleep();
                dump = readSince(log, offset);
            }
            Files.writeString(target, dump);
            deleteOldest(Objects.requireNonNull(target.getParent()));
        } catch (IOException e) {
            LOG.warn("cannot save the thread dump of process {}: {}", id.pid(), e.toString());
        }
    }

    private static void deleteOldest(Path folder) throws IOException {
        try (Stream<Path> files = Files.list(folder)) {
            files.map(file -> new Written(file, file.toFile().lastModified()))
                    .sorted(Comparator.comparingLong(Written::millis).reversed())
                    .skip(MAX_DUMPS)
                    .forEach(old -> old.file.toFile().delete());
        }
    }

    private record Written(Path file, long millis) {}

    private static String readSince(Path log, long offset) throws IOException {
        try (FileChannel file = FileChannel.open(log, StandardOpenOption.READ)) {
            ByteBuffer bytes = ByteBuffer.allocate((int) Math.max(0, Math.min(MAX_DUMP_BYTES, file.size() - offset)));
            while (bytes.hasRemaining() && file.read(bytes, offset + bytes.position()) > 0) {
                // One read may return only a part of the file.
            }
            return new String(bytes.array(), 0, bytes.position(), StandardCharsets.UTF_8);
        }
    }

    private static void sleep() {
        var _ = new CompletableFuture<Void>()
                .completeOnTimeout(null, POLL_INTERVAL.toMillis(), TimeUnit.MILLISECONDS)
                .join();
    }
}
