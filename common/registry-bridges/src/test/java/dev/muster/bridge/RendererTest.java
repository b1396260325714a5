// SPDX-License-Identifier: Apache-2.0
package dev.muster.bridge;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

final class RendererTest {
    /** A node ends if one of its threads does. */
    @Test
    void aFaultDoesNotEndTheThread() {
        Renderer renderer = new Renderer();
        CompletableFuture<Thread> failing = new CompletableFuture<>();
        CompletableFuture<Void> nextIsQueued = new CompletableFuture<>();
        renderer.execute(() -> {
            failing.complete(Thread.currentThread());
            nextIsQueued.join();
            throw new StackOverflowError("thrown by a test");
        });
        CompletableFuture<Thread> next = renderer.render(Thread::currentThread);
        nextIsQueued.complete(null);

        assertThat(next.join()).isSameAs(failing.join());
    }
}
