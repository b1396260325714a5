// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal.loop;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

final class NettyEventLoopTest {
    private static final int LOOPS = 400;
    private static final int THREADS = 4;
    private static final int TASKS = 200;

    /** Callers wait for the effect of their tasks, also while the client is closed by another thread. */
    @Test
    void noTaskIsLostWhileTheLoopEnds() throws InterruptedException {
        for (int i = 0; i < LOOPS; i++) {
            NettyEventLoop loop = new NettyEventLoop();
            CountDownLatch done = new CountDownLatch(THREADS * TASKS);
            AtomicInteger submitted = new AtomicInteger();
            List<Thread> threads = new ArrayList<>();
            for (int thread = 0; thread < THREADS; thread++) {
                threads.add(new Thread(() -> {
                    for (int task = 0; task < TASKS; task++) {
                        if (submitted.incrementAndGet() == THREADS * TASKS / 4) {
                            loop.close();
                        }
                        loop.execute(done::countDown);
                    }
                }));
            }
            threads.forEach(Thread::start);

            assertThat(done.await(10, TimeUnit.SECONDS))
                    .as("loop %s: %s of %s tasks did not run", i, done.getCount(), THREADS * TASKS)
                    .isTrue();
        }
    }
}
