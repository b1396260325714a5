// SPDX-License-Identifier: Apache-2.0
package dev.muster.testing;

import static org.junit.jupiter.api.Assumptions.abort;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A disk for the data of a node that can inject faults. Implemented by {@code faultfs.c}, which describes each fault. A
 * new fault replaces the previous one. Not thread-safe.
 */
public final class FaultyDisk implements AutoCloseable {
    private static final Logger LOGGER = LoggerFactory.getLogger(FaultyDisk.class);
    private static final Pattern NUMBER = Pattern.compile("\\d+");
    private static final Pattern LOST_BYTES = Pattern.compile("(\\d+) bytes lost of (.*)");

    private final Path log;
    private final FaultFs fileSystem;
    private Counters counters = new Counters(0, 0, 0);

    private FaultyDisk(Path backing, Path mountPoint, Path log) {
        this.log = log;
        this.fileSystem = FaultFs.mount(backing, mountPoint, log);
    }

    /**
     * Counts the effects of faults since the disk was created. Immutable.
     *
     * @param fsyncsRefused the number of fsyncs that failed with EIO
     * @param fsyncsDelayed the number of delayed fsyncs
     * @param writesRefused the number of writes that failed because of a faulty or full disk
     */
    public record Counters(long fsyncsRefused, long fsyncsDelayed, long writesRefused) {}

    /**
     * Creates an empty disk without a fault, at a path that does not exist yet. Returns nothing if this host does not
     * support faulty disks.
     */
    static Optional<FaultyDisk> create(Path mountPoint) {
        Optional<String> obstacle = FaultFs.obstacle();
        if (obstacle.isPresent()) {
            LOGGER.warn("skipped: {}", obstacle.get());
            return Optional.empty();
        }
        Path backing = backing(mountPoint);
        try {
            Files.createDirectories(backing);
            Files.createDirectories(mountPoint);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return Optional.of(new FaultyDisk(backing, mountPoint, sibling(mountPoint, ".disk.log")));
    }

    /** Returns the folder that contains the files of the disk at this mount point. */
    static Path backing(Path mountPoint) {
        return sibling(mountPoint, ".disk");
    }

    private static Path sibling(Path mountPoint, String suffix) {
        return mountPoint.resolveSibling(mountPoint.getFileName() + suffix);
    }

    /** Returns the disk of a node. Skips the test if there is none. */
    public static FaultyDisk of(TestNode node) {
        return node.disk()
                .orElseGet(() -> abort("skipped: " + FaultFs.obstacle().orElse("the cluster has no bad disks")));
    }

    /**
     * The next fsync of a file whose path contains this text fails with EIO and loses the data since the previous
     * fsync. Later fsyncs succeed.
     */
    public void failOneFsync(String file) {
        send("fsync-eio " + file);
    }

    /** All writes fail from now on. */
    public void failWrites() {
        send("write-eio");
    }

    /** The disk is full from now on: creating and extending files fails. */
    public void fill() {
        send("full");
    }

    /** Each fsync takes this much longer from now on. */
    public void delayFsyncs(Duration delay) {
        send("delay " + delay.toMillis());
    }

    /** Each fsync waits from now on until {@link #repair}. */
    public void hangFsyncs() {
        send("hang");
    }

    /** Loses all data that is not durable. All file operations fail until {@link #repair}. */
    public void losePower() {
        send("power-loss");
    }

    /** Ends the fault. Lost data stays lost. */
    public Counters repair() {
        send("none");
        return counters;
    }

    /**
     * Returns the number of bytes that were lost since the creation of the disk, from files whose paths contain this
     * text.
     */
    public long bytesLost(String files) {
        try {
            return LOST_BYTES
                    .matcher(Files.readString(log))
                    .results()
                    .filter(loss -> loss.group(2).contains(files))
                    .mapToLong(loss -> Long.parseLong(loss.group(1)))
                    .sum();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void send(String command) {
        long[] now = NUMBER.matcher(fileSystem.send(command))
                .results()
                .map(MatchResult::group)
                .mapToLong(Long::parseLong)
                .toArray();
        counters = new Counters(now[0], now[1], now[2]);
    }

    /** Unmounts the disk. Its files stay in the backing folder. */
    @Override
    public void close() {
        fileSystem.close();
    }
}
