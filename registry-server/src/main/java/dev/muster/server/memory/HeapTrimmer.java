// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.memory;

import dev.muster.server.task.EventLoop;
import dev.muster.server.task.ThreadEventLoop;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Shrinks the heap once after each period of high load. A JVM resizes its heap only when it collects, and an idle JVM hardly collects, so
 * a node would otherwise keep the memory of its largest burst.
 *
 * <p>The load is high while the node allocates {@link #HIGH_LOAD_BYTES} within a {@link #WINDOW}. Trimming starts after the first window
 * with less, and ends when the heap stops shrinking or the load returns. The measure is the allocation, and not the time between
 * collections, because a smaller heap collects more often, which would look like further load.
 *
 * <p>Confined to its loop.
 */
public final class HeapTrimmer {
    static final Duration WINDOW = Duration.ofSeconds(30);
    static final long HIGH_LOAD_BYTES = 300L << 20;

    /** The collections that G1 needs to mark the heap and begin to compact it, with a margin. */
    static final int COLLECTIONS_UNTIL_COMPACTION = 4;

    /** The collections from one marking to the next, with a margin. G1 releases free space only at a marking. */
    static final int COLLECTIONS_PER_CYCLE = 12;

    private static final Logger LOG = LoggerFactory.getLogger(HeapTrimmer.class);
    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);
    private static final long MIN_PROGRESS_BYTES = 2L << 20;

    private enum State {
        TRIMMED,
        DUE,
        TRIMMING
    }

    private final ShrinkableHeap heap;
    private final EventLoop loop;

    private State state = State.TRIMMED;
    private long windowStart;
    private long allocatedBeforeWindow;

    /** The sum of used and committed bytes at the last progress. Compaction lowers the former, and the next marking the latter. */
    private long bytesAtProgress;

    private long collectionsAtProgress;

    HeapTrimmer(ShrinkableHeap heap, EventLoop loop) {
        this.heap = heap;
        this.loop = loop;
        beginWindow();
        loop.every(CHECK_INTERVAL, this::check);
    }

    /**
     * Trims the heap of this JVM until it exits, if its collector supports that. This changes options of the JVM, so only the main
     * class of a node may call it.
     */
    public static void start() {
        G1Heap.open().ifPresent(heap -> {
            EventLoop loop = new ThreadEventLoop(
                    "heap-trimmer", (name, failure) -> LOG.warn("the heap could not be trimmed", failure));
            var _ = new HeapTrimmer(heap, loop);
        });
    }

    private void check() {
        if (heap.allocatedBytes() - allocatedBeforeWindow >= HIGH_LOAD_BYTES) {
            beginWindow();
            enter(State.DUE);
        } else if (loop.nanos() - windowStart >= WINDOW.toNanos()) {
            beginWindow();
            if (state == State.DUE) {
                enter(State.TRIMMING);
            }
        } else if (state == State.TRIMMING) {
            checkProgress();
        }
    }

    private void beginWindow() {
        windowStart = loop.nanos();
        allocatedBeforeWindow = heap.allocatedBytes();
    }

    private void checkProgress() {
        long used = heap.usedBytes();
        long committed = heap.committedBytes();
        int limit = used >= committed / 4 * 3 ? COLLECTIONS_UNTIL_COMPACTION : COLLECTIONS_PER_CYCLE;
        if (used + committed <= bytesAtProgress - MIN_PROGRESS_BYTES) {
            noteProgress();
        } else if (heap.collections() - collectionsAtProgress >= limit) {
            enter(State.TRIMMED);
            LOG.debug("the heap was trimmed to {} MiB", committed >> 20);
        }
    }

    private void noteProgress() {
        bytesAtProgress = heap.usedBytes() + heap.committedBytes();
        collectionsAtProgress = heap.collections();
    }

    private void enter(State next) {
        if (next == State.TRIMMING) {
            noteProgress();
            heap.startShrinking();
        } else if (state == State.TRIMMING) {
            heap.stopShrinking();
        }
        state = next;
    }
}
