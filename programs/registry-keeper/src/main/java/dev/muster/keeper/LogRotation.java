// SPDX-License-Identifier: Apache-2.0
package dev.muster.keeper;

import dev.muster.host.DaemonThreads;
import dev.muster.keeper.disk.LogGuard;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Limits the size of the units' log files while the units are running. A process keeps its log file open and appends to
 * it, so the file cannot be replaced. Instead, the beginning of the file is copied to {@code NAME.log.1}, and the file
 * system then removes it from the file. Concurrent writes are not affected.
 *
 * <p>Some file systems, such as btrfs and tmpfs, cannot remove the beginning of a file. There the whole file is copied
 * and then truncated. Lines that are written between these two steps are lost.
 */
final class LogRotation implements AutoCloseable {
    /**
     * The size above which a file is rotated. It is a multiple of the block size, because file systems only remove
     * whole blocks.
     */
    static final long MAX_BYTES = 16L * 1024 * 1024;

    private static final Logger LOG = LoggerFactory.getLogger(LogRotation.class);
    private static final Duration PERIOD = Duration.ofSeconds(1);
    private static final Duration REMOVAL_TIMEOUT = Duration.ofSeconds(10);
    private static final String ENDING = ".log";

    private final Path data;
    private final LogGuard guard;
    private final ScheduledExecutorService thread =
            Executors.newSingleThreadScheduledExecutor(DaemonThreads.named("muster-keeper-logs"));

    /** Checks the logs of all units and of a background keeper once a second. */
    LogRotation(Path data, LogGuard guard) {
        this.guard = guard;
        this.data = data;
        var _ = thread.scheduleWithFixedDelay(this::rotateAll, 0, PERIOD.toMillis(), TimeUnit.MILLISECONDS);
    }

    @Override
    public void close() {
        thread.shutdownNow();
    }

    private void rotateAll() {
        guard.checkAll();
        try (Stream<Path> files = Files.list(data.resolve("logs"))) {
            Stream.concat(files, Stream.of(Daemon.log(data)))
                    .filter(file -> file.toString().endsWith(ENDING) && Files.exists(file))
                    .forEach(LogRotation::rotate);
        } catch (IOException | UncheckedIOException e) {
            LOG.warn("cannot rotate the logs of units: {}", e.toString());
        }
    }

    /** Rotates a file if it is too large. */
    static void rotate(Path log) {
        try {
            // The last block must remain: no file system removes the complete content.
            long end = (Files.size(log) - 1) / MAX_BYTES * MAX_BYTES;
            if (end > 0) {
                rotate(log, end);
            }
        } catch (IOException e) {
            LOG.warn("cannot rotate {}: {}", log, e.toString());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private static void rotate(Path log, long end) throws IOException, InterruptedException {
        Path old = log.resolveSibling(log.getFileName() + ".1");
        try (FileChannel from = FileChannel.open(log, StandardOpenOption.READ, StandardOpenOption.WRITE);
                FileChannel to = FileChannel.open(
                        old,
                        StandardOpenOption.CREATE,
                        StandardOpenOption.WRITE,
                        StandardOpenOption.TRUNCATE_EXISTING)) {
            copy(from, end - MAX_BYTES, end, to);
            // Flush first, because the removal blocks the unit's writes until all data is on disk.
            from.force(false);
            if (!removeBeginning(log, end)) {
                copy(from, end, from.size(), to);
                from.truncate(0);
            }
        }
    }

    /**
     * Copies a byte range. A failure, such as a full disk, is only logged: the oldest lines are lost, and the units
     * continue.
     */
    static void copy(FileChannel from, long start, long end, FileChannel to) {
        try {
            long position = start;
            while (position < end) {
                long copied = from.transferTo(position, end - position, to);
                if (copied == 0) {
                    throw new IOException("the log was truncated during its rotation");
                }
                position += copied;
            }
        } catch (IOException e) {
            LOG.warn("the oldest lines of a log were lost: {}", e.toString());
        }
    }

    /** Removes the beginning of a file. Returns whether the file system supports this. */
    private static boolean removeBeginning(Path log, long length) throws IOException, InterruptedException {
        Process removal = new ProcessBuilder(
                        List.of("fallocate", "--collapse-range", "--length", Long.toString(length), log.toString()))
                .redirectErrorStream(true)
                .redirectOutput(new File("/dev/null"))
                .start();
        if (!removal.waitFor(REMOVAL_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)) {
            removal.destroyForcibly();
            throw new IOException("fallocate did not end within " + REMOVAL_TIMEOUT.toSeconds() + " s");
        }
        return removal.exitValue() == 0;
    }
}
