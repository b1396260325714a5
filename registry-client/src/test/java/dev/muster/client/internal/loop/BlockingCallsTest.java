// SPDX-License-Identifier: Apache-2.0
package dev.muster.client.internal.loop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;

final class BlockingCallsTest {
    private final ManualEventLoop loop = new ManualEventLoop();

    @Test
    void aMissingAnswerCanBeTheFaultOfTheMachineOrOfTheProgram() {
        CompletableFuture<Void> unanswered = new CompletableFuture<>() {
            @Override
            public Void get(long timeout, TimeUnit unit) throws TimeoutException {
                loop.advance(Duration.ofNanos(unit.toNanos(timeout)));
                throw new TimeoutException();
            }
        };

        assertThatThrownBy(() -> new BlockingCalls(loop, Duration.ofSeconds(4)).awaitRead(unanswered))
                .hasMessageContainingAll("within 5000 ms", "free processor time", "neither block nor take long");
    }

    @Test
    void valueThatArrivesWithAnInterruptIsReturned() {
        CompletableFuture<String> lock = new CompletableFuture<>() {
            @Override
            public String get(long timeout, TimeUnit unit) throws InterruptedException {
                complete("held");
                throw new InterruptedException();
            }
        };

        try {
            assertThat(new BlockingCalls(loop, Duration.ofSeconds(4)).await(lock))
                    .isEqualTo("held");
        } finally {
            assertThat(Thread.interrupted()).isTrue();
        }
    }

    @Test
    void valueThatArrivesWithTheTimeoutIsReturned() {
        CompletableFuture<String> lock = new CompletableFuture<>() {
            @Override
            public String get(long timeout, TimeUnit unit) throws TimeoutException {
                loop.advance(Duration.ofNanos(unit.toNanos(timeout)));
                complete("held");
                throw new TimeoutException();
            }
        };

        assertThat(new BlockingCalls(loop, Duration.ofSeconds(4)).await(lock)).isEqualTo("held");
    }
}
