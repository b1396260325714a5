// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.raft.rpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

final class AppendSerializerTest {
    private final AppendSerializer writes = new AppendSerializer();
    private final CompletableFuture<String> disk = new CompletableFuture<>();

    @Test
    void secondWriteIsRefusedUntilTheFirstIsFinished() throws IOException {
        CompletableFuture<String> first = writes.run(() -> disk);
        assertThatThrownBy(() -> writes.run(() -> CompletableFuture.completedFuture("second")))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("still writing");
        disk.complete("first");
        assertThat(first).isCompletedWithValue("first");
        assertThat(writes.run(() -> CompletableFuture.completedFuture("second")))
                .isCompletedWithValue("second");
    }

    @Test
    void whoHearsOfTheEndMayBeginTheNext() throws IOException {
        CompletableFuture<String> next = writes.run(() -> disk).thenCompose(done -> {
            try {
                return writes.run(() -> CompletableFuture.completedFuture("next"));
            } catch (IOException e) {
                return CompletableFuture.failedFuture(e);
            }
        });
        disk.complete("first");
        assertThat(next).isCompletedWithValue("next");
    }

    @Test
    void writeThatFailsOrNeverBeganIsFinished() throws IOException {
        CompletableFuture<String> failed = writes.run(() -> disk);
        disk.completeExceptionally(new IOException("no space"));
        assertThat(failed).isCompletedExceptionally();
        assertThatThrownBy(() -> writes.run(() -> {
                    throw new IOException("closing");
                }))
                .hasMessage("closing");
        assertThat(writes.run(() -> CompletableFuture.completedFuture("third"))).isCompletedWithValue("third");
    }
}
