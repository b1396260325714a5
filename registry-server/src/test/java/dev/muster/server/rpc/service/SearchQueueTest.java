// SPDX-License-Identifier: Apache-2.0
package dev.muster.server.rpc.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.Context;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class SearchQueueTest {
    private final SearchQueue queue = new SearchQueue(1);
    private final CompletableFuture<String> first = new CompletableFuture<>();

    @Test
    void theNextSearchStartsAlsoAfterAFailure() {
        var _ = queue.run(Context.ROOT, () -> first);
        CompletableFuture<String> second = search(Context.ROOT);
        assertThat(second).isNotDone();

        first.completeExceptionally(new IllegalStateException());

        assertThat(second).isCompletedWithValue("found");
        assertThat(search(Context.ROOT)).isCompletedWithValue("found");
    }

    @Test
    void waitingSearchesAreBoundedAndThoseOfEndedCallsAreSkipped() {
        var _ = queue.run(Context.ROOT, () -> first);
        Context.CancellableContext call = Context.ROOT.withCancellation();
        List<CompletableFuture<String>> waiting = Stream.generate(() -> search(call))
                .limit(SearchQueue.MAX_WAITING)
                .toList();
        assertThatThrownBy(() -> search(Context.ROOT)).hasMessageContaining("64 searches");

        call.close();
        first.complete("");

        assertThat(waiting).allMatch(CompletableFuture::isCompletedExceptionally);
        assertThat(search(Context.ROOT)).isCompletedWithValue("found");
    }

    private CompletableFuture<String> search(Context call) {
        return queue.run(call, () -> CompletableFuture.completedFuture("found"));
    }
}
