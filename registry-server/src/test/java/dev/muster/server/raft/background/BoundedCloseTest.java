// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.raft.background;

import static org.assertj.core.api.Assertions.assertThat;

import dev.muster.server.Hang;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(Hang.SECONDS)
final class BoundedCloseTest {
    @Test
    void partThatHangsIsInterruptedAndLeftBehind() {
        Semaphore threadsEnd = new Semaphore(0);
        CompletableFuture<Boolean> interrupted = new CompletableFuture<>();

        BoundedClose.within(10, () -> {
            threadsEnd.acquireUninterruptibly();
            interrupted.complete(Thread.interrupted());
        });

        threadsEnd.release();
        assertThat(interrupted.join()).isTrue();
    }
}
