// SPDX-License-Identifier: Apache-2.0
package dev.muster.bench.system;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(20)
final class WaveTest {
    @Test
    void eachClientWritesOnce() throws Exception {
        Scripted clients = new Scripted(attempt -> CompletableFuture.completedFuture(null));

        assertThat(Wave.gradual(clients, 120)).isZero();

        assertThat(clients.writers)
                .containsExactlyInAnyOrderElementsOf(
                        IntStream.range(0, 120).boxed().toList());
    }

    @Test
    void repeatsAndCountsAttemptsThatFailOrThrow() throws Exception {
        Scripted clients = new Scripted(attempt -> switch (attempt) {
            case 1 -> CompletableFuture.failedFuture(new IOException("lost"));
            case 2 -> throw new IllegalStateException("the first attempt has not ended");
            default -> CompletableFuture.completedFuture(null);
        });

        assertThat(Wave.sudden(clients, 1)).isEqualTo(2);

        assertThat(clients.writers).containsExactly(0, 0, 0);
    }

    /** Answers by the number of the attempt, from 1. */
    private static final class Scripted implements Clients {
        private final Queue<Integer> writers = new ConcurrentLinkedQueue<>();
        private final IntFunction<CompletableFuture<?>> answers;

        private Scripted(IntFunction<CompletableFuture<?>> answers) {
            this.answers = answers;
        }

        @Override
        public CompletableFuture<?> write(int client) {
            writers.add(client);
            return answers.apply(writers.size());
        }

        @Override
        public void renew(int client) {}

        @Override
        public void close() {}
    }
}
