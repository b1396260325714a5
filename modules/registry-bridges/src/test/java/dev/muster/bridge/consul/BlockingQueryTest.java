// SPDX-License-Identifier: Apache-2.0
package dev.muster.bridge.consul;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.muster.bridge.BridgeCaller;
import dev.muster.bridge.BridgeResponse;
import dev.muster.bridge.Changes;
import dev.muster.bridge.Renderer;
import dev.muster.bridge.States;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

final class BlockingQueryTest {
    private final Changes changes = new Changes();

    @Test
    void aQueryIsOneRequestHoweverOftenItWakes() {
        AtomicInteger reads = new AtomicInteger();
        AtomicInteger requests = new AtomicInteger();
        CompletableFuture<BridgeResponse> response = start(States.reader(
                () -> {
                    reads.incrementAndGet();
                    return States.of(List.of());
                },
                requests::incrementAndGet));

        await().until(() -> {
            changes.onChange();
            return reads.get() >= 3;
        });

        assertThat(response.cancel(false)).as("it still waits").isTrue();
        assertThat(requests).hasValue(1);
    }

    @Test
    void anErrorEndsTheQuery() {
        CompletableFuture<BridgeResponse> response = start(States.reader(() -> {
            throw new StackOverflowError("thrown by a test");
        }));

        await().until(response::isCompletedExceptionally);
    }

    private CompletableFuture<BridgeResponse> start(BridgeCaller caller) {
        ConsulQuery query = new ConsulQuery("default", 1, Duration.ofMinutes(1), false, List.of());
        return new BlockingQuery(ConsulLists.HEALTH, query, "orders", caller, changes, new Renderer(), new TextCache())
                .start();
    }
}
