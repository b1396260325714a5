// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.ServerCall;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

final class DeferredListenerTest {
    @Test
    void callCompletesWithoutWaitingForAHandlerThatStarts() {
        DeferredListener<String> listener = new DeferredListener<>();
        AtomicBoolean completed = new AtomicBoolean();

        listener.resume(() -> {
            assertThat(CompletableFuture.runAsync(listener::onComplete)).succeedsWithin(Duration.ofSeconds(10));
            return new ServerCall.Listener<String>() {
                @Override
                public void onComplete() {
                    completed.set(true);
                }
            };
        });

        assertThat(completed).isTrue();
    }
}
