// SPDX-License-Identifier: Apache-2.0
package dev.muster.cli.doctor;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.function.LongSupplier;

/**
 * Measures how long a small write takes until it is durable. Uses the fastest of several writes, because single writes can be slow for
 * transient reasons.
 *
 * @param nanoTime a monotonic clock
 */
record DiskLatencyCheck(Path data, LongSupplier nanoTime) implements DoctorCheck {
    private static final int SAMPLES = 5;
    private static final int BYTES = 4096;
    /** The latency above which a disk is reported as slow. Nodes with such a disk give up leadership. */
    private static final Duration SLOW = Duration.ofMillis(100);

    @Override
    public List<Finding> run() throws IOException {
        if (!Files.isDirectory(data) || !Files.isReadable(data)) {
            return List.of(); // FolderCheck reports it.
        }
        Duration fastest = measure();
        return fastest.compareTo(SLOW) <= 0
                ? List.of()
                : List.of(Finding.warning(
                        "disk",
                        "the disk of " + data + " takes " + fastest.toMillis()
                                + " ms for a small durable write (expected: up to " + SLOW.toMillis() + " ms)",
                        "use a local disk, or find out with 'iostat -x 1' what else uses it"));
    }

    private Duration measure() throws IOException {
        Path file = data.resolve(".doctor-" + UUID.randomUUID());
        long fastest = Long.MAX_VALUE;
        // The file is unlinked as soon as it is open, so that nothing is left if this process is killed.
        try (FileChannel channel = FileChannel.open(
                file,
                Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE, StandardOpenOption.DELETE_ON_CLOSE))) {
            for (int i = 0; i < SAMPLES && !Thread.currentThread().isInterrupted(); i++) {
                long begin = nanoTime.getAsLong();
                channel.write(ByteBuffer.allocate(BYTES));
                channel.force(true);
                fastest = Math.min(fastest, nanoTime.getAsLong() - begin);
            }
        }
        return Duration.ofNanos(fastest);
    }
}
