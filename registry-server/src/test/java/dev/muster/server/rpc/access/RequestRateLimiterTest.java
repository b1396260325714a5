// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.rpc.access;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class RequestRateLimiterTest {
    private static final Duration NONE = Duration.ZERO;

    private final AtomicLong clock = new AtomicLong(Long.MAX_VALUE - 5);
    private final AtomicLong exceeded = new AtomicLong();
    private final RequestRateLimiter rates = new RequestRateLimiter(100, clock::get, exceeded::incrementAndGet);

    @Test
    void aCallerMaySendTheRequestsOfOneSecondAtOnce() {
        for (int i = 0; i < 100; i++) {
            assertThat(rates.tryAdd("orders")).isEqualTo(NONE);
        }
        assertThat(rates.tryAdd("orders")).isEqualTo(Duration.ofMillis(10));
        assertThat(rates.tryAdd("billing")).as("another caller").isEqualTo(NONE);
        assertThat(exceeded).hasValue(1);

        pass(Duration.ofMillis(10));
        assertThat(rates.tryAdd("orders")).isEqualTo(NONE);
        assertThat(rates.tryAdd("orders")).isEqualTo(Duration.ofMillis(10));
    }

    @Test
    void rejectedRequestsDoNotProlongTheWait() {
        rates.add("orders", 100);
        for (int i = 0; i < 1_000; i++) {
            assertThat(rates.tryAdd("orders")).isEqualTo(Duration.ofMillis(10));
        }
    }

    @Test
    void executedRequestsProlongTheWaitUpToOneSecond() {
        assertThat(rates.add("orders", 100)).isEqualTo(NONE);
        assertThat(rates.add("orders", 50)).isEqualTo(Duration.ofMillis(500));
        assertThat(rates.add("orders", 1_000_000)).isEqualTo(Duration.ofSeconds(1));
        assertThat(exceeded).hasValue(2);

        pass(Duration.ofMillis(1_010));
        assertThat(rates.tryAdd("orders")).isEqualTo(NONE);
    }

    private void pass(Duration time) {
        clock.addAndGet(time.toNanos());
    }
}
