// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.memory;

import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.server.task.FakeEventLoop;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class HeapTrimmerTest {
    private static final long MIB = 1 << 20;

    private final FakeEventLoop loop = new FakeEventLoop();
    private final ModelHeap heap = new ModelHeap();

    @BeforeEach
    void start() {
        var _ = new HeapTrimmer(heap, loop);
    }

    @AfterEach
    void noTaskHasFailed() {
        assertThat(loop.failures()).isEmpty();
    }

    @Test
    void heapShrinksOnceAfterABurst() {
        run(Duration.ofSeconds(20), 200);
        assertThat(heap.starts).isZero();

        run(Duration.ofSeconds(90), 0);
        assertThat(heap.committed).isLessThan(60 * MIB);
        assertThat(heap.isShrinking).isFalse();

        long collections = heap.collections;
        run(Duration.ofHours(5), 1);
        assertThat(heap.collections).isEqualTo(collections);
    }

    @Test
    void moderateLoadIsNoBurst() {
        run(Duration.ofHours(1), 9);

        assertThat(heap.starts).isZero();
    }

    @Test
    void heapShrinksUnderTheModerateLoadThatFollowsABurst() {
        run(Duration.ofSeconds(20), 200);
        run(Duration.ofHours(1), 5);

        assertThat(heap.committed).isLessThan(60 * MIB);
        assertThat(heap.starts).isOne();
    }

    @Test
    void lastingLoadPostponesTheTrimming() {
        run(Duration.ofHours(1), 12);

        assertThat(heap.starts).isZero();
    }

    @Test
    void returningLoadInterruptsTheTrimmingUntilItHasEnded() {
        run(Duration.ofSeconds(20), 200);
        run(Duration.ofSeconds(32), 0);
        assertThat(heap.isShrinking).isTrue();

        run(Duration.ofSeconds(2), 200);
        assertThat(heap.isShrinking).isFalse();

        run(Duration.ofSeconds(90), 0);
        assertThat(heap.committed).isLessThan(60 * MIB);
        assertThat(heap.starts).isEqualTo(2);
    }

    @Test
    void freeSpaceIsReleasedAlthoughTheLastStepsOfACompactionGainNothing() {
        heap.garbagePerStep = 500 * MIB;

        run(Duration.ofSeconds(20), 200);
        run(Duration.ofSeconds(90), 0);

        assertThat(heap.committed).isLessThan(60 * MIB);
    }

    @Test
    void heapThatCannotShrinkIsLeftAloneAfterOneCycle() {
        heap.minimum = heap.committed;
        heap.garbage = 0;

        run(Duration.ofSeconds(20), 200);
        run(Duration.ofHours(1), 0);

        assertThat(heap.collections).isBetween(1L, HeapTrimmer.COLLECTIONS_PER_CYCLE + 2L);
        assertThat(heap.isShrinking).isFalse();
    }

    private void run(Duration time, long mibPerSecond) {
        for (long second = 0; second < time.toSeconds(); second++) {
            heap.allocated += mibPerSecond * MIB;
            if (heap.isShrinking) {
                heap.collect();
            }
            loop.advance(Duration.ofSeconds(1));
        }
    }

    /** A model of G1: a cycle has a marking, which releases free space, a preparation, and eight steps of compaction. */
    private static final class ModelHeap implements ShrinkableHeap {
        private static final long LIVE = 40 * MIB;

        long allocated;
        long garbage = 300 * MIB;
        long garbagePerStep = 20 * MIB;
        long committed = 700 * MIB;
        long minimum;
        long collections;
        int starts;
        boolean isShrinking;

        void collect() {
            long step = collections++ % 10;
            if (step == 0) {
                committed = Math.max(minimum, usedBytes() * 100 / 85);
            } else if (step > 1) {
                garbage = Math.max(0, garbage - garbagePerStep);
            }
        }

        @Override
        public long allocatedBytes() {
            return allocated;
        }

        @Override
        public long usedBytes() {
            return LIVE + garbage;
        }

        @Override
        public long committedBytes() {
            return committed;
        }

        @Override
        public long collections() {
            return collections;
        }

        @Override
        public void startShrinking() {
            starts++;
            isShrinking = true;
        }

        @Override
        public void stopShrinking() {
            isShrinking = false;
        }
    }
}
