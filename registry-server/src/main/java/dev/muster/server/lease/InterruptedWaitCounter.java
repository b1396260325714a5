// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.lease;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Executor;
import java.util.function.IntConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Counts how many times in a row this node has begun to {@linkplain RestartWait wait for clients after a restart} without
 * finishing the wait. The count is stored in a file, so that it survives restarts and reveals a crash loop. The file is not
 * fsynced, because its loss only permits further waits. Confined to the event loop.
 */
public final class InterruptedWaitCounter {
    private static final Logger LOG = LoggerFactory.getLogger(InterruptedWaitCounter.class);

    private final IntConsumer store;
    private int count;

    private InterruptedWaitCounter(int count, IntConsumer store) {
        this.count = count;
        this.store = store;
    }

    /** Returns a counter that is not persisted, for a node without a data folder. */
    public static InterruptedWaitCounter inMemory() {
        return new InterruptedWaitCounter(0, count -> {});
    }

    /** Reads the file. {@code writer} runs the later writes, in order. */
    public static InterruptedWaitCounter in(Path file, Executor writer) {
        return new InterruptedWaitCounter(read(file), count -> writer.execute(() -> write(file, count)));
    }

    int count() {
        return count;
    }

    void set(int next) {
        count = next;
        store.accept(next);
    }

    private static int read(Path file) {
        try {
            return Files.exists(file)
                    ? Math.max(0, Integer.parseInt(Files.readString(file).strip()))
                    : 0;
        } catch (IOException | NumberFormatException e) {
            LOG.warn("cannot read {}, so the count of restarts begins at 0: {}", file, e.toString());
            return 0;
        }
    }

    private static void write(Path file, int count) {
        try {
            if (count == 0) {
                Files.deleteIfExists(file);
            } else {
                Files.writeString(file, count + "\n");
            }
        } catch (IOException e) {
            LOG.warn("cannot update the count of restarts in {}: {}", file, e.toString());
        }
    }
}
